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

/** Lets the successors in a batch lead to those that stand for them. What was checked of the steps themselves has been. The layout settles. */
export const representSuccessors = (transitions: Transitions, batch: Successors): void => {
  if (!transitions.hasView) return
  const { layout } = transitions
  const changes = Array.from({ length: batch.count }, (_, index) => transitions.represented(batch.vector(index)))
  layout.settle()
  const [fingerprint, writes] = [new Int32Array(2), new Writes()]
  changes.forEach((change, index) => {
    if (change === DISABLED) return
    const outcome = batch.outcomes[index] as number
    const words = batch.vector(index)
    transitions.apply(change, words, 0)
    writes.clear()
    for (const written of [outcome, change]) {
      const fields = transitions.outcomes[written] as Written
      for (let at = 0; at < fields.length; at += 2) {
        writes.set(fields[at] as number, layout.get(words, 0, fields[at] as number))
      }
    }
    batch.outcomes[index] = transitions.outcomeOf(writes, transitions.faults[outcome] as boolean)
    layout.fingerprint(words, 0, fingerprint)
    batch.lo[index] = fingerprint[0] as number
    batch.hi[index] = fingerprint[1] as number
  })
}
