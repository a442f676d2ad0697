/**
 * # Proof of uniform random
 *
 * Every backend that has a chance is healthy. The probabilities have a proof of their own.
 *
 * @module
 */
import { uniformRandom } from "../../src/balance/uniform-random.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { routing } from "./router.ts"

/**
 * The proof that uniform random chooses only healthy backends, with any weights, while they join, leave and fail.
 *
 * @category Proofs
 */
export const uniformRandomProof: Proof = proof(
  { name: "balance/uniform-random", module: import.meta.url },
  (any) =>
    routing(any, {
      balancer: uniformRandom,
      empty: { members: [] },
      choose: (state, request, drawn) => {
        const chances = uniformRandom.chances(state, request)
        const isPossible = chances.length === 0 || chances.some(({ choice }) => choice === drawn)
        return isPossible ? uniformRandom.choose(state, request, drawn) : undefined
      },
    }).statements,
)
