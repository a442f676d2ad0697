/**
 * Nodes: a running process of a system, with the same handlers that were model-checked.
 *
 * One fiber takes all pending events and lets the instances react. It then writes their changes in one transaction, and
 * only afterwards sends messages, delivers replies and sets timers. So a crash at any moment is a crash that the model
 * covers.
 *
 * @module
 */
import { Cause, Clock, Data, Deferred, Effect, FiberMap, Queue, type Scope } from "effect"
import { InvalidDefinition } from "../model/errors.ts"
import { describeRules, hasReducedProfile } from "../model/shipped-rules.ts"
import { deepCopy } from "../model/values/copy.ts"
import { show, showThrown } from "../model/values/show.ts"
import type { Processes } from "../system/blueprint.ts"
import type { ReplyOf, SendReply, StateOf, Tagged } from "../system/process/process.ts"
import { rulesOf } from "../system/rebuild/system-rules.ts"
import { answerPeers, askPeers, toleranceOf } from "./admission.ts"
import { callbacksOf } from "./callbacks.ts"
import { batchWarning, Channels } from "./channels.ts"
import { invalidName, readFrame } from "./frame.ts"
import { describeObjection, type Objection, REMEDY, type Stamp } from "./incarnation.ts"
import { Instances, MessageTooLarge, type RecordedEvent, type World } from "./instances.ts"
import { notesOf, openJournal, readHeader, recordedTrace, storedInstances } from "./journal.ts"
import { StoreMismatch } from "./log.ts"
import { answerWithInstances, askForInstances } from "./lost-instances.ts"
import { type NodeOptions, type ProcessNamed, runnableProcess, type RunnableSystem } from "./options.ts"
import {
  Environment,
  type ListenFailed,
  MalformedMessage,
  type Receive,
  Store,
  StoreFailed,
  Transport,
} from "./ports.ts"
import { TIMING_REQUEST, timingOf, verifyTiming } from "./timing.ts"
import { InputIgnored, type Waiter, Waiters } from "./waiters.ts"

/** How often a node looks for further events before an fsync. The limit keeps a steady stream from delaying it. */
const GROUP_COMMIT_ROUNDS = 4

/**
 * A node was closed, or has stopped after a failure. To the protocol, either is a crash.
 *
 * @category Errors
 */
export class NodeStopped extends Data.TaggedError("NodeStopped")<{
  readonly node: string
  readonly reason: string
  readonly cause?: unknown
}> {
  override get message(): string {
    return `${this.node} has stopped: ${this.reason}`
  }
}

type Values = { readonly [name: string]: unknown }

/**
 * A running process with the state `S` and the replies `R`. The `instance` of each method defaults to `main`.
 *
 * @category Nodes
 */
export interface ProcessNode<S = any, R = any> {
  readonly name: string
  /**
   * Starts an instance, unless it exists or has ended. For a forgetful process this is the input `open`, and the name
   * must never have been used before.
   *
   * Fails with InvalidDefinition if the name is invalid, or a forgetful process has reached its limit of instances.
   */
  readonly begin: (instance?: string) => Effect.Effect<void, NodeStopped | InvalidDefinition>
  /**
   * Supplies an input. Returns `false` if the process ignores it in its current state.
   *
   * Fails with InvalidDefinition if the process has no such input, the arguments are outside its domain, or it would
   * send a message that exceeds `messageBytes`.
   */
  readonly choose: (
    input: string,
    args?: Values,
    instance?: string,
  ) => Effect.Effect<boolean, NodeStopped | InvalidDefinition>
  /**
   * Supplies an input as `choose` does, and waits for the next reply. If the process labels its replies, it waits for
   * the one whose label is the argument `request`.
   */
  readonly request: (
    input: string,
    args?: Values,
    instance?: string,
  ) => Effect.Effect<R, NodeStopped | InvalidDefinition | InputIgnored>
  /**
   * A copy of the state of an instance after its last logged step, or `undefined` if there is no such instance. Its cost
   * grows with the state; to follow a large one, use the callback `changed`.
   */
  readonly state: (instance?: string) => Effect.Effect<S | undefined>
  /** The steps of an instance, across all restarts, for validation against the system's model. */
  readonly trace: (instance?: string) => Effect.Effect<ReadonlyArray<RecordedEvent>, StoreFailed | InvalidDefinition>
  /**
   * Deletes an instance, except for its name. Late messages for it are dropped, so end it only when no peer needs a
   * response. The model does not check that, and the names accumulate: `forgetful` is the checked alternative. For an
   * instance that a forgetful process has forgotten, this only removes the trace.
   */
  readonly end: (instance?: string) => Effect.Effect<void, NodeStopped | StoreFailed>
  /** Writes a consistent copy of the log to a new file, while the node runs. Only a SQLite store can. */
  readonly backup: (file: string) => Effect.Effect<void, StoreFailed>
  /** Fails when the node stops. */
  readonly stopped: Effect.Effect<never, NodeStopped>
}

