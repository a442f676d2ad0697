/**
 * Matches logged values against a model's values. A log is JSON, and is usually partial.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { asJson } from "../../report/reporters/json.ts"
import { isWildcard, matchesWildcard } from "./wildcards.ts"

/**
 * A value of a sum type as other tools write it: a tag and an optional payload. In a model it is
 * `{ _tag: "Prepared", rm: "rm1" }`, or the bare tag.
 */
export class Variant {
  readonly _tag: string
  declare readonly value?: unknown

  constructor(tag: string, ...values: readonly [] | readonly [unknown]) {
    this._tag = tag
    if (values.length > 0) this.value = values[0]
  }
}

export const json = (value: unknown): unknown => asJson.values({ value })["value"]

/** Whether a logged value equals a value or its JSON form. Strings, the common case, need no encoding. */
const isSame = (value: unknown, logged: unknown): boolean =>
  value === logged || (typeof value !== "string" && (
    encode(value) === encode(logged) || encode(json(value)) === encode(logged) ||
    (typeof value === "bigint" && typeof logged === "number" && value === BigInt(logged))
  ))

const isVariant = (whole: unknown, logged: Variant): boolean => {
  if (!isPlain(whole)) return whole === logged._tag && !("value" in logged)
  if (whole["_tag"] !== logged._tag && whole["tag"] !== logged._tag) return false
  const { value } = logged
  return !("value" in logged) || agrees(whole["value"], value) || (isPlain(value) && agrees(whole, value))
}

/** Whether a value matches the logged one. Objects may have fields that the log omits. */
export const agrees = (value: unknown, logged: unknown): boolean => {
  if (logged instanceof Variant) return isVariant(value, logged)
  if (isWildcard(logged)) return matchesWildcard(value, logged)
  if (logged instanceof Set || value instanceof Set) return areMembers(value, logged, "set")
  if (isPlain(value) && isPlain(logged)) {
    return Object.entries(logged).every(([key, part]) => Object.hasOwn(value, key) && agrees(value[key], part))
  }
  if (!Array.isArray(value) || !Array.isArray(logged)) return isSame(value, logged)
  return value.length === logged.length && logged.every((part, index) => agrees(value[index], part))
}

/** Whether a value is an iterable other than a string. */
export const hasMembers = (value: unknown): value is Iterable<unknown> =>
  typeof value !== "string" && Symbol.iterator in Object(value)

const hasVariants = (value: unknown): boolean =>
  value instanceof Variant ||
  (typeof value === "object" && value !== null &&
    (hasMembers(value) ? Array.from(value) : Object.values(value)).some(hasVariants))

/** Whether the logged members match a set or a bag, in any order. For a set, repetitions are ignored. */
export const areMembers = (members: unknown, logged: unknown, of: "set" | "bag"): boolean => {
  if (!hasMembers(members) || !hasMembers(logged)) return false
  if (hasVariants(logged)) {
    const [left, others] = [Array.from(members), Array.from(logged)]
    return left.length === others.length && others.every((other) => {
      const at = left.findIndex((one) => agrees(one, other))
      if (at >= 0) left.splice(at, 1)
      return at >= 0
    })
  }
  const [is, was] = [members, logged].map((values) => {
    const all = Array.from(values, (one) => encode(json(one))).toSorted()
    return encode(of === "set" ? [...new Set(all)] : all)
  })
  return is === was
}
