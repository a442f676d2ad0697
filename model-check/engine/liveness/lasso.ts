/**
 * Lassos: a path to a fair cycle, followed by the cycle.
 *
 * A fair cycle could visit its whole component, but a counterexample should be short. The shortest is found by
 * breadth-first search over pairs of a state and the obligations met so far. That space grows with the number of
 * obligations; if the search takes too long, a greedy one repeatedly moves to the nearest state that meets another
 * obligation.
 *
 * @module
 */
import type { KeptFairness } from "../report.ts"
import type { FairComponents } from "./fair-components.ts"
import type { Kept, Numbered, Obligations, Role } from "./obligations.ts"
import type { StepGraph } from "./step-graph.ts"

/** How many states, with what was kept on the way to them, are looked at for one shortest cycle; and for all of them. */
const MOST = 50_000

/** What a cycle has done about an obligation. */
const OWED = 0
const KEPT = 1
/** A strong one that was never enabled: it is owed once it is. */
const UNSEEN = 2

/** The keys of an account for the two kinds of states that a cycle must visit. */
const [VISITED, ALSO_VISITED] = [-1, -3]

type Account = ReadonlyMap<number, number>

/** A state on the way around, and how it was reached. */
interface Place {
  readonly state: number
  readonly account: Account
  readonly step: number
  readonly before: Place | undefined
}

const stepsTo = (place: Place): ReadonlyArray<number> => {
  const steps: Array<number> = []
  for (let at = place; at.before !== undefined; at = at.before) steps.push(at.step)
  return steps.toReversed()
}

/** Finds cycles within fair components. */
export class Cycles {
  readonly #graph: StepGraph
  readonly #obligations: Obligations
  readonly #components: FairComponents
  readonly #isVisited: (state: number) => boolean
  readonly #isAlsoVisited: (state: number) => boolean
  /** Per component: whether it has a state of the second kind. */
  readonly #possible = new Map<Int32Array, boolean>()
  /** Per component: what is owed in it. */
  readonly #accounts = new Map<Int32Array, Account>()
  #looked = 0

