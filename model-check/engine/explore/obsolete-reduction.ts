/**
 * The reduction of obsolete messages within one exploration: it sees every step before any is dropped as a duplicate.
 * The guide to the engine has the argument for its soundness.
 *
 * @module
 */
import type { Obsolescence } from "../../../src/model/reduction/obsolescence.ts"
import { CHANGE, HEADER, NUMBER } from "../abi.ts"
import { ObsoleteMessages } from "../reduce/obsolete-messages.ts"
import type { ObsoleteTable, TableListener } from "../reduce/obsolete-table.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import { after, ByOutcome } from "../step/outcomes.ts"
import { faulty } from "../step/step-kind.ts"
import type { Reducible, Reduction } from "./parts.ts"

/** The size of a list of local writes, and of each entry, in bytes. */
const LOCAL_WRITE = 50

/** A write to the local state of a receiver, and the last value that it was seen to replace. */
interface LocalWrite {
  readonly table: ObsoleteTable
  readonly after: number
  before: number
}

/** Merges the states that differ only in obsolete messages. */
export class ObsoleteReduction implements Reduction {
  readonly #search: Reducible
  readonly #messages: ObsoleteMessages
  readonly #verify: () => void
  readonly #localWrites = new ByOutcome<ReadonlyArray<LocalWrite>>()
  /** The step of the batch that is being examined. */
  #index = 0
  readonly #here = () => this.#locate(this.#index)

  /** @param verify - is called for each batch, and throws if the search must not continue with the reduction. */
  constructor(search: Reducible, obsolescence: Obsolescence, listener: TableListener, verify: () => void) {
    this.#search = search
    this.#messages = new ObsoleteMessages(search.transitions.questions, obsolescence, listener)
    this.#verify = verify
  }

  visited(set: VisitedSet): VisitedSet {
    // Any other batch holds an initial state, for which the error context is already set.
    return this.#messages.byKey(set, (batch, index) => batch === this.#search.successors && this.#locate(index))
  }

  steps(): void {
    const { checks, counts, successors: batch, transitions: { faults } } = this.#search
    const { count, hi, instances, lo, outcomes, parents } = batch
    const seeksEnds = checks.predicates.ends.length > 0
    let kept = 0
    for (let index = 0; index < count;) {
      const record = parents[index]!
      let kinds = 0
      for (; index < count && parents[index] === record; index++) {
        this.#index = index
        if (this.#discards(index)) continue
        this.#noteEdges(index)
        if (seeksEnds && (kinds & CHANGE) === 0 && this.#changesKey(index)) {
          kinds |= faults[outcomes[index]!] ? faulty(CHANGE) : CHANGE
        }
        instances[kept] = instances[index]!
        outcomes[kept] = outcomes[index]!
        lo[kept] = lo[index]!
        hi[kept] = hi[index]!
        parents[kept++] = record
      }
      // A state whose only steps consume obsolete messages is equivalent to one without them, which may be a deadlock.
      if (seeksEnds && (kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)
    }
    // Otherwise the count would depend on which state of a class is found first.
    counts.generated -= count - kept
    batch.count = kept
    this.#verify()
  }

  /** Where the vector of the state before a step starts, on the current page. */
  #base(index: number): number {
    return this.#search.successors.parents[index]! * this.#search.frontier.stride + HEADER
  }

  #parent(index: number): number {
    return this.#search.frontier.current.words[this.#base(index) - HEADER + NUMBER]!
  }

  #locate(index: number): void {
    this.#search.transitions.questions.about(this.#parent(index), this.#search.successors.instances[index]!)
  }

  /** Whether a step is the delivery or the loss of an obsolete message. */
  #discards(index: number): boolean {
    const { frontier, successors, transitions } = this.#search
    for (const field of transitions.instances[successors.instances[index]!]!.members) {
      if (this.#messages.isObsolete(field, frontier.current.words, this.#base(index), this.#here)) return true
    }
    return false
  }

  /** Adds a step to the local state graphs of the receivers that it changes. */
  #noteEdges(index: number): void {
    const { frontier, successors, transitions: { layout } } = this.#search
    const outcome = successors.outcomes[index]!
    for (const write of this.#localWrites.get(outcome) ?? this.#findLocalWrites(outcome)) {
      const before = layout.get(frontier.current.words, this.#base(index), write.table.field)
      if (before === write.before || before === write.after) continue
      write.table.step(before, write.after, this.#parent(index), successors.instances[index]!)
      write.before = before
    }
  }

  #findLocalWrites(outcome: number): ReadonlyArray<LocalWrite> {
    const { layout, outcomes } = this.#search.transitions
    const writes = outcomes[outcome]!
    const found = this.#messages.tables.flatMap((table) => {
      const at = writes.findIndex((field, at) => at % 2 === 0 && field === table.field)
      return at < 0 ? [] : [{ table, after: writes[at + 1]!, before: -1 }]
    })
    layout.memory.take(LOCAL_WRITE * (1 + found.length))
    return this.#localWrites.set(outcome, found)
  }

  /** Whether a step changes more than obsolete messages. */
  #changesKey(index: number): boolean {
    const { frontier: { current: { words } }, successors, transitions: { layout, outcomes } } = this.#search
    const base = this.#base(index)
    const writes = outcomes[successors.outcomes[index]!]!
    const messages: Array<number> = []
    for (let at = 0; at < writes.length; at += 2) {
      const before = layout.get(words, base, writes[at]!)
      if (after(before, writes[at + 1]!) === before) continue
      if (!this.#messages.isMessage(writes[at]!)) return true
      messages.push(writes[at]!)
    }
    // No local state changes, so a message is obsolete after the step if it is before.
    return messages.some((field) => !this.#messages.isObsolete(field, words, base, this.#here))
  }
}
