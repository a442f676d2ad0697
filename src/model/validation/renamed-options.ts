/**
 * Keeps the deprecated names of options working.
 *
 * @module
 */
import { InvalidDefinition } from "../errors.ts"

/** The current name of each deprecated option. */
type Renames = { readonly [deprecated: string]: string }

type Renamed<A, R extends Renames> = { [K in keyof A as K extends keyof R ? R[K] : K]: A[K] }

/**
 * Compares arrays by their items, and anything else by identity. `isSameValue` would bring the encoder, and with it
 * Effect's Schema, into the bundle of every protocol.
 */
const isSame = (one: unknown, other: unknown): boolean =>
  Array.isArray(one) && Array.isArray(other)
    ? one.length === other.length && one.every((item, index) => isSame(item, other[index]))
    : Object.is(one, other)

/**
 * Returns the options with each deprecated name replaced by the current one. All other validation is the caller's.
 *
 * @param of - the owner of the options, for the error message.
 * @throws {@link InvalidDefinition} if an option has different values under its two names.
 */
export const withCurrentNames = <A extends object, const R extends Renames>(
  of: string,
  options: A,
  renames: R,
): Renamed<A, R> => {
  const used = Object.entries(renames).filter(([deprecated]) => deprecated in Object(options))
  // Options may be inherited, as from a class.
  const result = used.length === 0 ? options : Object.setPrototypeOf({ ...options }, Object.getPrototypeOf(options))
  for (const [deprecated, current] of used) {
    const value: unknown = Reflect.get(options, deprecated)
    delete result[deprecated]
    if (value === undefined) continue
    if (result[current] !== undefined && !isSame(result[current], value)) {
      throw new InvalidDefinition({
        reason: `${of} has different values for ${current} and its deprecated name ${deprecated}; remove ${deprecated}`,
      })
    }
    result[current] = value
  }
  return result
}
