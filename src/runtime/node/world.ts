/**
 * Performs the effects of a node's steps. All that leave the node wait until the journal has committed the step.
 *
 * @module
 */
import { type Clock, Deferred, Effect, FiberMap } from "effect"
import { deepCopy } from "../../model/values/copy.ts"
import type { SendReply } from "../../system/process/process.ts"
import { type Monitored, silenceOf } from "../delivery/detector.ts"
import type { Instances, World } from "../instances/instances.ts"
import type { Environment } from "../ports.ts"
import type { Callbacks } from "./callbacks.ts"
import { attempt, logDropped, type NodeParts } from "./node-parts.ts"
import type { Timing } from "./timing.ts"
import { InputIgnored } from "./waiters.ts"

/** The services with which a node performs effects. */
interface Services {
  readonly timing: Timing
  readonly clock: Clock.Clock
  readonly environment: Environment["Service"]
  readonly callbacks: Callbacks
  /** Whether the node has the further guarantees of `serve`. */
  readonly isServed: boolean
  /** The peer that each timer of the failure detector monitors. */
  readonly monitored: ReadonlyMap<string, Monitored>
  /** The fibers of the pending timers. */
  readonly alarms: FiberMap.FiberMap<string>
}

const alarmOf = (instance: string, timer: string) => JSON.stringify([instance, timer])

/**
 * The world in which the instances of a node run.
 *
 * @param instances - returns them. They are created with this world.
 */
export const worldOf = (
  node: NodeParts,
  instances: () => Instances,
  { alarms, callbacks, clock, environment, isServed, monitored, timing }: Services,
): World => {
  const { channels, isTraced, journal, lost, name, orphanedLocks, probation, queue, tolerance, waiters } = node
  const startedAt = clock.monotonicTimeNanosUnsafe()
  let suppressed = 0

  /**
   * A reply goes to the `request` that is waiting for it, or else to the environment. That is decided in the step: by
   * the time of the write, a later request of the same batch may be waiting too.
   */
  const routeReply = (instance: string, { request, value }: SendReply) => {
    const waiter = waiters.answered(instance, request)
    return Effect.suspend(() => {
      // The value may be part of the state.
      const copy = deepCopy(value)
      return waiter === undefined
        ? callbacks.notify(instance, environment.reply(instance, copy))
        : Deferred.succeed(waiter.done, copy)
    })
  }

  /** Waits for the notifications so far. A restart could not repeat them once their instance is forgotten. */
  const notified = (instance: string): Effect.Effect<void> =>
    Effect.flatMap(
      Deferred.make<void>(),
      (done) => Effect.andThen(callbacks.notify(instance, Deferred.succeed(done, undefined)), Deferred.await(done)),
    )

  return {
    now: () => timing.ticks(clock.currentTimeMillisUnsafe()),
    replacedAt: journal.replacedAt,
    wasLost: (instance) => {
      if (lost.has(instance)) journal.put("lost", instance, null)
      const uptime = timing.ticks(Number(clock.monotonicTimeNanosUnsafe() - startedAt) / 1e6)
      return lost.delete(instance) || uptime < tolerance.recoveryTicks
    },
    persist: (instance, changes, isForced) => journal.putEntries(instance, changes, isForced),
    record: (instance, event) => {
      journal.count()
      if (isTraced) journal.record(instance, { ...event(), time: clock.currentTimeMillisUnsafe() })
    },
    send: (instance, envelope) =>
      probation.suppresses(envelope, instances().latestStateOf(instance))
        // In a trace, the message stays in flight.
        ? `${name}-suppressed-${journal.stamp.epoch}-${++suppressed}`
        : channels.send(instance, envelope),
    tooLarge: (instance, envelope) => channels.tooLarge(instance, envelope),
    set: (instance, timer, alarm, ticks) => {
      const fires = Effect.gen(function*() {
        const [peer, milliseconds] = [monitored.get(timer), yield* timing.wait(timer, ticks, alarm.factor)]
        yield* peer === undefined ? Effect.sleep(milliseconds) : silenceOf(channels, peer, milliseconds)
        yield* queue.offer(() => instances().fire(instance, timer, alarm))
      })
      // Many steps of a batch may reset the same timer, and only the last needs a fiber.
      journal.afterwards(
        Effect.suspend(() =>
          instances().isSet(instance, timer, alarm)
            ? FiberMap.run(alarms, alarmOf(instance, timer), fires)
            : Effect.void
        ),
      )
    },
    deadline: (timer, ticks) => {
      // A critical section that has blocked the event loop must find its lease ended when it releases the lock.
      const tick = isServed && ticks > 0 ? timing.published?.tick : undefined
      const milliseconds = tick === undefined ? timing.deadlines.get(timer) : ticks * tick
      if (milliseconds === undefined) return undefined
      const setAt = clock.monotonicTimeNanosUnsafe()
      return () => clock.monotonicTimeNanosUnsafe() - setAt >= milliseconds * 1e6
    },
    cancel: (instance, timer) => journal.afterwards(FiberMap.remove(alarms, alarmOf(instance, timer))),
    reply: (instance, reply) => journal.afterwards(routeReply(instance, reply)),
    changed: (instance, state) => {
      orphanedLocks?.changed(instance, state["phase"] === "holding")
      journal.afterwards(callbacks.notify(instance, environment.changed(instance, state)))
    },
    requestInput: (instance, input) => {
      const call = Effect.gen(function*() {
        // No attempt may prepare an aborted transaction, or work under a lease that has ended. Even the first can be
        // too late, after a further step of the same batch.
        if (!instances().isDue(instance, input)) {
          return void (yield* queue.offer(() => instances().withdraw(instance, input)))
        }
        const chosen = yield* environment.choose(input, instance, deepCopy(instances().stateOf(instance)))
        const args = yield* attempt()(() => instances().argumentsOf(input, chosen))
        yield* queue.offer(() => instances().choose(instance, input, args))
      })
      const erasesInstance = instances().isForgetful && input === "forget"
      journal.afterwards(callbacks.request(instance, call, isServed && erasesInstance ? notified(instance) : undefined))
    },
    // No reply can follow those of the current batch, so the remaining waiters fail.
    forgotten: (instance) =>
      journal.afterwards(
        Effect.suspend(() =>
          Effect.forEach(
            waiters.take(instance),
            ({ done, input }) => Deferred.fail(done, new InputIgnored({ node: name, input, instance })),
          )
        ),
      ),
    dropped: (from, cause) => logDropped(node, from, cause),
  }
}
