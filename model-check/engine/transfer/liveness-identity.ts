/**
 * The part of a search's identity (`identity.ts`) on which only liveness verdicts depend. It is empty for a model
 * without liveness properties, whose checkpoints therefore stay valid when its fairness changes.
 *
 * @module
 */
import type { Action } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import { encode } from "../../../src/model/values/encoding.ts"

/** The key of the identity entry for the model's fairness assumptions. */
export const FAIRNESS = "the fairness of the model"

/** The abstract models of the refinements that check liveness, by the name of the refinement. */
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
 * Describes a model's fairness assumptions and the liveness that its refinements require, as pairs of a name and a
 * text.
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
 * The liveness functions that the identity hashes separately, each with a name. These are the triggers of the model's
 * `leadsTo` and `leadsToAlways` properties. For a refinement that checks liveness, they also include the triggers and
 * goals of the abstract model's liveness properties.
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
