/**
 * Refutes the history of a compare-and-set register without a search, by checking an easier one with `zones.ts`.
 *
 * A swap that succeeded becomes a read and a write, which need not be adjacent. One without a result becomes a write
 * that may never happen. Failed swaps are dropped, and so are the reads of a value that has several writers. Each of
 * these changes keeps every linearization, so a conflict that remains is real. Its absence proves nothing.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { type Access, RegisterTransitions } from "../../../../src/history/register-transitions.ts"
import { NONE } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import { addRead, type Block, initialBlock, orderBlocks, writeBlock } from "./zones.ts"

/** Entries that conflict, given that the failed swaps wrote nothing. */
const conflictOf = (
  { initial, leaves, needs, states }: RegisterTransitions,
  entries: ReadonlyArray<Entry>,
): ReadonlyArray<number> | undefined => {
  const blocks = [initialBlock()]
  /** By value: the block of its only writer, or `null` if it has several. */
  const blockOf = Array<Block | null | undefined>(states)
  blockOf[initial] = blocks[0]
  leaves.forEach((value, entry) => {
    if (value === NONE) return
    blocks.push(writeBlock(entries, entry))
    blockOf[value] = blockOf[value] === undefined ? blocks.at(-1) : null
  })
  for (let entry = 0; entry < entries.length; entry++) {
    const block = needs[entry] !== NONE && entries[entry].answer !== undefined && blockOf[needs[entry]]
    if (block && !addRead(block, entries, entry)) return [entry]
  }
  const verdict = orderBlocks(blocks.filter(({ answered }) => answered < Infinity), entries)
  return "wrong" in verdict ? verdict.wrong : undefined
}

/**
 * Entries of a search whose results conflict, whatever the others were.
 *
 * @returns `undefined` if the easier history is linearizable, or the search is not on a built-in register.
 */
export const relaxedConflict = (search: object): ReadonlyArray<number> | undefined => {
  if (!(search instanceof WitnessSearch && search.transitions instanceof RegisterTransitions)) return undefined
  const entries: ReadonlyArray<Entry & Access> = search.entries
  const { needs } = search.transitions
  const conflict = conflictOf(search.transitions, entries)?.filter((entry) => entries[entry].answer !== undefined)
  if (conflict === undefined) return undefined
  const seen = conflict.filter((entry) => needs[entry] !== NONE).map((entry): unknown => {
    const { answer, operation }: Access = entries[entry]
    return answer!.result.written ? operation.expected : answer!.result.value
  })
  // With another result, such a swap would be a second writer.
  const failedToWrite = ({ answer, operation }: Access): boolean =>
    answer?.result.written === false && seen.some((value) => isSameValue(value, operation.value))
  return [...conflict, ...entries.keys().filter((entry) => failedToWrite(entries[entry]))]
}
