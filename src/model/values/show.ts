/**
 * Formats values for messages.
 *
 * @module
 */
import { Formatter } from "effect"
import { isView } from "./collection-view.ts"

/** Longer text is truncated, to keep messages readable. */
const MAX_LENGTH = 2_000

/** Formats any value on one line. It never throws, even for a Proxy or a deeply nested value. */
export const show = (value: unknown): string => {
  try {
    const shown = typeof value === "object" && value !== null && isView(value) ? String(value) : Formatter.format(value)
    return shown.length <= MAX_LENGTH ? shown : `${shown.slice(0, MAX_LENGTH)}…`
  } catch {
    return `a value that cannot be shown (${typeof value})`
  }
}

/** The text of an exception. It never throws, although `String` does for some values, such as `Object.create(null)`. */
export const showThrown = (thrown: unknown): string => {
  try {
    return String(thrown)
  } catch {
    return show(thrown)
  }
}
