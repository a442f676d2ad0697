/**
 * The rules of the shipped protocols under which a checkpoint was explored. Releases up to 0.5.0 had those of the
 * profile `legacy`, and releases up to 0.6.0 do not record theirs.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"

/** The entry of a search's identity that records its {@link Rules}. */
export const RULES = "the profile of the shipped protocols"

/**
 * The values are stored. `unconfirmed` means that the search continues with the current rules, but may have started
 * with the legacy ones: its audit was only a sample.
 */
export type Rules = "current" | "legacy" | "unconfirmed"

/** A model without its aliases, which releases with the legacy rules did not have. */
export const withoutAliases = (model: Model<any>): Model<any> => {
  const { actions, aliases = [] } = model
  if (aliases.length === 0) return model
  const older = Object.entries(actions).filter(([name]) => !aliases.some(({ action }) => action === name))
  return { ...model, actions: Object.fromEntries(older) }
}

/** The model that a search with the legacy rules explores. */
export const legacyModel = (model: Model<any>): Model<any> => withoutAliases(model.withLegacyRules?.(model) ?? model)
