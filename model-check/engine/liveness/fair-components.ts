/**
 * Fair components: the sets of states in which a behaviour can stay forever while satisfying all fairness assumptions.
 *
 * An infinite behaviour eventually stays within one strongly connected component of the states that it may use. (A
 * single state counts, because any behaviour may stutter forever.) A component is fair if it satisfies every
 * obligation:
 *
 * - a weak obligation is satisfied if a step within the component takes the action, or if the action is disabled in
 *   some state;
 * - a strong obligation is satisfied if a step within the component takes the action, or if the action is disabled in
 *   all states.
 *
 * An unfair component may still contain a fair one. If a strong obligation is unmet, the states that enable its action
 * are removed. So is any step that `needs` an unmet obligation. The rest is then decomposed again (Emerson and Lei,
 * *Modalities for model checking*, Science of Computer Programming 8(3), 1987).
 *
 * If a weak obligation is unmet, the whole component is discarded, because no subset can meet that obligation.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import type { FairnessEffect, Obligations } from "./obligations.ts"
import type { StepGraph } from "./step-graph.ts"
import { StrongComponents } from "./strong-components.ts"

/**
 * Marks a state in `#part` as a fair component by itself, because a behaviour may stop there. There may be many such
 * states, so they share this value and are not stored in `#fair`.
 */
const SINGLETON = -1

/**
 * An artificial weak obligation that keeps a fair behaviour from stopping at a bound of the model. It is enabled in
 * every state at a bound, and no step fulfils it.
 */
const BEYOND = -2

/** Finds the fair components of some states. */
export class FairComponents {
  readonly #graph: StepGraph
  readonly #obligations: Obligations
  readonly #components: StrongComponents
  /** The ID of each state's part in `#components`. */
  readonly #part: Int32Array
  /**
   * One bit per step, set if the step was removed. Some steps can recur only while another obligation keeps being
   * fulfilled (see `FairnessEffect.needs`). Such a step is removed if its component never fulfils that obligation.
   */
  readonly #removed: Int32Array<ArrayBuffer>
  readonly #memory: Memory
  #isTruncated: (state: number) => boolean = () => false
  #countsPending = true
  /** The fair components found so far, by their ID in `#part`. */
  readonly #fair = new Map<number, Int32Array>()

  constructor(graph: StepGraph, obligations: Obligations, memory: Memory) {
    this.#graph = graph
    this.#obligations = obligations
    this.#memory = memory
    const steps = {
      begin: (state: number) => graph.begin(state),
      end: (state: number) => graph.end(state),
      target: (_: number, step: number) => graph.to[step],
      mayRecur: (state: number, step: number) => this.#mayRecur(state, step),
    }
    this.#components = new StrongComponents(steps, graph.states, memory)
    this.#part = this.#components.part
    this.#removed = memory.words((graph.steps >> 5) + 1)
  }

  free(): void {
    this.#components.free()
    this.#memory.free(this.#removed)
  }

  /**
   * Whether {@link find} has put two states in the same component. All `SINGLETON` states count as one component here,
   * and so do all states that are in no part.
   */
  isTogether(one: number, other: number): boolean {
    return this.#part[one] === this.#part[other]
  }

