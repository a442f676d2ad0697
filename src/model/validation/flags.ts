/**
 * Validates boolean options. The string `"false"`, as it comes from an environment variable, is truthy.
 *
 * @module
 */
import { InvalidDefinition } from "../errors.ts"
import { show } from "../values/show.ts"
import { warn } from "./warning.ts"

/** The strings that mean false, and that JavaScript takes for true. */
const NEGATIVE = /^\s*(?:false|0|no?|off)\s*$/i

/**
 * Checks that each of the named options is a boolean, or absent.
 *
 * @param otherwise - `warn` is for options that earlier releases did not validate. Programs that pass `1` or `null` to
 *   them keep working, and only a value that would have the opposite of its meaning is rejected.
 * @throws {@link InvalidDefinition}
 */
export const validateFlags = <A extends object>(
  options: A,
  names: ReadonlyArray<keyof A & string>,
  otherwise: "reject" | "warn" = "reject",
): void => {
  for (const name of names) {
    const value = options[name]
    if (value === undefined || typeof value === "boolean") continue
    const reason = `${name} must be true or false, but is ${show(value)}`
    const isMisread = typeof value === "string" && NEGATIVE.test(value)
    if (isMisread || otherwise === "reject") throw new InvalidDefinition({ reason })
    warn(reason)
  }
}
