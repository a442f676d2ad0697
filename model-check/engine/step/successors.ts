/**
 * Successor generation: lists the steps from the states being expanded, in a batch.
 *
 * @module
 */
import {
  CHANGING,
  DISABLED,
  EMPTY,
  ENABLED,
  FIRST,
  HEADER,
  HI,
  KINDS,
  LISTED,
  LISTED_HI,
  LISTED_INSTANCE,
  LISTED_LO,
  LISTED_OUTCOME,
  LO,
  NUMBER,
  VISITS,
} from "../abi.ts"
import type { Address, Heap } from "../heap.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import type { Batch } from "../state/visited-set.ts"
import { BATCH, FEW_UNGATED, MAX_VISITS, STABLE_MAX, STABLE_MIN } from "../thresholds.ts"
import { kindOf } from "./step-kind.ts"
import { type Cluster, STUTTER_WORDS, TransitionTable } from "./transition-table.ts"
import type { Transitions } from "./transitions.ts"

/** The step that a `Choice` has selected, in a search that takes only one step from each state. */
export interface Chosen {
  /** The action instance that takes the step, or -1 if there is none. */
  readonly instance: number
  /**
   * A bit mask of the kinds of the enabled steps (`step-kind.ts`). It may be incomplete, because the `Choice` may stop
   * evaluating action instances once it knows that the state is not terminal.
   */
  readonly kinds: number
}

/**
 * Selects one step from the state at `words[base]`, so that the other action instances need not be evaluated.
 *
 * @param open - the action instances that may be enabled. Only the first `count` entries are valid.
 */
export type Choice = (open: Int32Array, count: number, words: Int32Array, base: number) => Chosen

/** Options for successor generation. */
export interface ListingOptions {
  /** The number of successors to list before probing the visited set. */
  readonly batch?: number
  /** If given, selects one step per state instead of listing all. */
  readonly choice?: Choice | undefined
  /** Whether to record stuttering action instances and their outcomes. */
  readonly stutters: boolean
}

/** The batch's parallel arrays, each with one entry per successor. */
const BATCHED = ["instances", "outcomes", "lo", "hi", "parents", "found"] as const

/** The batch of successors. The successors of one state are contiguous. */
export class Successors implements Batch {
  count = 0
  /** A bit mask of the kinds of steps (`step-kind.ts`) that are enabled in the most recently expanded state. */
  kinds = 0
  /** The stuttering steps of the last expanded state, as (instance, outcome) pairs. Recorded only on request. */
  readonly stutters: Array<number> = []
  lo: Int32Array<ArrayBuffer> = new Int32Array(0)
  hi: Int32Array<ArrayBuffer> = new Int32Array(0)
  found: Int32Array<ArrayBuffer> = new Int32Array(0)
  instances: Int32Array<ArrayBuffer> = new Int32Array(0)
  outcomes: Int32Array<ArrayBuffer> = new Int32Array(0)
  /** Per successor: the index of its parent on the frontier's current page. */
  parents: Int32Array<ArrayBuffer> = new Int32Array(0)
  readonly table: TransitionTable

  readonly #layout: Layout
  readonly #calls: CallCache
  readonly #transitions: Transitions
  readonly #frontier: Frontier
  readonly #batch: number
  readonly #recordsStutters: boolean
  readonly #choice: Choice | undefined
  #scratch: Int32Array
  /**
   * The batch index at which the next successor is written. It runs ahead of `count`, which advances only once all
   * successors of a state are listed.
   */
  #next = 0
  /**
   * Whether the successors of a state are only partly listed, because the time slice ended during a call of the model.
   * No field may move in the state vector until the rest are listed, so do not call `layout.settle`.
   */
  isPaused = false
  /** Whether the current state's successors have been copied from the clusters' look-up tables into the batch. */
  #areClustersListed = false
  /** The index in `table.joint.instances` of the next action instance to list. A paused listing resumes there. */
  #ungated = 0
  /** The index in `table.gates.instances` of the next action instance to list. A paused listing resumes there. */
  #gated = 0
  /**
   * How many candidate action instances the joint tree has found for the current state; -1 before the tree is walked.
   * They are listed in `table.joint.instances`.
   */
  #walked = -1
  /** How many candidate action instances `table.gates.scan` has found for the current state; -1 before the scan. */
  #open = -1
  #enabled = 0
  /** The look-up tables are rebuilt when the number of expanded states reaches this value. */
  #rebuildAt = STABLE_MIN

