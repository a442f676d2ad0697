/**
 * Fast linearizability checking for locks. A critical section, from acquire to release, is a *block*, like a register's
 * write with its reads, and blocks are ordered in the same way (Gibbons and Korach, *Testing shared memories*, 1997).
 *
 * @module
 */
import type { NondeterministicObject } from "./sequential-object.ts"
import { ANY_RESULT } from "./transitions.ts"
import type { Entry } from "./witness.ts"
import { type Block, orderBlocks, type ZoneVerdict } from "./zones.ts"

/**
 * Checks the history of a lock without a search. It applies if each owner's operations are sequential, and only the
 * last may lack a result.
 *
 * @returns `undefined` if it does not apply, or if an owner was denied the lock and nothing else is wrong.
 */
export const checkLockHistory = (
  { initial, locked, step }: NondeterministicObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ZoneVerdict | undefined => {
  if (locked === undefined) return undefined
  const owners = new Map<string, Array<number>>()
  const changes: Array<ReturnType<typeof locked>> = []
  for (const [index, { answer, operation }] of entries.entries()) {
    const change = answer === ANY_RESULT ? undefined : locked(operation, answer)
    if (change === undefined) return undefined
    changes.push(change)
    const own = owners.get(change.owner)
    if (own === undefined) owners.set(change.owner, [index])
    else own.push(index)
  }
  const blocks: Array<Block> = []
  /** Whether an acquire was denied, or a non-holder released. Such operations change nothing and belong to no block. */
  let hasNoOps = false
  for (const own of owners.values()) {
    own.sort((one, other) => entries[one].invoked - entries[other].invoked)
    let held: Block | undefined
    for (const [at, index] of own.entries()) {
      const { invoked, returned } = entries[index]
      const next = own[at + 1]
      if (next !== undefined && returned >= entries[next].invoked) return undefined
      const { _tag: tag } = changes[index] as { readonly _tag: string }
      if (tag === "Taken" || (["NotHeld", "Left"].includes(tag) && held === undefined)) hasNoOps = true
      else if (tag === "Locked") {
        if (held !== undefined) return { wrong: own }
        const { answer, operation } = entries[index]
        // Leave an invalid result to the general search.
        if (step(initial, operation, answer).length === 0) return undefined
        held = { write: index, reads: [], answered: returned, first: index, invoked, last: index }
        blocks.push(held)
      } else if (tag === "NotHeld" || (tag === "Unlocked" && held === undefined)) return { wrong: own }
      else if (tag !== "Asked" && held !== undefined) {
        held.reads.push(index)
        held.invoked = invoked
        held.last = index
        held = undefined
      }
    }
    // The lock is never released, so no block can follow this one.
    if (held !== undefined) held.invoked = Infinity
  }
  const found = orderBlocks(blocks, entries)
  if ("order" in found) return hasNoOps ? undefined : found
  return { wrong: [...owners.values()].filter((own) => own.some((index) => found.wrong.includes(index))).flat() }
}
