/**
 * Finds the locations to which `-0` is written. This matters because a state stores `-0` as `0`.
 *
 * A write of `-0` is recorded as if the insertion order varied at an artificial *companion* location. Both findings
 * require earlier calls to be audited again. And threads and checkpoints already share the locations that vary, so they
 * learn of the `-0` too.
 *
 * @module
 */
import { isImmutable } from "../../../src/model/values/immutable-cache.ts"
import { isObject } from "../../../src/model/values/plain.ts"
import { layerOf } from "./layer.ts"
import type { Location } from "./location.ts"

const SIGN = "#sign of "

/**
 * Returns the path of a flag that says whether `-0` has been written to a location. The flag is stored as the `varies`
 * of an extra location, so that it reaches other threads and checkpoints in the same way as a varying insertion order.
 */
export const signPathOf = ({ path }: Location): Location["path"] => [SIGN + JSON.stringify(path)]

/** Whether a path comes from {@link signPathOf}, and so tracks `-0` instead of naming a real location. */
export const isSignPath = ([root]: Location["path"]): boolean => root.startsWith(SIGN)

/** The locations of `-0` in a value. */
export const negativeZerosIn = (value: unknown, at: Location): ReadonlyArray<Location> => {
  if (!isObject(value)) return Object.is(value, -0) ? [at] : []
  // Skip snapshots, which never contain `-0`. They make up most of a written value.
  if (isImmutable(value)) return []
  const { locate, parts } = layerOf(value, at)
  return parts.flatMap((part, index) =>
    isObject(part) || Object.is(part, -0) ? negativeZerosIn(part, locate(index)) : []
  )
}