  constructor(
    transitions: Transitions,
    frontier: Frontier,
    { batch = BATCH, choice, stutters }: ListingOptions,
  ) {
    this.#batch = batch
    this.#layout = transitions.layout
    this.#calls = transitions.calls
    this.#transitions = transitions
    this.table = new TransitionTable(transitions, choice === undefined)
    this.#frontier = frontier
    this.#recordsStutters = stutters
    this.#choice = choice
    this.#scratch = new Int32Array(this.#layout.stride)
    this.#ensureCapacity()
  }

  /**
   * The number of states that the WebAssembly kernel may expand before the look-up tables are due to be rebuilt. It is
   * 0 if the tables are stale, or if a state is only partly expanded.
   */
  get statesUntilRebuild(): number {
    return this.isPaused || this.table.stale ? 0 : this.#rebuildAt - this.#calls.states
  }

  /** Moves the batch to the kernel's heap, and returns its addresses. */
  addresses(heap: Heap): Record<typeof BATCHED[number], Address> {
    const addresses = BATCHED.map((name) => [name, (this[name] = heap.adopt(this[name])).byteOffset])
    return Object.fromEntries(addresses) as Record<typeof BATCHED[number], Address>
  }

  /** Per action instance: how often it was enabled. */
  coverage(): ReadonlyArray<number> {
    return this.table.coverage()
  }

  /**
   * Lists the successors of the state at index `record` of the frontier's current page. `weight` is 1 to count the
   * steps, and 0 if that state has been expanded and counted before.
   *
   * @returns how many action instances are enabled.
   * @throws `Paused`; the next call resumes the same record.
   */
  list(record: number, weight: 0 | 1): number {
    if (this.#choice !== undefined) return this.#listOne(this.#choice, record)
    const { current: { words }, stride } = this.#frontier
    const at = record * stride
    if (!this.isPaused) this.#begin(words, at, weight)
    const { clusters, gates } = this.table
    if (clusters.length > 0 && !this.#areClustersListed) {
      // Filling a table cell calls the model, so the time slice may end there. Fill all missing cells before copying or
      // counting any successor, so that a retry repeats nothing.
      this.#findLists(record, words, at)
      this.#listClusters(record, words, at, weight)
    }
    if (gates.ungated > 0) this.#listUngated(record, words, at, weight)
    if (gates.hasGated) this.#listGated(record, words, at, weight)
    this.isPaused = false
    this.count = this.#next
    return this.#enabled
  }

  #begin(words: Int32Array, at: number, weight: 0 | 1): void {
    if (this.table.stale) this.#revalidate()
    if (this.#calls.states >= this.#rebuildAt) {
      // Schedule the next rebuild before the tables' usage counters can overflow. A rebuild collects and resets those
      // counters. If a decision tree changes, `#revalidate` schedules an earlier rebuild.
      this.#rebuildAt = this.#calls.states + MAX_VISITS
      this.table.rebuild()
    }
    this.#calls.states += weight
    if (this.table.gates.hasGated) this.table.outcomes.enter(words, at + HEADER)
    if (this.#recordsStutters) this.stutters.length = 0
    this.#next = this.count
    this.#areClustersListed = false
    this.#ungated = this.#enabled = this.kinds = 0
    this.#walked = this.#open = -1
    // `list` clears this flag when it completes, so the flag stays set only if a call throws.
    this.isPaused = true
  }

  /** Looks up the state's successor list in each cluster's table. On a miss, it computes the list and caches it. */
  #findLists(record: number, words: Int32Array, at: number): void {
    const { clusters, gather, cellIndices } = this.table
    gather(words, at + HEADER, cellIndices)
    for (let index = 0; index < clusters.length; index++) {
      const cluster = clusters[index]
      const cellIndex = cellIndices[index]
      cellIndices[index] = cluster.table.cells[cellIndex] || this.#fill(cluster, cellIndex, record)
    }
  }

