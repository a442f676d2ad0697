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
 * Receives the events of a search. States are numbered from 0 in order of discovery, and action instances as in {@link
 * Transitions}. An observer must not call the model, because such a call could be paused.
 */
export interface Observer {
  /**
   * Called for each new state, with the step that reached it. The vector at `words[base]` is valid only during the
   * call.
   *
   * @param from - -1 for an initial state; `instance` is then its index.
   */
  found?(state: number, from: number, instance: number, words: Int32Array, base: number): void
  /**
   * Called for every step, including self-loops. Defining it slows the search, which can then no longer skip steps to
   * known states. If the search reaches a state again by a shorter path, it reports that state's steps again.
   *
   * @param isFault - whether the step is a fault.
   */
  step?(from: number, instance: number, to: number, isFault: boolean): void
  /** Called when a state is expanded. The search does not end before it has reported all steps from that state. */
  expanded?(state: number): void
}
