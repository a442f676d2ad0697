/**
 * The configurations that tie a participant's vote to the argument of its input.
 *
 * @module
 */
import { voteRules } from "../../../spec/commit/input-rules.ts"
import { ruleInvariants, ruleViolations } from "../../../spec/step-rules.ts"
import { type Processes, type System, system } from "../../../src/index.ts"
import { configurationRows } from "../configuration-rows.ts"
import { type DescribedRow, holds } from "../rows.ts"

/** The rows for a protocol whose participants are `p1`, `p2`, … and have the input `vote({ yes })`. */
export const voteRows = <K>(
  constants: K,
  systemOf: (constants: K) => Pick<System<any, any, any, any, any>, "definition">,
): ReadonlyArray<DescribedRow<K>> => {
  const watched = (given: K) => {
    const { definition } = systemOf(given)
    const processes: Processes = definition.processes
    const voters = processes.map(({ name }) => name).filter((name) => name.startsWith("p"))
    return system({ ...definition, processes, ghosts: { conduct: ruleViolations(voters, voteRules) } })
  }
  const given = (made: ReturnType<typeof watched>) => ruleInvariants(made, voteRules)
  const { broken, modelWith } = configurationRows(watched, [given], {})
  // dprint-ignore
  return [
    holds("votes-given", "One crash; each vote is compared with the application's", { constants, model: modelWith({}, given) }),
    broken("sabotage-no-sent-as-yes", "A participant logs and sends a no vote as a yes", {
      constants, violates: "voteIsGiven", steps: 2,
      target: "p", bug: { inputs: { vote: (original, state) => original(state, { yes: true }) } },
    }),
  ]
}
