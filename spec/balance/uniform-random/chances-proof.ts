/**
 * # Proof that uniform random is uniform
 *
 * Each of any number *n* of candidates has one chance, of 1 in *n*, and the backend that is drawn is the one chosen.
 * The prover can count only a whole list of names, so the candidates are such a list. A draw reads nothing but the
 * members, and no lemma restricts them: the proof covers one request after any history of joins and leaves.
 *
 * @module
 */
import { Schema } from "effect"
import { MembersOnly, uniformRandom } from "../../../src/balance/uniform-random.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { isUniqueBy } from "../../../src/system/proof/lists.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { validation } from "../router.ts"

const { input, next, process } = machine({
  durable: { balancer: MembersOnly, isUniform: Schema.Boolean },
  messages: Schema.Never,
})

/**
 * The proof that uniform random gives each of any number of candidates the same chance, whatever their weights. The
 * caller draws by these chances: `sampleChoice` and the source of randomness are outside the proof.
 *
 * @category Proofs
 */
export const uniformRandomChancesProof: Proof = proof(
  { name: "balance/uniform-random/chances", module: import.meta.url },
  (any) => {
    const candidates: ReadonlyArray<string> = any.names("b", "candidates")
    const others: ReadonlyArray<string> = any.names("d", "other backends")
    const weight = any.integers("weight", candidates, 1)
    const listing = any.integers("listing", others)
    const [rank, otherRank] = [any.integers("rank", candidates), any.integers("other rank", others)]
    const key = any.fixed("key", "")
    /** Any of the other backends are listed too, with weight 0. */
    const request = () => ({
      key,
      candidates: [
        ...candidates.map((name) => ({ name, weight: weight(name), rank: rank(name) })),
        ...others.filter((name) => listing(name) === 1).map((name) => ({ name, weight: 0, rank: otherRank(name) })),
      ].toSorted((one, other) => one.rank - other.rank).map(({ name, weight }) => ({ name, weight })),
    })
    /** The backend joins, or leaves if it is a member. */
    const changing = (names: ReadonlyArray<string>) =>
      input({ name: names }, (s, { name }) => {
        const change = s.balancer.members.includes(name) ? uniformRandom.leave : uniformRandom.join
        return next({ ...s, balancer: change(s.balancer, name) })
      })
    const draw = input({ drawn: candidates }, ({ balancer }, { drawn }) => {
      const listed = request()
      if (!listed.candidates.every(({ name }) => balancer.members.includes(name))) return ignore
      const chances = uniformRandom.chances(balancer, listed)
      const isEven = isUniqueBy(chances, ({ choice }) => choice) && chances.some(({ choice }) => choice === drawn) &&
        chances.every(({ choice, probability: { denominator, numerator } }) =>
          candidates.includes(choice) && numerator === 1 && denominator === candidates.length
        )
      return next({ balancer, isUniform: isEven && uniformRandom.choose(balancer, listed, drawn).backend === drawn })
    })
    const inputs = { changeCandidate: changing(candidates), changeOther: changing(others), draw }
    const { always } = any.system({
      processes: [named("router", process({ initial: { balancer: { members: [] }, isUniform: true }, inputs }))],
      focus: { fields: ["balancer", "members", "isUniform"], messages: [], definitions: [validation] },
    })
    return {
      uniform: always(
        "Each of n candidates has the chance 1/n, whatever its weight, and the drawn one is chosen. Drawing is up to the caller.",
        (s) => s.state("router").isUniform,
      ),
    }
  },
)
