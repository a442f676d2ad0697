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
 * The proof that uniform random chooses only healthy backends.
 *
 * @category Proofs
 */
export const uniformRandomProof: Proof = proof({ name: "balance/uniform-random", module: import.meta.url }, (any) => {
  const members = any.names("b", "backends")
  const { onlyHealthy } = routing(any, members, (cursor, request, drawn) => {
    const isPossible = uniformRandom.chances({ members }, request).some(({ choice }) => choice === drawn)
    return { backend: isPossible ? uniformRandom.choose({ members }, request, drawn).backend : null, state: cursor }
  })
  return { onlyHealthy }
})