const MAIN = "main"
/** The capacity of the event queue. Producers wait when it is full. */
const QUEUE_CAPACITY = 1_000

const validName = (instance: string): Effect.Effect<void, InvalidDefinition> => {
  const reason = invalidName(instance)
  return reason === undefined ? Effect.void : new InvalidDefinition({ reason })
}

/** Wraps a call that throws errors of a known type. */
const attempt = <E>() => <A>(call: () => A): Effect.Effect<A, E> =>
  Effect.try({ try: call, catch: (cause) => cause as E })

/**
 * Starts a process of a system, and runs it until the scope closes. It needs the services {@link Transport}, {@link
 * Store} and {@link Environment}, and uses Effect's `Clock`. {@link run} does the same for programs without Effect.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { twoPhaseCommit } from "touchstone/commit"
 * import { environment, inMemoryNetwork, inMemoryStore, start } from "touchstone/runtime"
 * import { Effect, Layer } from "effect"
 *
 * const transfer = twoPhaseCommit({ participants: 2, maxDecisionRequests: "unbounded", network: unordered({ loss: "unbounded" }) })
 * const ports = Layer.mergeAll(inMemoryNetwork(), inMemoryStore(), environment({ inputs: { vote: () => ({ yes: true }) } }))
 * const begun = Effect.gen(function*() {
 *   const p1 = yield* start(transfer, { name: "p1", milliseconds: 500 })
 *   yield* p1.begin("t1")
 *   return yield* p1.state("t1")
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(begun), ports))
 * // => { vote: "none", decision: "none", asked: false, decisionRequests: 0 }
 * ```
 */
