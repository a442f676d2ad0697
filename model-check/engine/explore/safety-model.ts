/**
 * Derives models that omit the properties that need the whole state graph. A derived model has the same states and
 * steps as the original.
 *
 * @module
 */
import type { AnyModel, Property } from "../../../src/model/model.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import { asIndependentAs } from "../../../src/model/reduction/order-independent.ts"

/** Whether a model has a liveness property. */
export const hasLiveness = ({ properties }: AnyModel): boolean => Object.values(properties).some(isLiveness)

/** A model with only some of its properties. Refinements keep only their safety part. */
export const withProperties = (model: AnyModel, isIncluded: (property: Property, name: string) => boolean): AnyModel =>
  asIndependentAs(model, {
    ...model,
    properties: Object.fromEntries(
      Object.entries(model.properties).filter(([name, property]) => isIncluded(property, name)).map((
        [name, property],
      ) => [
        name,
        property.about === "behaviours" ? { ...property, liveness: false } : property,
      ]),
    ),
  })

/** A model without its liveness properties. Refinements keep their safety part. */
export const withoutLiveness = (model: AnyModel): AnyModel =>
  hasLiveness(model) ? withProperties(model, ({ about }) => about !== "cycles") : model

/**
 * The model that the safety phase of a liveness check explores. It has neither liveness properties nor graph
 * properties.
 */
export const safetyModel = (model: AnyModel): AnyModel =>
  hasLiveness(model) ? withProperties(model, ({ about }) => about !== "cycles" && about !== "graph") : model
