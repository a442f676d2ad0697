/**
 * A resource, such as a database, as a participant in transactions with a payload.
 *
 * @module
 */
import { Deferred, Effect, type Scope, Struct } from "effect"
import type { InvalidDefinition } from "../model/errors.ts"
import { invalid } from "../model/validation/definition.ts"
import { deepCopy } from "../model/values/copy.ts"
import type { Processes } from "../system/blueprint.ts"
import type { StateOf } from "../system/process/process.ts"
import type { StoreMismatch } from "./log.ts"
import type { NodeOptions, RunnableSystem } from "./options.ts"
import type { ListenFailed, StoreFailed, Transport } from "./ports.ts"
import { serve, type ServedNode, type ServeOptions } from "./serve.ts"

type PayloadOf<S> = S extends { readonly work: { readonly payload: infer A } | null } ? A : never

/**
 * The resource of a {@link participant}, for the payload `A`. `P`, `C` and `R` are the services that its Effects need.
 * Each call has a scope of its own, so a connection that it acquires is released when it ends.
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
  readonly prepare: (id: string, payload: A) => Effect.Effect<boolean, unknown, P>
  /**
   * Runs after all have voted yes. It is retried until it succeeds, also after a crash, so it must be idempotent. Each
   * failure is logged with its transaction.
   *
   * Outcomes are applied one at a time, so a failing one delays the others. It must not wait for a `prepare`, or for a
   * connection that one may hold.
   */
  readonly commit: (id: string, payload: A) => Effect.Effect<unknown, unknown, C>
  /** Runs after an abort, as `commit` does, once `prepare` has ended. That may have failed, crashed, or never started. */
  readonly rollback: (id: string, payload: A) => Effect.Effect<unknown, unknown, R>
}

/**
 * Serves a participant of `twoPhaseCommitWithPayload`, until the scope closes. It takes the options of {@link serve},
 * with a {@link TransactionalResource} in place of the callbacks. It logs a payload before `prepare` runs, and erases it
 * once the outcome is applied, so a restart repeats only the unfinished outcomes.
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
    & TransactionalResource<PayloadOf<StateOf<L[number]["process"]>>, P, C, R>,
): Effect.Effect<
  ServedNode<StateOf<Exclude<L[number], { readonly name: "coordinator" }>["process"]>>,
  InvalidDefinition | ListenFailed | StoreFailed | StoreMismatch,
  Transport | Scope.Scope | P | C | R
> =>
  Effect.gen(function*() {
    const { commit, name, prepare, rollback } = options
    // With another protocol, or without one of the Effects, a yes might never be followed by its outcome.
    const inputs = system.definition.processes.find((one) => one.name === name)?.process.inputs
    if (inputs?.["applied"] === undefined) {
      return yield* invalid(`${name} is not a participant of twoPhaseCommitWithPayload`)
    }
    if (![prepare, commit, rollback].every((call) => typeof call === "function")) {
      return yield* invalid(`${name} needs the functions prepare, commit and rollback`)
    }
    const started = yield* Deferred.make<ServedNode>()
    const node: ServedNode = yield* serve<Processes, string, {}, P | C | R>(system, {
      ...Struct.omit(options, ["prepare", "commit", "rollback"]),
      inputs: {
        vote: (id, { work }) =>
          Effect.suspend(() => prepare(id, work.payload)).pipe(
            Effect.scoped,
            Effect.catchCause((cause) =>
              Effect.as(Effect.logWarning(`${name} votes no on ${id}, since prepare has failed`, cause), false)
            ),
            Effect.map((yes) => ({ yes: yes === true })),
          ),
      },
      changed: Effect.fnUntraced(function*(id, { decision, work }) {
        if (decision === "none" || work === null) return
        // A retry receives the same state, which a failed attempt must not have changed.
        const payload = deepCopy(work.payload)
        yield* Effect.scoped<unknown, unknown, C | R>((decision === "committed" ? commit : rollback)(id, payload))
        const { choose } = yield* Deferred.await(started)
        // This fails only if the node has stopped, or the application has ended the instance.
        yield* Effect.ignore(choose("applied", {}, id))
      }),
    })
    yield* Deferred.succeed(started, node)
    return node
  })
