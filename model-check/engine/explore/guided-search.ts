/**
 * Confirms a suspect of a reduced graph. The unreduced model is searched again, but a state is expanded only if it agrees
 * with a state of the suspect in everything but its messages. A lasso in a partial graph is real (see `cycle-checks.ts`),
 * so no violation depends on a reduction.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Framed } from "../liveness/waiting-graph.ts"
import { FactPermutation } from "../reduce/fact-permutation.ts"
import type { Layout } from "../state/layout.ts"
import { GUIDED_BUDGET, GUIDED_FIRST_CHECK_BUDGET } from "../thresholds.ts"
import { ExplicitSearch } from "./explicit-search.ts"
import type { Guide } from "./parts.ts"
import type { ProgressExploration } from "./progress-exploration.ts"
import type { SearchOptions } from "./search-options.ts"

/** The guide along a suspect, whose first state is its entry. */
export const guideAlong = (exploration: ProgressExploration, suspect: ReadonlyArray<Framed>): Guide => {
  const { initial, messages, quotient: { names, permutations }, store, transitions } = exploration
  const inexact = new Set(messages?.inexact)
  const facts = names && FactPermutation.of(transitions.layout, names)
  // Half a fingerprint suffices, since a collision only admits one more state. Its keys are the same in every layout.
  const keyOf = (layout: Layout, words: Int32Array, base: number, frame?: number): number => {
    layout.completeKeys()
    let key = 0
    for (let field = 0; field < layout.fieldCount; field++) {
      const number = inexact.has(layout.slotOf[field]) ? -1 : layout.get(words, base, field)
      if (number < (layout.isValue(field) ? 0 : 1)) continue
      key ^= frame
        ? facts!.key(field, number, permutations.all[frame])[0]
        : layout.keyLo[layout.keyBase[field] + number]
    }
    return key
  }
  transitions.layout.settle()
  const vectors = new Map<number, Int32Array>()
  /** Replays the path to a state from its last known ancestor. */
  const vectorOf = (state: number): Int32Array => {
    const unknown: Array<number> = []
    for (let at = state; at >= 0 && !vectors.has(at); [at] = store.step(at)) unknown.push(at)
    for (const at of unknown.toReversed()) {
      const [parent, instance] = store.step(at)
      vectors.set(at, parent < 0 ? initial.vector(instance) : transitions.after(vectors.get(parent)!, [instance]))
    }
    return vectors.get(state)!
  }
  vectorOf(suspect[0][0])
  const keys = new Set(vectors.values().map((words) => keyOf(transitions.layout, words, 0)))
  for (const [state, frame] of suspect) keys.add(keyOf(transitions.layout, vectorOf(state), 0, frame))
  return (layout, words, base) => keys.has(keyOf(layout, words, base))
}

/** A search of the unreduced model along a guide. */
export const guidedSearch = (model: AnyModel, options: SearchOptions, guide: Guide): ExplicitSearch =>
  new ExplicitSearch(
    model,
    {
      ...options,
      maxStates: Math.min(GUIDED_BUDGET, options.maxStates ?? Infinity),
      symmetry: false,
      keepGoing: false,
    },
    { cycles: { first: GUIDED_FIRST_CHECK_BUDGET }, guide, kernel: Infinity },
  )
