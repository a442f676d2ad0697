/**
 * Representatives: under a model's view, one state stands for its whole equivalence class, and replaces any member that
 * a step reaches.
 *
 * @module
 */
import { DISABLED } from "../abi.ts"
import { Writes, type Written } from "../step/outcomes.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"

/**
 * Replaces each successor in a batch with its representative. The steps must already be checked. Settles the layout.
 */
export const representSuccessors = (transitions: Transitions, batch: Successors): void => {
  if (!transitions.hasView) return
  const { layout } = transitions
  const changes = new Int32Array(batch.count)
  for (let index = 0; index < batch.count; index++) changes[index] = transitions.represented(batch.vector(index))
  layout.settle()
  const { keyBase, keyHi, keyLo } = layout
  const writes = new Writes()
  for (let index = 0; index < batch.count; index++) {
    if (changes[index] === DISABLED) continue
    const outcome = batch.outcomes[index] as number
    const words = batch.vector(index)
    const own = transitions.outcomes[outcome] as Written
    const change = transitions.outcomes[changes[index] as number] as Written
    writes.clear()
    for (let at = 0; at < own.length; at += 2) writes.set(own[at] as number, layout.get(words, 0, own[at] as number))
    for (let at = 0; at < change.length; at += 2) {
      const field = change[at] as number
      const before = (keyBase[field] as number) + layout.get(words, 0, field)
      const after = (keyBase[field] as number) + (change[at + 1] as number)
      ;(batch.lo[index] as number) ^= (keyLo[before] as number) ^ (keyLo[after] as number)
      ;(batch.hi[index] as number) ^= (keyHi[before] as number) ^ (keyHi[after] as number)
      writes.set(field, change[at + 1] as number)
    }
    batch.outcomes[index] = transitions.outcomeOf(writes, transitions.faults[outcome] as boolean)
  }
}
