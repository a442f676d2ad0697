/**
 * A transaction with a payload, at its coordinator.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import { type Awaitable, awaitable } from "../../model/awaitable.ts"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { show } from "../../model/values/show.ts"
import { withPlainBytes } from "../codec.ts"
import { inDoubt, statingEffect, traversing } from "../node/call-errors.ts"
import { attempt } from "../node/node-parts.ts"
import { beginWithin } from "../node/process-node.ts"
import type { CallError, ServedNode } from "./serve.ts"
import { partsOf } from "./served-parts.ts"

/** The state of a coordinator, with the payload `A`. */
type Coordinator<A> = {
  readonly work: { readonly payload: A } | null
  readonly committed: boolean
  readonly aborted: boolean
  readonly finished?: boolean
}

/**
 * Runs a transaction at the coordinator of `twoPhaseCommitWithPayload`, and returns its outcome. Each {@link participant}
 * applies that later. With `until: "applied"`, it returns only once all have, so it waits while one is down; that needs
 * `acknowledgements`. An interruption does not abort the transaction.
 *
 * Another call with the same `id` returns the same outcome, so use it after a restart. It fails once you have called
 * `end` for that `id`. To retry an aborted transaction, use a new `id`.
 *
 * Fails with InvalidDefinition if the payload is outside its Schema or exceeds `messageBytes`, if the `id` was used for
 * another payload, or if a node is at its limit of {@link NodeOptions.instances | instances}. If an error's
 * `mayTakeEffect` is `true`, as with a full participant, the transaction may still commit: call again with the same `id`.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { sampled, unordered } from "touchstone"
 * import { twoPhaseCommitWithPayload } from "touchstone/commit"
 * import { inMemoryNetwork, inMemoryStore, participant, serve, transact } from "touchstone/runtime"
 * import { Effect, Schema } from "effect"
 *
 * const payloads = sampled(Schema.String, ["book"])
 * const shop = twoPhaseCommitWithPayload({ payloads, participants: 1, maxDecisionRequests: "unbounded", network: unordered() })
 * const node = () => ({ milliseconds: 5_000, store: inMemoryStore() })
 * const program = Effect.gen(function*() {
 *   const prepare = (_: string, item: string) => Effect.succeed(item !== "unicorn")
 *   yield* participant(shop, { name: "p1", ...node(), prepare, commit: () => Effect.void, rollback: () => Effect.void })
 *   const coordinator = yield* serve(shop, { name: "coordinator", ...node() })
 *   return [yield* transact(coordinator, "t1", "pen"), yield* transact(coordinator, "t2", "unicorn")]
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(program), inMemoryNetwork())) // => ["committed", "aborted"]
 * ```
 */
export const transact = <A>(
  coordinator: ServedNode<Coordinator<A>, unknown, "transact">,
  id: string,
  payload: NoInfer<A>,
  options: { readonly until?: "decided" | "applied" | undefined } = {},
): Awaitable<"committed" | "aborted", CallError> =>
  Effect.gen(function*() {
    const parts = partsOf(coordinator)
    // The coordinator of another protocol would start the transaction without its payload.
    if (parts?.process.inputs["transact"] === undefined) {
      return yield* invalid(
        `${coordinator.name} is not a coordinator of twoPhaseCommitWithPayload that serve has started`,
      )
    }
    const { until = "decided" } = yield* attempt<InvalidDefinition>()(() =>
      knownOptions("transact", options, ["until"])
    )
    if (until !== "decided" && until !== "applied") {
      return yield* invalid(`until must be "decided" or "applied", but is ${show(until)}`)
    }
    if (until === "applied" && parts.process.durable["finished"] === undefined) {
      return yield* invalid(`until: "applied" needs the option acknowledgements of twoPhaseCommitWithPayload`)
    }
    const Work = parts.process.durable["work"]
    // This comes first, since an instance counts towards the limit, and a restart would abort it.
    const given = yield* traversing("the payload", () => {
      const work = { payload: withPlainBytes(payload) }
      if (Schema.is(Work)(work)) return work
      throw invalid(`${show(payload)} does not fit the Schema of the payloads`)
    })
    if (parts.ended.has(id)) {
      return yield* invalid(`the transaction ${id} has ended; give each transaction an id of its own`)
    }
    yield* beginWithin(parts, id, parts.maxInstances)
    const decision = coordinator.until((state) => (state.committed || state.aborted) && state, id)
    const rejection = Effect.mapError(parts.fullPeers.rejection(id), inDoubt)
    const [isFirst, { committed, work }] = yield* Effect.raceFirst(
      rejection,
      Effect.zip(coordinator.choose("transact", given, id), decision),
    )
    if (!isFirst && work !== null && !Schema.toEquivalence(Work)(work, given)) {
      return yield* invalid(`the transaction ${id} has another payload; give each transaction an id of its own`)
    }
    if (until === "applied") yield* Effect.raceFirst(rejection, coordinator.until(({ finished }) => finished, id))
    return committed ? "committed" : "aborted"
  }).pipe(statingEffect(partsOf(coordinator), id), awaitable)
