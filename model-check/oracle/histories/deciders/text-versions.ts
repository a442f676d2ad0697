/**
 * The versions of a key with appends. Each read is parsed into a blind write, or the initial value, and the appends since.
 *
 * An append that no read shows must be followed by a blind write, or by no read at all. So it has a block of its own, as if
 * it had written a value that nobody read.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { Access } from "../../../../src/history/register-transitions.ts"
import { type Registers, textOf } from "../../../../src/history/registers.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import { areOfOneRegister } from "./pruned-transitions.ts"
import { INITIAL_WRITE } from "./reads-from.ts"
import type { Placing, Wrong } from "./versions.ts"

/** Updates by their text. */
class Dictionary {
  readonly updates = new Map<string, Array<number>>()
  readonly lengths = new Set<number>()

  add(text: string, update: number): void {
    this.updates.getOrInsertComputed(text, () => []).push(update)
    this.lengths.add(text.length)
  }

  /** Calls `found` for each word that occurs in a text at this position. */
  match(text: string, at: number, found: (end: number, updates: ReadonlyArray<number>) => void): void {
    for (const length of this.lengths) {
      const updates = at + length <= text.length ? this.updates.get(text.slice(at, at + length)) : undefined
      if (updates !== undefined) found(at + length, updates)
    }
  }
}

/** The last word of a prefix of a text. */
interface Word {
  readonly previous: Word | undefined
  readonly updates: ReadonlyArray<number>
  /** Whether the prefix can also be split into other words. */
  isAmbiguous: boolean
  /** Its update, once an earlier read has shown the same prefix, and that had no other explanation. */
  known?: number
}

/** For each blind write with which a text may start: by length, the prefixes that appends can produce from it. */
const parsesOf = (text: string, writes: Dictionary, appends: Dictionary): ReadonlyArray<ReadonlyMap<number, Word>> => {
  const parses: Array<ReadonlyMap<number, Word>> = []
  writes.match(text, 0, (start, updates) => {
    const words = new Map<number, Word>([[start, { previous: undefined, updates, isAmbiguous: false }]])
    for (let at = start, furthest = start; at <= furthest; at++) {
      const previous = words.get(at)
      if (previous === undefined) continue
      appends.match(text, at, (end, updates) => {
        words.set(end, { previous, updates, isAmbiguous: previous.isAmbiguous || words.has(end) })
        furthest = Math.max(furthest, end)
      })
    }
    parses.push(words)
  })
  return parses
}

/** The updates that a read shows, from the first that is new to the last, each with its word. */
type Chain = ReadonlyArray<readonly [word: Word, update: number]>

/**
 * The only chain that ends with one of these words.
 *
 * @param possible - selects the updates that the read may have seen. Without it, a chain starts at its last known word.
 */
const chainOf = (
  ends: ReadonlyArray<Word>,
  possible?: (updates: ReadonlyArray<number>) => ReadonlyArray<number>,
): Chain | "none" | "several" => {
  let found: Chain | "none" = "none"
  for (const end of ends) {
    if (end.isAmbiguous) return "several"
    const chain: Array<Chain[number]> = []
    let ways = 1
    for (let word: Word | undefined = end; word !== undefined && ways > 0; word = word.previous) {
      const updates = possible?.(word.updates) ?? word.updates
      ways = Math.min(2, ways * updates.length)
      chain.push([word, updates[0]])
      if (possible === undefined && word.known !== undefined) break
    }
    if (ways === 0) continue
    if (ways > 1 || found !== "none") return "several"
    found = chain.toReversed()
  }
  return found
}

/** Finds the last invoked among the blind writes that returned before a time. It has overwritten all that precede it. */
const overwriterIn = (entries: ReadonlyArray<Entry>, writes: ReadonlyArray<number>) => {
  const byReturn = writes.filter((write) => entries[write].answer !== undefined)
    .toSorted((one, other) => entries[one].returned - entries[other].returned || 0)
  let last = byReturn[0]
  const latest = byReturn.map((write) => last = entries[write].invoked > entries[last].invoked ? write : last)
  return (time: number): number | undefined =>
    latest[partitionPoint(byReturn.length, (at) => entries[byReturn[at]].returned < time) - 1]
}

