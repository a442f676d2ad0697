/**
 * Prunes the causal search with a relaxation: one replica that can apply the other processes' updates at any time. A
 * result that is impossible even then is impossible in every execution.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { NONE, type Recorded, type Transitions } from "../../../../src/history/transitions.ts"

/** The position of a replica: its process's progress, the updates of others that it may still apply, and its state. */
export interface ReplicaPosition {
  readonly own: number
  /** For each process, the first entry that the replica may still apply. */
  readonly from: ReadonlyArray<number>
  readonly state: number
}

/** The number of upcoming operations that are checked for results that have become unreachable. */
const LOOKAHEAD = 16

/** The replica of one process, in isolation. */
export class IsolatedReplica {
  readonly #transitions: Transitions
  readonly #process: number
  readonly #threads: ReadonlyArray<ReadonlyArray<Entry>>
  /** The number of the process's entries up to and including its last completed one. */
  readonly #completed: number
  /** The memo table: whether the remaining results can be explained from a position. */
  readonly #memo = new Map<string, boolean>()
  readonly #overwritingFor = new Map<number, ReadonlyArray<{ readonly process: number; readonly index: number }>>()

  constructor(transitions: Transitions, threads: ReadonlyArray<ReadonlyArray<Entry>>, process: number) {
    this.#transitions = transitions
    this.#threads = threads
    this.#process = process
    this.#completed = 1 + (threads[process]?.findLastIndex(({ answer }) => answer !== undefined) ?? -1)
  }

  /**
   * Whether all remaining results can be explained. The caller may stop after any step.
   *
   * @returns after each step, the bytes that it added to the memo table.
   */
  *canFinish(from: ReplicaPosition): Generator<number, boolean> {
    const path: Array<{ readonly key: string; readonly next: Iterator<ReplicaPosition> }> = []
    const memoise = (key: string, can: boolean): number => {
      this.#memo.set(key, can)
      return 2 * key.length + 64
    }
    for (let at: ReplicaPosition | undefined = from;;) {
      if (at === undefined) {
        const last = path.at(-1)
        if (last === undefined) return false
        const { done, value } = last.next.next()
        at = value
        if (done !== true) continue
        path.pop()
        yield memoise(last.key, false)
      } else {
        const key = [at.own, at.state, at.from].join()
        const known = at.own >= this.#completed || this.#memo.get(key)
        if (known === true) {
          for (const { key } of path) yield memoise(key, true)
          return true
        }
        if (known === undefined) path.push({ key, next: this.#isDeadEnd(at) ? [].values() : this.#next(at) })
        at = undefined
        yield 0
      }
    }
  }

  *#next({ from, own, state }: ReplicaPosition): Generator<ReplicaPosition> {
    const entry = this.#threads[this.#process]?.[own]
    const answered = this.#transitions.successors(state, entry)
    for (const state of answered) yield { from, own: own + 1, state }
    // A matching query is taken greedily, because nothing depends on it.
    if (answered.length > 0 && this.#isQuery(entry)) return
    if (entry.answer === undefined) yield { from, own: own + 1, state }
    for (const [process, thread] of this.#threads.entries()) {
      if (process === this.#process) continue
      for (let at = from[process]; at < thread.length; at++) {
        const change = thread[at]
        if (this.#isQuery(change)) continue
        const later = from.with(process, at + 1)
        for (const after of this.#transitions.successors(state, { operation: change.operation, answer: undefined })) {
          yield { from: later, own, state: after }
        }
        // Only an indeterminate update may be skipped.
        if (change.answer !== undefined) break
      }
    }
  }

  /** Whether an upcoming result is unreachable from this state, and no remaining overwrite can make it reachable. */
  #isDeadEnd({ from, own, state }: ReplicaPosition): boolean {
    const next = this.#threads[this.#process]?.slice(own, own + LOOKAHEAD) ?? []
    return next.some((entry, at) =>
      entry.answer !== undefined && this.#transitions.isTooLate(state, this.#transitions.cachedKindOf(entry)) &&
      !this.#overwriting(entry).some(({ index, process }) =>
        process === this.#process ? own <= index && index < own + at : from[process] <= index
      )
    )
  }

  /** The overwriting updates after which an entry's result is reachable, whatever the previous state. */
  #overwriting(entry: Entry): ReadonlyArray<{ readonly process: number; readonly index: number }> {
    const transitions = this.#transitions
    const kind = transitions.cachedKindOf(entry)
    return this.#overwritingFor.getOrInsertComputed(
      kind,
      () =>
        this.#threads.flatMap((thread, process) =>
          thread.flatMap((change, index) => {
            const other = transitions.cachedKindOf(change)
            if (!transitions.overwrites(other)) return []
            const overwritten = transitions.after(transitions.initial, other, 0)
            return overwritten === NONE || transitions.isTooLate(overwritten, kind) ? [] : [{ process, index }]
          })
        ),
    )
  }

  #isQuery(recorded: Recorded): boolean {
    return this.#transitions.isQuery(this.#transitions.cachedKindOf(recorded))
  }
}
