/**
 * The options of a proof.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import { withKnownKeys } from "../../src/model/validation/definition.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { show } from "../../src/model/values/show.ts"

/**
 * The options of `prove`. None of them can make a false claim proved.
 *
 * @category Proving
 */
export interface ProveOptions {
  /** The solver's random seed. Default: 0. */
  readonly seed?: number
  /** A factor on the solver's limits on work, from 0.001 to 100. Raise it after the verdict `unknown`. Default: 1. */
  readonly effort?: number
  /**
   * How many states the model checker explores, to reach a counterexample or to test a proof. Default: 10,000. The search
   * for a counterexample ends earlier if its states become large or costly to check; a higher value raises those limits.
   */
  readonly maxStates?: number
}

/**
 * Fills in the defaults.
 *
 * @throws InvalidDefinition when an option is unknown or out of range.
 */
export const withDefaults = (options: ProveOptions): Required<ProveOptions> => {
  const { effort = 1, maxStates = 10_000, seed = 0 } = withKnownKeys("the options of prove", options, [
    "seed",
    "effort",
    "maxStates",
  ])
  wholeNumber("the seed", seed, 0, { maximum: 1e9 })
  wholeNumber("maxStates", maxStates, 1)
  // Z3 takes a limit of 32 bits, and reads 0 as no limit.
  if (!(typeof effort === "number" && effort >= 0.001 && effort <= 100)) {
    throw new InvalidDefinition({ reason: `the effort must be a number from 0.001 to 100, but is ${show(effort)}` })
  }
  return { effort, maxStates, seed }
}
