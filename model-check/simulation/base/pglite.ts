/**
 * PGlite looks like a convenient stand-in for PostgreSQL, but its single session hides every isolation anomaly.
 *
 * @module
 */

/** Its class name is minified, so it is recognised by a method. */
const isPglite = (value: unknown): boolean => Object(value) === value && "execProtocolRaw" in Object(value)

/** The report's caveat for a remote that is PGlite, or has one as a field, as Drizzle does. */
export const pgliteCaveats = (name: string, target: object): ReadonlyArray<string> =>
  isPglite(target) || Object.keys(target).some((key) => isPglite(Object.getOwnPropertyDescriptor(target, key)?.value))
    ? [`${name} is PGlite, which serialises transactions; to interleave them, use a real server.`]
    : []
