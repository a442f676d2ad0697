/**
 * The faults and the progress guarantee of the commit protocols' general fuzzed configurations.
 *
 * @module
 */
import { type Stabilization, stabilizing } from "../../../spec/stabilization.ts"
import { type Model, unordered } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { Fuzzing } from "../../suite-definition/expected.ts"

/** Every participant has decided, unless it is read-only. */
export const allDecided = ({ decision, vote }: AnyState): boolean =>
  Object.keys(vote).every((name) => decision[name] !== "none" || vote[name] === "readOnly")

/** Messages are lost and duplicated, and processes restart. Once that ends, the goal must be reached. */
export const recoveringTo = (goal: Stabilization["goal"]) => ({
  network: unordered({ loss: 10, duplication: 5 }),
  faults: { crashRecovery: 5 },
  timers: (model: Model<any>) => stabilizing(model, { goal, inputs: ["vote"], within: 400 }),
})

/** The settings of these configurations. */
export const RECOVERY_WALKS: Fuzzing = { walks: 300, depth: 660, scheduler: "profiles" }
