/**
 * The removal of dead messages within one exploration. It rewrites each batch of successors before the look-up, so the
 * visited set, the kernel and symmetry reduction see only states without dead messages.
 *
 * @module
 */
import { CHANGE, HEADER, HI, LO } from "../abi.ts"
import type { Accelerator } from "../kernel/accelerator.ts"
import type { Reduced, RemovalTask } from "../kernel/kernel.ts"
import type { MessageRemoval } from "../reduce/dead-messages/message-removal.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import { Recent } from "../step/recent.ts"
import { kindOf } from "../step/step-kind.ts"
import { SCOUT_SAMPLE } from "../thresholds.ts"
import { BackOff } from "./back-off.ts"
import type { Reducible, Reduction } from "./parts.ts"

/** The settings of the reduction. */
interface Settings {
  /** Whether the network is a set of messages. If so, resending a message that is still in flight changes nothing. */
  readonly isSet: boolean
  /** Whether the search compares whole states. If so, a matching fingerprint is not enough to drop a successor. */
  readonly isExact: boolean
  readonly afterBatch: () => void
}

/** Removes the dead messages from all successors. */
export class DeadMessageReduction implements Reduction {
  /**
   * Whether to drop all but a sample of the successors. This is a cheap way to discover more local steps of the
   * processes, from which dead messages are inferred. A successor that shows something new about a process or its
   * messages is always kept.
   */
  isSampling = false

  readonly #search: Reducible
  readonly #removal: MessageRemoval
  readonly #settings: Settings
  /**
   * Caches the fingerprints of recent successors, before and after their dead messages are removed. Most successors are
   * duplicates, and a hit drops them before the costly removal.
   */
  readonly #recent: Recent
  readonly #backOff = new BackOff()

  constructor(search: Reducible, removal: MessageRemoval, settings: Settings) {
    this.#search = search
    this.#removal = removal
    this.#settings = settings
    this.#recent = new Recent(search.transitions.layout.memory)
    search.transitions.reduced = (outcome, words) => removal.reduced(outcome, words)
  }

  /** Forgets the states and removals of the last round. */
  startRound(): void {
    this.isSampling = false
    this.#recent.clear()
    this.#removal.startRound()
  }

  visited(set: VisitedSet): VisitedSet {
    return set
  }

  steps(accelerator?: Accelerator): void {
    const { checks, successors, transitions } = this.#search
    const { afterBatch, isExact, isSet } = this.#settings
    // Count a step as changing the state even if it only sends a dead message. Do not assume this if the network is a
    // set and terminal states are checked. The unreduced set may already hold the message, so the step may really
    // stutter, and counting it as a change could mask a deadlock.
    const assumed = isSet && checks.predicates.ends.length > 0 ? 0 : CHANGE
    const task = { assumed, recent: this.#recent, removal: this.#removal, sample: this.isSampling ? SCOUT_SAMPLE : 1 }
    let reduced: Reduced = { end: 0, remaining: 0, kinds: assumed }
    while (reduced.end < successors.count) {
      if (accelerator !== undefined && !isExact) reduced = this.#reduceKnown(accelerator, task, reduced)
      if (reduced.end < successors.count) reduced = this.#reduceRecord(task, reduced)
    }
    successors.count = reduced.remaining
    this.#removal.trim()
    afterBatch()
    transitions.layout.settle()
  }

  /** Lets the kernel remove dead messages from the successors, until one of its table look-ups misses. */
  #reduceKnown(accelerator: Accelerator, task: RemovalTask, before: Reduced): Reduced {
    if (this.#backOff.skips()) return before
    const reduced = accelerator.run((kernel) => kernel.removeDead(task, before)) ?? before
    this.#backOff.attempted(reduced.end > before.end)
    return reduced
  }

  /** Processes the remaining successors of one state in JavaScript. */
  #reduceRecord({ assumed, recent, removal, sample }: RemovalTask, { end: index, remaining, kinds }: Reduced): Reduced {
    const { checks, frontier: { current: { words }, stride }, successors, transitions } = this.#search
    const { count, hi, instances, lo, outcomes, parents } = successors
    const { isExact } = this.#settings
    const record = parents[index]
    const at = record * stride
    removal.load(words, at + HEADER)
    for (; index < count && parents[index] === record; index++) {
      const outcome = outcomes[index]
      const { novelty } = removal
      const isLocal = removal.step(outcome)
      const isDuplicate = !isExact && recent.add(lo[index], hi[index])
      const removes = (!isDuplicate || (!isLocal && (kinds & CHANGE) === 0)) && removal.remove()
      const nextLo = removes ? lo[index] ^ removal.lo : lo[index]
      const nextHi = removes ? hi[index] ^ removal.hi : hi[index]
      const changes = nextLo !== words[at + LO] || nextHi !== words[at + HI]
      kinds |= kindOf(changes, transitions.faults[outcome])
      if (isDuplicate || (removes && !isExact && (!changes || recent.add(nextLo, nextHi)))) continue
      if (removal.novelty === novelty && nextHi % sample !== 0) continue
      instances[remaining] = instances[index]!
      outcomes[remaining] = removes ? removal.outcome() : outcome
      lo[remaining] = nextLo
      hi[remaining] = nextHi
      parents[remaining++] = record
    }
    if ((kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)
    return { end: index, remaining, kinds: assumed }
  }
}
