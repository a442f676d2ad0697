/**
 * Records which version of Touchstone's built-in protocols a checkpoint used. The search identity in `search.json` has
 * two entries for this, {@link RULES} and {@link RELEASE}. Release 0.6.0 wrote only `RULES`, and only for replicated
 * services. Earlier releases wrote neither.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { SearchIdentity } from "../transfer/identity.ts"

/**
 * The key, in a checkpoint's search identity, for the settings of the protocols that ship with Touchstone. Its value is
 * {@link CURRENT}, {@link SEARCHED_AGAIN}, or the `id` of earlier settings. Release 0.6.0 wrote `legacy` for the
 * settings of 0.5.0, and `unconfirmed` if it could not tell which settings a checkpoint had used.
 */
export const RULES = "the profile of the shipped protocols"

/** A value of {@link RULES}: the search has the default settings of the release that wrote the entry. */
export const CURRENT = "current"

/**
 * A value of {@link RULES}: the search started over with the current settings, instead of resuming the checkpoint of an
 * earlier release. The old files are moved to a subfolder.
 */
export const SEARCHED_AGAIN = "current, searched again"

/**
 * The key under which a checkpoint's search identity records the version of Touchstone's built-in protocols. The value
 * names the latest release whose protocol fixes were in effect during the search.
 */
export const RELEASE = "the release of the shipped protocols"

/** The last release that changed a step of a shipped protocol. */
export const LATEST_RELEASE = "0.7.0"

/** Whether a checkpoint was written before the latest changes to Touchstone's built-in protocols. */
export const isOutdated = (stored: SearchIdentity): boolean => stored[RELEASE] === undefined

/**
 * Applies an earlier release's protocol settings to a model. `rules` is the stored value of {@link RULES}. If it names
 * no earlier settings, the model is returned unchanged.
 */
export const modelUnder = (model: AnyModel, rules: string | undefined): AnyModel =>
  systemPartsOf(model).shipped?.earlier.find(({ id }) => id === rules)?.applyTo(model) ?? model
