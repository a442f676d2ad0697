/**
 * Orders {@link Versions} in real time, after Gibbons and Korach, *Testing shared memories* (SIAM Journal on
 * Computing 26(4), 1997).
 *
 * A blind write and the operations that follow it form a *block* that no other write interrupts. One block
 * precedes another if one of its operations returned before one of the other's was invoked. The blocks can be ordered
 * unless two must each precede the other. So each block needs only its earliest response and its latest invocation.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import type { VersionBlock, Versions, Wrong } from "./versions.ts"

/** A valid order, which includes pending entries only if they were observed; or entries whose results conflict. */
export type ZoneVerdict = { readonly order: ReadonlyArray<number> } | Wrong

/** A run of operations that no other state change interrupts. */
export interface Block {
  /** The write; undefined for the initial state. */
  readonly write: number | undefined
  readonly reads: Array<number>
  /** The time of its earliest response; `first` is that entry. */
  answered: number
  first: number | undefined
  /** The time of its latest invocation; `last` is that entry. */
  invoked: number
  last: number | undefined
}

/** The initial state precedes everything, like a write that returned before the history started. */
export const initialBlock = (): Block => (
  { write: undefined, reads: [], answered: -Infinity, first: undefined, invoked: -Infinity, last: undefined }
)

/** The block of a write, before any read is added. */
export const writeBlock = (entries: ReadonlyArray<Entry>, write: number): Block => {
  const { answer, invoked, returned } = entries[write]
  return { write, reads: [], answered: answer ? returned : Infinity, first: answer && write, invoked, last: write }
}

/** Adds a read to the block of its write. Returns false if the read returned before that write was invoked. */
export const addRead = (block: Block, entries: ReadonlyArray<Entry>, read: number): boolean => {
  const { invoked, returned } = entries[read]
  if (block.write !== undefined && returned < entries[block.write].invoked) return false
  block.reads.push(read)
  if (returned <= block.answered) [block.answered, block.first] = [returned, read]
  if (invoked > block.invoked) [block.invoked, block.last] = [invoked, read]
  return true
}

/**
 * Orders the blocks, or returns the operations of two blocks that must each precede the other.
 *
 * @param compare - orders the operations after the write of a block.
 */
export const orderBlocks = (
  blocks: ReadonlyArray<Block>,
  entries: ReadonlyArray<Entry>,
  compare = (one: number, other: number): number => entries[one].invoked - entries[other].invoked,
): ZoneVerdict => {
  const pair = (one: Block, other: Block): ZoneVerdict => ({
    wrong: [...new Set([one.first, one.last, other.first, other.last])].filter((entry) => entry !== undefined),
  })
  const byResponse = blocks.toSorted((one, other) => one.answered - other.answered)
  // Forward zones: the block must cover the interval from its first response to its last invocation, so two cannot
  // overlap.
  const forwardZones = byResponse.filter(({ answered, invoked }) => answered < invoked)
  for (const [index, block] of forwardZones.entries()) {
    const before = forwardZones[index - 1]
    if (before !== undefined && block.answered < before.invoked) return pair(before, block)
  }
  /** Backward zones, which can take effect at a single instant, by the number of forward zones that precede them. */
  const backwardZones = new Map<number, Array<Block>>()
  for (const block of byResponse) {
    if (block.answered < block.invoked) continue
    const index = partitionPoint(forwardZones.length, (at) => forwardZones[at].answered < block.invoked)
    // A backward zone that lies within a forward zone would interrupt that block.
    const before = forwardZones[index - 1]
    if (before !== undefined && block.answered < before.invoked) return pair(before, block)
    backwardZones.getOrInsertComputed(index, () => []).push(block)
  }
  const inOrder = Array.from(
    { length: forwardZones.length + 1 },
    (_, index) => [...backwardZones.get(index) ?? [], ...forwardZones.slice(index, index + 1)],
  )
  return {
    order: inOrder.flat().flatMap(({ reads, write }) => [
      ...(write === undefined ? [] : [write]),
      ...reads.toSorted(compare),
    ]),
  }
}

/**
 * Gives each member of a block the earliest point that its predecessors allow.
 *
 * @returns a member that returned before its predecessor was invoked, and that predecessor, if there is one.
 */
const placePoints = (
  versions: Versions,
  block: VersionBlock,
  points: Float64Array,
): ReadonlyArray<number> | undefined => {
  const { entries, high, low } = versions
  const byHigh = versions.byHighRank(block)
  let [passed, latest] = [0, -1]
  for (const entry of byHigh.toSorted((one, other) => low[one] - low[other])) {
    for (; high[byHigh[passed]] < low[entry]; passed++) {
      if (latest < 0 || entries[byHigh[passed]].invoked > entries[latest].invoked) latest = byHigh[passed]
    }
    const { answer, invoked, returned } = entries[entry]
    points[entry] = latest < 0 ? invoked : Math.max(invoked, entries[latest].invoked)
    if (answer !== undefined && points[entry] > returned) return [entry, latest]
  }
  return undefined
}

/** Orders the versions of one partition by the times of their entries. */
export const checkByZones = (versions: Versions): ZoneVerdict => {
  const { entries, low } = versions
  const points = new Float64Array(entries.length)
  const zones: Array<Block> = []
  for (const block of versions.blocks) {
    const late = placePoints(versions, block, points)
    if (late !== undefined) return { wrong: versions.withEvidence(late) }
    const zone = block.write === undefined ? initialBlock() : writeBlock(entries, block.write)
    for (const entry of block.members) {
      if (entry === block.write) continue
      const { answer, invoked, returned } = entries[entry]
      zone.reads.push(entry)
      if (answer !== undefined && returned <= zone.answered) [zone.answered, zone.first] = [returned, entry]
      if (invoked > zone.invoked) [zone.invoked, zone.last] = [invoked, entry]
    }
    zones.push(zone)
  }
  // Entries are numbered in program order, which equal points then keep.
  const found = orderBlocks(
    zones,
    entries,
    (one, other) => points[one] - points[other] || low[one] - low[other] || one - other,
  )
  return "wrong" in found ? { wrong: versions.withEvidence(found.wrong) } : found
}