  /** Whether a step stays within the component of its source state, and may be taken infinitely often. */
  isInternal(state: number, step: number): boolean {
    return this.isTogether(state, this.#graph.to[step]) && this.#mayRecur(state, step)
  }

  /** The fair component that contains a state, if {@link find} found one. */
  of(state: number): Int32Array | undefined {
    const part = this.#part[state]
    return part === SINGLETON ? Int32Array.of(state) : this.#fair.get(part)
  }

  /**
   * Finds the fair components among the given states.
   *
   * @param isVisited - a component counts only if one of its states satisfies this predicate.
   * @param isTruncated - whether a state has successors beyond the model's bounds. No behaviour stops in such a state.
   * @param countsPending - if true, a pending obligation counts as enabled even while its action is disabled.
   * @returns whether any fair component exists.
   */
  *find(
    states: Int32Array,
    isVisited: (state: number) => boolean,
    isTruncated: (state: number) => boolean,
    countsPending = true,
  ): Generator<undefined, boolean> {
    this.#isTruncated = isTruncated
    this.#countsPending = countsPending
    this.#removed.fill(0)
    this.#part.fill(0)
    this.#fair.clear()
    const waiting = [states]
    let isAny = false
    const stopsIn = (state: number): boolean => {
      if (!this.mayStop(state)) return false
      this.#part[state] = SINGLETON
      return isAny = true
    }
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      for (const component of yield* this.#components.split(next, isVisited, stopsIn)) {
        const left = this.#pruneUnfair(component)
        if (left === undefined) this.#fair.set(this.#part[component[0]], component)
        else if (left.length > 0) waiting.push(left)
      }
    }
    return isAny || this.#fair.size > 0
  }

  /** Whether a fair behaviour may stop in a state, because no obligation is enabled there. */
  mayStop(state: number): boolean {
    if (this.#isTruncated(state)) return false
    for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
      if (this.#enabledBy(step).length > 0) return false
    }
    return true
  }

  #effect(step: number): FairnessEffect {
    return this.#obligations.effects[this.#graph.effect(step)]
  }

  #enabledBy(step: number): ReadonlyArray<number> {
    const { instance, enables } = this.#effect(step)
    return instance >= 0 || this.#countsPending ? enables : []
  }

  #mayRecur(state: number, step: number): boolean {
    return ((this.#removed[step >> 5] >>> (step & 31)) & 1) === 0 && this.#graph.mayRecur(state, step)
  }

  /**
   * Removes from a component whatever a fair behaviour cannot repeat forever. A state is removed if it enables an
   * unfulfilled strong obligation. A step is removed if it needs an unfulfilled obligation. All states are removed if
   * an unfulfilled weak obligation is enabled in all of them.
   *
   * @returns the remaining states, or `undefined` if the component is already fair.
   */
  #pruneUnfair(component: Int32Array): Int32Array | undefined {
    /** For each obligation, counts the states of the component that enable it. */
    const enabled = new Map<number, number>()
    const effects = new Set<number>()
    const conditional: Array<number> = []
    for (const state of component) {
      for (const obligation of this.enabledIn(state)) enabled.set(obligation, (enabled.get(obligation) ?? 0) + 1)
      for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
        if (!this.isInternal(state, step)) continue
        effects.add(this.#graph.effect(step))
        if (this.#effect(step).needs.length > 0) conditional.push(step)
      }
    }
    const fulfilled = new Set(effects.values().flatMap((effect) => this.#obligations.fulfilledBy(effect).keys()))
    const unfulfilled = new Set<number>()
    for (const [obligation, states] of enabled) {
      if (fulfilled.has(obligation)) continue
      if (this.#obligations.all[obligation]?.strength === "strong") unfulfilled.add(obligation)
      else if (states === component.length) return new Int32Array()
    }
    const unmet = conditional.filter((step) => !this.#effect(step).needs.every((needed) => fulfilled.has(needed)))
    for (const step of unmet) this.#removed[step >> 5] |= 1 << (step & 31)
    return unfulfilled.size === 0 && unmet.length === 0
      ? undefined
      : component.filter((state) => !this.enabledIn(state).some((obligation) => unfulfilled.has(obligation)))
  }

  /** Lists the obligations enabled in a state. Steps that leave the component or the model's bounds count too. */
  enabledIn(state: number): ReadonlyArray<number> {
    const enabled: Array<number> = this.#isTruncated(state) ? [BEYOND] : []
    for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
      for (const obligation of this.#enabledBy(step)) if (!enabled.includes(obligation)) enabled.push(obligation)
    }
    return enabled
  }
}