  /** Copies the clusters' successor lists into the batch. It never calls the model. */
  #listClusters(record: number, words: Int32Array, at: number, weight: 0 | 1): void {
    const { clusters, cellIndices } = this.table
    const { hi, instances, lo, outcomes, parents } = this
    const parentLo = words[at + LO]
    const parentHi = words[at + HI]
    const recordsStutters = this.#recordsStutters
    let next = this.#next
    let enabled = 0
    let kinds = 0
    for (let index = 0; index < clusters.length; index++) {
      const list = cellIndices[index]
      if (list === EMPTY) continue
      const { lists } = clusters[index]
      lists[list + VISITS] += weight
      enabled += lists[list + ENABLED]
      kinds |= lists[list + KINDS]
      const changing = lists[list + CHANGING]
      let entry = list + FIRST
      for (const end = next + changing; next < end; next++, entry += LISTED) {
        instances[next] = lists[entry + LISTED_INSTANCE]
        outcomes[next] = lists[entry + LISTED_OUTCOME]
        lo[next] = parentLo ^ lists[entry + LISTED_LO]
        hi[next] = parentHi ^ lists[entry + LISTED_HI]
        parents[next] = record
      }
      if (!recordsStutters) continue
      const end = entry + STUTTER_WORDS * (lists[list + ENABLED] - changing)
      while (entry < end) this.stutters.push(lists[entry++])
    }
    this.#next = next
    this.#enabled = enabled
    this.kinds = kinds
    this.#areClustersListed = true
  }

  /** Lists the steps of the unclustered action instances, except those that take a set element as an argument. */
  #listUngated(record: number, words: Int32Array, at: number, weight: 0 | 1): void {
    const { joint, unclustered } = this.table
    if (this.#walked < 0) this.#walked = joint.walk(unclustered, words, at + HEADER)
    if (joint.isUndecided) {
      this.#calls.about(words[at + NUMBER], -1)
      this.#walked = joint.decide(words, at + HEADER)
    }
    for (; this.#ungated < this.#walked; this.#ungated++) {
      const instance = joint.instances[this.#ungated]
      const known = joint.outcomes[this.#ungated]
      const outcome = known < 0 ? this.#evaluate(instance, record) : known
      if (outcome === DISABLED) continue
      const listed = this.#next
      this.#listUnclustered(instance, outcome, record, words, at, weight)
      // If the next instance has the same writes, copy this successor instead of computing its fingerprint again. That
      // is common among instances that were evaluated as a group.
      if (this.#next > listed && joint.outcomes[this.#ungated + 1] === outcome) this.#listRepeats(weight)
    }
  }

  /** Copies the last listed successor for the next action instances, as long as they have the same outcome. */
  #listRepeats(weight: 0 | 1): void {
    const { enabled, joint } = this.table
    const { areFair } = this.#transitions
    const { hi, instances, lo, outcomes, parents } = this
    const first = this.#next - 1
    const outcome = outcomes[first]
    const isFair = areFair[instances[first]]
    let next = this.#next
    for (let at = this.#ungated + 1; at < this.#walked && joint.outcomes[at] === outcome; at++, next++) {
      const instance = joint.instances[at]
      // Stop at an instance whose fairness differs. Its step is of another kind, which `#listUnclustered` must record.
      if (areFair[instance] !== isFair) break
      enabled[instance] += weight
      instances[next] = instance
      outcomes[next] = outcome
      parents[next] = parents[first]
      lo[next] = lo[first]
      hi[next] = hi[first]
    }
    this.#enabled += next - this.#next
    this.#ungated += next - this.#next
    this.#next = next
  }

  /**
   * Lists the steps of the *gated* action instances: those that take an element of a set or bag as an argument. Such an
   * instance is evaluated only if the state contains its element.
   */
  #listGated(record: number, words: Int32Array, at: number, weight: 0 | 1): void {
    const { gates, outcomes } = this.table
    if (this.#open < 0) {
      // Skip the first entries of the scan. They are the instances that take no set element, and `#listUngated` has
      // already listed them.
      this.#gated = gates.ungated
      this.#open = gates.scan(words, at + HEADER, outcomes)
    }
    const { copies, instances } = gates
    for (; this.#gated < this.#open; this.#gated++) {
      const instance = instances[this.#gated]
      const count = copies[this.#gated]
      let outcome = outcomes.outcome(instance, count)
      if (outcome < 0) {
        outcome = this.#evaluate(instance, record)
        outcomes.learn(instance, count, outcome)
      }
      if (outcome !== DISABLED) this.#listUnclustered(instance, outcome, record, words, at, weight)
    }
  }

  /**
   * Lists only the step that `choice` selects. The step is listed even if it stutters, so a `Choice` that wants no
   * stuttering steps must avoid them itself.
   */
  #listOne(choice: Choice, record: number): number {
    if (this.table.stale) this.#revalidate()
    const { words } = this.#frontier.current
    const at = record * this.#frontier.stride + HEADER
    const { gates } = this.table
    const open = gates.scan(words, at)
    this.#calls.about(words[at - HEADER + NUMBER], -1)
    const { instance, kinds } = choice(gates.instances, open, words, at)
    // Count the state only after `choice` returns, because `choice` may be paused and called again.
    this.#calls.states++
    if (instance >= 0) {
      this.#next = this.count
      this.#listUnclustered(instance, this.#transitions.outcome(instance, words, at), record, words, at - HEADER, 1)
      this.count = this.#next
    }
    this.kinds = kinds
    // The caller only needs to know whether any instance is enabled.
    return instance < 0 && kinds === 0 ? 0 : 1
  }

  /**
   * Handles a miss in a cluster's look-up table: evaluates the cluster's action instances in the state `record`, and
   * caches their successors. Returns the offset of the new successor list.
   */
  #fill(cluster: Cluster, cellIndex: number, record: number): number {
    const { joint } = this.table
    const { current, stride } = this.#frontier
    const found: Array<number> = []
    const count = joint.walk(cluster.tree, current.words, record * stride + HEADER)
    for (let at = 0; at < count; at++) {
      const instance = joint.instances[at]
      const known = joint.outcomes[at]
      const outcome = known < 0 ? this.#evaluate(instance, record) : known
      if (outcome !== DISABLED) found.push(instance, outcome)
    }
    return this.table.fill(cluster, cellIndex, found, current.words, record * stride + HEADER)
  }

  /**
   * Lists the successor of an enabled action instance that is in no cluster. A stuttering step is counted, but enters
   * the batch only if a `Choice` selected it.
   */
  #listUnclustered(
    instance: number,
    outcome: number,
    record: number,
    words: Int32Array,
    at: number,
    weight: 0 | 1,
  ): void {
    this.#enabled++
    this.table.enabled[instance] += weight
    const layout = this.#layout
    const { keyBase, mask, shift, word } = layout
    let { keyHi, keyLo } = layout
    const writes = this.#transitions.outcomes[outcome]
    let lo = words[at + LO]
    let hi = words[at + HI]
    let changes = false
    for (let write = 0; write < writes.length; write += 2) {
      const field = writes[write]
      const before = (words[at + HEADER + word[field]] >>> shift[field]) &
        mask[field]
      let after = writes[write + 1]
      if (after < 0) {
        // A new highest bag count needs a new fingerprint key. Adding that key may reallocate the arrays `keyHi` and
        // `keyLo`, so read both again.
        after = layout.count(field, before - after)
        ;({ keyHi, keyLo } = layout)
      }
      if (before === after) continue
      changes = true
      const keys = keyBase[field]
      lo ^= keyLo[keys + before] ^ keyLo[keys + after]
      hi ^= keyHi[keys + before] ^ keyHi[keys + after]
    }
    const isFair = this.#transitions.areFair[instance]
    this.kinds |= kindOf(changes, this.#transitions.faults[outcome], isFair)
    if (!changes && this.#choice === undefined) {
      if (this.#recordsStutters) this.stutters.push(instance, outcome)
      return
    }
    const count = this.#next++
    this.instances[count] = instance
    this.outcomes[count] = outcome
    this.parents[count] = record
    this.lo[count] = lo
    this.hi[count] = hi
  }

  /** The outcome of an action instance, usually from its decision tree. */
  #evaluate(instance: number, record: number): number {
    const { current, stride } = this.#frontier
    const at = record * stride
    const { call } = this.#transitions.instances[instance]
    this.#calls.about(current.words[at + NUMBER], -1)
    return this.#calls.evaluate(call, current.words, at + HEADER)
  }

  /** The vector of a successor in the batch; overwritten by the next call. */
  vector(index: number): Int32Array {
    const { current, stride } = this.#frontier
    const at = this.parents[index] * stride + HEADER
    if (this.#scratch.length !== this.#layout.stride) this.#scratch = new Int32Array(this.#layout.stride)
    const scratch = this.#scratch
    for (let word = 0; word < scratch.length; word++) scratch[word] = current.words[at + word]
    this.#transitions.apply(this.outcomes[index], scratch, 0)
    return scratch
  }

  #revalidate(): void {
    const { states } = this.#calls
    this.table.revalidate()
    // Postpone the rebuild until no read set has grown for a while, because read sets grow in bursts.
    const stable = Math.min(STABLE_MAX, Math.max(STABLE_MIN, states >> 2))
    this.#rebuildAt = states + Math.max(stable, this.table.ungated - FEW_UNGATED)
    this.#ensureCapacity()
  }

  /** Grows the batch's arrays. A nearly full batch must still have room for all successors of one more state. */
  #ensureCapacity(): void {
    const capacity = this.#batch + this.#transitions.instances.length
    for (const name of BATCHED) {
      this[name] = this.#layout.memory.grown(this[name], capacity)
    }
  }
}
