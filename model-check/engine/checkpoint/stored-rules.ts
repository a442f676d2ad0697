/**
 * Records which version of the shipped protocols a checkpoint was explored with, in two entries of its identity.
 * Release 0.6.0 wrote only the first entry, and only for replicated services. Earlier releases wrote neither.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { SearchIdentity } from "../transfer/identity.ts"

/**
 * The key of the identity entry for the settings of the shipped protocols. Its value is {@link CURRENT},
 * {@link SEARCHED_AGAIN}, or the `id` of earlier settings. Release 0.6.0 wrote `legacy` for the settings of 0.5.0, and
 * `unconfirmed` if it could not tell.
 */
export const RULES = "the profile of the shipped protocols"

/** A value of {@link RULES}: the search has the default settings of the release that wrote the entry. */
export const CURRENT = "current"

/**
 * A value of {@link RULES}: the search has the current settings, and replaces the search of an earlier release, whose
 * files are set aside.
 */
export const SEARCHED_AGAIN = "current, searched again"

/**
 * The key of the identity entry that names a release: the last one whose corrections to the shipped protocols were in
 * effect when the checkpoint was explored.
 */
export const RELEASE = "the release of the shipped protocols"

/** The last release that changed a step of a shipped protocol. */
export const LATEST_RELEASE = "0.7.0"

/** Whether a stored search is older than the latest changes to the shipped protocols. */
export const isOutdated = (stored: SearchIdentity): boolean => stored[RELEASE] === undefined

/** The model that a search with this value of {@link RULES} explores. */
export const modelUnder = (model: AnyModel, rules: string | undefined): AnyModel =>
  systemPartsOf(model).shipped?.earlier.find(({ id }) => id === rules)?.applyTo(model) ?? model
