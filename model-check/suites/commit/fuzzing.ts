/**
 * The faults and the progress guarantee of the commit protocols' general fuzzed configurations.
 *
 * @module
 */
import { type Stabilization, stabilizing } from "../../../spec/stabilization.ts"
import { type AnyModel, unordered } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { Fuzzing } from "../../suite-definition/expected.ts"
import { stepsWhen } from "../restriction.ts"

/** Every participant has decided, unless it is read-only. */
export const allDecided = ({ decision, vote }: AnyState): boolean =>
  Object.keys(vote).every((name) => decision[name] !== "none" || vote[name] === "readOnly")

/** Messages are lost and duplicated, and processes restart. Once that ends, the goal must be reached. */
export const recoveringTo = (goal: Stabilization["goal"]) => ({
  network: unordered({ loss: 10, duplication: 5 }),
  faults: { crashRecovery: 5 },
  timers: (model: AnyModel) => stabilizing(model, { goal, inputs: ["vote", "applied"], within: 400 }),
})

/** No fault occurs and no timer fires until all have voted. Otherwise almost every walk of a large system aborts. */
export const withLateFaults = <K>(modelOf: (constants: K) => AnyModel) => (constants: K): AnyModel => {
  const model = modelOf(constants)
  const hasAllVotes = ({ vote }: AnyState): boolean => !Object.values(vote).includes("none")
  const late = Object.entries(model.actions).filter(([name, { fault }]) => fault !== undefined || name === "timeout")
  const guards = Object.fromEntries(late.map(([name]) => [name, hasAllVotes]))
  return stepsWhen(model, "late faults", "faults occur and timers fire only after all participants have voted", guards)
}

/** The settings of the configurations that check progress. */
export const RECOVERY_WALKS: Fuzzing = { walks: 300, depth: 660, scheduler: "profiles" }
