/**
 * Fast linearizability checking for registers, after Gibbons and Korach, *Testing shared memories* (SIAM Journal on
 * Computing 26(4), 1997).
 *
 * If each read identifies its write, a write and its reads form a *block* that no other write interrupts. One block
 * precedes another if one of its operations returned before one of the other's was invoked. The blocks can be ordered
 * unless two must each precede the other. So each block needs only its earliest response and its latest invocation.
 *
 * @module
 */
import { partitionPoint } from "../model/values/lookup.ts"
import { INITIAL_WRITE, readsFrom } from "./reads-from.ts"
import type { SequentialObject } from "./sequential-object.ts"
import type { Entry } from "./entry-table.ts"

/**
 * A linearization, which includes pending entries only if they were observed; or entries whose results conflict. Their
 * `leads` show the place of the conflict, but may not suffice for it.
 */
export type ZoneVerdict = { readonly order: ReadonlyArray<number> } | {
  readonly wrong: ReadonlyArray<number>
  readonly leads?: ReadonlyArray<number>
}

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

/** Orders the blocks, or returns the operations of two blocks that must each precede the other. */
export const orderBlocks = (blocks: ReadonlyArray<Block>, entries: ReadonlyArray<Entry>): ZoneVerdict => {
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
      ...reads.toSorted((one, other) => entries[one].invoked - entries[other].invoked),
    ]),
  }
}

/**
 * Checks linearizability without a search. It applies if every operation is a blind write or read-only, and each result
 * identifies the write that it saw.
 *
 * @param entries - the history of one partition.
 * @returns `undefined` if it does not apply.
 * @throws KeepsState
 */
export const checkByZones = (
  object: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ZoneVerdict | undefined => {
  const sources = readsFrom(object, entries)
  if (sources === undefined || "wrong" in sources) return sources
  const blocks = new Map([[INITIAL_WRITE, initialBlock()]])
  for (const [index, { operation }] of entries.entries()) {
    if (object.isQuery?.(operation) !== true) blocks.set(index, writeBlock(entries, index))
  }
  for (const [index, source] of sources) if (!addRead(blocks.get(source)!, entries, index)) return { wrong: [index] }
  // A pending write that no read observed can be omitted.
  return orderBlocks(
    [...blocks.values()].filter(({ first, write }) => write === undefined || first !== undefined),
    entries,
  )
}
