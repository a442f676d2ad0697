/**
 * The nesting depth of values.
 *
 * @module
 */
import { isPlain } from "./plain.ts"

/**
 * The maximum depth of a frame between nodes. Schemas, comparisons and `JSON.stringify` recurse, and must not overflow
 * the stack after a frame was accepted.
 */
export const MAX_DEPTH = 1_000

/** The maximum depth of a message, which its frame encloses. */
export const MAX_MESSAGE_DEPTH = MAX_DEPTH - 1

/** Whether a value has more than `levels` levels of arrays and plain objects. It recurses no deeper than that. */
export const isDeeperThan = (levels: number, value: unknown): boolean => {
  if (typeof value !== "object" || value === null || !(Array.isArray(value) || isPlain(value))) return false
  if (levels === 0) return true
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    if (isDeeperThan(levels - 1, part)) return true
  }
  return false
}
