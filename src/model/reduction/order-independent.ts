/**
 * Exempts a model from the order audit and the dense purity audit, which repeat the calls of its functions. It is meant
 * for the shipped configurations, which a test audits instead.
 *
 * @module
 */
import type { AnyModel } from "../model.ts"

const partsOf = ({ actions, constraint, properties }: AnyModel): ReadonlyArray<unknown> => [
  ...Object.values(actions),
  ...Object.values(properties),
  constraint,
]

/** Declares that no function of a model depends on insertion order. */
export const orderIndependent = (model: AnyModel): AnyModel => ({
  ...model,
  orderIndependent: new Set(partsOf(model)),
})

/** Whether the declaration covers all of a model's functions. A model derived with other functions is audited again. */
export const isOrderIndependent = (model: AnyModel): boolean => {
  const declared = model.orderIndependent
  return declared !== undefined && partsOf(model).every((part) => declared.has(part))
}

/** Extends a model's declaration, if it has one, to a model that the engine has derived from the same functions. */
export const asIndependentAs = (model: AnyModel, derived: AnyModel): AnyModel =>
  isOrderIndependent(model) ? orderIndependent(derived) : derived
