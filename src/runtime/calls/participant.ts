/**
 * A resource, such as a database, as a participant in transactions with a payload.
 *
 * @module
 */
import { Clock, Deferred, Effect, FiberSet, Latch, type Scope, Semaphore, Struct } from "effect"
import { awaitable, needing } from "../../model/awaitable.ts"
import { callbackEffect } from "../../model/callback-effect.ts"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { validateFlags } from "../../model/validation/flags.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { deepCopy } from "../../model/values/copy.ts"
import type { Processes } from "../../system/blueprint.ts"
import type { LocalState, StateOf } from "../../system/process/process.ts"
import { retried } from "../node/callbacks.ts"
import { attempt, MAIN } from "../node/node-parts.ts"
import type { NodeOptions, RunnableSystem } from "../options.ts"
import type { ListenFailed, StoreFailed, Transport } from "../ports.ts"
import type { StoreMismatch } from "../storage/log.ts"
import { type AwaitableNode, serve, type ServedNode, type ServeOptions } from "./serve.ts"
import { partsOf } from "./served-parts.ts"

/** How long a participant that closes waits for its outcomes. */
const CLOSING_TIME = "3 seconds"

type PayloadOf<S> = S extends { readonly work: { readonly payload: infer A } | null } ? A : never

/**
 * The resource of a {@link participant}, for the payload `A`. `P`, `C` and `R` are the services that its Effects need.
 * Each call has a scope of its own, so a connection that it acquires is released when it ends. A call may return
 * a promise instead, for which the participant waits even when it closes.
 *
 * @category Nodes
 */
export interface TransactionalResource<A, P = never, C = P, R = C> {
  /**
   * Makes the work durable but not yet visible, and returns `true` to vote yes. A failure is logged, and counts as a no.
   * It runs at most once per transaction, and concurrently with other calls.
   *
   * Its work must end with it, or `rollback` may come too early, and the work would stay prepared. So set timeouts in the
   * database, not on the Effect, and end the session of a broken connection or a crashed process before you continue.
   */
  readonly prepare: (id: string, payload: A) => Effect.Effect<boolean, unknown, P> | PromiseLike<boolean>
  /**
   * Runs after all have voted yes. It is retried until it succeeds, also after a crash, so it must be idempotent. Each
   * failure is logged with its transaction.
   *
   * Other outcomes are applied between its attempts. It must not wait for a `prepare`, or for a connection that one may
   * hold.
   */
  readonly commit: (id: string, payload: A) => Effect.Effect<unknown, unknown, C> | PromiseLike<unknown>
  /** Runs after an abort, as `commit` does, once `prepare` has ended. That may have failed, crashed, or never started. */
  readonly rollback: (id: string, payload: A) => Effect.Effect<unknown, unknown, R> | PromiseLike<unknown>
  /**
   * How many calls of `commit` and `rollback` may run concurrently. Default: 1. Raise it if the resource allows that: a
   * transaction keeps its locks while its outcome waits, so under contention most others abort.
   */
  readonly concurrency?: number | "unbounded" | undefined
}

const isUnapplied = ({ decision, work }: LocalState): boolean => decision !== "none" && work !== null

/** Waits until the outcomes that a participant knows now are applied, or the time is up. */
const knownOutcomesApplied = (node: ServedNode): Effect.Effect<void> => {
  const { instances } = partsOf(node)!
  const known = instances.names.filter((id) => {
    const state = instances.stateOf(id) as LocalState | undefined
    return state !== undefined && isUnapplied(state)
  })
  const applied = Effect.forEach(known, (id) => Effect.ignore(node.until((state) => !isUnapplied(state), id)))
  const timeUp = Effect.sleep(CLOSING_TIME)
  // Nobody may advance a test's clock any more, so the limit also applies in real time.
  const realTimeUp = Effect.provideService(timeUp, Clock.Clock, Clock.Clock.defaultValue())
  const warning = `${node.name} closes with outcomes that are not applied; it applies them at its next start`
  return Effect.raceFirst(
    Effect.asVoid(applied),
    Effect.andThen(Effect.raceFirst(timeUp, realTimeUp), Effect.logWarning(warning)),
  )
}

/**
 * Serves a participant of `twoPhaseCommitWithPayload`, until the scope closes. It takes the options of {@link serve},
 * with a {@link TransactionalResource} in place of the callbacks. It logs a payload before `prepare` runs, and erases it
 * once the outcome is applied, so a restart repeats only the unfinished outcomes.
 *
 * When its scope closes, it first applies the outcomes that it knows, for at most three seconds, and meanwhile votes no.
 * A transaction whose outcome it does not know stays prepared until its next start.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { sampled, unordered } from "touchstone"
 * import { twoPhaseCommitWithPayload } from "touchstone/commit"
 * import { inMemoryNetwork, inMemoryStore, participant, serve, transact } from "touchstone/runtime"
 * import { Deferred, Effect, Schema } from "effect"
 *
 * const payloads = sampled(Schema.String, ["book"])
 * const shop = twoPhaseCommitWithPayload({ payloads, participants: 1, maxDecisionRequests: "unbounded", network: unordered() })
 * const node = () => ({ milliseconds: 5_000, store: inMemoryStore() })
 * const program = Effect.gen(function*() {
 *   const shipped = yield* Deferred.make<string>()
 *   yield* participant(shop, {
 *     name: "p1",
 *     ...node(),
 *     prepare: () => Effect.succeed(true),
 *     commit: (id, item) => Deferred.succeed(shipped, `${id}: ${item}`),
 *     rollback: () => Effect.void,
 *   })
 *   yield* transact(yield* serve(shop, { name: "coordinator", ...node() }), "t1", "pen")
 *   return yield* Deferred.await(shipped)
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(program), inMemoryNetwork())) // => "t1: pen"
 * ```
 */
