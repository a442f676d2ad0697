/**
 * Observers, which receive the states and steps of a search as they are found.
 *
 * @module
 */
import type { Question } from "../ask/question.ts"

/** Who wants to know what is true of every state. It is asked between two states, where a question may be interrupted. */
export interface Labeller {
  /** What is asked about states. */
  readonly asked: ReadonlyArray<Question>
  /**
   * Asks about a new state, which lies at `words[base]`.
   *
   * @throws `Paused`; then it is asked again, and nothing is noted twice.
   */
  label(state: number, words: Int32Array, base: number): void
}

/**
 * Who follows a search. States have numbers from 0, in the order in which they are found; instances of actions have theirs in the
 * {@link Transitions}. An observer may not ask the model anything, for that could be interrupted.
 */
export interface Observer {
  /**
   * A state was found, by a step that an instance makes out of another state. It lies at `words[base]`, as long as the call lasts.
   *
   * @param from - -1 where it is an initial state; `instance` then says which.
   */
  found?(state: number, from: number, instance: number, words: Int32Array, base: number): void
  /**
   * An instance leads from one state to another, or to the same. Whoever has this method is told of every step, and the search is slower
   * for that: none may be passed over because it leads to what is known. Where a search comes back to a state by a shorter path, it tells the
   * steps again.
   *
   * @param isFault - whether something goes wrong in the step.
   */
  step?(from: number, instance: number, to: number, isFault: boolean): void
  /** A state was expanded: all steps out of it are told before the search ends. */
  expanded?(state: number): void
}
