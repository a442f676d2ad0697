/**
 * Successors: the steps that lead out of the states that are being expanded, listed in a batch.
 *
 * @module
 */
import type { Questions } from "../ask/question.ts"
import { type Frontier, HEADER } from "../explore/frontier.ts"
import type { Batch } from "../explore/visited-set.ts"
import type { Layout } from "../state/layout.ts"
import { BATCH, RECENT, STABLE_LEAST, STABLE_MOST } from "../thresholds.ts"
import type { Written } from "./outcomes.ts"
import { kindOf } from "./step-kind.ts"
import {
  CHANGING,
  type Cluster,
  EMPTY,
  ENABLED,
  FIRST,
  IDLE,
  KINDS,
  LISTED,
  TransitionTable,
  VISITS,
} from "./transition-table.ts"
import { DISABLED, type Instance, type Transitions } from "./transitions.ts"

/** The step that is taken out of a state, where that is one and not all. */
export interface Chosen {
  /** The instance that makes it, or -1 if none is taken. */
  readonly instance: number
  /** The kinds of all steps that could be taken, as far as somebody wants to know whether the state is the last. */
  readonly kinds: number
}

/**
 * Chooses the one step that is taken out of the state at `words[base]`, so that the functions of others need not be called.
 *
 * @param open - the instances that may be enabled: the first `count` of them.
 */
export type Choice = (open: Int32Array, count: number, words: Int32Array, base: number) => Chosen

/** Which successors are listed. */
export interface Listing {
  /** How many are listed before they are looked up. */
  readonly batch?: number
  /** Where one step is taken out of each state, and not all: which. */
  readonly choice?: Choice | undefined
  /** Whether every successor must reach the visited set, also those that were listed a short while ago. */
  readonly everything: boolean
  /** Where it matters by whom they were listed: states of one class and one depth count as one, others do not. */
  readonly classOf?: ((state: number) => number) | undefined
  /** Whether every step is looked at: then successors listed a short while ago are dropped after that. */
  readonly steps: boolean
  /** Whether it is noted which instances change nothing, and their outcomes. */
  readonly stutters: boolean
}

/** How far the listing of a record had come when a question was asked, which may have paused it. */
interface Listed {
  /** How many clusters have been listed, how many of the instances that the joint tree has found, and how many behind gates. */
  readonly clustersListed: number
  readonly jointListed: number
  readonly looseListed: number
  /** How many of these are to be looked at, if the joint tree has been walked, and the gates have been scanned. */
  readonly walked: number | undefined
  readonly open: number | undefined
  readonly enabled: number
  readonly kinds: number
}

/** Visits are counted in 32 bits, so tables are made anew after so many states at the latest. */
const MOST_VISITS = 2 ** 30

/** The batch of successors. All of one state lie together. */
export class Successors implements Batch {
  count = 0
  /** Of the state that was listed last: of which kinds the steps are. */
  kinds = 0
  /** Of the same: the instances that are enabled and change nothing, each followed by its outcome, if they are noted. */
  readonly stutters: Array<number> = []
  lo: Int32Array<ArrayBuffer> = new Int32Array(0)
  hi: Int32Array<ArrayBuffer> = new Int32Array(0)
  found: Int32Array<ArrayBuffer> = new Int32Array(0)
  instances: Int32Array<ArrayBuffer> = new Int32Array(0)
  outcomes: Int32Array<ArrayBuffer> = new Int32Array(0)
  /** The position, on the current page, of the record whose successor it is. */
  parents: Int32Array<ArrayBuffer> = new Int32Array(0)

  readonly #layout: Layout
  readonly #questions: Questions
  readonly #transitions: Transitions
  readonly #table: TransitionTable
  readonly #frontier: Frontier
  readonly #batch: number
  readonly #notesStutters: boolean
  readonly #choice: Choice | undefined
  readonly #classOf: ((state: number) => number) | undefined
  /**
   * Lanes of recent fingerprints, at `2 · (lo mod RECENT)`: for successors that are dropped when they are listed, and for those that
   * are dropped after their steps have been checked. Absent where every successor must reach the visited set.
   */
  #recent: Int32Array<ArrayBuffer> | undefined
  #recentSteps: Int32Array<ArrayBuffer> | undefined
  /** What tells the lanes apart that are listed for the state of one class and depth from those for others. */
  #class = 0
  #depth = 0
  #scratch: Int32Array
  /** Where the next successor is listed. Those of a record count when all of them are listed. */
  #next = 0
  /** The listing that is to be taken up again. Only questions can pause one, so it is noted only before them. */
  #listed: Listed | undefined
  #rebuildAt = STABLE_LEAST

