/**
 * A fast search for a sequential witness of a store with lagging replicas, for any object.
 *
 * Such a store orders its updates in real time, and only its queries may be stale (Lev-Ari et al., *Composing ordered
 * sequential consistency*, 2017). The search guesses a *point* for each update within its interval, runs the updates in
 * that order, and takes each query as soon as it matches. If an operation has returned without matching, a point near
 * the conflict is drawn again, and the run is repeated from there (compare Moser and Tardos, *A constructive proof of the
 * general Lovász local lemma*, 2010). Conflicts on different partitions are thus repaired independently, whereas
 * backtracking would multiply them.
 *
 * The search may give up, and never refutes a history. Its witness is valid whatever the times were.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { GuardedObject } from "../../../../src/history/guarded-object.ts"
import { NONE, Transitions } from "../../../../src/history/transitions.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"

/** Each operation by which the longest run grows earns this many steps, up to a maximum. */
const CREDIT = 128
const MAX_CREDIT = 1 << 17
/** A thread joins this many operations before its first is invoked, which bounds how stale that one can be. */
const HEAD_START = 1_024
/** The number of past states in which a conflicting result is looked for. */
const PAST_STATES = 256
/** The repairs of one conflict before an update without a result is added or removed. */
const PATIENCE = 16

interface Partition {
  state: number
  /** The updates that have taken effect, in order. */
  readonly updates: Array<Step>
  /** The updates without a result, in invocation order. */
  readonly pending: Array<Step>
}

interface Thread {
  readonly steps: Array<Step>
  /** The index after its last step that has taken effect. */
  next: number
}

interface Step {
  readonly entry: number
  readonly thread: Thread
  /** Its index in its thread. */
  readonly index: number
  readonly partition: Partition
  readonly kind: number
  readonly isQuery: boolean
  readonly invoked: number
  /** For an update without a result, this is a guess too. It is `Infinity` while that update is left out. */
  returned: number
  point: number
  /** The state in which it was last tried, and its successor there. */
  before: number
  after: number
  /** The number of updates up to it in the run, once it has taken effect. */
  updates: number
  /** The greatest point up to it in the run. An update that had to wait is out of order. */
  reached: number
}

const isSkipped = ({ returned }: Step): boolean => returned === Infinity

class Run {
  readonly order: Array<Step> = []
  /** The greatest length that the order has had, and the number of repairs since. */
  longest = 0
  #repairs = 0
  /** The updates in the order. */
  readonly #updates: Array<Step> = []
  readonly #transitions: Transitions
  /** The threads that have not joined, the latest first, each with the length of the run at which it joins. */
  readonly #waiting: Array<readonly [thread: Thread, from: number]>
  readonly #active = new Set<Thread>()
  #seed = 1

  constructor(transitions: Transitions, steps: ReadonlyArray<Step>) {
    this.#transitions = transitions
    const completed = steps.filter((step) => !isSkipped(step))
    const starts = new Map(completed.map(({ thread }, at) => [thread, at - HEAD_START] as const).toReversed())
    this.#waiting = [...starts].toSorted((one, other) => other[1] - one[1])
  }