export const participant = <const L extends Processes, P = never, C = never, R = never>(
  system: RunnableSystem<L>,
  options:
    & NodeOptions<Exclude<L[number]["name"], "coordinator">>
    & Pick<ServeOptions<string, never, never, never>, "store">
    & {
      /**
       * Whether to {@link ProcessNode.end | end} each transaction once its outcome is applied, so that it no longer counts
       * towards `instances`. Its state and its trace are then gone. Default: false.
       */
      readonly endFinished?: boolean | undefined
    }
    & TransactionalResource<PayloadOf<StateOf<L[number]["process"]>>, P, C, R>,
): Effect.Effect<
  AwaitableNode<StateOf<Exclude<L[number], { readonly name: "coordinator" }>["process"]>>,
  InvalidDefinition | ListenFailed | StoreFailed | StoreMismatch,
  Transport | Scope.Scope | P | C | R
> =>
  Effect.gen(function*() {
    const { commit, concurrency = 1, endFinished, name, prepare, rollback } = options
    yield* attempt<InvalidDefinition>()(() => validateFlags(options, ["endFinished"]))
    // With another protocol, or without one of the Effects, a yes might never be followed by its outcome.
    const inputs = system.definition.processes.find((one) => one.name === name)?.process.inputs
    if (inputs?.["applied"] === undefined) {
      return yield* invalid(`${name} is not a participant of twoPhaseCommitWithPayload`)
    }
    if (![prepare, commit, rollback].every((call) => typeof call === "function")) {
      return yield* invalid(`${name} needs the functions prepare, commit and rollback`)
    }
    if (concurrency !== "unbounded") {
      const advice = `, or "unbounded"`
      yield* attempt<InvalidDefinition>()(() => wholeNumber(`the concurrency of ${name}`, concurrency, 1, { advice }))
    }
    const started = yield* Deferred.make<ServedNode>()
    const slots = yield* Semaphore.make(concurrency === "unbounded" ? Infinity : concurrency)
    const background = yield* FiberSet.make()
    /** The transactions to end once their outcomes are applied. */
    const toEnd = new Set<string>()
    let isClosing = false

    const vote = (id: string, payload: any) =>
      // Work that is prepared now would keep its locks until the next start.
      callbackEffect("prepare", () => isClosing ? Effect.succeed(false) : prepare(id, payload)).pipe(
        Effect.scoped,
        Effect.catchCause((cause) =>
          Effect.as(Effect.logWarning(`${name} votes no on ${id}, since prepare has failed`, cause), false)
        ),
        Effect.tap((yes) =>
          typeof yes === "boolean" ? Effect.void : Effect.logWarning(
            `${name} votes no on ${id}, since the result of prepare has the type ${typeof yes}; return true or false`,
          )
        ),
        Effect.map((yes) => ({ yes: yes === true })),
      )
    const apply = Effect.fnUntraced(function*(id: string, isCommitted: boolean, payload: any, hasSlot: Latch.Latch) {
      // A retry receives the same payload, which a failed attempt must not have changed.
      const call = callbackEffect<unknown, unknown, C | R>(
        isCommitted ? "commit" : "rollback",
        () => (isCommitted ? commit : rollback)(id, deepCopy(payload)),
      )
      // Only an attempt takes a slot, so an outcome that waits for its retry holds up no other.
      yield* retried(name, id, slots.withPermit(Effect.andThen(hasSlot.open, Effect.scoped(call))))
      const { choose } = yield* Deferred.await(started)
      // This fails only if the node has stopped.
      yield* Effect.ignore(choose("applied", {}, id))
    })

    const node: AwaitableNode = yield* serve<Processes, string, {}, P | C | R>(system, {
      ...Struct.omit(options, ["prepare", "commit", "rollback", "concurrency", "endFinished"]),
      inputs: { vote: (id, { work }) => vote(id, work.payload) },
      changed: Effect.fnUntraced(function*(id, state) {
        if (state.decision !== "none" && state.work === null && (toEnd.delete(id) || endFinished)) {
          // Waiting for each write would end only one transaction per group commit.
          yield* FiberSet.run(background, Effect.ignore(Effect.flatMap(Deferred.await(started), ({ end }) => end(id))))
        }
        if (!isUnapplied(state)) return
        const hasSlot = yield* Latch.make()
        yield* FiberSet.run(background, apply(id, state.decision === "committed", state.work.payload, hasSlot))
        // The outcomes start in order, and a backlog slows the node down.
        yield* hasSlot.await
      }),
    })
    yield* Deferred.succeed(started, node)
    // Finalizers run in reverse order, so the node is still running.
    yield* Effect.addFinalizer(() => {
      isClosing = true
      return knownOutcomesApplied(node)
    })
    // An outcome counts as applied only after its callback, so a call from that callback must neither fail nor wait.
    const end: AwaitableNode["end"] = (id = MAIN) =>
      awaitable(Effect.suspend(() => {
        const { instances, queue } = partsOf(node)!
        const state = instances.latestStateOf(id)
        const isApplying = state !== undefined && isUnapplied(state) && !Deferred.isDoneUnsafe(queue.stopped)
        return isApplying ? Effect.sync(() => void toEnd.add(id)) : node.end(id)
      }))
    return { ...node, end }
  }).pipe(needing("participant", ["Scope", "Transport"]))
