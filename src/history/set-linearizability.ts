/**
 * Checks the history of a grow-only set without a search.
 *
 * The set never shrinks, so its reads are ordered by size, and each must contain the previous one. An add follows the
 * reads that lack its value, and one add of each value precedes the first read that has it. Giving every operation the
 * earliest point that these rules allow yields a linearization, if there is any.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { maximum, minimum } from "../model/values/extremes.ts"
import { ANY_RESULT } from "./transitions.ts"
import type { Entry } from "./entry-table.ts"
import type { ZoneVerdict } from "./zones.ts"

/** The objects whose partitions are built-in grow-only sets. By identity, since a copy may behave differently. */
export const growOnlySets = new WeakSet<object>()

interface Read {
  readonly entry: number
  readonly values: ReadonlySet<string>
}

/** The adds by value, and the reads by ascending size; `undefined` if a result is malformed. */
const classified = (entries: ReadonlyArray<Entry>) => {
  const adds = new Map<string, Array<number>>()
  const reads: Array<Read> = []
  for (const [entry, { answer, operation }] of entries.entries()) {
    const [{ _tag: tag, value }, result] = [Object(operation), Object(answer?.result)]
    if (answer !== undefined && answer !== ANY_RESULT && result._tag !== `${tag}Ok`) return undefined
    if (tag === "Add") adds.getOrInsertComputed(encode(value), () => []).push(entry)
    else if (Array.isArray(result.values)) {
      reads.push({ entry, values: new Set(result.values.map((member: unknown) => encode(member))) })
    } else return undefined
  }
  return { adds, reads: reads.toSorted((one, other) => one.values.size - other.values.size) }
}

/** A linearization by the times of the entries, or conflicting entries; `undefined` if the fast path does not apply. */
export const checkGrowOnlySetHistory = (object: object, entries: ReadonlyArray<Entry>): ZoneVerdict | undefined => {
  const history = growOnlySets.has(object) ? classified(entries) : undefined
  if (history === undefined) return undefined
  const { adds: unread, reads } = history
  for (let at = 1; at < reads.length; at++) {
    const [smaller, larger] = [reads[at - 1], reads[at]]
    if (!smaller.values.isSubsetOf(larger.values)) return { wrong: [smaller.entry, larger.entry] }
  }

  const points: Array<{ readonly entry: number; readonly time: number; readonly cause: number | undefined }> = []
  /** The earliest time for the remaining operations, and the read that rules out an earlier one. */
  let bound: { readonly time: number; readonly cause?: number } = { time: -Infinity }
  const invokedAt = (entry: number): number => entries[entry].invoked
  const isCompleted = (entry: number): boolean => entries[entry].answer !== undefined
  const raise = (time: number, cause: number): void => {
    if (time > bound.time) bound = { time, cause }
  }
  const place = (some: ReadonlyArray<number>): void => {
    // Entries are numbered in program order, which equal points then keep.
    for (const entry of some.toSorted((one, other) => one - other)) {
      points.push({ entry, time: Math.max(bound.time, invokedAt(entry)), cause: bound.cause })
    }
  }

  let members: ReadonlySet<string> = new Set()
  for (const equal of Map.groupBy(reads, ({ values }) => values.size).values()) {
    const [{ entry: first, values }] = equal
    const fresh = [...values.difference(members)]
    if (!fresh.every((value) => unread.has(value))) return { wrong: [first] }
    const adds = fresh.map((value) => unread.get(value)!)
    place(adds.flat())
    // Any one add of a value explains it, so the reads wait only for the earliest add of each.
    raise(maximum(adds.map((same) => minimum(same.map(invokedAt)))), first)
    place(equal.map(({ entry }) => entry))
    for (const { entry } of equal) raise(invokedAt(entry), entry)
    for (const value of fresh) unread.delete(value)
    members = values
  }
  place([...unread.values()].flat().filter(isCompleted))

  const late = points.find(({ entry, time }) => isCompleted(entry) && time > entries[entry].returned)
  if (late !== undefined) return { wrong: [...new Set([late.cause ?? late.entry, late.entry])] }
  return { order: points.toSorted((one, other) => one.time - other.time).map(({ entry }) => entry) }
}
