/**
 * The part of the breadth-first search tree that one thread has found, in a form that can be sent to another thread.
 *
 * @module
 */
import type { Exploration } from "../explore/exploration.ts"
import { type PartitionedTraceStore, REMOTE_BASE } from "../transfer/partitioned-trace-store.ts"
import { nameOf } from "../transfer/portable-trace.ts"

/** One thread's part of the search tree. State IDs follow the order of discovery, and so grow level by level. */
export interface SearchTree {
  /**
   * Two entries for each state: the ID of its parent, and the action instance that leads from the parent to the state.
   * For an initial state, the entries are -1 and its index among the initial states.
   */
  readonly steps: Int32Array<ArrayBuffer>
  /** Says where each received state came from, as a pair: the sending thread, and the state's ID in that thread. */
  readonly origins: Int32Array<ArrayBuffer>
  /** The name of each action instance. Unlike an instance's ID, its name is the same in all threads. */
  readonly names: ReadonlyArray<string>
  /** For each violated property, the IDs of the states that violate it: see `Checks.violators`. */
  readonly violators: ReadonlyMap<string, ReadonlyArray<number>>
}

/** Identifies a state by the thread that found it, and by its ID in that thread. */
export interface StateId {
  readonly thread: number
  readonly state: number
}

/** Copies a thread's part of the search tree. `count` is the number of states that the thread has found. */
export const searchTreeOf = (exploration: Exploration, traces: PartitionedTraceStore, count: number): SearchTree => ({
  steps: traces.steps(count),
  origins: Int32Array.from(traces.origins),
  names: exploration.transitions.instances.map((_, instance) => nameOf(exploration, instance)),
  violators: exploration.checks.violators ?? new Map(),
})

/** Follows a state back through the threads that passed it on. Returns its ID in the thread that discovered it. */
export const identify = (trees: ReadonlyArray<SearchTree>, thread: number, state: number): StateId => {
  while (state >= REMOTE_BASE) {
    const { origins } = trees[thread]
    thread = origins[2 * (state - REMOTE_BASE)]
    state = origins[2 * (state - REMOTE_BASE) + 1]
  }
  return { thread, state }
}

/** The parent of a state, unless it is an initial state. */
export const parentOf = (trees: ReadonlyArray<SearchTree>, { state, thread }: StateId): StateId | undefined => {
  const parent = trees[thread].steps[2 * state]
  return parent < 0 ? undefined : identify(trees, thread, parent)
}

/** The tree of a worker that never joined. */
export const NO_TREE: SearchTree = {
  steps: new Int32Array(0),
  origins: new Int32Array(0),
  names: [],
  violators: new Map(),
}