  /** Takes the matching queries, or else an update, or else repairs a conflict. Returns false if nothing is left. */
  step(): boolean {
    while ((this.#waiting.at(-1)?.[1] ?? Infinity) <= this.order.length) this.#active.add(this.#waiting.pop()![0])
    const heads: Array<Step> = []
    let due: Step | undefined
    for (const thread of this.#active) {
      const head = this.#advance(thread)
      if (head === undefined) this.#active.delete(thread)
      else if (heads.push(head) === 1 || head.returned < due!.returned) due = head
    }
    if (due === undefined) return this.#waiting.length > 0
    // An update runs before its point only if the step that is due may need it.
    const ready = heads.filter(({ invoked, partition, point }) =>
      (partition === due.partition ? invoked : point) <= due.returned
    )
    let first: Step | undefined
    for (const head of ready) if ((first === undefined || head.point < first.point) && this.#matches(head)) first = head
    if (first === undefined) this.#repair(due, ready)
    else this.#take(first)
    return true
  }

  /** Takes the queries of a thread that match, and returns its next step. */
  #advance(thread: Thread): Step | undefined {
    for (let at = thread.next; at < thread.steps.length; at++) {
      const step = thread.steps[at]
      if (isSkipped(step)) continue
      if (!step.isQuery || !this.#matches(step)) return step
      this.#take(step)
    }
    return undefined
  }

  #matches(step: Step): boolean {
    const { state } = step.partition
    if (step.before !== state) step.after = this.#transitions.after(step.before = state, step.kind, 0)
    return step.after !== NONE
  }

  #take(step: Step): void {
    if (!step.isQuery) {
      step.reached = Math.max(this.#updates.at(-1)?.reached ?? -Infinity, step.point)
      this.#updates.push(step)
      step.partition.updates.push(step)
    }
    step.updates = this.#updates.length
    if (this.order.push(step) > this.longest) {
      this.longest++
      this.#repairs = 0
    }
    step.thread.next = step.index + 1
    step.partition.state = step.after
  }

  #undo(): void {
    const { before, index, isQuery, partition, thread } = this.order.pop()!
    for (thread.next = index; thread.next > 0 && isSkipped(thread.steps[thread.next - 1]);) thread.next--
    this.#active.add(thread)
    partition.state = before
    if (isQuery) return
    this.#updates.pop()
    partition.updates.pop()
  }

  /**
   * Changes one of the guesses that may keep a step from matching.
   *
   * @param ready - the steps that could come next by their times. None matches, and the one that is due may wait for another.
   */
  #repair(due: Step, ready: ReadonlyArray<Step>): void {
    const stuck = this.#random() < 0.7 ? due : ready[Math.floor(this.#random() * ready.length)]
    const { kind, partition: { pending, updates }, returned, thread } = stuck
    // A wrong guess of an unknown outcome may show only much later, so the points are tried first.
    if (++this.#repairs > PATIENCE && pending.length > 0 && this.#random() < 0.2) {
      const toggled = this.#nearEnd(pending, partitionPoint(pending.length, (at) => pending[at].invoked <= returned))
      if (toggled === undefined) return
      this.#move(toggled, this.#between(toggled.invoked, returned))
      toggled.returned = isSkipped(toggled) ? returned : Infinity
      return
    }
    const recent = updates.slice(-PAST_STATES)
    const overwriter = recent.findLastIndex(({ before }) => this.#transitions.after(before, kind, 0) !== NONE)
    const choice = overwriter < 0 ? 1 : this.#random()
    if (choice < 0.6) {
      // The step came too late. A query was held up by its predecessor, or by an update that this one waited for.
      const delay = stuck.isQuery ? this.#nearEnd(this.#updates, thread.steps[thread.next - 1]?.updates ?? 0) : stuck
      this.#reorder(delay, recent[overwriter])
    } else {
      // Or the state that it needs ended too soon, or never came about.
      const later = choice < 0.9 ? overwriter : this.#indexBefore(recent.length)
      this.#reorder(recent[later], this.#nearEnd(recent, later))
    }
  }

  /** Moves the points of two updates into this order, if their intervals allow it. */
  #reorder(first: Step | undefined, second: Step | undefined): void {
    if (first === undefined || second === undefined || first.invoked > second.returned) return
    const between = this.#between(Math.max(first.invoked, second.invoked), Math.min(first.returned, second.returned))
    if (first.point >= between) this.#move(first, this.#between(first.invoked, between))
    if (second.point <= between) this.#move(second, this.#between(between, second.returned))
  }

  /** Gives an update a new point, and undoes the run as far as that matters. */
  #move(step: Step, point: number): void {
    while (step.thread.next > step.index || (this.#updates.at(-1)?.reached ?? -Infinity) > point) this.#undo()
    this.#active.add(step.thread)
    step.point = point
  }

  #between(from: number, to: number): number {
    return from + this.#random() * (to - from)
  }

  /** A random smaller index. Each is half as likely as the next. */
  #indexBefore(end: number): number {
    return end + Math.floor(Math.log2(this.#random()))
  }

  #nearEnd(steps: ReadonlyArray<Step>, end: number): Step | undefined {
    return steps[this.#indexBefore(end)]
  }

  /** A fixed seed keeps the search deterministic (Park and Miller, 1988). */
  #random(): number {
    return (this.#seed = this.#seed * 48_271 % 2_147_483_647) / 2_147_483_647
  }
}

/**
 * Looks for an order that respects program order, and explains all results.
 *
 * @param threads - the operations of each process. One without a result takes effect at its place, or never.
 * @param bytes - the memory limit of the states.
 * @returns indices into the concatenated threads, or `undefined`, which proves nothing.
 */
export const orderWithLaggingReads = (
  { part, ...ofOnePartition }: GuardedObject,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  bytes: number,
  hasTime: () => boolean,
): ReadonlyArray<number> | undefined => {
  const transitions = new Transitions(ofOnePartition)
  const partitions = new Map<string | undefined, Partition>()
  const empty = (): Partition => ({ state: transitions.initial, updates: [], pending: [] })
  const steps: Array<Step> = []
  for (const entries of threads) {
    const thread: Thread = { steps: [], next: 0 }
    for (const [index, entry] of entries.entries()) {
      const kind = transitions.kindOf(entry)
      // Only a step without a result may be skipped.
      const returned = entry.answer === undefined ? Infinity : Math.min(entry.returned, Number.MAX_VALUE)
      const step: Step = {
        entry: steps.length,
        thread,
        index,
        partition: partitions.getOrInsertComputed(part?.(entry.operation), empty),
        kind,
        isQuery: transitions.isQuery(kind),
        invoked: entry.invoked,
        returned,
        point: returned,
        before: NONE,
        after: NONE,
        updates: 0,
        reached: -Infinity,
      }
      thread.steps.push(step)
      steps.push(step)
    }
  }
  steps.sort((one, other) => one.invoked - other.invoked || 0)
  for (const step of steps) if (isSkipped(step)) step.partition.pending.push(step)
  const run = new Run(transitions, steps)
  for (let credit = Math.min(MAX_CREDIT, CREDIT * steps.length), longest = 0; run.step(); credit--) {
    if (credit < 0 || transitions.bytes > bytes || (credit % 8 === 0 && !hasTime())) return undefined
    credit = Math.min(MAX_CREDIT, credit + CREDIT * (run.longest - longest))
    longest = run.longest
  }
  return run.order.map(({ entry }) => entry)
}
