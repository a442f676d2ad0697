/**
 * The versions of a log, which has one block. An append's offset gives its rank, and so does a read of its value. The
 * offsets that remain must belong to appends whose results are unknown.
 *
 * @module
 */
import { hasFields, ValueCodes } from "../../../../src/history/registers.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import type { Placing, Versions, Wrong } from "./versions.ts"

interface Append {
  readonly entry: number
  readonly value: number
  /** From its result. */
  readonly offset: number | undefined
}

interface Read {
  readonly entry: number
  readonly from: number
  readonly values: ReadonlyArray<number>
}

/** An offset of the log, and the entry whose result shows its value. */
interface Slot {
  readonly value: number
  readonly shownBy: number
}

/** The appends in invocation order, and the reads; `undefined` if one is malformed. */
const classified = ({ entries }: Versions, own: ReadonlyArray<number>) => {
  const codes = new ValueCodes()
  const [appends, reads] = [Array<Append>(), Array<Read>()]
  for (const entry of own) {
    const { answer, operation } = entries[entry]
    const [{ _tag: tag, from, value }, { offset, values }] = [Object(operation), Object(answer?.result)]
    const isKnown = answer !== undefined && answer !== ANY_RESULT
    if (isKnown && !(hasFields(answer.result, 2) && answer.result["_tag"] === `${tag}Ok`)) return undefined
    if (tag === "Append") {
      if (isKnown && !(Number.isSafeInteger(offset) && offset >= 0)) return undefined
      appends.push({ entry, value: codes.of(value), offset })
    } else if (isKnown) {
      if (!Number.isSafeInteger(from) || !Array.isArray(values)) return undefined
      reads.push({ entry, from, values: Array.from(values, (one) => codes.of(one)) })
    }
  }
  appends.sort((one, other) => entries[one.entry].invoked - entries[other.entry].invoked || 0)
  return { appends, reads }
}

/** The offset at which a read started. One that counts from the end needs the offset of its last value. */
const startOf = ({ from, values }: Read, byValue: ReadonlyMap<number, ReadonlyArray<Append>>): number | undefined => {
  if (from >= 0) return from
  if (values.length < -from) return 0
  const sources = byValue.get(values.at(-1)!)
  const end = (sources?.length === 1 ? sources[0].offset ?? -1 : -1) + 1
  return values.length === -from && end >= values.length ? end - values.length : undefined
}

/** Places the entries of a log. */
export const placeInLog: Placing = (versions, own) => {
  const history = classified(versions, own)
  if (history === undefined) return false
  const { appends, reads } = history
  const { entries, reading } = versions
  const block = versions.initialBlock()
  const byValue = Map.groupBy(appends, ({ value }) => value)
  const slots = new Map<number, Slot>()
  let length = 0
  const conflict = (...wrong: ReadonlyArray<number>): Wrong => ({ wrong: [...new Set(wrong)] })
  const placeAt = (offset: number, { entry }: Append, shownBy?: number): void =>
    versions.place(entry, block, 2 * offset + 2, 2 * offset + 2, shownBy)

  for (const append of appends) {
    const { entry, offset, value } = append
    if (offset === undefined) continue
    if (offset >= appends.length) return conflict(entry)
    if (slots.has(offset)) return conflict(slots.get(offset)!.shownBy, entry)
    slots.set(offset, { value, shownBy: entry })
    length = Math.max(length, offset + 1)
    placeAt(offset, append)
  }

  /** By value: the offsets that only a read has shown. */
  const shown = new Map<number, Array<number>>()
  for (const read of reads) {
    const { entry, values } = read
    const start = startOf(read, byValue)
    if (start === undefined) return false
    const end = start + values.length
    // A read from the end shows its own start only if the log was too short to fill it.
    const isPlacedByAppend = read.from < 0 && values.length === -read.from
    const evidence = isPlacedByAppend ? slots.get(end - 1)!.shownBy : undefined
    // An empty read shows only that the log was no longer than its offset.
    versions.place(entry, block, values.length === 0 ? 0 : 2 * end + 1, 2 * end + 1, evidence)
    if (values.length === 0) continue
    if (end > appends.length) return conflict(entry)
    length = Math.max(length, end)
    for (const [at, value] of values.entries()) {
      const slot = slots.get(start + at)
      if (slot === undefined) {
        slots.set(start + at, { value, shownBy: entry })
        shown.getOrInsertComputed(value, () => []).push(start + at)
      } else if (slot.value !== value) return conflict(...versions.withEvidence([slot.shownBy, entry]))
    }
  }

  for (const [value, offsets] of shown) {
    const all = byValue.get(value) ?? []
    const free = all.filter(({ offset }) => offset === undefined)
    offsets.sort((one, other) => one - other)
    const readers = offsets.map((offset) => slots.get(offset)!.shownBy)
    if (free.length < offsets.length) {
      return { wrong: versions.withEvidence([...readers, ...all.map(({ entry }) => entry)]) }
    }
    const isCertain = free.length === 1
    versions.isGuessed ||= !isCertain
    versions.needsOtherResults ||= all.length > 1
    if (isCertain || reading !== "relaxed") offsets.forEach((offset, at) => placeAt(offset, free[at], readers[at]))
  }

  const unseen = appends.filter(({ entry }) => versions.blockOf[entry] === undefined)
  const gaps = Array.from({ length }, (_, offset) => offset).filter((offset) => !slots.has(offset))
  // An append that must take effect, with any result, goes to the end unless a gap takes it.
  const last = unseen.slice(gaps.length).filter(({ entry }) => entries[entry].answer !== undefined)
  versions.isGuessed ||= gaps.length + last.length > 0
  if (reading === "relaxed") return true
  // No offset is beyond the number of appends, so they suffice.
  gaps.forEach((offset, at) => placeAt(offset, unseen[at]))
  last.forEach((append, at) => placeAt(length + at, append))
  return true
}
