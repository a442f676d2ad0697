/**
 * Tracks whether a path within a fair component is fair so far. The path's *account* records which fairness obligations
 * it has incurred, and which it has met.
 *
 * An account has two bits per obligation. The lower bit means "incurred", and the upper bit means "met". A step only
 * ever sets bits, so the effect of a step is a single mask.
 *
 * @module
 */
import { LASSO_CACHE } from "../thresholds.ts"
import type { FairComponents } from "./fair-components.ts"
import type { Obligations } from "./obligations.ts"
import type { StepGraph } from "./step-graph.ts"

/** Bit pattern 00: the obligation is not incurred yet. Strong obligations start this way. */
const UNSEEN = 0n
/**
 * Bit pattern 01: the obligation is incurred but not met. Weak obligations start this way. A strong obligation gets
 * this pattern once its action is enabled.
 */
const OUTSTANDING = 1n
/** Bit pattern 11: the obligation is met. Multiplying by `MET` turns each 01 of a mask into 11. */
const MET = 3n

const bitAt = (position: number): bigint => OUTSTANDING << BigInt(2 * position)

/**
 * A step within a fair component. `step` is its index in the graph. `mask` says which fairness obligations the step
 * incurs or meets, including by arriving at `to`.
 */
export interface Move {
  readonly step: number
  readonly to: number
  readonly mask: bigint
}

/**
 * Computes *accounts* for the paths within one fair component. An account is a bit mask of the fairness obligations
 * that a path has incurred and met.
 */
export class Accounts {
  /** The bit mask in which every obligation is incurred, and none is met. */
  readonly allOutstanding: bigint

  readonly #graph: StepGraph
  readonly #obligations: Obligations
  readonly #components: FairComponents
  readonly #visits: ReadonlyArray<(state: number) => boolean>
  /** Maps each obligation to its "incurred" bit. */
  readonly #bits = new Map<number, bigint>()
  readonly #empty: bigint
  /** The "incurred" bits of all weak obligations. */
  readonly #weak: bigint
  readonly #moves = new Map<number, ReadonlyArray<Move>>()
  readonly #arrivals = new Map<number, bigint>()
  #cached = 0

  /**
   * @param visits - predicates on states. For each predicate, a cycle must visit a state that satisfies it. These
   * requirements are tracked like obligations, in the lowest bits of an account.
   */
  constructor(
    graph: StepGraph,
    obligations: Obligations,
    components: FairComponents,
    component: Int32Array,
    visits: ReadonlyArray<(state: number) => boolean>,
  ) {
    this.#graph = graph
    this.#obligations = obligations
    this.#components = components
    this.#visits = visits
    const isStrong = (obligation: number): boolean => obligations.all[obligation]?.strength === "strong"
    const initial = new Map<number, bigint>()
    for (const state of component) {
      for (const obligation of components.enabledIn(state)) {
        initial.set(obligation, isStrong(obligation) ? UNSEEN : OUTSTANDING)
      }
      for (let step = graph.begin(state); step < graph.end(state); step++) {
        if (!components.isInternal(state, step)) continue
        for (const needed of this.#needs(step)) initial.set(needed, UNSEEN)
      }
    }
    const all = [...initial.keys()]
    all.forEach((obligation, at) => this.#bits.set(obligation, bitAt(visits.length + at)))
    const unvisited = visits.reduce((mask, _, at) => mask | bitAt(at), 0n)
    this.allOutstanding = unvisited | this.#mask(all)
    this.#empty = unvisited | this.#mask(all.filter((obligation) => initial.get(obligation) === OUTSTANDING))
    this.#weak = this.#mask(all.filter((obligation) => !isStrong(obligation)))
  }

  /** Returns the obligations that a path has incurred and met by starting in this state. */
  at(state: number): bigint {
    return this.#empty | this.#arrival(state)
  }

  /** Whether a path with this account has met every obligation that it has incurred. */
  isSettled(account: bigint): boolean {
    return (account & this.allOutstanding) === ((account >> 1n) & this.allOutstanding)
  }

  /** The steps out of a state that stay in the component. */
  movesFrom(state: number): ReadonlyArray<Move> {
    const known = this.#moves.get(state)
    if (known !== undefined) return known
    const graph = this.#graph
    // As in TLA+, a step counts as taking every action that connects the same two states. This does not apply to a
    // model with fairness rules or a view.
    const edgeOf = (step: number): number => this.#obligations.areStepsShared ? graph.to[step] : step
    const taken = new Map<number, bigint>()
    for (let step = graph.begin(state); step < graph.end(state); step++) {
      const fulfilled = this.#mask(this.#obligations.fulfilledBy(graph.effect(step)).keys())
      taken.set(edgeOf(step), (taken.get(edgeOf(step)) ?? 0n) | fulfilled)
    }
    const moves: Array<Move> = []
    for (let step = graph.begin(state); step < graph.end(state); step++) {
      if (!this.#components.isInternal(state, step)) continue
      const to = graph.to[step]
      moves.push({
        step,
        to,
        mask: MET * taken.get(edgeOf(step))! | this.#mask(this.#needs(step)) | this.#arrival(to),
      })
    }
    if ((this.#cached += moves.length) <= LASSO_CACHE) this.#moves.set(state, moves)
    return moves
  }

  /**
   * Returns the bits that a path gains by arriving in a state. The path meets each weak obligation that is disabled
   * there, and incurs each strong one that is enabled.
   */
  #arrival(state: number): bigint {
    const known = this.#arrivals.get(state)
    if (known !== undefined) return known
    const enabled = this.#mask(this.#components.enabledIn(state))
    const visited = this.#visits.reduce((mask, isVisited, at) => isVisited(state) ? mask | bitAt(at) : mask, 0n)
    const mask = MET * (visited | (this.#weak & ~enabled)) | (enabled & ~this.#weak)
    if (this.#arrivals.size < LASSO_CACHE) this.#arrivals.set(state, mask)
    return mask
  }

  #needs(step: number): ReadonlyArray<number> {
    return this.#obligations.effects[this.#graph.effect(step)].needs
  }

  /** Returns the "incurred" bits of these obligations. */
  #mask(obligations: Iterable<number>): bigint {
    let mask = 0n
    for (const obligation of obligations) mask |= this.#bits.get(obligation) ?? 0n
    return mask
  }
}
