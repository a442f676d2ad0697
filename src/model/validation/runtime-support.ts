/**
 * Detects a JavaScript runtime that is too old, such as Node 24, before a missing built-in causes a `TypeError`.
 *
 * It tests for features instead of versions, because the library also runs on Bun, on Deno and in browsers.
 *
 * @module
 */
import { Data } from "effect"

/**
 * The JavaScript runtime lacks a built-in that Touchstone needs.
 *
 * @category Errors
 */
export class UnsupportedRuntime extends Data.TaggedError("UnsupportedRuntime")<{
  /** The name of the built-in, such as `Map.prototype.getOrInsertComputed`. */
  readonly missing: string
}> {
  override get message(): string {
    return `Touchstone needs Node 26.1 or later, or a runtime with the same built-ins, but this one has no ${this.missing}`
  }
}

/** @throws {@link UnsupportedRuntime} unless the runtime has the newest built-in that Touchstone uses. */
export const requireSupportedRuntime = (): void => {
  if (Map.prototype.getOrInsertComputed === undefined) {
    throw new UnsupportedRuntime({ missing: "Map.prototype.getOrInsertComputed" })
  }
}
