/**
 * # Proof that uniform random is uniform
 *
 * Each of any number *n* of candidates has one chance, of 1 in *n*, and the backend that is drawn is the one chosen.
 * No lemma restricts the stored list of members, so the proof covers every list that includes the candidates.
 *
 * @module
 */
import { Schema } from "effect"
import { backendError } from "../../../src/balance/backend-error.ts"
import { uniformRandom } from "../../../src/balance/uniform-random.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { isUniqueBy } from "../../../src/system/proof/lists.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { simpleBackendError } from "../router.ts"

const durable = { members: Schema.Array(Schema.String), isUniform: Schema.Boolean }
const fields = Object.keys(durable)
const { input, next, process } = machine({ durable, messages: Schema.Never })

/**
 * The proof that uniform random gives each of any number of candidates the same chance. The caller draws by these
 * chances: `sampleChoice` and the source of randomness are outside the proof.
 *
 * @category Proofs
 */
export const uniformRandomChancesProof: Proof = proof(
  { name: "balance/uniform-random/chances", module: import.meta.url },
  (any) => {
    const healthy: ReadonlyArray<string> = any.names("b", "healthy backends")
    const down = any.names("d", "backends that are down")
    const weight = any.fixed("weights", 1)
    const request = { key: any.fixed("key", ""), candidates: healthy.map((name) => ({ name, weight })) }
    const joining = (names: ReadonlyArray<string>) =>
      input(
        { name: names },
        (state, { name }) =>
          state.members.includes(name) ? ignore : next({ ...state, members: [...state.members, name] }),
      )
    const draw = input({ drawn: healthy }, ({ members }, { drawn }) => {
      if (!healthy.every((name) => members.includes(name))) return ignore
      const chances = uniformRandom.chances({ members }, request)
      const isEven = isUniqueBy(chances, ({ choice }) => choice) && chances.some(({ choice }) => choice === drawn) &&
        chances.every(({ choice, probability: { denominator, numerator } }) =>
          healthy.includes(choice) && numerator === 1 && denominator === healthy.length
        )
      return next({ members, isUniform: isEven && uniformRandom.choose({ members }, request, drawn).backend === drawn })
    })
    const inputs = { joinHealthy: joining(healthy), joinDown: joining(down), draw }
    const { always } = any.system({
      processes: [named("router", process({ initial: { members: [], isUniform: true }, inputs }))],
      focus: { fields, messages: [], definitions: [{ call: backendError, as: simpleBackendError }] },
    })
    return {
      uniform: always(
        "Each of n candidates has the chance 1/n, and the drawn one is chosen. Drawing is up to the caller.",
        (s) => s.state("router").isUniform,
      ),
    }
  },
)