/** Like {@link chainOf}, but without the updates that came after the read, or were overwritten before it. */
const timelyChainOf = (
  entries: ReadonlyArray<Entry>,
  read: number,
  ends: ReadonlyArray<Word>,
  overwriter: number | undefined,
): Chain | "several" | Wrong => {
  const since = overwriter === undefined ? -Infinity : entries[overwriter].invoked
  const wrong = new Set(overwriter === undefined ? [read] : [read, overwriter])
  const chain = chainOf(ends, (updates) =>
    updates.filter((update) => {
      if (update === INITIAL_WRITE) return overwriter === undefined
      const { answer, invoked, returned } = entries[update]
      if (answer === undefined || returned >= since) return invoked <= entries[read].returned
      wrong.add(update)
      return false
    }))
  return chain === "none" ? { wrong: [...wrong] } : chain
}

const isPrimitive = (value: unknown): boolean =>
  value === null || (typeof value !== "object" && typeof value !== "function" && typeof value !== "symbol")

/** The operations by their role; `undefined` unless all are well formed, with primitive values and no empty append. */
const classified = (registers: Registers, entries: ReadonlyArray<Entry & Access>, own: ReadonlyArray<number>) => {
  const accesses = own.map((at) =>
    entries[at].answer === ANY_RESULT ? { ...entries[at], answer: undefined } : entries[at]
  )
  if (!areOfOneRegister(registers, accesses)) return undefined
  const written = new Map([[INITIAL_WRITE, registers.initial(accesses[0].operation)]])
  const [writes, appends] = [new Dictionary(), new Dictionary()]
  const reads: Array<{ readonly entry: number; readonly value: unknown; readonly text: string }> = []
  for (const entry of own) {
    const { answer, operation: { _tag: tag, value } } = entries[entry]
    if (tag === registers.append) {
      if (typeof value !== "string" || value === "") return undefined
      appends.add(value, entry)
    } else if (tag !== registers.read) written.set(entry, tag === registers.write ? value : registers.clear!.value)
    else if (answer !== undefined) {
      if (!isPrimitive(answer.result.value)) return undefined
      reads.push({ entry, value: answer.result.value, text: textOf(answer.result.value) })
    }
  }
  if (!written.values().every(isPrimitive)) return undefined
  for (const [entry, value] of written) writes.add(textOf(value), entry)
  // In descending order, a text follows its extensions, so it is a prefix of the last that was parsed.
  reads.sort((one, other) => one.text < other.text ? 1 : one.text > other.text ? -1 : 0)
  return { appends, reads, writes, written }
}

/** Places the entries of a built-in register with appends. */
export const placeInText = (registers: Registers): Placing => (versions, own) => {
  const { blockOf, entries, low } = versions
  const history = classified(registers, entries, own)
  if (history === undefined) return false
  const { appends, reads, writes, written } = history
  const overwriterAt = overwriterIn(entries, [...written.keys()].slice(1))
  const initial = versions.initialBlock()
  /** By update: the append that follows it, and the read that shows this. */
  const successors = new Map<number, readonly [append: number, read: number]>()
  let parsed: { readonly text: string; readonly parses: ReturnType<typeof parsesOf> } | undefined
  for (const { entry: read, text, value } of reads) {
    if (parsed?.text.startsWith(text) !== true) parsed = { text, parses: parsesOf(text, writes, appends) }
    const ends = parsed.parses.flatMap((words) => {
      const word = words.get(text.length)
      if (word?.previous !== undefined) return typeof value === "string" ? [word] : []
      // Without an append, the value keeps its type.
      const updates = word?.updates.filter((write) => isSameValue(written.get(write), value)) ?? []
      return updates.length === 0 ? [] : [{ previous: undefined, updates, isAmbiguous: false }]
    })
    const certain = chainOf(ends)
    if (certain === "none") return { wrong: [read] }
    const chain = certain === "several"
      ? timelyChainOf(entries, read, ends, overwriterAt(entries[read].invoked))
      : certain
    if (chain === "several") return false
    if ("wrong" in chain) return chain

    let last = chain[0][1]
    const block = last === INITIAL_WRITE ? initial : versions.writeBlock(initial, last, read)
    let rank = last === INITIAL_WRITE ? 0 : low[last]
    for (const [word, append] of chain.slice(1)) {
      rank += 2
      const [next, shownBy] = successors.get(last) ?? []
      if (next === undefined) {
        if (blockOf[append] !== undefined) return { wrong: versions.withEvidence([read, append]) }
        successors.set(last, [append, read])
        versions.place(append, block, rank, rank, read)
      } else if (next !== append) return { wrong: [...new Set([shownBy!, read])] }
      if (chain === certain) word.known = append
      last = append
    }
    versions.place(read, block, rank + 1)
  }
  for (const entry of own) if (entries[entry].answer !== undefined) versions.writeBlock(initial, entry)
  return true
}
