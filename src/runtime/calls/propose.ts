/**
 * Agreement on a computed value.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import { type Awaitable, awaitable } from "../../model/awaitable.ts"
import { invalid } from "../../model/validation/definition.ts"
import { show, showThrown } from "../../model/values/show.ts"
import { losslessCodec, withPlainBytes } from "../codec.ts"
import { inDoubt, statingEffect, traversing } from "../node/call-errors.ts"
import { beginWithin } from "../node/process-node.ts"
import type { CallError, ServedNode } from "./serve.ts"
import { partsOf } from "./served-parts.ts"

/** The state of a proposer, whose texts encode values of the type `A`. */
type Proposer<A> = { readonly own: { readonly encodes?: A } | null; readonly decided: string | null }

/**
 * Proposes a value at a proposer of `paxosWithValues`, and returns the value that is decided for the instance. Every
 * call for that instance returns it, at any proposer and at any later time. It waits while no quorum is reachable.
 *
 * A proposer logs the first value that it is given, and keeps proposing it, even after an interruption or a restart.
 *
 * Fails with InvalidDefinition if the value is outside its Schema or exceeds `messageBytes`, or if the proposer is at its
 * limit of {@link NodeOptions.instances | instances}. It also fails if no quorum of acceptors has room. The value may
 * then still be decided, which every error says in `mayTakeEffect`.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { majority, paxosWithValues } from "touchstone/consensus"
 * import { inMemoryNetwork, inMemoryStore, propose, serve } from "touchstone/runtime"
 * import { Effect, Schema } from "effect"
 *
 * const paxos = paxosWithValues({ value: Schema.Int, proposers: 1, quorums: majority(["a1"]), network: unordered() })
 * const decided = Effect.gen(function*() {
 *   yield* serve(paxos, { name: "a1", store: inMemoryStore() })
 *   const p1 = yield* serve(paxos, { name: "p1", milliseconds: [200, 600], store: inMemoryStore() })
 *   return [yield* propose(p1, "port", 80), yield* propose(p1, "port", 443)]
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(decided), inMemoryNetwork())) // => [80, 80]
 * ```
 */
export const propose = <A>(
  node: ServedNode<Proposer<A>, unknown, "propose">,
  instance: string,
  value: NoInfer<A>,
): Awaitable<A, CallError> =>
  Effect.gen(function*() {
    const parts = partsOf(node)
    if (parts?.process.valueSchema === undefined) {
      return yield* invalid(`${node.name} is not a proposer of paxosWithValues that serve has started`)
    }
    const { valueSchema } = parts.process
    const { read, write } = losslessCodec("the value cannot be proposed", valueSchema)
    const text = yield* traversing("the value", () => {
      if (Schema.is(valueSchema)(value)) return write(withPlainBytes(value))
      throw invalid(`${show(value)} does not fit the Schema of the values`)
    })
    yield* beginWithin(parts, instance, parts.maxInstances)
    const decided = yield* Effect.raceFirst(
      Effect.mapError(parts.fullPeers.rejection(instance), inDoubt),
      Effect.andThen(node.choose("propose", { value: text }, instance), node.until(({ decided }) => decided, instance)),
    )
    return yield* Effect.try({
      try: () => read(decided) as A,
      catch: (cause) =>
        inDoubt({ reason: `the value of ${instance} was proposed with another Schema: ${showThrown(cause)}` }),
    })
  }).pipe(statingEffect(partsOf(node), instance), awaitable)
