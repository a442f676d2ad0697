/**
 * Detects a history whose times are whole seconds. Equal times make operations concurrent, so such a history can be
 * consistent as recorded, although the system has returned a stale value. Where durations matter, either verdict can be
 * wrong about the system.
 *
 * @module
 */
import type { TimeUnit } from "../../../src/history/sequential-object.ts"
import type { Evidence } from "./evidence.ts"
import type { Operations, RecordedOperation } from "./recorded-operation.ts"

/** An operation or a transaction. */
interface Timed {
  readonly process: string
  readonly invoked: number
  readonly outcome: { readonly _tag: "Ok" | "Failed"; readonly at: number } | { readonly _tag: "Unknown" }
}

const ADVICE = "Log times in microseconds, or at least in milliseconds."

/** Seconds, milliseconds, microseconds and nanoseconds. */
const UNITS_PER_SECOND = [1, 1e3, 1e6, 1e9]

/** The units per second of a time since 1970, if it is one in a year from 2017 to 2049. */
export const epochUnitOf = (time: number | bigint): number | undefined =>
  UNITS_PER_SECOND.find((unit) => time >= 1.5e9 * unit && time < 2.5e9 * unit)

/** Small numbers may count events. But the readers make nanoseconds since 1970 relative to the earliest. */
const isWholeSecond = (time: number): boolean => time % (epochUnitOf(time) ?? 1e9) === 0

const hasWholeSeconds = ({ invoked, outcome }: Timed): boolean =>
  isWholeSecond(invoked) && (outcome._tag === "Unknown" || isWholeSecond(outcome.at))

/** Counts the operations that end in the second in which one of another process starts, or the other way round. */
const countTied = (recorded: ReadonlyArray<Timed>): number => {
  const starting = new Map<number, Set<string>>()
  const ending = new Map<number, Set<string>>()
  for (const { invoked, outcome, process } of recorded) {
    starting.getOrInsertComputed(invoked, () => new Set()).add(process)
    if (outcome._tag === "Ok") ending.getOrInsertComputed(outcome.at, () => new Set()).add(process)
  }
  const hasOther = (processes: Set<string> | undefined, own: string): boolean =>
    processes !== undefined && (processes.size > 1 || !processes.has(own))
  return recorded.filter(({ invoked, outcome, process }) =>
    hasOther(ending.get(invoked), process) || (outcome._tag === "Ok" && hasOther(starting.get(outcome.at), process))
  ).length
}

/** The part of the evidence that is about the resolution of a history's times. */
export const coarseTimesIn = (recorded: ReadonlyArray<Timed>): Pick<Evidence, "coarseTimes"> => {
  if (!recorded.every(hasWholeSeconds) || recorded.every(({ invoked }) => invoked === 0)) return {}
  const operations = countTied(recorded.filter(({ outcome }) => outcome._tag !== "Failed"))
  if (operations === 0) return {}
  const message = `The times are too coarse: whole seconds leave the order of ${operations.toLocaleString("en-US")} ` +
    `operations open, which can hide a stale read. ${ADVICE}`
  return { coarseTimes: { operations, message } }
}

/** Whether the times are whole seconds since 1970, which a logger has probably truncated. A test's own may be exact. */
export const seemTruncated = (recorded: ReadonlyArray<Timed>): boolean =>
  recorded.every(hasWholeSeconds) && recorded.some(({ invoked }) => invoked >= 1e9)

/** The times from which a lease is measured. */
const clockReadings = ({ invoked, milliseconds, outcome }: RecordedOperation): ReadonlyArray<number> =>
  milliseconds === undefined
    ? [invoked, outcome._tag === "Unknown" ? invoked : outcome.at]
    : [milliseconds.invoked, milliseconds.at ?? milliseconds.invoked]

/** The same evidence for a verdict that depends on durations. Whole seconds then affect every operation, tied or not. */
export const coarseDurationsIn = (recorded: Operations, unit: TimeUnit | undefined): Pick<Evidence, "coarseTimes"> => {
  const isCoarse = (one: RecordedOperation): boolean =>
    clockReadings(one).every(unit === "seconds" && one.milliseconds === undefined ? Number.isInteger : isWholeSecond)
  const operations = recorded.length
  if (operations < 2 || !recorded.every(isCoarse) || recorded.every((one) => clockReadings(one)[0] === 0)) return {}
  const message =
    `The times are too coarse: with whole seconds, the durations between ${operations.toLocaleString("en-US")} ` +
    `operations may be off by up to a second, which can change the verdict. ${ADVICE}`
  return { coarseTimes: { operations, message } }
}
