/**
 * Witnesses: `reachable` properties that show that some features and faults occur together in one run.
 *
 * A witness is a step in which the protocol makes progress *after* each of the faults has occurred, so a crash at the end
 * of a run that is already complete does not count. It reads the fault budgets that the states of a system already have,
 * and adds no variable: the state space stays the same.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { StepProperty } from "../../src/model/properties/property.ts"
import type { Budget } from "../../src/system/faults/budget.ts"
import type { BudgetName } from "../../src/system/faults/fault.ts"

/** The fault kinds of a system, named as their budgets are. */
export const FAULT_KINDS: ReadonlyArray<string> = [
  "loss",
  "duplication",
  "partitions",
  "links",
  "disconnects",
  "crashStop",
  "crashRecovery",
  "replacement",
  "pause",
  "jumps",
  "wrongSuspicions",
] satisfies ReadonlyArray<BudgetName>

/**
 * The features of a protocol, for pairwise coverage. Fault kinds are not declared: they are those for which some
 * configuration of the suite has a budget.
 *
 * - Each combination, such as `"extension + loss"`, becomes a `reachable` property. Its witness is a `progress` step
 *   that comes after all faults of the combination have occurred. Each feature of the combination must be true in the
 *   state just before that step, or in the state just after it.
 * - The property adds no states, because it reads the remaining fault budgets. These must therefore be finite. The
 *   command omits the property if you change the constants with `--set`.
 *
 * @typeParam K - the constants of the suite.
 * @category Suites
 */
export interface Pairwise<K = any> {
  /** For each feature, a predicate that is true in a state in which the feature is in use, or has been used. */
  readonly features?: {
    /** The predicate of the feature with this name. */
    readonly [name: string]: (state: AnyState, constants: K) => boolean
  }
  /**
   * Whether a step does the protocol's work: a participant decides, a client acquires the lock, a request completes.
   * Every witness ends with such a step.
   */
  readonly progress: (before: AnyState, after: AnyState, constants: K) => boolean
  /**
   * Pairs that are outside the protocol's assumptions, each with a reason, or with the violated configuration that shows
   * the limitation. The key `"a + b + c"` excludes every pair of these, and the key `"a"` every pair with `a`.
   */
  readonly excluded?: { readonly [names: string]: string | { readonly violated: string } }
}

/** The features and fault kinds in `"loss + crashRecovery"`. */
export const namesIn = (combination: string): ReadonlyArray<string> => combination.split("+").map((name) => name.trim())

/** The initial fault budgets of a model that are not zero. A model that is not a system has none. */
export const budgetsOf = ({ initial: [first], processes }: AnyModel): ReadonlyMap<string, Budget> => {
  const left: { readonly [kind: string]: Budget } = processes === undefined ? {} : (first as AnyState)?.left ?? {}
  return new Map(Object.entries(left).filter(([kind, budget]) => FAULT_KINDS.includes(kind) && budget !== 0))
}

const witness = <K>(
  model: AnyModel,
  constants: K,
  { features = {}, progress }: Pairwise<K>,
  combination: string,
): StepProperty => {
  const budgets = budgetsOf(model)
  const conditions = namesIn(combination).map((name): (before: AnyState, after: AnyState) => boolean => {
    const feature = features[name]
    if (feature !== undefined) return (before, after) => feature(before, constants) || feature(after, constants)
    const budget = budgets.get(name)
    if (typeof budget === "number") return (before) => before.left[name] < budget
    throw new InvalidDefinition({
      reason: `the witness "${combination}" needs a finite budget for ${name}, but ${
        budget === undefined ? "the model has none" : "it is unbounded, so no state records the fault"
      }; give the budget a number`,
    })
  })
  return {
    kind: "reachable",
    about: "steps",
    sought: "example",
    parameters: {},
    holds: (before, after) => conditions.every((holds) => holds(before, after)) && progress(before, after, constants),
  }
}

/** Removes properties from a model. */
export const withoutProperties = (model: AnyModel, names: ReadonlyArray<string>): AnyModel =>
  names.length === 0 ? model : {
    ...model,
    properties: Object.fromEntries(Object.entries(model.properties).filter(([name]) => !names.includes(name))),
  }

/** Keeps the properties that a walk can violate, and these witnesses. Whether it reaches others depends on luck. */
export const forWalks = (model: AnyModel, witnesses: ReadonlyArray<string> = []): AnyModel =>
  withoutProperties(
    model,
    Object.entries(model.properties)
      .filter(([name, { about, sought }]) => about === "graph" || (sought === "example" && !witnesses.includes(name)))
      .map(([name]) => name),
  )

/** The names of the witnesses of combinations that a model has. */
export const witnessesOf = ({ properties }: AnyModel): ReadonlyArray<string> =>
  Object.keys(properties).filter((name) => properties[name].kind === "reachable" && namesIn(name).length > 1)

/**
 * Adds a witness for each combination to a model, as a property with the combination's name.
 *
 * @throws InvalidDefinition if a fault kind has no finite budget in the model.
 */
export const witnessed = <K>(
  model: AnyModel,
  constants: K,
  pairwise: Pairwise<K>,
  combinations: ReadonlyArray<string>,
): AnyModel => ({
  ...model,
  properties: {
    ...model.properties,
    ...Object.fromEntries(combinations.map((names) => [names, witness(model, constants, pairwise, names)])),
  },
})
