/**
 * The fair suffix of a walk: faults stop, nothing is held back, and the step that has waited longest goes first.
 * A correct protocol now finishes its work. A faulty one deadlocks, stops short, or enters a cycle that
 * `lasso-finder.ts` can show to be fair.
 *
 * @module
 */
import { draw, type Random } from "./draw.ts"
import type { StepTraits } from "./step-traits.ts"
import { NO_STEP, type Scheduler } from "./walk.ts"

/** The suffix ends after this many consecutive steps to states that it has already visited. */
const MOST_REVISITS = 48
/** The lead, in steps, that an ordinary step has over a timeout: bounded, so that no timer starves. */
const PATIENCE = [0, 64, 64, 64]
/** Ties are broken by a random rank below this. */
const TIES = 2 ** 16

/** A round-robin scheduler without faults, for the rest of one walk. */
export const calm = (traits: StepTraits, random: Random): Scheduler => {
  const seed = random.seed()
  const patience = random.oneOf(PATIENCE)
  // A behaviour need not take an action that is not fair, such as an input. So a counterexample may need either.
  const takesOptional = random.chance(0.6)
  const lastTaken = new Map<number, number>()
  const visited = new Set<number>()
  let now = 0
  let revisits = 0
  let lastTimeout = 0
  return (junction) => {
    revisits = visited.has(junction.fingerprint) ? revisits + 1 : 0
    if (revisits > MOST_REVISITS) return NO_STEP
    visited.add(junction.fingerprint)
    const defersTimeouts = now - lastTimeout < patience
    let chosen = NO_STEP
    let longest = -Infinity
    for (const instance of junction.open) {
      const { isFair, isFault, isTimeout } = traits.of(instance)
      if (isFault || !(isFair || takesOptional)) continue
      const waited = now - (lastTaken.get(instance) ?? 0) - (isTimeout && defersTimeouts ? now + 1 : 0)
      const rank = waited * TIES + draw(seed ^ junction.hashOf(instance), 0, TIES)
      if (rank <= longest || !junction.isEnabled(instance) || junction.isFault(instance)) continue
      chosen = instance
      longest = rank
    }
    if (chosen === NO_STEP) return NO_STEP
    lastTaken.set(chosen, ++now)
    if (traits.of(chosen).isTimeout) lastTimeout = now
    return chosen
  }
}
