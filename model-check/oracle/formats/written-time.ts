/**
 * Parses timestamps. Nanoseconds since 1970 exceed the safe integers, so such times are read exactly and made relative
 * to the earliest.
 *
 * @module
 */
import type { RecordedOperation } from "../histories/recorded-operation.ts"
import type { Validator } from "./json-text.ts"

/** A timestamp as written: a number, a bigint, or a string of digits. */
export type WrittenTime = number | bigint | string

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
    : { path: [], message: "a time must be a number, such as seconds or nanoseconds since some epoch" }

/** Converts a timestamp to a number, or to a bigint if it is an unsafe integer. */
export const exact = (time: WrittenTime): number | bigint => {
  if (typeof time === "string") return exact(/\.0*[1-9]/.test(time) ? Number(time) : BigInt(time.replace(/\..*/, "")))
  return typeof time === "bigint" && Number.isSafeInteger(Number(time)) ? Number(time) : time
}

/** Converts all timestamps to numbers. If some are too large for that, all become relative to the earliest of those. */
export const withNumbers = (operations: ReadonlyArray<TimedOperation>): ReadonlyArray<RecordedOperation> => {
  const timesOf = (
    { invoked, outcome }: TimedOperation,
  ) => [invoked, ...(outcome._tag === "Unknown" ? [] : [outcome.at])]
  let first: bigint | undefined
  for (const operation of operations) {
    for (const time of timesOf(operation).map(exact)) {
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
