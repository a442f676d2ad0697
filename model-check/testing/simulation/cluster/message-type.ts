/**
 * Tells the types of a protocol's messages apart, without knowing the protocol.
 *
 * @module
 */

/** A tag is a word such as `Prepare`, `1a` or `phase2b`. Names and values such as `n0` or `v12` end in a digit. */
const TAG = /^\D*\d?\D+$/

const tagOf = (value: unknown): string => typeof value === "string" && value.length > 1 && TAG.test(value) ? value : ""

const typeOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return tagOf(value)
  let type = ""
  for (const key in value) type += `${key}:${tagOf(Reflect.get(value, key))} `
  return type
}

/** The method of a request, with the keys and tags at the top level of its arguments. */
export const messageType = (method: string, args: ReadonlyArray<unknown>): string =>
  `${method}(${args.map(typeOf).join()})`
