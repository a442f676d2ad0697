/**
 * Merges the states that differ only in obsolete messages, which their receivers will always ignore. The reduction sees
 * every step before duplicates are dropped.
 *
 * The *key* of a state is the state without its obsolete messages. The visited set stores keys
 * (`obsolete-messages.ts`), and the search explores the first real state with each key. Removing the messages from the
 * states instead would make every step read all messages to its process, and would change traces.
 *
 * The reduction is sound if, for each reachable state, a state with the same key is explored at the same depth or
 * earlier. By induction, let *s* have the key of the explored state *r*, and take a step from *s*:
 *
 * - If the step delivers or loses an obsolete message, the key does not change, because the receiver ignores the
 *   message (1).
 * - Otherwise it reads no obsolete message (3), so *r* has the same step with the same writes. The obsolete messages of
 *   both states stay obsolete (2), so both successors have the same key.
 *
 * Properties agree on *s* and *r* by (3), and the path to *r* is real, so verdicts and shortest lengths are unchanged.
 *
 * The conditions are checked as follows:
 *
 * - **(1) ignored, (2) stays obsolete:** A message of *s* may be absent from all explored states. However, it first
 *   became obsolete in a successor that the search generated, and all later steps of its receiver are steps that the
 *   search takes too. So `obsolete-table.ts` records every change of a local state as an edge of a graph. It checks
 *   each dropped message in all local states that are reachable from the one in which it was dropped. Edges and drops
 *   may be found in either order.
 * - **(3) not read:** `obsolete-readers.ts` compares the dropped messages with the reads, query patterns and `each`
 *   parameters of all functions. Only the system's own deliveries, losses and crash-stops are exempt
 *   (`src/system/compile/obsolete.ts`, which also lists the networks in which an ignored message has an effect).
 * - **Step properties:** The search takes no step that only removes an obsolete message. So each step property must
 *   accept a step that changes nothing, which is checked as an extra invariant (`obsolete-search.ts`).
 * - **Deadlock:** *s* can be a deadlock only if every step of *r* that changes the key is a fault. Such an *r* is
 *   checked as a terminal state.
 *
 * If (1) or (2) fails, the declaration is wrong. If another check fails, the search starts over without the reduction.
 * It also does so for a real deadlock, since the shortest trace to it depends on how many obsolete messages must be
 * delivered first.
 *
 * The counts `distinct` and `generated`, and the depth, do not depend on which state with a key is found first. To
 * ensure this, a step that only removes an obsolete message is not counted as generated. Action coverage and
 * `stuttering` may still depend on that order.
 *
 * The reduction cannot be combined with:
 * - threads, clusters or checkpoints, since each part would know only some of the edges and drops;
 * - symmetry, which would need edges and drops to be closed under permutation;
 * - liveness, since a pending delivery matters to fairness.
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

/** The estimated size in bytes of one `LocalWrite`, and of an empty list of them. */
const LOCAL_WRITE = 50

/**
 * A write that sets a receiver's local state to `after`. Many steps share one `LocalWrite`, and each may replace a
 * different value. `before` remembers the last such value, so that the same edge is not recorded twice in a row.
 */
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
    this.#messages = new ObsoleteMessages(search.transitions.calls, obsolescence, listener)
    this.#verify = verify
  }

  visited(set: VisitedSet): VisitedSet {
    // Looking up a successor may call a model function. So first record which step leads to the successor, to give any
    // error the right trace. Initial states need no such record: they arrive in another batch, with their traces
    // already set.
    return this.#messages.byKey(set, (batch, index) => batch === this.#search.successors && this.#locate(index))
  }

  steps(): void {
    const { checks, counts, successors: batch, transitions: { faults } } = this.#search
    const { count, hi, instances, lo, outcomes, parents } = batch
    const seeksEnds = checks.predicates.ends.length > 0
    let remaining = 0
    for (let index = 0; index < count;) {
      const record = parents[index]
      let kinds = 0
      for (; index < count && parents[index] === record; index++) {
        this.#index = index
        if (this.#discards(index)) continue
        this.#noteEdges(index)
        if (seeksEnds && (kinds & CHANGE) === 0 && this.#changesKey(index)) {
          kinds |= faults[outcomes[index]] ? faulty(CHANGE) : CHANGE
        }
        instances[remaining] = instances[index]!
        outcomes[remaining] = outcomes[index]!
        lo[remaining] = lo[index]!
        hi[remaining] = hi[index]!
        parents[remaining++] = record
      }
      // If a state can only consume obsolete messages, check it as a terminal state. Consuming them all leads to an
      // equivalent state, which may be a deadlock.
      if (seeksEnds && (kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)
    }
    // Do not count the discarded steps. Their number depends on which of several equivalent states is found first.
    counts.generated -= count - remaining
    batch.count = remaining
    this.#verify()
  }

  /** Returns where the vector of a step's source state starts in the current page. */
  #base(index: number): number {
    return this.#search.successors.parents[index] * this.#search.frontier.stride + HEADER
  }

  #parent(index: number): number {
    return this.#search.frontier.current.words[this.#base(index) - HEADER + NUMBER]
  }

  #locate(index: number): void {
    this.#search.transitions.calls.about(this.#parent(index), this.#search.successors.instances[index])
  }

  /** Whether a step is the delivery or the loss of an obsolete message. */
  #discards(index: number): boolean {
    const { frontier, successors, transitions } = this.#search
    for (const field of transitions.instances[successors.instances[index]].elementFields) {
      if (this.#messages.isObsolete(field, frontier.current.words, this.#base(index), this.#here)) return true
    }
    return false
  }

  /** Records how a step changes the local states of receivers. Each change is an edge in that receiver's graph. */
  #noteEdges(index: number): void {
    const { frontier, successors, transitions: { layout } } = this.#search
    const outcome = successors.outcomes[index]
    for (const write of this.#localWrites.get(outcome) ?? this.#findLocalWrites(outcome)) {
      const before = layout.get(frontier.current.words, this.#base(index), write.table.field)
      if (before === write.before || before === write.after) continue
      write.table.step(before, write.after, this.#parent(index), successors.instances[index])
      write.before = before
    }
  }

  #findLocalWrites(outcome: number): ReadonlyArray<LocalWrite> {
    const { layout, outcomes } = this.#search.transitions
    const writes = outcomes[outcome]
    const found = this.#messages.tables.flatMap((table) => {
      const at = writes.findIndex((field, at) => at % 2 === 0 && field === table.field)
      return at < 0 ? [] : [{ table, after: writes[at + 1], before: -1 }]
    })
    layout.memory.take(LOCAL_WRITE * (1 + found.length))
    return this.#localWrites.set(outcome, found)
  }

  /** Whether a step changes anything other than obsolete messages. */
  #changesKey(index: number): boolean {
    const { frontier: { current: { words } }, successors, transitions: { layout, outcomes } } = this.#search
    const base = this.#base(index)
    const writes = outcomes[successors.outcomes[index]]
    const messages: Array<number> = []
    for (let at = 0; at < writes.length; at += 2) {
      const before = layout.get(words, base, writes[at])
      if (after(before, writes[at + 1]) === before) continue
      if (!this.#messages.isMessage(writes[at])) return true
      messages.push(writes[at])
    }
    // The step changes no local state. So a message is obsolete after the step exactly if it was obsolete before the
    // step.
    return messages.some((field) => !this.#messages.isObsolete(field, words, base, this.#here))
  }
}
