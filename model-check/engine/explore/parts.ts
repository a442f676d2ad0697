/**
 * The replaceable parts of a search: its stores, its state equivalence and its observers. Each has a default.
 *
 * @module
 */
import type { Trace } from "../../../src/model/trace.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import type { Checks, Found } from "../check/checks.ts"
import type { Accelerator } from "../kernel/accelerator.ts"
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

/** Factories for the data structures of a search. */
export interface Stores {
  /** Creates the value interner. */
  readonly interner: (slots: ReadonlyArray<Slot>, memory: Memory) => Interner
  readonly frontier: (layout: Layout, order: "bfs" | "dfs") => Frontier
  /**
   * @param numbered - whether the set must store each state's ID.
   * @param expected - an estimate of the state count.
   */
  readonly visited: (layout: Layout, exact: boolean, numbered: boolean, expected?: number) => VisitedSet
  readonly traces: (memory: Memory) => TraceStore
}

/** The default stores, which keep their data in this thread's memory. */
export const inMemory: Stores = {
  interner: (slots, memory) => new LocalInterner(slots, memory),
  frontier: (layout, order) => new PagedFrontier(layout, order),
  visited: (layout, exact, numbered, expected) =>
    exact ? new ExactSet(layout) : new FingerprintSet(layout.memory, numbered, expected),
  traces: (memory) => new ChunkedTraceStore(memory),
}

/** The components of a search that a {@link Reduction} works on. */
export interface Reducible {
  readonly transitions: Transitions
  readonly frontier: Frontier
  readonly successors: Successors
  readonly checks: Checks
  readonly counts: Counts
}

/** A state-space reduction that merges equivalent states. To be sound, it must see every step. */
export interface Reduction {
  /**
   * Called once per batch, after its steps are checked and before any is dropped. It may remove steps from the batch,
   * but must not throw `Paused`.
   *
   * @param accelerator - given while the kernel is running.
   */
  steps(accelerator?: Accelerator): void
  /** Wraps the visited set, so that it stores one state per equivalence class. */
  visited(set: VisitedSet): VisitedSet
}

/** When to search the partly explored graph for fair cycles. See `cycle-checks.ts`. */
export interface CycleSchedule {
  /** A state ID, at least 1. The first cycle check runs after the breadth-first level that contains this state. */
  readonly first?: number | undefined
  /** Like `first`, for the early checks, which checkpoints do not record. Default: there are none. */
  readonly early?: number
  /** True if the depth bound limits only one round of iterative deepening, and not the whole search. */
  readonly isDeepened?: boolean
  /** Called before a periodic check, and before the check of the complete graph. */
  readonly before?: () => void
}

/** Decides whether a search expands the state at `words[base]`. */
export type Guide = (layout: Layout, words: Int32Array, base: number) => boolean

/** Overrides for the components of a search. */
export interface Parts {
  /**
   * Tracks the memory that the search uses. The `memory` option limits it only after the initial states have been
   * discovered. Until then, only JavaScript's own limits apply.
   */
  readonly memory?: Memory
  readonly stores?: Stores
  /** The slots of a state, if they are not those of the model's variables. */
  readonly slots?: ReadonlyArray<Slot>
  /**
   * The number of successors that are looked up together. A distributed search sets it, because its look-ups cross the
   * network.
   */
  readonly batch?: number
  /** The number of states expanded before the kernel starts. */
  readonly kernel?: number | undefined
  readonly cycles?: CycleSchedule
  /** Acts like a further constraint. The kernel does not consult it, so `kernel` must be infinite. */
  readonly guide?: Guide
  /** Builds the trace of a finding. It is needed if the search's own paths are not behaviours of the model. */
  readonly trace?: (found: Found) => Trace
  readonly reduction?: (search: Reducible) => Reduction
  /**
   * Receives the search's components, so that a custom visited set can see which step leads to each successor. If this
   * callback is given, the search does not filter out duplicates before they reach the visited set.
   */
  readonly inspect?: (search: Reducible) => void
  /**
   * Chooses a single step per state, for random walks. In a walk, properties are evaluated even after they are decided:
   * see `ExplicitSearch.restart`.
   */
  readonly choice?: (transitions: Transitions) => Choice
  /** Creates an observer of the search. */
  readonly observe?: (transitions: Transitions) => Observer
}
