/**
 * Keeps a wrapper of models, such as a view or a timing assumption, in force when their system is compiled again.
 *
 * @module
 */
import type { AnyModel } from "./model.ts"

/** The functions that rebuild a model, if it has them, with `wrap` applied to their results. */
export const rewrapping = (
  { patient, withProperties }: AnyModel,
  wrap: (rebuilt: AnyModel) => AnyModel,
): Pick<AnyModel, "patient" | "withProperties"> => ({
  ...(patient !== undefined && { patient: () => wrap(patient()) }),
  ...(withProperties !== undefined && { withProperties: (properties) => wrap(withProperties(properties)) }),
})
