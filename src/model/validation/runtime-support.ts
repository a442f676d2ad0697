/**
 * Detects a JavaScript runtime that is too old, such as Node 20, before a missing built-in causes a `TypeError`.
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
  /** The name of the built-in, such as `Map.groupBy`. */
  readonly missing: string
}> {
  override get message(): string {
    return "Touchstone needs Node >=22.19.0 <23 || >=24.0.0, or a runtime with the same built-ins, " +
      `but this one has no ${this.missing}`
  }
}

/** @throws {@link UnsupportedRuntime} unless the runtime has each family of recent built-ins that Touchstone uses. */
export const requireSupportedRuntime = (): void => {
  const builtIns: { readonly [name: string]: unknown } = {
    "Map.groupBy": Map.groupBy,
    "Set.prototype.difference": Set.prototype.difference,
    "Iterator.prototype.every": [].values().every,
    "Promise.withResolvers": Promise.withResolvers,
  }
  const missing = Object.keys(builtIns).find((name) => builtIns[name] === undefined)
  if (missing !== undefined) throw new UnsupportedRuntime({ missing })
}

/** `Map.groupBy`, for code that runs while a model is defined, and so before a check could reject the runtime. */
export const groupBy = <K, A>(items: Iterable<A>, keyOf: (item: A, index: number) => K): Map<K, Array<A>> => {
  requireSupportedRuntime()
  return Map.groupBy(items, keyOf)
}
