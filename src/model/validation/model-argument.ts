/**
 * Catches a system that is passed where its model is expected.
 *
 * @module
 */
import { invalid, ModelTypeId } from "./definition.ts"

/** Rejects a system, as the compiler would, for callers without one. */
export const rejectSystem = (caller: string, given: unknown): void => {
  const value = Object(given)
  if (ModelTypeId in value || typeof value.model !== "function") return
  throw invalid(`${caller} takes a model, but was given a system; pass system.model(), with any properties to check`)
}
