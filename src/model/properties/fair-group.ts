/**
 * Fairness for a group of actions: `WF(A \/ B)` and `SF(A \/ B)` in TLA+, and PlusCal's `fair process`.
 *
 * A group is enabled when one of its actions is, and a step of any of them is a step of the group. That is neither
 * weaker nor stronger than fairness of each action: the group makes progress while its actions are enabled in turns,
 * but one of them may starve while another is taken.
 *
 * @module
 */
import type { Actions, Fairness } from "../actions/action.ts"
import { InvalidDefinition } from "../errors.ts"
import { isRecord, withKnownKeys } from "../validation/definition.ts"
import { show } from "../values/show.ts"

/**
 * A fairness assumption for the disjunction of several actions, given under `fairness` in {@link Language.model}. An
 * action may be in several groups, and be {@link fair} itself.
 *
 * @typeParam A - the names of the model's actions.
 * @typeParam P - the names of their parameters.
 *
 * @category Properties
 */
export interface FairGroup<A extends string = string, P extends string = string> {
  readonly actions: ReadonlyArray<A>
  /**
   * `weak`: one of the actions is eventually taken if at all times one of them is enabled. `strong`: if one of them is
   * enabled infinitely often.
   */
  readonly strength: Fairness
  /**
   * Parameters that all the actions have, such as the process that takes them. Fairness applies to each of their
   * arguments separately. By default it applies to the group as a whole.
   */
  readonly each?: ReadonlyArray<P>
}

/**
 * The fair groups of a model, by name.
 *
 * @category Properties
 */
export type FairGroups<A extends string = string, P extends string = string> = {
  readonly [name: string]: FairGroup<A, P>
}

/** The parts of a model that declare fairness. */
interface FairnessDeclarations {
  readonly actions: Actions<any>
  readonly fairness?: FairGroups
}

/** The groups that contain an action, with their names. */
export const groupsOf = (
  { fairness = {} }: FairnessDeclarations,
  action: string,
): ReadonlyArray<readonly [string, FairGroup]> =>
  Object.entries(fairness).filter(([, { actions }]) => actions.includes(action))

/** Whether a fairness assumption covers an action: its own, or that of a group. */
export const isFair = (model: FairnessDeclarations, action: string): boolean =>
  model.actions[action]?.fairness !== undefined || groupsOf(model, action).length > 0

const validateGroup = (model: string, known: Actions<any>, name: string, group: FairGroup): void => {
  const subject = `the fair group ${name} of the model ${model}`
  const invalid = (reason: string) => new InvalidDefinition({ reason: `${subject} ${reason}` })
  const { actions, each = [], strength } = withKnownKeys(subject, group, ["actions", "strength", "each"])
  // Reports and obligations name a group where they would name an action.
  if (Object.hasOwn(known, name)) throw invalid("has the name of an action; rename the group")
  if (strength !== "weak" && strength !== "strong") {
    throw invalid(`has the strength ${show(strength)}; expected "weak" or "strong"`)
  }
  if (!Array.isArray(actions) || actions.some((action) => typeof action !== "string")) {
    throw invalid("needs the names of its actions, as in actions: [\"send\", \"receive\"]")
  }
  if (actions.length === 0) throw invalid("has no actions; list at least one, or remove the group")
  if (!Array.isArray(each)) throw invalid(`has each: ${show(each)}; expected an array of parameter names`)
  for (const [index, action] of actions.entries()) {
    if (!Object.hasOwn(known, action)) {
      throw invalid(`lists the unknown action ${show(action)}; expected one of: ${Object.keys(known).join(", ")}`)
    }
    if (actions.indexOf(action) !== index) throw invalid(`lists ${action} twice; list each action once`)
    const { fault, parameters } = known[action]
    // A fault discharges no obligation, so the group would force its other actions where `WF(A \/ Fault)` does not.
    if (fault !== undefined) throw invalid(`lists the fault ${action}, but faults are optional; remove it`)
    const missing = each.findIndex((parameter) => !Object.hasOwn(parameters, parameter))
    if (missing < 0) continue
    const has = Object.keys(parameters).join(", ") || "none"
    throw invalid(
      `applies to each ${show(each[missing])}, which is not a parameter of ${action} (it has: ${has}); ` +
        "give all actions of the group this parameter, or remove it from each",
    )
  }
}

/**
 * Validates the fair groups of a model against its actions.
 *
 * @throws {@link InvalidDefinition}
 */
export const validateGroups = (model: string, actions: Actions<any>, groups: FairGroups): void => {
  if (!isRecord(groups) || Array.isArray(groups["actions"])) {
    throw new InvalidDefinition({
      reason: `the fairness of the model ${model} must map names to groups, ` +
        "as in fairness: { worker: { actions: [\"send\", \"receive\"], strength: \"weak\" } }",
    })
  }
  for (const [name, group] of Object.entries(groups)) validateGroup(model, actions, name, group)
}
