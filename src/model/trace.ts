/**
 * Traces: finite behaviours of a model.
 *
 * @module
 */

/**
 * A state as plain data, with one entry per variable. A record is an object, and a set is an array of its members.
 *
 * @category Reports
 */
export type PlainState = { readonly [variable: string]: unknown }

/**
 * One state of a {@link Trace}, and the step that led to it.
 *
 * @typeParam S - the state type, if the model's variables are known.
 *
 * @category Reports
 */
export interface TraceStep<S = PlainState> {
  /** The action taken, or `null` for the initial state. */
  readonly action: string | null
  /** The arguments of that action, by name. */
  readonly parameters: { readonly [name: string]: unknown }
  /** The state reached. */
  readonly state: S
  /**
   * Set if the model's view has renumbered the counters after the action, so that some changes are not the action's
   * own. JSON results omit it.
   */
  readonly renumbered?: true
  /** The values of the expressions that were requested for display, by name. Absent if none were requested. */
  readonly shown?: { readonly [name: string]: unknown }
}

/**
 * A finite behaviour, such as a counterexample: an initial state, then one entry per step. Its length in steps is
 * `steps.length - 1`.
 *
 * @typeParam S - the state type, if the model's variables are known.
 *
 * @category Reports
 */
export interface Trace<S = PlainState> {
  readonly steps: ReadonlyArray<TraceStep<S>>
  /**
   * For a lasso: the index of the entry whose state equals the last state. The steps after it repeat forever. If it is
   * the last entry itself, the behaviour stutters forever.
   */
  readonly loop?: number
}
