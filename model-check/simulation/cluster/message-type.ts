/**
 * Tells the types of a protocol's messages apart, without knowing the protocol. A mistake only makes a search by turns
 * less effective, or a report less precise.
 *
 * @module
 */

/** A tag is a word such as `Prepare`, `1a` or `phase2b`. Names and values such as `n0` or `v12` end in a digit. */
const TAG = /^(?=.{2,40}$)\D*\d?\D+$/

/** Under these keys, a number is the member of an enum. */
const TAG_KEY = /^(type|kind|_?tag)$/

const tagOf = (value: unknown): string => typeof value === "string" && TAG.test(value) ? value : ""

const decoded = (value: unknown): unknown => {
  const text = value instanceof Uint8Array ? new TextDecoder().decode(value) : value
  if (typeof text !== "string" || !/^[[{]/.test(text)) return value
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** The tags of a message or, if it has none, those of the body in its envelope. */
const tagsOf = (value: unknown, isBody = false): string => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return tagOf(value)
  if (Array.isArray(value)) return tagOf(value[0])
  let tags = ""
  for (const key in value) {
    const part: unknown = Reflect.get(value, key)
    tags += typeof part === "number" && TAG_KEY.test(key) ? part : tagOf(part)
  }
  if (tags !== "" || isBody) return tags
  return Object.values(value).map((part) => typeof part === "object" ? tagsOf(part, true) : "").join("")
}

const typeOf = (argument: unknown): string => {
  const value = decoded(argument)
  const isRecord = typeof value === "object" && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value)
  return `${isRecord ? Object.keys(value) : ""}:${tagsOf(value)}`
}

/** The method of a request, with the keys and tags of its arguments. They may be encoded as JSON. */
export const messageType = (method: string, args: ReadonlyArray<unknown>): string =>
  `${method}(${args.map(typeOf).join(" ")})`