  /**
   * @param isVisited - the cycle must visit such a state. Every fair component has one.
   * @param isAlsoVisited - it must visit such a state too.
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

  /** Whether a fair component has a cycle through both kinds of states. */
  isPossibleIn(component: Int32Array): boolean {
    if (component.length === 1) return this.#isAlsoVisited(component[0]!)
    if (!this.#possible.has(component)) this.#possible.set(component, component.some(this.#isAlsoVisited))
    return this.#possible.get(component)!
  }

  /** Whether there is time to look for more. */
  get mayLook(): boolean {
    return this.#looked < MOST
  }

  /**
   * The steps of a cycle from a state back to it, by their places in the graph; none if the behaviour may stop there.
   *
   * @param component - the fair component of the state.
   * @param fewer - only a cycle with fewer steps is looked for. Without such a bound, one is found.
   */
  from(state: number, component: Int32Array, fewer = Infinity): ReadonlyArray<number> | undefined {
    const account = this.#arrive(state, this.#begin(component))
    return this.#shortest(state, account, fewer) ?? (fewer === Infinity ? this.#greedy(state, account) : undefined)
  }

  /** Why a cycle from a state is fair, for all that fairness promises anywhere. Steps are counted from 1, the state itself being 0. */
  fairness(state: number, cycle: ReadonlyArray<number>): ReadonlyArray<KeptFairness> {
    const states = [state, ...cycle.map((step) => this.#graph.to[step] as number)]
    const enabled = states.map((state) => new Set(this.#components.enabledIn(state)))
    const listed = this.#obligations.listed()
    const steps = cycle.map((step, index) => this.#taken(states[index] as number, step))
    return listed.map((number): KeptFairness => {
      const { purpose: _, ...obligation } = this.#obligations.all[number] as Numbered
      if (!enabled.some((set) => set.has(number))) return { ...obligation, kept: "never enabled" }
      for (const kept of ["taken", "reset", "renumbered"] as const) {
        const taken = steps.findIndex((step) => step.get(number) === kept)
        if (taken >= 0) return { ...obligation, kept, step: taken + 1 }
      }
      return { ...obligation, kept: "disabled", step: enabled.findIndex((set) => !set.has(number)) }
    })
  }

  /** The fairness obligations within a component, including the states that must be visited. */
  #begin(component: Int32Array): Account {
    const known = this.#accounts.get(component)
    if (known !== undefined) return known
    const account = new Map([[VISITED, OWED], [ALSO_VISITED, OWED]])
    for (const state of component) {
      for (const obligation of this.#components.enabledIn(state)) {
        account.set(obligation, this.#obligations.all[obligation]?.strength === "strong" ? UNSEEN : OWED)
      }
      for (let step = this.#graph.begin(state); step < this.#graph.end(state); step++) {
        if (this.#components.isInternal(state, step)) {
          for (const needed of this.#needs(step)) account.set(needed, UNSEEN)
        }
      }
    }
    this.#accounts.set(component, account)
    return account
  }

  /** The account after a state: a weak obligation is kept where the action is not enabled. */
  #arrive(state: number, account: Account): Account {
    const enabled = new Set(this.#components.enabledIn(state))
    return new Map(Array.from(account, ([obligation, done]) => {
      if (obligation === VISITED) return [VISITED, this.#isVisited(state) ? KEPT : done]
      if (obligation === ALSO_VISITED) return [ALSO_VISITED, this.#isAlsoVisited(state) ? KEPT : done]
      const isStrong = this.#obligations.all[obligation]?.strength === "strong"
      if (isStrong) return [obligation, done === UNSEEN && enabled.has(obligation) ? OWED : done]
      return [obligation, enabled.has(obligation) ? done : KEPT]
    }))
  }

  /** What a step keeps. In a plain model, every action that leads from the one state to the other counts as taken. */
  #taken(from: number, step: number): ReadonlyMap<number, Kept> {
    if (!this.#obligations.areStepsShared) return this.#obligations.keptBy(this.#graph.role(step))
    const taken = new Map<number, Kept>()
    for (let other = this.#graph.begin(from); other < this.#graph.end(from); other++) {
      if (this.#graph.to[other] !== this.#graph.to[step]) continue
      for (const [obligation, kept] of this.#obligations.keptBy(this.#graph.role(other))) taken.set(obligation, kept)
    }
    return taken
  }

  #needs(step: number): ReadonlyArray<number> {
    return (this.#obligations.roles[this.#graph.role(step)] as Role).needs
  }

  /** The account after a step. */
  #take(from: number, step: number, account: Account): Account {
    const [taken, needs] = [this.#taken(from, step), this.#needs(step)]
    const after = Array.from(account, ([obligation, done]) => {
      if (taken.has(obligation)) return [obligation, KEPT] as const
      return [obligation, done === UNSEEN && needs.includes(obligation) ? OWED : done] as const
    })
    return this.#arrive(this.#graph.to[step] as number, new Map(after))
  }

  /** All places that are reached from one, the nearest first, until one of them is wanted. */
  #search(
    start: Place,
    isWanted: (place: Place) => boolean,
    key: (place: Place) => string,
    fewer: number,
    most: number,
  ) {
    const seen = new Set([key(start)])
    let level = [start]
    for (let length = 1; level.length > 0 && length < fewer; length++) {
      const next: Array<Place> = []
      for (const before of level) {
        for (let step = this.#graph.begin(before.state); step < this.#graph.end(before.state); step++) {
          const state = this.#graph.to[step] as number
          if (!this.#components.isInternal(before.state, step)) continue
          const place: Place = { state, account: this.#take(before.state, step, before.account), step, before }
          if (isWanted(place)) return place
          const name = key(place)
          if (seen.has(name)) continue
          if (seen.size >= most) return undefined
          seen.add(name)
          next.push(place)
          this.#looked++
        }
      }
      level = next
    }
    return undefined
  }

  #shortest(state: number, account: Account, fewer: number): ReadonlyArray<number> | undefined {
    const start: Place = { state, account, step: -1, before: undefined }
    if (isSettled(account) && this.#components.mayStop(state)) return []
    const place = this.#search(
      start,
      (place) => place.state === state && isSettled(place.account),
      (place) => `${place.state} ${[...place.account.values()].join("")}`,
      fewer,
      MOST - this.#looked,
    )
    return place && stepsTo(place)
  }

  /** Keeps one thing after the other, the nearest first, and then comes back. */
  #greedy(state: number, account: Account): ReadonlyArray<number> {
    // All can be kept within a fair component, also what might be avoided.
    const all = new Map(Array.from(account, ([obligation, done]) => [obligation, done === KEPT ? KEPT : OWED]))
    const name = (place: Place) => String(place.state)
    const owed = ({ account }: Place) => Array.from(account.values()).filter((done) => done === OWED).length
    let at: Place = { state, account: all, step: -1, before: undefined }
    while (owed(at) > 0) {
      const before = owed(at)
      at = this.#search(at, (place) => owed(place) < before, name, Infinity, Infinity) as Place
    }
    return stepsTo(
      at.state === state ? at : this.#search(at, (place) => place.state === state, name, Infinity, Infinity) as Place,
    )
  }
}

const isSettled = (account: Account): boolean => !Array.from(account.values()).includes(OWED)
