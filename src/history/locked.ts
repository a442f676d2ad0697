/**
 * Fast linearizability checking for locks. A critical section, from acquire to release, is a *block*, like a register's
 * write with its reads, and blocks are ordered in the same way (Gibbons and Korach, *Testing shared memories*, 1997).
 *
 * @module
 */
import type { Answer, NondeterministicObject } from "./sequential-object.ts"
import { SOME_ANSWER } from "./transitions.ts"
import type { Entry } from "./witness.ts"
import { type Block, orderOf, type ZoneVerdict } from "./zones.ts"

/**
 * Checks the history of a lock without a search. It applies if each owner's operations are sequential, and only the
 * last may lack a result.
 *
 * @returns `undefined` if it does not apply, or if an owner was denied the lock and nothing else is wrong.
 */
export const judgeLock = (
  { initial, locked, step }: NondeterministicObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ZoneVerdict | undefined => {
  if (locked === undefined) return undefined
  const owners = new Map<string, Array<number>>()
  const changes: Array<ReturnType<typeof locked>> = []
  for (const [index, { answer, operation }] of entries.entries()) {
    const change = answer === SOME_ANSWER ? undefined : locked(operation, answer as Answer<unknown>)
    if (change === undefined) return undefined
    changes.push(change)
    const own = owners.get(change.owner)
    if (own === undefined) owners.set(change.owner, [index])
    else own.push(index)
  }
  const blocks: Array<Block> = []
  /** Whether an acquire was denied, or a non-holder released. Such operations change nothing and belong to no block. */
  let isAnyRefused = false
  for (const own of owners.values()) {
    own.sort((one, other) => (entries[one] as Entry).invoked - (entries[other] as Entry).invoked)
    let held: Block | undefined
    for (const [at, index] of own.entries()) {
      const { invoked, returned } = entries[index] as Entry
      const next = own[at + 1]
      if (next !== undefined && returned >= (entries[next] as Entry).invoked) return undefined
      const { _tag: what } = changes[index] as { readonly _tag: string }
      if (what === "Taken" || (["NotHeld", "Left"].includes(what) && held === undefined)) isAnyRefused = true
      else if (what === "Locked") {
        if (held !== undefined) return { wrong: own }
        const { answer, operation } = entries[index] as Entry
        // Leave an invalid result to the general search.
        if (step(initial, operation, answer as Answer<unknown>).length === 0) return undefined
        held = { write: index, reads: [], answered: returned, first: index, invoked, last: index }
        blocks.push(held)
      } else if (what === "NotHeld" || (what === "Unlocked" && held === undefined)) return { wrong: own }
      else if (what !== "Asked" && held !== undefined) {
        held.reads.push(index)
        held.invoked = invoked
        held.last = index
        held = undefined
      }
    }
    // The lock is never released, so no block can follow this one.
    if (held !== undefined) held.invoked = Infinity
  }
  const found = orderOf(blocks, entries)
  if ("order" in found) return isAnyRefused ? undefined : found
  return { wrong: [...owners.values()].filter((own) => own.some((index) => found.wrong.includes(index))).flat() }
}
