/**
 * Arbitraries for [fast-check](https://fast-check.dev): the behaviours of a model, commands that drive a real system
 * through them, and the steps of one process as an oracle for your own.
 * fast-check is an optional peer dependency; install it to use this entry point.
 *
 * @module touchstone/fast-check
 */
import "../../../src/model/validation/supported-runtime.ts"

export {
  type BehaviourOptions,
  behaviours,
  type CoveringArbitrary,
  type FuzzedBehaviour,
  type FuzzedBehaviours,
} from "./behaviours.ts"
export { commands, type CommandSequence } from "./commands.ts"
export { type RoleEvent, type RoleStep, stepsOf } from "./steps.ts"
