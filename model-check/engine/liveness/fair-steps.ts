/**
 * Lists the steps from a single state, and the effect of each step on fairness. It serves callers that do not run a
 * search.
 *
 * @module
 */
import { DISABLED } from "../abi.ts"
import type { CompiledModel, CompiledState } from "../step/compiled-model.ts"
import { NO_EFFECT, type Obligations } from "./obligations.ts"

/** The obligations and steps of one state. */
export interface FairSteps {
  /** The obligations enabled in the state. */
  readonly enables: ReadonlySet<number>
  /**
   * The steps that change the state or fulfil an obligation. `effect` is an index into `Obligations.effects`. `to` is
   * the successor's fingerprint.
   */
  readonly steps: ReadonlyArray<{ readonly effect: number; readonly to: string }>
}

/**
 * The steps out of a state.
 *
 * @throws a ModelError.
 */
export const fairSteps = (compiled: CompiledModel, obligations: Obligations, state: CompiledState): FairSteps => {
  const { transitions } = compiled
  const here = compiled.fingerprint(state)
  const { instances, words } = compiled.look(state)
  const pending = obligations.pendingIn(words, 0)
  // `words` is a shared buffer, which `compiled.pack` overwrites. So evaluate all steps before packing any successor.
  const enabled = Array.from(instances).flatMap((instance) => {
    const outcome = transitions.outcome(instance, words, 0)
    if (outcome === DISABLED) return []
    const successor = compiled.after(state, outcome)
    const effect = obligations.effectOf(instance, outcome, compiled.fingerprint(successor) !== here, words, 0)
    return effect === NO_EFFECT ? [] : [{ effect, successor }]
  })
  const steps = enabled.map(({ effect, successor }) => {
    const change = transitions.represented(compiled.pack(successor))
    if (change === DISABLED) return { effect, to: compiled.fingerprint(successor) }
    const to = compiled.after(successor, change)
    return {
      effect: obligations.afterRenumbering(effect, compiled.pack(successor)),
      to: compiled.fingerprint(to),
    }
  })
  const effects = [...steps.map(({ effect }) => effect), ...pending === NO_EFFECT ? [] : [pending]]
  return { enables: new Set(effects.flatMap((effect) => obligations.effects[effect].enables)), steps }
}
