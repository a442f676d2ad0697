/**
 * The expander: gives the steps out of states once more, when a search is over.
 *
 * To compute a successor takes less time than to fetch it from memory, so nobody need keep the steps of a search. The states must have been
 * explored, and what was learned of the model answers what is asked here.
 *
 * @module
 */
import { DEPTH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { Frontier } from "../state/frontier.ts"
import { BATCH } from "../thresholds.ts"
import type { Successors } from "./successors.ts"
import type { Transitions } from "./transitions.ts"

/** What a search lends, of which the frontier is empty. */
interface Lent {
  readonly transitions: Transitions
  readonly frontier: Frontier
  readonly successors: Successors
  /** The vector of a state, by its number. */
  readonly vector: (state: number) => Int32Array
  /** Looks the successors in the batch up. */
  readonly lookUp: (batch: Successors) => void
}

/** Expands states of a search that is over. */
export class Expander {
  readonly #lent: Lent

  constructor(lent: Lent) {
    this.#lent = lent
  }

  /** Puts a state on the list of those that are to be expanded. */
  add(state: number): void {
    const { frontier, transitions: { layout }, vector } = this.#lent
    const words = vector(state)
    const fingerprint = new Int32Array(2)
    layout.fingerprint(words, 0, fingerprint)
    const page = frontier.push()
    const at = (page.count - 1) * frontier.stride
    page.words.set([...fingerprint, state, 1], at)
    page.words.set(words, at + HEADER)
  }

  /**
   * Expands the states on the list, in turns.
   *
   * @param follow - is told all steps that change something, those out of one state together; `to` is negative where the search does not know the state.
   *   Where it returns true, that state is expanded too.
   */
  *run(follow: (from: number, instance: number, to: number, isFault: boolean) => boolean): Generator<undefined, void> {
    const { frontier, successors, transitions } = this.#lent
    const { layout, questions: { slice } } = transitions
    while (frontier.take()) {
      for (let record = 0; record < frontier.current.count; record++) {
        if (successors.count >= BATCH) this.#flush(follow)
        layout.settle()
        successors.list(record, 0)
        slice.done(transitions.instances.length)
      }
      this.#flush(follow)
      yield
    }
  }

  /** Looks the batch up, and tells the steps. */
  #flush(follow: (from: number, instance: number, to: number, isFault: boolean) => boolean): void {
    const { frontier, lookUp, successors, transitions } = this.#lent
    lookUp(successors)
    const { current, stride } = frontier
    for (let index = 0; index < successors.count; index++) {
      const parentAt = (successors.parents[index] as number) * stride
      const from = current.words[parentAt + NUMBER] as number
      const outcome = successors.outcomes[index] as number
      const to = successors.found[index] as number
      if (!follow(from, successors.instances[index] as number, to, transitions.faults[outcome] as boolean)) continue
      const { count, words } = frontier.push()
      const at = (count - 1) * stride
      words[at + LO] = successors.lo[index] as number
      words[at + HI] = successors.hi[index] as number
      words[at + NUMBER] = to
      for (let word = DEPTH; word < stride; word++) words[at + word] = current.words[parentAt + word] as number
      transitions.apply(outcome, words, at + HEADER)
    }
    successors.count = 0
  }
}
