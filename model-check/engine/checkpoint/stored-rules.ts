/**
 * The rules of the shipped protocols under which a checkpoint was explored. Releases up to 0.5.0 had those of the
 * profile `legacy`. An older checkpoint does not record its rules.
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

/** The model that a search with the legacy rules explores. */
export const legacyModel = (model: Model<any>): Model<any> => model.withLegacyRules?.(model) ?? model
