/**
 * The expander: recomputes the steps of states that a search has expanded.
 *
 * Computing a successor is faster than fetching it from memory, so the search stores no edges. Memoised results
 * answer most queries, except after the search has resumed from a checkpoint.
 *
 * @module
 */
import { DEPTH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { BATCH } from "../thresholds.ts"
import { NO_ROLE, type Obligations } from "./obligations.ts"

/** What a search lends, of which the frontier is empty. */
interface Lent {
  readonly transitions: Transitions
  readonly frontier: Frontier
  readonly successors: Successors
  /** Only states with lower numbers count as known. */
  readonly states: number
  /** The vector of a state, by its number. */
  readonly vector: (state: number) => Int32Array
  /** Looks the successors in the batch up. */
  readonly lookUp: (batch: Successors) => void
}

/**
 * Receives a step and its role. `to` is {@link UNKNOWN} where the search does not know the successor, and
 * {@link NOWHERE} for pending obligations. Where it returns true, the successor is expanded too.
 */
export type Follow = (from: number, role: number, to: number) => boolean

/** What pending obligations lead to. */
export const NOWHERE = -1
/** A successor that is not among the known states. */
export const UNKNOWN = -2

/** Expands states of a search again. */
export class Expander {
  readonly #lent: Lent
  readonly #obligations: Obligations
  /** Per successor in the batch: its role, and its outcome before the view is applied. */
  readonly #roles: Array<number> = []
  readonly #outcomes: Array<number> = []

  constructor(lent: Lent, obligations: Obligations) {
    this.#lent = lent
    this.#obligations = obligations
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
   * @param follow - receives the steps that change something or keep an obligation, those out of one state together.
   */
  *run(follow: Follow): Generator<undefined, void> {
    const { frontier, successors, transitions } = this.#lent
    const { layout, questions: { slice } } = transitions
    // Stutters are reported immediately, so the other steps out of their state must not wait for a full batch.
    const batch = this.#obligations.countsStutters ? 1 : BATCH
    while (frontier.take()) {
      for (let record = 0; record < frontier.current.count; record++) {
        if (successors.count >= batch) this.#flush(follow)
        layout.settle()
        this.#list(record, follow)
        slice.done(transitions.instances.length)
      }
      this.#flush(follow)
      yield
    }
  }

  /** Lists the successors of a record with their roles, and reports its stutters and pending obligations. */
  #list(record: number, follow: Follow): void {
    const { frontier, successors } = this.#lent
    const obligations = this.#obligations
    const first = successors.count
    successors.list(record, 0)
    const { current: { words }, stride } = frontier
    const [state, base] = [words[record * stride + NUMBER] as number, record * stride + HEADER]
    for (let index = first; index < successors.count; index++) {
      const outcome = this.#outcomes[index] = successors.outcomes[index] as number
      this.#roles[index] = obligations.roleOf(successors.instances[index] as number, outcome, true, words, base)
    }
    if (!obligations.countsStutters) return
    const { stutters } = successors
    for (let at = 0; at < stutters.length; at += 2) {
      const role = obligations.roleOf(stutters[at] as number, stutters[at + 1] as number, false, words, base)
      if (role !== NO_ROLE) follow(state, role, state)
    }
    const pending = obligations.pendingIn(words, base)
    if (pending !== NO_ROLE) follow(state, pending, NOWHERE)
  }

  /** The role of a successor that has been looked up, and so replaced by its representative. */
  #roleOf(index: number): number {
    const { frontier: { current, stride }, successors, transitions } = this.#lent
    const [role, own, represented] = [this.#roles[index] as number, this.#outcomes[index], successors.outcomes[index]]
    if (own === represented) return role
    const after = (outcome: number) => () => {
      const at = (successors.parents[index] as number) * stride
      const words = current.words.slice(at + HEADER, at + stride)
      transitions.apply(outcome, words, 0)
      return transitions.layout.plain(words, 0)
    }
    return this.#obligations.afterRenumbering(role, after(own as number), after(represented as number))
  }

  /** Looks the batch up, and reports the steps. */
  #flush(follow: Follow): void {
    const { frontier, lookUp, states, successors, transitions } = this.#lent
    // The rules may have read fields that are new.
    transitions.layout.settle()
    lookUp(successors)
    const { current, stride } = frontier
    for (let index = 0; index < successors.count; index++) {
      const parentAt = (successors.parents[index] as number) * stride
      const from = current.words[parentAt + NUMBER] as number
      const outcome = successors.outcomes[index] as number
      const to = successors.found[index] as number
      if (!follow(from, this.#roleOf(index), to < 0 || to >= states ? UNKNOWN : to)) continue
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
