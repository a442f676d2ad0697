/**
 * The replaceable parts of a search: its stores, its state equivalence, its selection of steps, and its observers. Each
 * has a default.
 *
 * @module
 */
import type { Slot } from "../../../src/model/slot.ts"
import type { Checks } from "../check/checks.ts"
import type { Memory } from "../memory.ts"
import { type Frontier, PagedFrontier } from "../state/frontier.ts"
import { type Interner, LocalInterner } from "../state/interner.ts"
import type { Layout } from "../state/layout.ts"
import { ChunkedTraceStore, type TraceStore } from "../state/trace-store.ts"
import { ExactSet, FingerprintSet, type VisitedSet } from "../state/visited-set.ts"
import type { Observer } from "../step/observer.ts"
import type { Choice, Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import type { Counts } from "./counts.ts"

/** Where a search keeps what it has found. */
export interface Stores {
  /** What numbers the values. */
  readonly interner: (slots: ReadonlyArray<Slot>, memory: Memory) => Interner
  readonly frontier: (layout: Layout, order: "bfs" | "dfs") => Frontier
  /**
   * @param numbered - whether the set must know the numbers of states.
   * @param expected - about how many there will be, if that is known.
   */
  readonly visited: (layout: Layout, exact: boolean, numbered: boolean, expected?: number) => VisitedSet
  readonly traces: (memory: Memory) => TraceStore
}

/** In the memory of this thread. */
export const inMemory: Stores = {
  interner: (slots, memory) => new LocalInterner(slots, memory),
  frontier: (layout, order) => new PagedFrontier(layout, order),
  visited: (layout, exact, numbered, expected) =>
    exact ? new ExactSet(layout) : new FingerprintSet(layout.memory, numbered, expected),
  traces: (memory) => new ChunkedTraceStore(memory),
}

/**
 * Gives the state that stands for the one at `words[base]` and for all that are like it: one of them is explored, and counted. Whoever
 * gives this vouches that states which are alike have the same future.
 */
export type Representative = (words: Int32Array, base: number) => Int32Array

/**
 * Chooses, of the instances that change something in the state at `words[base]`, those whose steps are taken. Where none of these leads
 * to a new state, all are taken after all: so no step is put off for ever. What is claimed of states that are passed over is not asked,
 * and a path need not be a shortest one.
 *
 * @returns the instances that are taken; at least one.
 */
export type Selection = (instances: ReadonlyArray<number>, words: Int32Array, base: number) => ReadonlySet<number>

/** The components of a search that a {@link Reduction} works on. */
export interface Reducible {
  readonly transitions: Transitions
  readonly frontier: Frontier
  readonly successors: Successors
  readonly checks: Checks
  readonly counts: Counts
}

/** An equivalence of states that must see every step to stay sound. */
export interface Reduction {
  /** Called once per batch, after its steps are checked and before any is dropped. It may remove steps, but not pause. */
  steps(): void
  /** Wraps the visited set, so that it stores one state per class. */
  visited(set: VisitedSet): VisitedSet
}

/** When partial graphs are searched for fair cycles: see `cycle-checks.ts`. */
export interface CycleSchedule {
  /** The state after whose level the first check runs; at least 1. */
  readonly first?: number | undefined
  /** Whether the depth bound is only that of one iteration, and no limit of the search. */
  readonly isDeepened?: boolean
  /** Called before a periodic check, and before the check of the complete graph. */
  readonly before?: () => void
}

/** What a search is made of. */
export interface Parts {
  /** Has the limits of JavaScript; the limit of the options is set when the initial states are looked at. */
  readonly memory?: Memory
  readonly stores?: Stores
  /** How many successors are looked up at once, where the visited set is far away. */
  readonly batch?: number
  /** How many states are expanded before the kernel begins. */
  readonly kernel?: number | undefined
  readonly cycles?: CycleSchedule
  readonly representative?: (layout: Layout) => Representative
  readonly reduction?: (search: Reducible) => Reduction
  /** For a visited set that needs the step to each successor. No duplicate is dropped before it reaches that set. */
  readonly inspect?: (search: Reducible) => void
  readonly selection?: (transitions: Transitions) => Selection
  /** Which one step is taken out of each state. What is decided is asked again then: see `restart` of the explicit search. */
  readonly choice?: (transitions: Transitions) => Choice
  /** Who follows the search. */
  readonly observe?: (transitions: Transitions) => Observer
}
