/**
 * Fair components: the sets of states in which a behaviour can stay forever while satisfying all fairness assumptions.
 *
 * An infinite behaviour eventually stays within one strongly connected component of the states that it may use. (A
 * single state counts, because any behaviour may stutter forever.) A component is fair if it satisfies every
 * obligation:
 *
 * - a weak one, by an internal step or by a state in which the action is disabled;
 * - a strong one, by an internal step or because the action is disabled in all its states.
 *
 * If a strong obligation is unmet, a behaviour can still avoid the states in which the action is enabled, so the rest
 * of the component is decomposed again (Emerson and Lei, *Modalities for model checking*, Science of Computer
 * Programming 8(3), 1987). If a weak obligation is unmet, no part of the component meets it. A step that needs an unmet
 * obligation is removed in the same way.
 *
 * Components are computed by an iterative version of Tarjan's algorithm (*Depth-first search and linear graph
 * algorithms*, SIAM J. Computing 1(2), 1972).
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import { COMPONENT_WORK } from "../thresholds.ts"
import type { Obligations, Role } from "./obligations.ts"
import type { StepGraph } from "./step-graph.ts"

/** The part of all states that are a fair component by themselves: there may be many. */
const ALONE = -1

/** What a bound of the model keeps from happening: it is owed as if it were weakly fair, and never happens. */
const BEYOND = -2

/** Finds the fair components of some states. */
export class FairComponents {
  readonly #graph: StepGraph
  readonly #obligations: Obligations
  /** Per state: the part that it is in, of those that are still looked at; or 0. */
  readonly #part: Int32Array<ArrayBuffer>
  /** Per state: when it was reached, from 1; then the least that it leads back to. */
  readonly #index: Int32Array<ArrayBuffer>
  readonly #low: Int32Array<ArrayBuffer>
  /** The way to the state that is looked at, and of each state on it the next step. */
  readonly #path: Int32Array<ArrayBuffer>
  readonly #next: Int32Array<ArrayBuffer>
  /** States whose component is not known yet. */
  readonly #open: Int32Array<ArrayBuffer>
  /** A bit per step: whether it needs something that its component does not keep. */
  readonly #removed: Int32Array<ArrayBuffer>
  readonly #memory: Memory
  #goesOn: (state: number) => boolean = () => false
  #countsPending = true
  /** The fair components that were found, by their part. */
  readonly #fair = new Map<number, Int32Array>()
  #parts = 0
  #looked = 0

  constructor(graph: StepGraph, obligations: Obligations, memory: Memory) {
    this.#graph = graph
    this.#obligations = obligations
    this.#memory = memory
    const array = () => memory.words(graph.states)
    this.#part = array()
    this.#index = array()
    this.#low = array()
    this.#path = array()
    this.#next = array()
    this.#open = array()
    this.#removed = memory.words((graph.steps >> 5) + 1)
  }

