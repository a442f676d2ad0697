/**
 * How to search.
 *
 * @module
 */
import { type Asked, InvalidDefinition } from "../../../src/model/errors.ts"
import { show } from "../../../src/model/show.ts"

/** The order and the limits of a search. */
export interface SearchOptions {
  /** Breadth-first (shortest counterexamples) or depth-first. Default: `bfs`. */
  readonly search?: "bfs" | "dfs"
  /** States at this depth are not expanded, the initial states being at depth 1. */
  readonly maxDepth?: number
  /** The search ends when there are more distinct states than this. */
  readonly maxStates?: number
  /** The search ends when it has taken so many seconds, and the call of a user's function that is under way has returned. */
  readonly maxSeconds?: number
  /**
   * About how many distinct states there are, where that is known. The table of fingerprints then gets its final size early, if memory is ample, and need not double
   * again and again. A wrong number costs time or memory, and changes no verdict.
   */
  readonly expectedStates?: number
  /** The bytes that the search may hold. */
  readonly memory?: number
  /** Store whole states instead of fingerprints. */
  readonly exact?: boolean
  /**
   * Whether states count as one that differ only in which name is which: unless given, of those names that are declared `symmetric(…)`; if it is true, also of the
   * processes that a system calls `alike`.
   */
  readonly symmetry?: boolean
  /** The seed of the fingerprints. */
  readonly seed?: number
  /** Explore the whole state space even if a property is violated. */
  readonly keepGoing?: boolean
  /**
   * Called before each call of a function of the model: if that never returns, this was the one. If it returns a function, that is
   * called once the model's has returned, or thrown.
   */
  readonly onCall?: (asked: Asked) => void
}

/** What the compiler would say, for those who have none; and what it cannot say of numbers. */
export const validate = (options: SearchOptions): void => {
  const { search = "bfs" } = options
  if (search !== "bfs" && search !== "dfs") {
    throw new InvalidDefinition({
      reason: `search must be "bfs", "dfs", "dfid" or "walk", got ${show(search)}`,
    })
  }
  for (const name of ["maxDepth", "maxStates", "maxSeconds", "memory", "expectedStates"] as const) {
    const value: unknown = options[name] ?? 0
    if (typeof value !== "number" || !(value >= 0)) {
      throw new InvalidDefinition({ reason: `${name} must be a non-negative number, got ${show(value)}` })
    }
  }
}
