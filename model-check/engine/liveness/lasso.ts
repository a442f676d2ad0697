/**
 * Lassos: a path to a fair cycle, followed by the cycle.
 *
 * A fair cycle could visit its whole component, but a counterexample should be short. The shortest cycle is found by
 * breadth-first search. Each node pairs a state with the obligations met so far. Many obligations mean many nodes, so
 * the search can pause and has a budget.
 *
 * Until that search ends, a *greedy* cycle is reported instead. It is built by repeatedly moving to the nearest state
 * that meets another obligation.
 *
 * @module
 */
import type { FairnessWitness } from "../report.ts"
import { LASSO_BUDGET, LASSO_WORK } from "../thresholds.ts"
import { Accounts } from "./accounts.ts"
import type { FairComponents } from "./fair-components.ts"
import type { Fulfilment, Obligations } from "./obligations.ts"
import type { StepGraph } from "./step-graph.ts"

/**
 * A node in the search for a cycle: a state, and the step that reached it. `account` is a bit mask of the fairness
 * obligations that the path has incurred and met (see `accounts.ts`).
 */
interface SearchNode {
  readonly state: number
  readonly account: bigint
  readonly step: number
  readonly before: SearchNode | undefined
}

const stepsTo = (node: SearchNode): ReadonlyArray<number> => {
  const steps: Array<number> = []
  for (let at = node; at.before !== undefined; at = at.before) steps.push(at.step)
  return steps.toReversed()
}

/** The key of a node. It is a string, because V8 hashes only the lowest 64 bits of a bigint. */
const keyOf = ({ account, state }: SearchNode): string => `${state} ${account.toString(32)}`

/** Extends a path until `isWanted` accepts it, by a breadth-first search that visits each state once. */
const nearest = (accounts: Accounts, start: SearchNode, isWanted: (node: SearchNode) => boolean): SearchNode => {
  const nodes = new Map([[start.state, start]])
  for (const before of nodes.values()) {
    for (const { mask, step, to } of accounts.movesFrom(before.state)) {
      const node: SearchNode = { state: to, account: before.account | mask, step, before }
      if (isWanted(node)) return node
      if (!nodes.has(to)) nodes.set(to, node)
    }
  }
  throw new Error("internal error: a fair component has no fair cycle")
}

/** Finds cycles within fair components. */
export class Cycles {
  readonly #graph: StepGraph
  readonly #obligations: Obligations
  readonly #components: FairComponents
  readonly #isVisited: (state: number) => boolean
  readonly #isAlsoVisited: (state: number) => boolean
  /** Caches, for each component, whether it has an `isAlsoVisited` state. */
  readonly #possible = new Map<Int32Array, boolean>()
  readonly #accounts = new Map<Int32Array, Accounts>()
  /** Counts the nodes created by all calls of {@link shortest}. `LASSO_BUDGET` limits this total. */
  #nodes = 0
  /** Counts the steps examined by all calls of {@link shortest}, which yields every `LASSO_WORK` steps. */
  #work = 0

  /**
   * @param isVisited - the cycle must visit a state that satisfies this predicate. Every fair component has such a
   * state.
   * @param isAlsoVisited - the cycle must also visit a state that satisfies this predicate.
   */
  constructor(
    graph: StepGraph,
    obligations: Obligations,
    components: FairComponents,
    isVisited: (state: number) => boolean,
    isAlsoVisited: (state: number) => boolean,
  ) {
    this.#graph = graph
    this.#obligations = obligations
    this.#components = components
    this.#isVisited = isVisited
    this.#isAlsoVisited = isAlsoVisited
  }