  /** Gives the memory back. */
  free(): void {
    for (const array of [this.#part, this.#index, this.#low, this.#path, this.#next, this.#open, this.#removed]) {
      this.#memory.free(array)
    }
  }

  /** Whether two states are in the same part: after a component was found, in that component. */
  isTogether(one: number, other: number): boolean {
    return this.#part[one] === this.#part[other]
  }

  /** Whether a behaviour that stays in the part of a state can take this step out of it infinitely often. */
  isInternal(state: number, step: number): boolean {
    return this.isTogether(state, this.#graph.to[step] as number) && this.#mayRecur(state, step)
  }

  /** The fair component of a state among those that were looked at, if it is in one. */
  of(state: number): Int32Array | undefined {
    const part = this.#part[state] as number
    return part === ALONE ? Int32Array.of(state) : this.#fair.get(part)
  }

  /**
   * Looks for fair components among some states.
   *
   * @param isVisited - a component counts only if a behaviour comes to such a state again and again.
   * @param goesOn - whether something follows on a state that the model does not say: no behaviour stops there.
   * @param countsPending - whether states owe their pending obligations.
   * @returns whether there is one.
   */
  *find(
    states: Int32Array,
    isVisited: (state: number) => boolean,
    goesOn: (state: number) => boolean,
    countsPending = true,
  ): Generator<undefined, boolean> {
    this.#goesOn = goesOn
    this.#countsPending = countsPending
    this.#removed.fill(0)
    this.#part.fill(0)
    this.#fair.clear()
    const waiting = [states]
    let isAny = false
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const part = ++this.#parts
      for (const state of next) {
        this.#part[state] = part
        this.#index[state] = 0
      }
      for (const component of yield* this.#components(next, part, isVisited)) {
        const left = this.#withoutUnkept(component)
        if (left === undefined) this.#fair.set(this.#part[component[0] as number] as number, component)
        else if (left.length > 0) waiting.push(left)
      }
    }
    for (const state of states) isAny ||= this.#part[state] === ALONE
    return isAny || this.#fair.size > 0
  }

  /** The components of a part that have a cycle, and a state that must be visited. A state in which a behaviour may stop is marked instead. */
  *#components(
    states: Int32Array,
    part: number,
    isVisited: (state: number) => boolean,
  ): Generator<undefined, Array<Int32Array>> {
    const found: Array<Int32Array> = []
    let [clock, open, depth] = [0, 0, 0]
    const enter = (state: number): void => {
      this.#index[state] = this.#low[state] = ++clock
      this.#open[open++] = state
      this.#path[depth++] = state
      this.#next[state] = this.#graph.begin(state)
    }
    for (const root of states) {
      if (this.#index[root] !== 0) continue
      enter(root)
      while (depth > 0) {
        const state = this.#path[depth - 1] as number
        const step = this.#next[state] as number
        if (step < this.#graph.end(state)) {
          this.#next[state] = step + 1
          if (++this.#looked % COMPONENT_WORK === 0) yield
          const to = this.#graph.to[step] as number
          if (this.#part[to] !== part || !this.#mayRecur(state, step)) continue
          if (this.#index[to] === 0) enter(to)
          // A state whose component is known has left the part.
          else this.#low[state] = Math.min(this.#low[state] as number, this.#index[to] as number)
          continue
        }
        depth--
        const low = this.#low[state] as number
        if (depth > 0) {
          const before = this.#path[depth - 1] as number
          this.#low[before] = Math.min(this.#low[before] as number, low)
        }
        if (low < (this.#index[state] as number)) continue
        const end = open
        const number = ++this.#parts
        do this.#part[this.#open[--open] as number] = number
        while (this.#open[open] !== state)
        if (end - open === 1) {
          if (isVisited(state) && this.mayStop(state)) this.#part[state] = ALONE
          else if (isVisited(state) && this.#hasSelfLoop(state)) found.push(Int32Array.of(state))
        } else if (this.#open.subarray(open, end).some(isVisited)) found.push(this.#open.slice(open, end))
      }
    }
    return found
  }

  /** Whether a behaviour may stop in a state: nothing that is enabled there is owed. */
  mayStop(state: number): boolean {
    if (this.#goesOn(state)) return false
    for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
      if (this.#owedBy(step).length > 0) return false
    }
    return true
  }

  #role(step: number): Role {
    return this.#obligations.roles[this.#graph.role(step)] as Role
  }

  #owedBy(step: number): ReadonlyArray<number> {
    const { instance, owes } = this.#role(step)
    return instance >= 0 || this.#countsPending ? owes : []
  }

  #mayRecur(state: number, step: number): boolean {
    return (((this.#removed[step >> 5] as number) >>> (step & 31)) & 1) === 0 && this.#graph.mayRecur(state, step)
  }

  #hasSelfLoop(state: number): boolean {
    for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
      if (this.#graph.to[step] === state && this.#mayRecur(state, step)) return true
    }
    return false
  }

  /**
   * Removes the states and steps of a component that owe or need something that it does not keep.
   *
   * @returns the remaining states, or nothing if the component is fair as it is.
   */
  #withoutUnkept(component: Int32Array): Int32Array | undefined {
    /** Per obligation: in how many states the action is enabled, and whether a step within the component is one of it. */
    const enabled = new Map<number, number>()
    const roles = new Set<number>()
    const conditional: Array<number> = []
    for (const state of component) {
      for (const obligation of this.enabledIn(state)) enabled.set(obligation, (enabled.get(obligation) ?? 0) + 1)
      for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
        if (!this.isInternal(state, step)) continue
        roles.add(this.#graph.role(step))
        if (this.#role(step).needs.length > 0) conditional.push(step)
      }
    }
    const kept = new Set(roles.values().flatMap((role) => this.#obligations.keptBy(role).keys()))
    const unkept = new Set<number>()
    for (const [obligation, states] of enabled) {
      if (kept.has(obligation)) continue
      if (this.#obligations.all[obligation]?.strength === "strong") unkept.add(obligation)
      else if (states === component.length) return new Int32Array()
    }
    const unmet = conditional.filter((step) => !this.#role(step).needs.every((needed) => kept.has(needed)))
    for (const step of unmet) (this.#removed[step >> 5] as number) |= 1 << (step & 31)
    return unkept.size === 0 && unmet.length === 0
      ? undefined
      : component.filter((state) => !this.enabledIn(state).some((obligation) => unkept.has(obligation)))
  }

  /** The obligations that can be kept by a step out of a state, wherever it leads; also where that leads beyond the model. */
  enabledIn(state: number): ReadonlyArray<number> {
    const enabled: Array<number> = this.#goesOn(state) ? [BEYOND] : []
    for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
      for (const obligation of this.#owedBy(step)) if (!enabled.includes(obligation)) enabled.push(obligation)
    }
    return enabled
  }
}
