/**
 * Fast linearizability checking for locks. A critical section, from acquire to release, is a *block*, like a register's
 * write with its reads, and blocks are ordered in the same way (Gibbons and Korach, *Testing shared memories*, 1997).
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { Locked, NondeterministicObject } from "../../../../src/history/sequential-object.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import { type Block, orderBlocks, type ZoneVerdict } from "./zones.ts"

/**
 * The critical sections of one owner.
 *
 * @param own - its entries, in invocation order.
 * @returns `wrong` if its own results conflict; `undefined` if only a search can decide.
 */
const sectionsOf = (
  { initial, step }: NondeterministicObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
  effects: ReadonlyArray<Locked>,
  own: ReadonlyArray<number>,
): ReadonlyArray<Block> | "wrong" | undefined => {
  const blocks: Array<Block> = []
  let held: Block | undefined
  for (const [at, index] of own.entries()) {
    const { answer, invoked, operation, returned } = entries[index]
    const { _tag } = effects[index]
    // Overlapping operations of one owner may have taken effect in either order.
    if (at + 1 < own.length && returned >= entries[own[at + 1]].invoked) return undefined
    // The lock is not reentrant, and a release must report whether its owner held the lock.
    if (held === undefined ? _tag === "Unlocked" : _tag === "Locked" || _tag === "NotHeld") return "wrong"
    if (_tag === "Locked") {
      // Leave an invalid result to the general search.
      if (step(initial, operation, answer).length === 0) return undefined
      // Until its release is found, no block can follow this one.
      blocks.push(held = { write: index, reads: [], answered: returned, first: index, invoked: Infinity, last: index })
    } else if (held !== undefined && (_tag === "Unlocked" || _tag === "Left")) {
      Object.assign(held, { reads: [index], invoked, last: index })
      held = undefined
    }
  }
  return blocks
}

/**
 * Checks the history of a lock without a search. It applies if each owner's operations are sequential, and only the
 * last may lack a result.
 *
 * @returns `undefined` if it does not apply, or if an owner was denied the lock and nothing else is wrong.
 */
export const checkLockHistory = (
  object: NondeterministicObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ZoneVerdict | undefined => {
  const { locked } = object
  if (locked === undefined) return undefined
  const effects = entries.map(({ answer, operation }) => answer === ANY_RESULT ? undefined : locked(operation, answer))
  if (!effects.every((effect) => effect !== undefined)) return undefined
  const owners = [...Map.groupBy(entries.keys(), (index) => effects[index].owner).values()]
  const blocks: Array<Block> = []
  for (const own of owners) {
    own.sort((one, other) => entries[one].invoked - entries[other].invoked)
    const sections = sectionsOf(object, entries, effects, own)
    if (sections === undefined) return undefined
    if (sections === "wrong") return { wrong: own }
    for (const block of sections) blocks.push(block)
  }
  const found = orderBlocks(blocks, entries)
  // That an owner held the lock follows only from all its results together.
  if ("wrong" in found) return { wrong: owners.filter((own) => own.some((at) => found.wrong.includes(at))).flat() }
  // A denied acquire, or a release by a non-holder, belongs to no block, and needs a search to find its place.
  return found.order.length === effects.filter(({ _tag }) => _tag !== "Asked").length ? found : undefined
}
