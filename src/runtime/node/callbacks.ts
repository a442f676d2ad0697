/**
 * Calls the application, and retries each call until it succeeds: requests concurrently, and notifications in order.
 *
 * @module
 */
import { Effect, FiberSet, Latch, Queue, Schedule, type Scope } from "effect"

/** Exponential backoff, up to ten seconds. */
const RETRY_SCHEDULE = Schedule.min([Schedule.exponential("100 millis"), Schedule.spaced("10 seconds")])
/** With more pending notifications, the node waits for the application. */
const HIGH_WATER_MARK = 1_000
/** If no notification completes in this many milliseconds, the node continues: the callback may be waiting for it. */
const STALL_TIMEOUT = 250
/** With more pending notifications, the node stops. */
const MAX_BACKLOG = 100_000

type Call = Effect.Effect<unknown, unknown>

/** What waits for the callbacks. */
interface Waiting {
  /** Whether an instance's notifications wait while one of its requests runs. Those of other instances do not wait. */
  readonly awaitsInputs: boolean
  /** Whether the node waits for a backlog of notifications, which also delays its timers. */
  readonly slowsNode: boolean
}

/** The ways in which a node calls its application. */
export interface Callbacks {
  /** @param first - runs once, before the first attempt. */
  readonly request: (instance: string, call: Call, first?: Effect.Effect<void>) => Effect.Effect<unknown>
  readonly notify: (instance: string, call: Call) => Effect.Effect<void>
  /**
   * Waits while the application works off a backlog, and dies if that overflows.
   *
   * @param instances - their number raises the limit, since a restart notifies of each.
   */
  readonly backpressure: (instances: number) => Effect.Effect<void>
}

/** Repeats a call of the application until it succeeds, and logs each failure. */
export const retried = <R>(
  process: string,
  instance: string,
  call: Effect.Effect<unknown, unknown, R>,
): Effect.Effect<void, never, R> =>
  call.pipe(
    Effect.tapCause((cause) =>
      Effect.logWarning(`the application of ${process} has failed on ${instance}; retrying`, cause)
    ),
    Effect.sandbox,
    Effect.retry(RETRY_SCHEDULE),
    Effect.ignore,
  )

/** Runs the callbacks of one process, until the scope closes. */
export const callbacksOf = Effect.fnUntraced(
  function*(process: string, { awaitsInputs, slowsNode }: Waiting): Effect.fn.Return<Callbacks, never, Scope.Scope> {
    const requests = yield* FiberSet.make()
    const notifications = yield* Queue.unbounded<readonly [instance: string, call: Call]>()
    const progress = Latch.makeUnsafe()
    let backlog = 0
    /** Turns backpressure off until the backlog is small again, or each callback that calls the node would stall it. */
    let hasStalled = false
    /** By instance: the number of its running requests, and the notifications that wait for them. */
    const busy = new Map<string, { running: number; readonly held: Array<Call> }>()

    const enqueue = (instance: string, call: Call): void => {
      backlog++
      Queue.offerUnsafe(notifications, [instance, call])
    }
    const holdingNotifications = (instance: string, call: Call): Call =>
      Effect.suspend(() => {
        const entry = busy.get(instance) ?? { running: 0, held: [] }
        entry.running++
        busy.set(instance, entry)
        return Effect.ensuring(
          call,
          Effect.sync(() => {
            if (--entry.running > 0) return
            busy.delete(instance)
            for (const held of entry.held) enqueue(instance, held)
          }),
        )
      })
    // `forever` yields to the event loop after each iteration, so an iteration drains the queue.
    yield* Effect.forkScoped(Effect.forever(Effect.gen(function*() {
      for (const [instance, call] of yield* Queue.takeAll(notifications)) {
        yield* retried(process, instance, call)
        if (--backlog <= HIGH_WATER_MARK) hasStalled = false
        yield* progress.release
      }
    })))

    const backpressure: Callbacks["backpressure"] = (instances) => {
      if (backlog <= HIGH_WATER_MARK) return Effect.void
      if (hasStalled || !slowsNode) {
        return backlog <= MAX_BACKLOG + instances
          ? Effect.void
          : Effect.die(`${backlog} calls of changed and reply are pending; these callbacks fail, hang or are too slow`)
      }
      const before = backlog
      return Effect.flatMap(Effect.timeoutOption(progress.await, STALL_TIMEOUT), () => {
        hasStalled = backlog === before
        return backpressure(instances)
      })
    }

    return {
      request: (instance, call, first = Effect.void) =>
        FiberSet.run(
          requests,
          Effect.andThen(first, retried(process, instance, awaitsInputs ? holdingNotifications(instance, call) : call)),
        ),
      notify: (instance, call) =>
        // An absent callback needs no place in the queue.
        call === Effect.void ? Effect.void : Effect.sync(() => {
          const held = busy.get(instance)?.held
          if (held === undefined) enqueue(instance, call)
          else held.push(call)
        }),
      backpressure,
    }
  },
)
