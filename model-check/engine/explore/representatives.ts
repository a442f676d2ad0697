/**
 * Applies a model's view to the successors in a batch. The view groups equivalent states, and each group has one
 * *representative*. Every successor is replaced with the representative of its group.
 *
 * @module
 */
import { DISABLED } from "../abi.ts"
import { Writes } from "../step/outcomes.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"

/**
 * Replaces each successor in a batch with the representative of its equivalence class under the view. The batch's steps
 * must already have been checked. This may change the layout, and so repack stored vectors.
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
    const outcome = batch.outcomes[index]
    const words = batch.vector(index)
    const own = transitions.outcomes[outcome]
    const change = transitions.outcomes[changes[index]]
    writes.clear()
    for (let at = 0; at < own.length; at += 2) writes.set(own[at], layout.get(words, 0, own[at]))
    for (let at = 0; at < change.length; at += 2) {
      const field = change[at]
      const before = keyBase[field] + layout.get(words, 0, field)
      const after = keyBase[field] + change[at + 1]
      batch.lo[index] ^= keyLo[before] ^ keyLo[after]
      batch.hi[index] ^= keyHi[before] ^ keyHi[after]
      writes.set(field, change[at + 1])
    }
    batch.outcomes[index] = transitions.outcomeOf(writes, transitions.faults[outcome])
  }
}
