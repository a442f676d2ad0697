/**
 * Parses timestamps. Nanoseconds since 1970 exceed the safe integers, so such times are read exactly and made relative
 * to the earliest.
 *
 * @module
 */
import { epochUnitOf } from "../histories/coarse-times.ts"
import type { RecordedOperation } from "../histories/recorded-operation.ts"
import type { Validator } from "./json-text.ts"

/** A timestamp as written: a number, a bigint, or a string of digits. */
type WrittenTime = number | bigint | string

/** A parsed timestamp. It is a bigint only if it is an unsafe integer. */
export type ExactTime = number | bigint

/** An operation whose timestamps are not yet normalised. */
export type TimedOperation = Omit<RecordedOperation, "invoked" | "outcome"> & {
  readonly invoked: WrittenTime
  readonly outcome:
    | { readonly _tag: "Ok"; readonly result: unknown; readonly at: WrittenTime }
    | { readonly _tag: "Failed"; readonly at: WrittenTime }
    | { readonly _tag: "Unknown" }
}

/** Validates a timestamp. */
export const isTime: Validator = (value) =>
  Number.isFinite(value) || typeof value === "bigint" || (typeof value === "string" && /^-?\d+(\.\d+)?$/.test(value))
    ? undefined
    : { path: [], message: "a time must be a number, such as seconds or nanoseconds since some epoch, or an ISO date" }

/** Converts a timestamp to a number, or to a bigint if it is an unsafe integer. */
const exact = (time: WrittenTime): ExactTime => {
  if (typeof time === "string") return exact(/\.0*[1-9]/.test(time) ? Number(time) : BigInt(time.replace(/\..*/, "")))
  return typeof time === "bigint" && Number.isSafeInteger(Number(time)) ? Number(time) : time
}

/** Parses a value that is a timestamp in any unit. */
export const numberIn = (value: unknown): ExactTime | undefined =>
  isTime(value) === undefined ? exact(value as WrittenTime) : undefined

/** Parses a value that is a time since 1970, in a year from 2017 to 2049. */
export const epochTimeIn = (value: unknown): ExactTime | undefined => {
  const time = numberIn(value)
  return time !== undefined && epochUnitOf(time) !== undefined ? time : undefined
}

/** The fields of a time in two parts, as Log4j, Java, Protocol Buffers, Rust and C name them. */
const SPLIT_TIMES = new Map([
  ["nanoOfSecond", { seconds: "epochSecond", unit: 1e9 }],
  ["nano", { seconds: "epochSecond", unit: 1e9 }],
  ["nanos", { seconds: "seconds", unit: 1e9 }],
  ["nanos_since_epoch", { seconds: "secs_since_epoch", unit: 1e9 }],
  ["tv_nsec", { seconds: "tv_sec", unit: 1e9 }],
  ["tv_usec", { seconds: "tv_sec", unit: 1e6 }],
])

/**
 * If a flattened field holds the fraction of a time, moves it into the field with the seconds. Rounding can only make two
 * events concurrent.
 */
export const joinFraction = (fields: { [path: string]: unknown }, parent: string, name: string): void => {
  const split = SPLIT_TIMES.get(name)
  if (split === undefined) return
  const seconds = epochTimeIn(fields[`${parent}.${split.seconds}`])
  const fraction = numberIn(fields[`${parent}.${name}`])
  if (!Number.isInteger(seconds) || fraction === undefined) return
  fields[`${parent}.${split.seconds}`] = Number(seconds) + Number(fraction) / split.unit
  delete fields[`${parent}.${name}`]
}

/** ISO 8601, with the spaces that Python, Ruby and SQL print. */
const DATE = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d+))? ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?$/

/** Parses a value that is an ISO date, as milliseconds. Rounding can only make two events concurrent. */
export const dateIn = (value: unknown): number | undefined => {
  const found = typeof value === "string" ? DATE.exec(value) : null
  if (found === null) return undefined
  const [, day, clock, fraction = "0", hours = "+00", minutes = "00"] = found
  const time = Date.parse(`${day}T${clock}${hours}:${minutes}`) + 1_000 * Number(`0.${fraction}`)
  return Number.isNaN(time) ? undefined : time
}

/** The error for times that cannot be compared, since the unit of the numbers is unknown. */
export const MIXED_TIMES = "dates and numbers cannot be mixed as times; write all times of a file in one way"

/** The interval from the earliest to the latest of some times. It is empty at first. */
export class TimeSpan {
  from: ExactTime = Infinity
  until: ExactTime = -Infinity

  add(time: ExactTime): void {
    if (time < this.from) this.from = time
    if (time > this.until) this.until = time
  }

  overlaps({ from, until }: TimeSpan): boolean {
    return this.from <= until && from <= this.until
  }
}

/** The times of an operation's invocation and response. */
export const timesOf = ({ invoked, outcome }: TimedOperation): ReadonlyArray<ExactTime> =>
  outcome._tag === "Unknown" ? [exact(invoked)] : [exact(invoked), exact(outcome.at)]

/** Converts all timestamps to numbers. If some are too large for that, all become relative to the earliest of those. */
export const withNumbers = (operations: ReadonlyArray<TimedOperation>): ReadonlyArray<RecordedOperation> => {
  let first: bigint | undefined
  for (const operation of operations) {
    for (const time of timesOf(operation)) {
      if (typeof time === "bigint" && (first === undefined || time < first)) first = time
    }
  }
  const counted = (written: WrittenTime): number => {
    const time = exact(written)
    if (first === undefined) return time as number
    if (typeof time === "bigint") return Number(time - first)
    const whole = Math.floor(time)
    return Number(BigInt(whole) - first) + (time - whole)
  }
  return operations.map((operation) => ({
    ...operation,
    invoked: counted(operation.invoked),
    outcome: operation.outcome._tag === "Unknown"
      ? operation.outcome
      : { ...operation.outcome, at: counted(operation.outcome.at) },
  }))
}
