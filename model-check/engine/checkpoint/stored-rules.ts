/**
 * The rules of the shipped protocols under which a checkpoint was explored. Two entries of its identity record them.
 * Release 0.6.0 wrote only the first, and only for replicated services; earlier releases wrote neither.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { SearchIdentity } from "../transfer/identity.ts"

/**
 * The entry for the settings: the `id` of earlier ones, {@link CURRENT} or {@link SEARCHED_AGAIN}.
 * Release 0.6.0 wrote `legacy` for those of 0.5.0, and `unconfirmed` if it could not tell.
 */
export const RULES = "the profile of the shipped protocols"

/** The settings of the release that wrote the entry. */
export const CURRENT = "current"

/** The search has the current settings, and replaces that of an earlier release, whose files are kept. */
export const SEARCHED_AGAIN = "current, searched again"

/** The entry for the release whose corrections the checkpoint has. */
export const RELEASE = "the release of the shipped protocols"

/** The last release that changed a step of a shipped protocol. */
export const LATEST_RELEASE = "0.7.0"

/** Whether a stored search is older than the latest changes to the shipped protocols. */
export const isOutdated = (stored: SearchIdentity): boolean => stored[RELEASE] === undefined

/** The model that a search with this value of {@link RULES} explores. */
export const modelUnder = (model: AnyModel, rules: string | undefined): AnyModel =>
  systemPartsOf(model).shipped?.earlier.find(({ id }) => id === rules)?.applyTo(model) ?? model
