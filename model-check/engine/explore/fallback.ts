/**
 * Fallbacks. A search that finds that it cannot use one of its features does not choose a replacement. It throws, and
 * the check makes a new plan.
 *
 * @module
 */

/** An obstacle to a feature, found during a search. */
export interface Obstacle {
  readonly feature: "symmetry" | "reduce" | "obsolete" | "threads"
  /** The reason, for the report. */
  readonly text: string
  /** Present if only these properties rule the feature out. */
  readonly properties?: ReadonlyArray<string>
}

/** Thrown by `Search.run` to abandon the search and its results. */
export class Fallback extends Error {
  readonly obstacle: Obstacle

  constructor(obstacle: Obstacle) {
    super(obstacle.text)
    this.obstacle = obstacle
  }
}
