/**
 * The versions of a grow-only set, which has one block.
 *
 * The set never shrinks, so its reads are ordered by size, and each must contain the previous one. An add follows the
 * reads that lack its value, and one add of each value precedes the first read that has it.
 *
 * @module
 */
import { ValueCodes } from "../../../../src/history/registers.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import type { Placing, Versions } from "./versions.ts"

interface Read {
  readonly entry: number
  readonly values: ReadonlySet<number>
  readonly hasRepetition: boolean
}

/** The adds by value, and the reads by ascending size; `undefined` if a result is malformed. */
const classified = ({ entries }: Versions, own: ReadonlyArray<number>) => {
  const codes = new ValueCodes()
  const adds = new Map<number, Array<number>>()
  const reads: Array<Read> = []
  for (const entry of own) {
    const { answer, operation } = entries[entry]
    const [{ _tag: tag, value }, result] = [Object(operation), Object(answer?.result)]
    if (answer !== undefined && answer !== ANY_RESULT && result._tag !== `${tag}Ok`) return undefined
    if (tag === "Add") adds.getOrInsertComputed(codes.of(value), () => []).push(entry)
    else if (Array.isArray(result.values)) {
      const values = new Set<number>(result.values.map((member: unknown) => codes.of(member)))
      reads.push({ entry, values, hasRepetition: values.size < result.values.length })
    } else if (answer !== undefined) return undefined
  }
  return { adds, reads: reads.toSorted((one, other) => one.values.size - other.values.size) }
}

/** Places the entries of a grow-only set. */
export const placeInSet: Placing = (versions, own) => {
  const history = classified(versions, own)
  if (history === undefined) return false
  const { adds: unread, reads } = history
  const { entries, reading } = versions
  const block = versions.initialBlock()
  const isCompleted = (entry: number): boolean => entries[entry].answer !== undefined
  let rank = 0
  let previous: Read | undefined
  for (const read of reads) {
    if (read.hasRepetition) return { wrong: [read.entry] }
    if (previous?.values.isSubsetOf(read.values) === false) return { wrong: [previous.entry, read.entry] }
    if (read.values.size > (previous?.values.size ?? 0)) rank += 2
    for (const value of read.values.difference(previous?.values ?? new Set())) {
      const adds = unread.get(value)
      if (adds === undefined) return { wrong: [read.entry] }
      unread.delete(value)
      versions.isGuessed ||= adds.length > 1 && reading !== "earliest"
      const first = adds.length > 1 && reading === "relaxed"
        ? undefined
        : adds.reduce((one, other) => entries[other].invoked < entries[one].invoked ? other : one)
      for (const add of adds) {
        if (add === first) versions.place(add, block, rank, rank, read.entry)
        else if (isCompleted(add)) versions.place(add, block, rank, Infinity, read.entry)
      }
    }
    versions.place(read.entry, block, rank + 1)
    previous = read
  }
  for (const adds of unread.values()) for (const add of adds) if (isCompleted(add)) versions.place(add, block, rank + 2)
  return true
}