  constructor(
    transitions: Transitions,
    frontier: Frontier,
    { batch = BATCH, choice, classOf, everything, steps, stutters }: Listing,
  ) {
    this.#batch = batch
    this.#layout = transitions.layout
    this.#questions = transitions.questions
    this.#transitions = transitions
    this.#table = new TransitionTable(transitions)
    this.#frontier = frontier
    this.#notesStutters = stutters
    this.#choice = choice
    this.#classOf = classOf
    if (!everything) {
      const recent = this.#layout.memory.words(2 * RECENT)
      // No fingerprint has its place where its low bits say otherwise, so the empty slots hold none; but slot 0 would hold
      // (0, 0), the fingerprint of a state in which all sets and bags are empty and there is nothing else.
      recent[0] = 1
      if (steps) this.#recentSteps = recent
      else this.#recent = recent
    }
    this.#scratch = new Int32Array(this.#layout.stride)
    this.#makeRoom()
  }

  /** Whether the listing of a record is paused: it knows where the fields of its state lie. */
  get isPaused(): boolean {
    return this.#listed !== undefined
  }

  /** Per instance: how often it was enabled. */
  coverage(): ReadonlyArray<number> {
    return this.#table.coverage()
  }

  /** From now on, every successor is to reach the visited set. */
  keepAll(): void {
    for (const recent of [this.#recent, this.#recentSteps]) if (recent !== undefined) this.#layout.memory.free(recent)
    this.#recent = this.#recentSteps = undefined
  }

  /** It is noted what is listed for a record. */
  #tellApart(record: number): void {
    if (this.#classOf === undefined) return
    const { words } = this.#frontier.current
    const at = record * this.#frontier.stride
    this.#class = this.#classOf(words[at + 2] as number)
    this.#depth = words[at + 3] as number
  }

  /**
   * Lists the successors of a record of the current page. `weight` is 0 when it was expanded before, and so is not counted
   * again.
   *
   * @returns how many instances are enabled.
   * @throws `Paused`; the next call goes on with the same record.
   */
  list(record: number, weight: 0 | 1): number {
    if (this.#choice !== undefined) return this.#listOne(this.#choice, record)
    const { current } = this.#frontier
    const listed = this.#listed
    this.#listed = undefined
    if (listed === undefined) {
      if (this.#table.stale) this.#revalidate()
      if (this.#questions.states >= this.#rebuildAt) {
        this.#rebuildAt = this.#questions.states + MOST_VISITS
        this.#table.rebuild()
      }
      this.#questions.states += weight
      this.#table.outcomes.enter(current.words, record * this.#frontier.stride + HEADER)
    }
    const batchInstance = this.instances
    const batchOutcome = this.outcomes
    const batchParent = this.parents
    const batchLo = this.lo
    const batchHi = this.hi
    const recent = this.#recent
    if (recent !== undefined) this.#tellApart(record)
    const saltLo = this.#class
    const saltHi = this.#depth
    const { words } = current
    const at = record * this.#frontier.stride
    const lo = words[at] as number
    const hi = words[at + 1] as number
    let count = listed === undefined ? this.count : this.#next
    let enabled = listed?.enabled ?? 0
    let kinds = listed?.kinds ?? 0
    let clustersListed = listed?.clustersListed ?? 0
    let jointListed = listed?.jointListed ?? 0
    let walked = listed?.walked
    let open = listed?.open
    const { stutters } = this
    const notesStutters = this.#notesStutters
    if (notesStutters && listed === undefined) stutters.length = 0
    const { clusters, gates, joint, loose, outcomes, places } = this.#table
    this.#table.gather(words, at + HEADER, places)
    let looseListed = listed?.looseListed ?? gates.ungated
    for (; clustersListed < clusters.length; clustersListed++) {
      const cluster = clusters[clustersListed] as Cluster
      const index = places[clustersListed] as number
      let list = cluster.table.cells[index] as number
      if (list === EMPTY) continue
      if (list === 0) {
        this.#questions.about(words[at + 2] as number, -1)
        this.#next = count
        this.#listed = { clustersListed, jointListed, looseListed, walked, open, enabled, kinds }
        const found = this.#askCluster(cluster, record)
        this.#listed = undefined
        list = this.#table.fill(cluster, index, found, words, at + HEADER)
      }
      const { lists } = cluster
      ;(lists[list + VISITS] as number) += weight
      enabled += lists[list + ENABLED] as number
      kinds |= lists[list + KINDS] as number
      const end = list + FIRST + LISTED * (lists[list + CHANGING] as number)
      for (let entry = list + FIRST; entry < end; entry += LISTED) {
        const nextLo = lo ^ (lists[entry + 2] as number)
        const nextHi = hi ^ (lists[entry + 3] as number)
        if (recent !== undefined) {
          const slot = (nextLo & (RECENT - 1)) << 1
          const keptLo = nextLo ^ saltLo
          const keptHi = nextHi ^ saltHi
          if (recent[slot] === keptLo && recent[slot + 1] === keptHi) continue
          recent[slot] = keptLo
          recent[slot + 1] = keptHi
        }
        batchInstance[count] = lists[entry] as number
        batchOutcome[count] = lists[entry + 1] as number
        batchLo[count] = nextLo
        batchHi[count] = nextHi
        batchParent[count++] = record
      }
      if (notesStutters) {
        const stuttering = (lists[list + ENABLED] as number) - (lists[list + CHANGING] as number)
        for (let entry = end; entry < end + IDLE * stuttering; entry++) stutters.push(lists[entry] as number)
      }
    }
    this.#next = count
    walked ??= joint.walk(loose, words, at + HEADER)
    for (; jointListed < walked; jointListed++) {
      const instance = joint.instances[jointListed] as number
      let outcome = joint.outcomes[jointListed] as number
      if (outcome < 0) outcome = this.#known(instance, record)
      if (outcome < 0) {
        this.#listed = { clustersListed, jointListed, looseListed, walked, open, enabled, kinds }
        outcome = this.#ask(instance, record)
        this.#listed = undefined
      }
      if (outcome === DISABLED) continue
      kinds |= this.#listLoose(instance, outcome, record, weight)
      enabled++
    }
    open ??= gates.scan(words, at + HEADER, outcomes)
    const { copies, instances } = gates
    for (; looseListed < open; looseListed++) {
      const instance = instances[looseListed] as number
      let outcome = outcomes.outcome(instance, copies[looseListed] as number)
      if (outcome < 0) {
        outcome = this.#known(instance, record)
        if (outcome < 0) {
          this.#listed = { clustersListed, jointListed, looseListed, walked, open, enabled, kinds }
          outcome = this.#ask(instance, record)
          this.#listed = undefined
        }
        outcomes.learn(instance, copies[looseListed] as number, outcome)
      }
      if (outcome === DISABLED) continue
      kinds |= this.#listLoose(instance, outcome, record, weight)
      enabled++
    }
    this.count = this.#next
    this.kinds = kinds
    return enabled
  }

  /** Lists the successor that is chosen. What changes nothing is chosen by those alone who want it. */
  #listOne(choice: Choice, record: number): number {
    if (this.#table.stale) this.#revalidate()
    const { words } = this.#frontier.current
    const at = record * this.#frontier.stride + HEADER
    const { gates } = this.#table
    const open = gates.scan(words, at)
    this.#questions.about(words[at - HEADER + 2] as number, -1)
    const { instance, kinds } = choice(gates.instances, open, words, at)
    this.#questions.states++
    this.kinds = kinds
    if (instance < 0) return kinds === 0 ? 0 : 1
    this.#next = this.count
    this.#listLoose(instance, this.#transitions.outcome(instance, words, at), record, 1)
    this.count = this.#next
    return 1
  }

  /** The instances of a cluster that are enabled in the state of a record, each followed by its outcome. */
  #askCluster({ tree }: Cluster, record: number): ReadonlyArray<number> {
    const { joint } = this.#table
    const { current, stride } = this.#frontier
    const found: Array<number> = []
    const count = joint.walk(tree, current.words, record * stride + HEADER)
    for (let at = 0; at < count; at++) {
      const instance = joint.instances[at] as number
      const known = joint.outcomes[at] as number
      const outcome = known < 0 ? this.#ask(instance, record) : known
      if (outcome !== DISABLED) found.push(instance, outcome)
    }
    return found
  }

  /** Lists the successor that an outcome gives, unless it stutters; says of which kind the step is. */
  #listLoose(instance: number, outcome: number, record: number, weight: 0 | 1): number {
    ;(this.#table.enabled[instance] as number) += weight
    const layout = this.#layout
    const { keyBase, mask, shift, word } = layout
    let { keyHi, keyLo } = layout
    const { words } = this.#frontier.current
    const at = record * this.#frontier.stride
    const writes = this.#transitions.outcomes[outcome] as Written
    let lo = words[at] as number
    let hi = words[at + 1] as number
    let changes = false
    for (let write = 0; write < writes.length; write += 2) {
      const field = writes[write] as number
      const before = ((words[at + HEADER + (word[field] as number)] as number) >>> (shift[field] as number)) &
        (mask[field] as number)
      let after = writes[write + 1] as number
      if (after < 0) {
        // So many copies may be new, and with their key all keys have moved.
        after = layout.count(field, before - after)
        ;({ keyHi, keyLo } = layout)
      }
      if (before === after) continue
      changes = true
      const keys = keyBase[field] as number
      lo ^= (keyLo[keys + before] as number) ^ (keyLo[keys + after] as number)
      hi ^= (keyHi[keys + before] as number) ^ (keyHi[keys + after] as number)
    }
    const { isFair } = this.#transitions.instances[instance] as Instance
    const kind = kindOf(changes, this.#transitions.faults[outcome] as boolean, isFair)
    if (!changes && this.#choice === undefined) {
      if (this.#notesStutters) this.stutters.push(instance, outcome)
      return kind
    }
    const recent = this.#recent
    if (recent !== undefined) {
      const slot = (lo & (RECENT - 1)) << 1
      const keptLo = lo ^ this.#class
      const keptHi = hi ^ this.#depth
      if (recent[slot] === keptLo && recent[slot + 1] === keptHi) return kind
      recent[slot] = keptLo
      recent[slot + 1] = keptHi
    }
    const count = this.#next++
    this.instances[count] = instance
    this.outcomes[count] = outcome
    this.parents[count] = record
    this.lo[count] = lo
    this.hi[count] = hi
    return kind
  }

  /** The outcome of an instance, if its tree knows it. */
  #known(instance: number, record: number): number {
    const { question } = this.#transitions.instances[instance] as Instance
    if (question.direct) return -1
    const { current, stride } = this.#frontier
    return this.#questions.trees.walk(question.tree, current.words, record * stride + HEADER)
  }

  #ask(instance: number, record: number): number {
    const known = this.#known(instance, record)
    if (known >= 0) return known
    const { current, stride } = this.#frontier
    const at = record * stride + HEADER
    const { question } = this.#transitions.instances[instance] as Instance
    this.#questions.about(current.words[at - HEADER + 2] as number, -1)
    return this.#questions.answer(question, current.words, at)
  }

  /** Keeps, of the successors from a place of the batch on, those that these instances give. */
  keep(from: number, instances: ReadonlySet<number>): void {
    let kept = from
    for (let index = from; index < this.count; index++) {
      if (!instances.has(this.instances[index] as number)) continue
      for (const part of [this.lo, this.hi, this.instances, this.outcomes, this.parents]) {
        part[kept] = part[index] as number
      }
      kept++
    }
    this.count = kept
  }

  /** Drops successors from the batch that were listed a short while ago. */
  dropRecent(): void {
    const recent = this.#recentSteps
    if (recent === undefined) return
    const { count, hi, lo } = this
    const batchInstance = this.instances
    const batchOutcome = this.outcomes
    const batchParent = this.parents
    let kept = 0
    let record = -1
    for (let index = 0; index < count; index++) {
      if (batchParent[index] !== record) this.#tellApart(record = batchParent[index] as number)
      const nextLo = lo[index] as number
      const nextHi = hi[index] as number
      const slot = (nextLo & (RECENT - 1)) << 1
      const keptLo = nextLo ^ this.#class
      const keptHi = nextHi ^ this.#depth
      if (recent[slot] === keptLo && recent[slot + 1] === keptHi) continue
      recent[slot] = keptLo
      recent[slot + 1] = keptHi
      lo[kept] = nextLo
      hi[kept] = nextHi
      batchInstance[kept] = batchInstance[index] as number
      batchOutcome[kept] = batchOutcome[index] as number
      batchParent[kept++] = batchParent[index] as number
    }
    this.count = kept
  }

  /** The vector of a successor in the batch; overwritten by the next call. */
  vector(index: number): Int32Array {
    const { current, stride } = this.#frontier
    const at = (this.parents[index] as number) * stride + HEADER
    if (this.#scratch.length !== this.#layout.stride) this.#scratch = new Int32Array(this.#layout.stride)
    const scratch = this.#scratch
    for (let word = 0; word < scratch.length; word++) scratch[word] = current.words[at + word] as number
    this.#transitions.apply(this.outcomes[index] as number, scratch, 0)
    return scratch
  }

  #revalidate(): void {
    const { states } = this.#questions
    this.#table.revalidate()
    this.#rebuildAt = states + Math.min(STABLE_MOST, Math.max(STABLE_LEAST, states >> 2))
    this.#makeRoom()
  }

  /** The batch has room for all successors of one state beyond the number at which it is looked up. */
  #makeRoom(): void {
    const room = this.#batch + this.#transitions.instances.length
    for (const name of ["lo", "hi", "found", "instances", "outcomes", "parents"] as const) {
      this[name] = this.#layout.memory.grown(this[name], room)
    }
  }
}
