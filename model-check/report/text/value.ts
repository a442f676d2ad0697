/**
 * Formats values on one line, without control characters.
 *
 * @module
 */
import { BigDecimal, DateTime, Duration, Option, Redacted, Result } from "effect"
import { plainOf } from "../../../src/model/values/instance.ts"
import { type Part, partOf } from "../../../src/system/part.ts"
import { showString } from "./string.ts"

const fieldsOf = (value: object): ReadonlyArray<string> =>
  Object.entries(value).flatMap(([name, item]) => name === "_tag" ? [] : [`${name}: ${showValue(item)}`])

const tagOf = (value: object): string => "_tag" in value ? String(value._tag) : ""

const showAge = (part: object): string => "age" in part ? ` (age ${String(part.age)})` : ""

/** Formats a system's envelopes, channels, timers, replies and disk writes in their own notation. */
const showPart = (part: Part): string => {
  switch (part._tag) {
    case "Envelope":
      return `${part.from} → ${part.to}: ${showValue(part.message)}${showAge(part)}`
    case "Aged":
      return `${showValue(part.message)}${showAge(part)}`
    case "Channel":
      return `${part.from} → ${part.to}`
    case "Timer":
      return `${part.process}.${part.timer}${part.at === null ? "" : `@${part.at}`}`
    case "Reply":
      return `${part.from}: ${showValue(part.value)}`
    case "Unforced":
      return `${part.process} was ${showValue(part.before)}`
  }
}

/** Formats a class instance by its logical value, not its internal fields. */
const showInstance = (value: object): string | undefined => {
  if (Redacted.isRedacted(value)) return String(value)
  if (Option.isOption(value)) {
    return Option.match(value, {
      onNone: () => "none",
      onSome: (it) => `some(${showValue(it)})`,
    })
  }
  if (Result.isResult(value)) {
    return Result.match(value, {
      onSuccess: (it) => `success(${showValue(it)})`,
      onFailure: (it) => `failure(${showValue(it)})`,
    })
  }
  if (Duration.isDuration(value)) return Duration.format(value)
  const prototype: unknown = Object.getPrototypeOf(value)
  const plain = prototype === Object.prototype || prototype === null ? undefined : plainOf(value)
  if (plain === undefined) return undefined
  if (DateTime.isDateTime(value) || BigDecimal.isBigDecimal(value)) return String(plain)
  const name = value.constructor?.name ?? "Object"
  if (typeof plain !== "object" || plain === null) {
    return name === "Object"
      ? showValue(plain)
      : `${name}(${showValue(plain)})`
  }
  return Object.getPrototypeOf(plain) !== Object.prototype || "_tag" in plain || name === "Object"
    ? showValue(plain)
    : `${name}${showValue(plain)}`
}

/**
 * Formats a value on one line: strings unquoted where that is unambiguous, tagged values as `Tag{field: value}`, sets
 * in braces, and class instances as their Schema encodes them. A system's messages show their sender and receiver, and
 * its timers their owner.
 *
 * @example
 * ```ts
 * import { showValue } from "touchstone/model-check"
 * import { Option } from "effect"
 *
 * showValue({ _tag: "Prepared", rm: "rm1" }) // => "Prepared{rm: rm1}"
 * showValue(["two words", 2, null]) // => "[\"two words\", 2, null]"
 * showValue(Option.some(1)) // => "some(1)"
 * showValue({ _tag: "Envelope", from: "tm", to: "rm1", message: { _tag: "Prepare" } }) // => "tm → rm1: Prepare"
 * showValue({ _tag: "Timer", process: "rm1", timer: "retry", at: 3 }) // => "rm1.retry@3"
 * ```
 *
 * @category Formatting
 */
export const showValue = (value: unknown): string => {
  if (typeof value === "string") return showString(value)
  if (typeof value === "bigint") return `${value}n`
  if (typeof value !== "object" || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map(showValue).join(", ")}]`
  if (value instanceof Date) return value.toJSON()
  if (value instanceof Set) return showSet([...value])
  if (value instanceof Map) {
    return `{${Array.from(value, ([key, item]) => `${showValue(key)} → ${showValue(item)}`).join(", ")}}`
  }
  const part = partOf(value)
  const shown = part === undefined ? showInstance(value) : showPart(part)
  if (shown !== undefined) return shown
  const [tag, fields] = [tagOf(value), fieldsOf(value)]
  return tag !== "" && fields.length === 0 ? tag : `${tag}{${fields.join(", ")}}`
}

/**
 * Formats the members of a set on one line.
 *
 * @example
 * ```ts
 * import { showSet } from "touchstone/model-check"
 *
 * showSet(["rm1", "rm2"]) // => "{rm1, rm2}"
 * ```
 *
 * @category Formatting
 */
export const showSet = (members: ReadonlyArray<unknown>): string => `{${members.map(showValue).join(", ")}}`

/**
 * Formats named arguments or constants on one line.
 *
 * @example
 * ```ts
 * import { showArguments } from "touchstone/model-check"
 *
 * showArguments({ rm: "rm1", ballot: 0 }) // => "rm: rm1, ballot: 0"
 * ```
 *
 * @category Formatting
 */
export const showArguments = (parameters: { readonly [name: string]: unknown }): string =>
  Object.entries(parameters)
    // A message, a timer or a write needs no name to say what it is.
    .map(([name, value]) => partOf(value) === undefined ? `${name}: ${showValue(value)}` : showValue(value))
    .join(", ")

/**
 * Formats an action with its arguments.
 *
 * @example
 * ```ts
 * import { showAction } from "touchstone/model-check"
 *
 * showAction("rmPrepare", { rm: "rm1" }) // => "rmPrepare(rm: rm1)"
 * showAction("tmCommit", {}) // => "tmCommit"
 *
 * const envelope = { _tag: "Envelope", from: "tm", to: "rm1", message: { _tag: "Prepare" } }
 * showAction("deliver", { envelope }) // => "deliver(tm → rm1: Prepare)"
 * ```
 *
 * @category Formatting
 */
export const showAction = (action: string, parameters: { readonly [name: string]: unknown }): string => {
  const shown = showArguments(parameters)
  return shown === "" ? action : `${action}(${shown})`
}