export const start = Effect.fnUntraced(function*<const L extends Processes, const N extends L[number]["name"]>(
  { definition }: RunnableSystem<L>,
  options: NodeOptions<N>,
): Effect.fn.Return<
  ProcessNode<StateOf<ProcessNamed<L, N>>, ReplyOf<ProcessNamed<L, N>>>,
  InvalidDefinition | ListenFailed | StoreFailed | StoreMismatch,
  Transport | Store | Environment | Scope.Scope
> {
  const { instances: maxInstances = 100_000, name, trace: isTraced = process.env["NODE_ENV"] === "test" } = options
  const runnable = yield* attempt<InvalidDefinition>()(() => runnableProcess(definition, options))
  const timing = yield* attempt<InvalidDefinition>()(() => timingOf(definition, runnable, options))
  const tolerance = toleranceOf(definition, options, isTraced)
  const store = yield* Store
  const transport = yield* Transport
  const environment = yield* Environment
  const clock = yield* Clock.Clock
  const header = yield* readHeader(definition.name, name)
  const stamps = new Map<string, Stamp>((yield* notesOf("stamp")).map(([from, text]) => [from, JSON.parse(text)]))
  const stored = yield* storedInstances
  const storedNames = [...stored.keys()]
  // It listens before it asks its peers, so that processes that start together answer each other and lose no message.
  const ready = yield* Deferred.make<void>()
  const listInstances = answerWithInstances(stamps, () => isRestored ? instances.names : storedNames)
  let isRestored = false
  yield* transport.listen(
    name,
    (from, text) => Effect.flatMap(Deferred.await(ready), () => receive(from, text)),
    (from, request) =>
      request === TIMING_REQUEST
        ? JSON.stringify(timing.published ?? {})
        : answerPeers(stamps)(from, request) ?? listInstances(from, request),
  )
  yield* verifyTiming(definition, name, timing, transport)
  const oversizedBatches = batchWarning(name, runnable, transport.messageBytes)
  if (oversizedBatches !== undefined) yield* Effect.logWarning(oversizedBatches)
  const rules = rulesOf(definition.processes.filter((one) => one.name === name)).filter(hasReducedProfile)
  for (const line of describeRules({ rules })) yield* Effect.logWarning(line)
  const journal = yield* openJournal(header, tolerance, askPeers(definition, name, transport))
  if (tolerance.acceptsLoss && !definition.processes.some((one) => one.name === name && one.process.afterDataLoss)) {
    yield* Effect.logWarning(`${name} starts with acceptDataLoss; remove it, or the next loss goes unnoticed`)
  }
  const channels = new Channels(
    definition,
    name,
    journal,
    transport,
    yield* notesOf("taken"),
    stamps,
  )
  const ended = new Set((yield* notesOf("ended")).map(([instance]) => instance))
  const lost = new Set((yield* notesOf("lost")).map(([instance]) => instance))
  const startedAt = clock.monotonicTimeNanosUnsafe()
  const waiters = new Waiters()
  const { backpressure, notify, request: ask } = yield* callbacksOf(name)
  const alarms = yield* FiberMap.make<string>()
  const stopped = yield* Deferred.make<never, NodeStopped>()
  const alarmOf = (instance: string, timer: string) => JSON.stringify([instance, timer])
  /** The event queue, which one fiber processes sequentially. */
  const inbox = yield* Queue.bounded<() => void>(QUEUE_CAPACITY)

  /** A reply goes to the `request` that is waiting for it, or else to the environment. */
  const routeReply = (instance: string, { request, value }: SendReply) =>
    Effect.suspend(() => {
      const waiter = waiters.answered(instance, request)
      // The value may be part of the state.
      const copy = deepCopy(value)
      return waiter === undefined ? notify(environment.reply(instance, copy)) : Deferred.succeed(waiter.done, copy)
    })

  const world: World = {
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
    send: (instance, envelope) => channels.send(instance, envelope),
    tooLarge: (instance, envelope) => channels.tooLarge(instance, envelope),
    set: (instance, timer, alarm, ticks) => {
      const fires = Effect.gen(function*() {
        yield* Effect.sleep(yield* timing.wait(timer, ticks))
        yield* Queue.offer(inbox, () => instances.fire(instance, timer, alarm))
      })
      // Many steps of a batch may reset the same timer, and only the last needs a fiber.
      journal.afterwards(
        Effect.suspend(() =>
          instances.isSet(instance, timer, alarm) ? FiberMap.run(alarms, alarmOf(instance, timer), fires) : Effect.void
        ),
      )
    },
    deadline: (timer) => {
      const milliseconds = timing.deadlines.get(timer)
      if (milliseconds === undefined) return undefined
      const setAt = clock.monotonicTimeNanosUnsafe()
      return () => clock.monotonicTimeNanosUnsafe() - setAt >= milliseconds * 1e6
    },
    cancel: (instance, timer) => journal.afterwards(FiberMap.remove(alarms, alarmOf(instance, timer))),
    reply: (instance, reply) => journal.afterwards(routeReply(instance, reply)),
    changed: (instance, state) => journal.afterwards(notify(environment.changed(instance, state))),
    requestInput: (instance, input, state) =>
      journal.afterwards(ask(Effect.gen(function*() {
        const chosen = yield* environment.choose(input, instance, deepCopy(state))
        const args = yield* attempt()(() => instances.argumentsOf(input, chosen))
        yield* Queue.offer(inbox, () => instances.choose(instance, input, args))
      }))),
    // No reply can follow those of the current batch, so the remaining waiters fail.
    forgotten: (instance) =>
      journal.afterwards(
        Effect.suspend(() =>
          Effect.forEach(waiters.take(instance), ({ done, input }) =>
            Deferred.fail(done, new InputIgnored({ node: name, input, instance })))
        ),
      ),
    dropped: (from, cause) =>
      journal.afterwards(Effect.logError(`${name} dropped a message from ${from}, because its handler threw`, cause)),
  }
  const instances: Instances = yield* attempt<InvalidDefinition>()(() =>
    new Instances(definition, name, environment.inputs, world)
  )

  /** Delivers a message, or returns false at the instance limit. A message for an ended instance is discarded. */
  const arrive = (from: string, instance: string, message: Tagged) => (id: string): boolean => {
    if (ended.has(instance)) return true
    if (!instances.isForgetful && !instances.has(instance) && instances.size >= maxInstances) {
      journal.afterwards(
        Effect.logWarning(
          `${name} has reached its limit of ${maxInstances} instances, and does not start ${instance} for ${from}`,
        ),
      )
      return false
    }
    try {
      instances.receive(instance, { from, id, message })
    } catch (cause) {
      world.dropped(from, cause)
    }
    return true
  }

  /** The peer that has rejected the log of this run, if one has, and why. */
  let rejection: readonly [peer: string, objection: Objection] | undefined

  /** Takes the place of a lost log, if a peer remembers one or `isLost`, and notes the instances that may have run. */
  const recoverFromPeers = Effect.fnUntraced(function*(isLost: boolean) {
    const peers = definition.processes.map(({ name }) => name).filter((peer) => peer !== name)
    const names = yield* askForInstances(transport, name, peers, journal.stamp)
    if (names === undefined && !isLost) return
    journal.replace()
    for (const instance of [MAIN, ...names ?? []].filter((one) => !instances.has(one) && !ended.has(one))) {
      lost.add(instance)
      journal.put("lost", instance, "")
    }
  })

  /** Stops the node, unless it can still recover from its peers: then it crashes and restarts in place. */
  const onRejection = Effect.fnUntraced(function*(peer: string, objection: Objection) {
    const reason = describeObjection(peer, objection)
    // Another log cannot repair a clock that went back.
    if (!tolerance.recoversFromPeers || objection === "late") {
      yield* journal.reject(reason)
      return yield* new StoreMismatch({ reason: `of ${name} ${reason}; ${REMEDY}` })
    }
    yield* Effect.logWarning(`${name} has run as if it were new, and now restarts, because its store ${reason}`)
    // The messages of the steps so far must leave with the old stamp, which that peer rejects.
    yield* journal.commit(instances.written)
    yield* recoverFromPeers(true)
    for (const instance of instances.names) failWaiters(instance)
    channels.crash()
    instances.crash()
    rejection = undefined
  })

  const receive: Receive = (from, text) =>
    Effect.suspend(() => {
      const frame = readFrame(text)
      if (typeof frame === "string") return new MalformedMessage({ from, reason: frame })
      if (frame._tag === "Taken") return Queue.offer(inbox, () => channels.acknowledged(from, frame))
      if (frame._tag === "Rejected") {
        return Queue.offer(inbox, () => {
          if (frame.run === journal.stamp.run) rejection ??= [from, frame.objection]
        })
      }
      const message = instances.read(from, frame.message)
      return typeof message === "string"
        ? new MalformedMessage({ from, reason: message })
        : Queue.offer(inbox, () => channels.receive(from, frame, arrive(from, frame.instance, message)))
    })

  const work = Effect.forever(Effect.gen(function*() {
    for (const task of yield* Queue.takeAll(inbox)) task()
    // Group commit: the messages that have reached the sockets during these steps can share their fsync.
    for (let round = 0; round < GROUP_COMMIT_ROUNDS && transport.usesSockets && journal.isForced; round++) {
      yield* Effect.yieldNow
      const arrived = yield* Queue.clear(inbox)
      if (arrived.length === 0) break
      for (const task of arrived) task()
    }
    if (rejection !== undefined) yield* onRejection(...rejection)
    yield* journal.commit(instances.written)
    yield* backpressure(instances.size)
  }))

  /** The application's pending calls. Racing each against `stopped` would cost it two fibers. */
  const calls = new Set<Deferred.Deferred<any, any>>()
  const stop = Effect.fnUntraced(function*(error: NodeStopped) {
    yield* Deferred.fail(stopped, error)
    for (const done of calls) yield* Deferred.fail(done, error)
    // Releases the callers that wait for room.
    yield* Queue.shutdown(inbox)
  }, Effect.uninterruptible)

  /** Runs the node until any part of it fails. Then all of it stops, and the reason is logged. */
  const live = Effect.catchCause(Effect.raceFirst(work, channels.retransmit), (failure) => {
    const cause = Cause.squash(failure)
    const error = new NodeStopped({ node: name, reason: showThrown(cause), cause })
    return Effect.andThen(Effect.logError(error.message), stop(error))
  })

  /** Runs a callback on the event queue, between steps. Waits until `done` is completed, or the node stops. */
  const betweenSteps = <A, E = never>(
    task: (done: Deferred.Deferred<A, any>) => void,
  ): Effect.Effect<A, E | NodeStopped> =>
    Effect.suspend(() => {
      if (Deferred.isDoneUnsafe(stopped)) return Deferred.await(stopped)
      const done = Deferred.makeUnsafe<A, E | NodeStopped>()
      calls.add(done)
      const result = Effect.andThen(Queue.offer(inbox, () => task(done)), Deferred.await(done))
      return Effect.ensuring(result, Effect.sync(() => calls.delete(done)))
    })
  const validateInput = (input: string, args: unknown, instance: string) =>
    attempt<InvalidDefinition>()(() => {
      if (!instances.isForgetful && !instances.has(instance)) {
        throw new InvalidDefinition({
          reason: `${name} has no instance ${instance}; call begin first, unless it has ended`,
        })
      }
      const reason = invalidName(instance)
      if (reason !== undefined) throw new InvalidDefinition({ reason })
      return instances.argumentsOf(input, args)
    })
  /** Applies an input. If the handler throws, no step is taken and the caller gets the error. */
  const chosen = <E>(
    done: Deferred.Deferred<any, E | InvalidDefinition>,
    [instance, input, args]: Parameters<Instances["choose"]>,
  ): boolean | undefined => {
    try {
      if (ended.has(instance)) return false
      if (instances.isForgetful && input === "open" && !instances.has(instance) && instances.size >= maxInstances) {
        const reason =
          `${name} has ${maxInstances} open instances, and cannot start ${instance}; raise the option instances`
        return void journal.afterwards(Deferred.fail(done, new InvalidDefinition({ reason })))
      }
      return instances.choose(instance, input, args)
    } catch (cause) {
      const reason = cause instanceof MessageTooLarge
        ? `${name} rejects the input ${input}: ${cause.message}`
        : `${name} threw on the input ${input} with ${show(args)}: ${showThrown(cause)}`
      journal.afterwards(Deferred.fail(done, new InvalidDefinition({ reason })))
      return undefined
    }
  }
  /** Fails the matching waiters with {@link InputIgnored}. */
  const failWaiters = (instance: string, concerns?: (waiter: Waiter) => boolean) => {
    for (const { done, input } of waiters.take(instance, concerns)) {
      journal.afterwards(Deferred.fail(done, new InputIgnored({ node: name, input, instance })))
    }
  }

  const choose: ProcessNode["choose"] = (input, args = {}, instance = MAIN) =>
    Effect.flatMap(validateInput(input, args, instance), (args) =>
      betweenSteps<boolean, InvalidDefinition>((done) => {
        const isTaken = chosen(done, [instance, input, args])
        if (isTaken !== undefined) journal.afterwards(Deferred.succeed(done, isTaken))
      }))

  yield* Deferred.succeed(ready, undefined)
  for (const [instance, places] of stored) {
    yield* attempt<StoreMismatch>()(() => instances.restart(instance, places))
  }
  isRestored = true
  if (tolerance.recoversFromPeers) {
    // A peer of an earlier release names no instances, but its objection has made this start replace the log.
    const { log, replaces, run } = journal.stamp
    yield* recoverFromPeers(replaces && log === run && !tolerance.acceptsLoss)
  }
  yield* journal.commit(instances.written)
  // Finalizers run in reverse order, so the worker has ended before its queue shuts down.
  yield* Effect.addFinalizer(() => stop(new NodeStopped({ node: name, reason: "it was closed" })))
  yield* Effect.forkScoped(live)

  return {
    name,
    begin: (instance = MAIN) =>
      instances.isForgetful ? Effect.asVoid(choose("open", {}, instance)) : Effect.andThen(
        validName(instance),
        betweenSteps<void>((done) => {
          if (!instances.has(instance) && !ended.has(instance)) instances.begin(instance)
          journal.afterwards(Deferred.succeed(done, undefined))
        }),
      ),
    choose,
    request: (input, args = {}, instance = MAIN) =>
      Effect.flatMap(
        validateInput(input, args, instance),
        (args) =>
          betweenSteps<any, InputIgnored | InvalidDefinition>((done) => {
            waiters.add(instance, { input, request: args["request"], done })
            if (chosen(done, [instance, input, args]) !== true) failWaiters(instance, (waiter) => waiter.done === done)
          }),
      ),
    state: (instance = MAIN) =>
      Effect.sync(() => deepCopy(instances.stateOf(instance)) as StateOf<ProcessNamed<L, N>> | undefined),
    trace: (instance = MAIN) =>
      isTraced
        ? Effect.provideService(recordedTrace(instance), Store, store)
        : new InvalidDefinition({ reason: `${name} records no trace; run it with trace: true` }),
    end: (instance = MAIN) =>
      // A malformed name cannot be encoded as a key, and no instance has one.
      !String(instance).isWellFormed() ? Effect.void : Effect.andThen(
        betweenSteps<void>((done) => {
          if (!instances.isForgetful || instances.has(instance)) {
            ended.add(instance)
            journal.put("ended", instance, "")
          }
          instances.end(instance)
          failWaiters(instance)
          journal.afterwards(Deferred.succeed(done, undefined))
        }),
        // The instance records no further events, so its trace can be deleted.
        journal.forget(instance),
      ),
    backup: (file) =>
      store.backup?.(file) ?? new StoreFailed({ doing: "write", reason: "this store does not support backups" }),
    stopped: Deferred.await(stopped),
  }
})
