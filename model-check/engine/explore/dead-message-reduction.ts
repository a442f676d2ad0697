/**
 * The removal of dead messages within one exploration. It rewrites each batch of successors before the look-up, so the
 * visited set, the kernel and symmetry reduction see only states without them.
 *
 * @module
 */
import { CHANGE, HEADER, HI, LO } from "../abi.ts"
import type { MessageRemoval } from "../reduce/dead-messages/message-removal.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import { kindOf } from "../step/step-kind.ts"
import { RECENT, SCOUT_SAMPLE } from "../thresholds.ts"
import type { Reducible, Reduction } from "./parts.ts"

/** The settings of the reduction. */
interface Settings {
  /** Whether the network is a set. */
  readonly isSet: boolean
  /** Whether states with equal fingerprints may differ. */
  readonly isExact: boolean
  readonly afterBatch: () => void
}

/** Removes the dead messages from all successors. */
export class DeadMessageReduction implements Reduction {
  /**
   * Set once the round is refuted. It can then only extend the local graphs, which a novelty search does at a fraction of
   * the cost.
   */
  isScouting = false

  readonly #search: Reducible
  readonly #removal: MessageRemoval
  readonly #settings: Settings
  /** Recent fingerprints, from before and after the removal. Most successors are duplicates, and need no removal. */
  readonly #recent: Int32Array

  constructor(search: Reducible, removal: MessageRemoval, settings: Settings) {
    this.#search = search
    this.#removal = removal
    this.#settings = settings
    this.#recent = search.transitions.layout.memory.words(2 * RECENT)
    search.transitions.reduced = (outcome, words) => {
      removal.load(words, 0)
      removal.step(outcome)
      return removal.remove() ? removal.outcome() : outcome
    }
  }

  /** Forgets the states and removals of the last round. */
  startRound(): void {
    this.isScouting = false
    this.#recent.fill(0)
    this.#removal.startRound()
  }

  visited(set: VisitedSet): VisitedSet {
    return set
  }

  steps(): void {
    const { checks, frontier: { current: { words }, stride }, successors, transitions } = this.#search
    const { count, hi, instances, lo, outcomes, parents } = successors
    const { afterBatch, isExact, isSet } = this.#settings
    const removal = this.#removal
    // A set may hold a removed message already, and then sending it again is no way out of a deadlock.
    const seeksEnds = isSet && checks.predicates.ends.length > 0
    let kept = 0
    for (let index = 0; index < count;) {
      const record = parents[index]!
      const at = record * stride
      let kinds = seeksEnds ? 0 : CHANGE
      removal.load(words, at + HEADER)
      for (; index < count && parents[index] === record; index++) {
        const outcome = outcomes[index]!
        const { novelty } = removal
        const isLocal = removal.step(outcome)
        const isDuplicate = !isExact && this.#isRecent(lo[index]!, hi[index]!)
        const removes = (!isDuplicate || (!isLocal && (kinds & CHANGE) === 0)) && removal.remove()
        const nextLo = removes ? lo[index]! ^ removal.lo : lo[index]!
        const nextHi = removes ? hi[index]! ^ removal.hi : hi[index]!
        const changes = nextLo !== words[at + LO] || nextHi !== words[at + HI]
        if (seeksEnds) kinds |= kindOf(changes, transitions.faults[outcome]!)
        if (isDuplicate || (removes && !isExact && (!changes || this.#isRecent(nextLo, nextHi)))) continue
        if (this.isScouting && removal.novelty === novelty && nextHi % SCOUT_SAMPLE !== 0) continue
        instances[kept] = instances[index]!
        outcomes[kept] = removes ? removal.outcome() : outcome
        lo[kept] = nextLo
        hi[kept] = nextHi
        parents[kept++] = record
      }
      if ((kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)
    }
    successors.count = kept
    afterBatch()
    transitions.layout.settle()
  }

  /** Looks a fingerprint up among the recent ones, and adds it. */
  #isRecent(lo: number, hi: number): boolean {
    const recent = this.#recent
    const slot = (lo & (RECENT - 1)) << 1
    if (recent[slot] === lo && recent[slot + 1] === hi) return true
    recent[slot] = lo
    recent[slot + 1] = hi
    return false
  }
}
