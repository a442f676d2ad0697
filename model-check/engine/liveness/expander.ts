/**
 * The expander: recomputes the steps of states that a search has expanded.
 *
 * The search stores no edges, because computing a successor is faster than fetching it from memory. Recomputing a step
 * usually finds its result memoised, unless the search has resumed from a checkpoint.
 *
 * @module
 */
import {
  DEPTH,
  HEADER,
  HI,
  LO,
  NUMBER,
  RELISTED,
  RELISTED_INSTANCE,
  RELISTED_OUTCOME,
  RELISTED_RECORD,
} from "../abi.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { BATCH } from "../thresholds.ts"
import { NO_EFFECT, type Obligations } from "./obligations.ts"

/** The parts of a search that an expander borrows. */
export interface ExpanderContext {
  readonly transitions: Transitions
  /** The queue of states to expand again. It is empty at first. */
  readonly queue: Pick<Frontier, "push" | "stride">
  /** Makes the next page of the queue the current page of `frontier`; false if there is none. */
  readonly take: () => boolean
  readonly frontier: Pick<Frontier, "current" | "stride">
  /**
   * Asks the kernel to list the successors of the frontier page's states, starting at index `from`. Returns `undefined`
   * if the kernel made no progress.
   */
  readonly relist: (
    from: number,
    notesStutters: boolean,
  ) => { readonly end: number; readonly stutters: ArrayLike<number> } | undefined
  readonly successors: Successors
  /** The number of known states. Any successor with an ID of `states` or more is reported as unknown. */
  readonly states: number
  /** Returns the vector of the state with this ID. */
  readonly vector: (state: number) => Int32Array
  /** Looks up the batch's successors in the visited set. */
  readonly lookUp: (batch: Successors) => void
}

/**
 * Receives each recomputed step, and returns whether to expand its successor too. `effect` is an index into
 * `Obligations.effects`. `to` is a state ID, {@link UNKNOWN} or {@link NOWHERE}.
 */
export type Follow = (from: number, effect: number, to: number) => boolean

/**
 * The target of a pseudo-step. An obligation can be pending in a state although its action is disabled. No real step
 * carries such an obligation, so it is reported as a step to `NOWHERE`.
 */
export const NOWHERE = -1
/** A successor that is not among the known states. */
export const UNKNOWN = -2

/**
 * An entry of `#unbatched` describes a step that has no successor in the batch. At this offset, it holds a batch index:
 * the step is reported just before the successor at that index.
 */
const UNBATCHED_INDEX = 0
/** The offset of the step's source state in an entry of `#unbatched`. */
const UNBATCHED_FROM = 1
/** The offset of the step's fairness effect in an entry of `#unbatched`. */
const UNBATCHED_EFFECT = 2
/** The offset of the step's target state in an entry of `#unbatched`. */
const UNBATCHED_TO = 3
/** The length of an entry of `#unbatched`. */
const UNBATCHED = 4

/** Expands states of a search again. */
export class Expander {
  readonly #context: ExpanderContext
  readonly #obligations: Obligations
  /** For each successor in the batch, the fairness effect of the step that leads to it. */
  readonly #effects: Array<number> = []
  /** The original outcome of each step in the batch, before the view is applied. */
  readonly #outcomes: Array<number> = []
  /** The steps that have no successor in the batch: stuttering steps, and pseudo-steps for pending obligations. */
  readonly #unbatched: Array<number> = []

  constructor(context: ExpanderContext, obligations: Obligations) {
    this.#context = context
    this.#obligations = obligations
  }

  /** Queues a state for expansion. */
  add(state: number): void {
    const { queue, transitions: { layout }, vector } = this.#context
    const words = vector(state)
    const fingerprint = new Int32Array(2)
    layout.fingerprint(words, 0, fingerprint)
    const page = queue.push()
    const at = (page.count - 1) * queue.stride
    page.words.set([...fingerprint, state, 1], at)
    page.words.set(words, at + HEADER)
  }

