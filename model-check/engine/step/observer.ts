/**
 * Observers, which receive the states and steps of a search as they are found.
 *
 * @module
 */
import type { MemoizedCall } from "../memo/memoized-call.ts"

/**
 * Evaluates predicates on every new state. Unlike an {@link Observer}, a labeller may call the model's functions,
 * because the search can repeat `label` if the time slice ends during such a call.
 */
export interface Labeller {
  /** The predicates to evaluate. */
  readonly memoizedCalls: ReadonlyArray<MemoizedCall>
  /**
   * Evaluates the predicates on the new state at `words[base]`, and records the results.
   *
   * @throws `Paused` if the time slice ends. The method is then called again for the same state, and must record
   * nothing twice.
   */
  label(state: number, words: Int32Array, base: number): void
}

/**
 * Receives the events of a search. State IDs start at 0, in order of discovery. An action instance is given as its
 * index in {@link Transitions}. An observer must not call the model, because such a call could be paused.
 */
export interface Observer {
  /**
   * Called for each new state, with the step that reached it. The vector at `words[base]` is valid only during the
   * call.
   *
   * @param from - the parent state. For an initial state it is -1, and `instance` is the index of that initial state.
   */
  found?(state: number, from: number, instance: number, words: Int32Array, base: number): void
  /**
   * Called for every step, including self-loops. Defining this method slows the search, because steps to known states
   * can no longer be skipped. A state's steps are reported again if the search later finds a shorter path to it.
   *
   * @param isFault - whether the step is a fault.
   */
  step?(from: number, instance: number, to: number, isFault: boolean): void
  /** Called when a state is expanded. The search does not end before it has reported all steps from that state. */
  expanded?(state: number): void
}
