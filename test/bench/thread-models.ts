/**
 * The models of the multi-threaded benchmarks. Each thread builds its own copy by name, with `load`.
 *
 * @module
 */
import { isSuite } from "../../model-check/suite-definition/suite.ts"
import { TwoPhase } from "../../spec/tla/index.ts"
import { type AnyModel, variables } from "../../src/index.ts"

/** The largest configurations of the suites, and a model with cheap steps. */
export const names = [
  "TwoPhase, 9 RMs",
  "TwoPhase, 9 RMs, violated late",
  "commit/paxos-commit/participant-stops-3-F1",
  "consensus/multi-paxos/two-entries-asked-of-all",
  "replication/abd-register/two-readers-3",
] as const

/** Makes the model of that name. */
export const load = async (name: string): Promise<AnyModel> => {
  if (name === names[0]) return TwoPhase({ rms: 9 })
  if (name === names[1]) {
    const model: AnyModel = TwoPhase({ rms: 9 })
    const { always } = variables(model.variables)
    const commitsOnce = always((s: any) => s.rmState.rm3 !== "committed" || s.rmState.rm5 !== "committed")
    return { ...model, properties: { ...model.properties, commitsOnce } }
  }
  const [family, protocol, wanted] = name.split("/")
  const exported = await import(`../../model-check/suites/${family}/${protocol}.ts`) as object
  const configurations = Object.values(exported).filter(isSuite).flatMap(({ configurations }) => configurations)
  const found = configurations.find((configuration) => configuration.name === wanted)
  if (found === undefined) throw new Error(`there is no configuration ${name}`)
  return found.model(found.constants)
}