  /** Whether a fair component has a cycle through both an `isVisited` state and an `isAlsoVisited` state. */
  isPossibleIn(component: Int32Array): boolean {
    if (component.length === 1) return this.#isAlsoVisited(component[0])
    if (!this.#possible.has(component)) this.#possible.set(component, component.some(this.#isAlsoVisited))
    return this.#possible.get(component)!
  }

  /** Whether some of `LASSO_BUDGET` is left for finding shortest cycles. */
  get hasBudget(): boolean {
    return this.#nodes < LASSO_BUDGET
  }

  /**
   * Finds a shortest fair cycle through a state, and returns the indices of its steps. The cycle is empty if a
   * behaviour may stop in that state.
   *
   * @returns `undefined` if the shortest cycle has `limit` steps or more, or if `LASSO_BUDGET` runs out.
   */
  *shortest(state: number, limit: number): Generator<undefined, ReadonlyArray<number> | undefined> {
    if (this.#components.mayStop(state) && this.#isVisited(state) && this.#isAlsoVisited(state)) return []
    const accounts = this.#accountsOf(state)
    const start: SearchNode = { state, account: accounts.at(state), step: -1, before: undefined }
    const seen = new Set([keyOf(start)])
    const maxNodes = LASSO_BUDGET - this.#nodes
    for (let level = [start], length = 1; level.length > 0 && length < limit; length++) {
      const next: Array<SearchNode> = []
      for (const before of level) {
        for (const { mask, step, to } of accounts.movesFrom(before.state)) {
          if (++this.#work % LASSO_WORK === 0) yield
          const node: SearchNode = { state: to, account: before.account | mask, step, before }
          if (to === state && accounts.isSettled(node.account)) return stepsTo(node)
          const key = keyOf(node)
          if (seen.has(key)) continue
          if (seen.size >= maxNodes) return undefined
          seen.add(key)
          next.push(node)
          this.#nodes++
        }
      }
      level = next
    }
    return undefined
  }

  /**
   * Finds a fair cycle through a state, not necessarily a shortest one, and returns its steps. It repeatedly takes the
   * shortest path that meets another obligation.
   */
  greedy(state: number): ReadonlyArray<number> {
    const accounts = this.#accountsOf(state)
    // Start with all obligations outstanding, even those that a cycle could avoid. A fair component can meet them all.
    let at: SearchNode = { state, account: accounts.at(state) | accounts.allOutstanding, step: -1, before: undefined }
    while (!accounts.isSettled(at.account)) {
      const { account } = at
      at = nearest(accounts, at, (node) => node.account !== account)
    }
    return stepsTo(at.state === state ? at : nearest(accounts, at, (node) => node.state === state))
  }

  /** Explains how a cycle satisfies each fairness obligation. Steps are counted from 1; 0 is the starting state. */
  fairness(state: number, cycle: ReadonlyArray<number>): ReadonlyArray<FairnessWitness> {
    const states = [state, ...cycle.map((step) => this.#graph.to[step])]
    const enabled = states.map((state) => new Set(this.#components.enabledIn(state)))
    const listed = this.#obligations.listed()
    const steps = cycle.map((step, index) => this.#taken(states[index], step))
    return listed.map((number): FairnessWitness => {
      const { purpose: _, ...obligation } = this.#obligations.all[number]
      if (!enabled.some((set) => set.has(number))) return { ...obligation, kept: "never enabled" }
      for (const kept of ["taken", "reset", "renumbered"] as const) {
        const taken = steps.findIndex((step) => step.get(number) === kept)
        if (taken >= 0) return { ...obligation, kept, step: taken + 1 }
      }
      return { ...obligation, kept: "disabled", step: enabled.findIndex((set) => !set.has(number)) }
    })
  }

  #accountsOf(state: number): Accounts {
    const component = this.#components.of(state)!
    const accounts = this.#accounts.get(component) ??
      new Accounts(this.#graph, this.#obligations, this.#components, component, [this.#isVisited, this.#isAlsoVisited])
    this.#accounts.set(component, accounts)
    return accounts
  }

  /**
   * The fairness obligations that a step fulfils. In a model without fairness rules or a view, a step counts as taking
   * every action that connects the same two states.
   */
  #taken(from: number, step: number): ReadonlyMap<number, Fulfilment> {
    if (!this.#obligations.areStepsShared) return this.#obligations.fulfilledBy(this.#graph.effect(step))
    const taken = new Map<number, Fulfilment>()
    for (let other = this.#graph.begin(from); other < this.#graph.end(from); other++) {
      if (this.#graph.to[other] !== this.#graph.to[step]) continue
      for (const [obligation, how] of this.#obligations.fulfilledBy(this.#graph.effect(other))) {
        taken.set(obligation, how)
      }
    }
    return taken
  }
}
