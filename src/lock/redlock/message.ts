/**
 * The messages of Redlock.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The messages of Redlock. `request` is the number of a client's attempt. Together with the client's name, it replaces
 * the documentation's random value.
 *
 * @category Replicated locks
 */
export const RedlockMessage = Schema.TaggedUnion({
  /** `SET lock value NX PX lease`. */
  Set: { request: Schema.Int },
  /** The key was set. */
  Ok: { request: Schema.Int },
  /** The key already exists. */
  Nil: { request: Schema.Int },
  /** Deletes the key if it has this value. */
  Del: { request: Schema.Int },
})
