/**
 * The part of a search's identity (`identity.ts`) that matters only for liveness. It is empty for a model without
 * liveness properties. So such a model can change its fairness and still resume its checkpoints.
 *
 * @module
 */
import type { Action } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import { encode } from "../../../src/model/values/encoding.ts"

/** The key of the identity entry for the model's fairness assumptions. */
export const FAIRNESS = "the fairness of the model"

/** Lists each refinement that checks liveness, as its name and its abstract model. */
const liveAbstractions = ({ properties }: AnyModel): ReadonlyArray<readonly [string, AnyModel]> =>
  Object.entries(properties).flatMap(([name, property]) =>
    property.about === "behaviours" && property.liveness === true ? [[name, property.abstract] as const] : []
  )

const fairnessText = ({ actions, assumes = "", fairness = {} }: AnyModel): string =>
  encode([
    Object.entries<Action<any>>(actions).flatMap(([name, { fairness }]) =>
      fairness === undefined ? [] : [[name, fairness.strength, fairness.each]]
    ),
    Object.entries(fairness).map(([name, { actions, each = [], strength }]) => [name, strength, each, actions]),
    assumes,
  ])

const kindsText = ({ properties }: AnyModel): string =>
  encode(Object.entries(properties).flatMap(([name, { about, kind }]) => about === "cycles" ? [[name, kind]] : []))

/**
 * Returns the identity's entries for liveness, as named texts. One describes the model's fairness assumptions. Each of
 * the others describes the liveness that one refinement requires.
 */
export const livenessTexts = (model: AnyModel): ReadonlyArray<readonly [name: string, text: string]> =>
  Object.values(model.properties).some(isLiveness)
    ? [
      [FAIRNESS, fairnessText(model)],
      ...liveAbstractions(model).map(([name, abstract]) =>
        [`the liveness that ${name} requires`, fairnessText(abstract) + kindsText(abstract)] as const
      ),
    ]
    : []

/**
 * Lists the liveness predicates that get their own entry in the identity, with their names. These are the triggers of
 * `leadsTo` and `leadsToAlways` properties. A refinement that checks liveness adds the triggers and goals of its
 * abstract model.
 */
export const livenessFunctions = (model: AnyModel): ReadonlyArray<readonly [string, Function]> => {
  const predicates = (prefix: string, { properties }: AnyModel, part: "after" | "holds") =>
    Object.entries(properties).flatMap(([name, property]) => {
      const predicate = property.about === "cycles" ? property[part] : undefined
      return predicate === undefined ? [] : [[`${prefix}${name}.${part}`, predicate] as const]
    })
  return [
    ...predicates("", model, "after"),
    ...liveAbstractions(model).flatMap(([name, abstract]) =>
      (["after", "holds"] as const).flatMap((part) => predicates(`${name}.abstract.`, abstract, part))
    ),
  ]
}