  /**
   * Expands the queued states, yielding after each page.
   *
   * @param follow - receives the steps that change the state or fulfil an obligation, grouped by source state.
   */
  *run(follow: Follow): Generator<undefined, void> {
    const { frontier, relist, successors, take, transitions: { layout } } = this.#context
    const { countsStutters } = this.#obligations
    while (take()) {
      for (let record = 0; record < frontier.current.count;) {
        if (successors.count >= BATCH || this.#unbatched.length >= UNBATCHED * BATCH) this.#flush(follow)
        layout.settle()
        const first = successors.count
        const { end, stutters } = relist(record, countsStutters) ?? this.#list(record)
        this.#assignEffects(record, end, first, stutters)
        record = end
      }
      this.#flush(follow)
      yield
    }
  }

  /** Lists the successors of one state of the frontier page, as the kernel would. */
  #list(record: number): NonNullable<ReturnType<ExpanderContext["relist"]>> {
    const { successors } = this.#context
    successors.list(record, 0)
    const stutters: Array<number> = []
    for (let at = 0; at < successors.stutters.length; at += 2) {
      stutters.push(record, successors.stutters[at], successors.stutters[at + 1])
    }
    return { end: record + 1, stutters }
  }

  /**
   * Computes the fairness effects of the steps out of some states, and the obligations pending in those states. The
   * states are at page indices `from` to `end - 1`, and their successors start at batch index `first`.
   */
  #assignEffects(from: number, end: number, first: number, stutters: ArrayLike<number>): void {
    const { frontier, successors, transitions: { instances, layout, calls: { slice } } } = this.#context
    const obligations = this.#obligations
    for (let record = from, index = first, at = 0; record < end; record++) {
      // Evaluating the fairness rules on the previous state may have discovered new set elements. Allocate their bits
      // in the vector.
      if (record > from) layout.settle()
      const { current: { words }, stride } = frontier
      const [state, base, before] = [words[record * stride + NUMBER], record * stride + HEADER, index]
      for (; index < successors.count && successors.parents[index] === record; index++) {
        const outcome = this.#outcomes[index] = successors.outcomes[index]
        this.#effects[index] = obligations.effectOf(successors.instances[index], outcome, true, words, base)
      }
      if (obligations.countsStutters) {
        for (; at < stutters.length && stutters[at + RELISTED_RECORD] === record; at += RELISTED) {
          const instance = stutters[at + RELISTED_INSTANCE]
          const effect = obligations.effectOf(instance, stutters[at + RELISTED_OUTCOME], false, words, base)
          if (effect !== NO_EFFECT) this.#unbatched.push(before, state, effect, state)
        }
        const pending = obligations.pendingIn(words, base)
        if (pending !== NO_EFFECT) this.#unbatched.push(before, state, pending, NOWHERE)
      }
      slice.done(instances.length)
    }
  }

  /**
   * Returns the fairness effect of a step in the batch. A view may have renumbered counters in the successor. The
   * effect then lists those counters, because renumbering an obligation's arguments counts as fulfilling it.
   */
  #effectOf(index: number): number {
    const { frontier: { current, stride }, successors, transitions } = this.#context
    const [effect, own, represented] = [this.#effects[index], this.#outcomes[index], successors.outcomes[index]]
    if (own === represented) return effect
    const at = successors.parents[index] * stride
    const words = current.words.slice(at + HEADER, at + stride)
    transitions.apply(own, words, 0)
    return this.#obligations.afterRenumbering(effect, words)
  }

  /** Looks up the batch in the visited set, and reports its steps. */
  #flush(follow: Follow): void {
    const { frontier, lookUp, queue, states, successors, transitions } = this.#context
    // Allocate bits in the vector for any set elements that the fairness rules have discovered.
    transitions.layout.settle()
    lookUp(successors)
    const { current, stride } = frontier
    const unbatched = this.#unbatched
    for (let index = 0, next = 0; index <= successors.count; index++) {
      for (; next < unbatched.length && unbatched[next + UNBATCHED_INDEX] === index; next += UNBATCHED) {
        follow(unbatched[next + UNBATCHED_FROM], unbatched[next + UNBATCHED_EFFECT], unbatched[next + UNBATCHED_TO])
      }
      if (index === successors.count) break
      const parentAt = successors.parents[index] * stride
      const from = current.words[parentAt + NUMBER]
      const outcome = successors.outcomes[index]
      const to = successors.found[index]
      if (!follow(from, this.#effectOf(index), to < 0 || to >= states ? UNKNOWN : to)) continue
      const { count, words } = queue.push()
      const at = (count - 1) * stride
      words[at + LO] = successors.lo[index]
      words[at + HI] = successors.hi[index]
      words[at + NUMBER] = to
      for (let word = DEPTH; word < stride; word++) words[at + word] = current.words[parentAt + word]
      transitions.apply(outcome, words, at + HEADER)
    }
    successors.count = unbatched.length = 0
  }
}
