/**
 * Refutes sequential or causal consistency by the results of one process, for an object with few states.
 *
 * It carries the set of possible states through the process's operations on a partition. Before each, the updates of the
 * other processes may take effect in any order, and any number of times. If no state is left, nothing that they did can
 * explain those results.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { GuardedObject } from "../../../../src/history/guarded-object.ts"
import { NONE, Transitions } from "../../../../src/history/transitions.ts"
import { concatenated } from "../../../../src/model/values/lookup.ts"
import type { Threads } from "../consistency.ts"
import type { ZoneVerdict } from "./zones.ts"

/** The transitions that the closure of one set of states may take. The check gives up at the first that needs more. */
const MAX_CLOSURE = 4_000
/** The transitions that all closures together may take. A short history gets few, since tests check thousands. */
const workFor = (entries: number): number => Math.min(128 * entries, 50_000 + 16 * entries)
/** The longest run of results that is tried as an explanation, before all that precede the conflict. */
const MAX_EXPLAINED = 64

type States = ReadonlyArray<number>

/** Follows sets of states, within one budget. */
class Sessions {
  readonly transitions: Transitions
  #work: number

  constructor(object: GuardedObject, work: number) {
    this.transitions = new Transitions(object)
    this.#work = work
  }

  get isSpent(): boolean {
    return this.#work < 0
  }

  /** The states that these updates can reach. The result is incomplete if the budget is spent. */
  closure(from: States, updates: ReadonlyArray<number>): States {
    const reached = new Set(from)
    for (const state of reached) {
      this.#work = reached.size * updates.length > MAX_CLOSURE ? -1 : this.#work - updates.length - 1
      if (this.isSpent) break
      for (const update of updates) this.#addSuccessors(reached, state, update)
    }
    return [...reached].toSorted((one, other) => one - other)
  }

  /** The index of the first of a process's entries that no state explains, or -1. */
  firstImpossible(from: States, own: ReadonlyArray<Entry>, others: ReadonlyArray<number>): number {
    const known = new Map<string, States>()
    let states = this.closure(from, others)
    for (let at = 0; at < own.length && !this.isSpent; at++) {
      const [kind, before] = [this.transitions.cachedKindOf(own[at]), states]
      states = known.getOrInsertComputed(`${kind} ${before.join()}`, () => {
        const after = new Set(own[at].answer === undefined ? before : [])
        for (const state of before) this.#addSuccessors(after, state, kind)
        return this.closure([...after], others)
      })
      if (states.length === 0) return at
    }
    return -1
  }

  #addSuccessors(states: Set<number>, state: number, kind: number): void {
    for (let alternative = 0;; alternative++) {
      const after = this.transitions.after(state, kind, alternative)
      if (after === NONE) return
      states.add(after)
    }
  }
}

/** Results of one process on one partition that conflict, whatever the other processes did. */
export const impossibleSession = (
  { part, ...ofOnePartition }: GuardedObject,
  { recorded, threads }: Threads,
  hasTime: () => boolean,
): ZoneVerdict | undefined => {
  const entries = concatenated(threads)
  const sessions = new Sessions(ofOnePartition, workFor(entries.length))
  const { transitions } = sessions
  for (const partition of Map.groupBy(entries.keys(), (entry) => part?.(entries[entry].operation)).values()) {
    /** By the kind of an update: the processes that have invoked one. */
    const updates = new Map<number, Set<string>>()
    for (const entry of partition) {
      const { operation } = entries[entry]
      if (ofOnePartition.isQuery?.(operation) === true) continue
      // An effect may depend on the result, as with a lock that issues tokens. A replica applies the update without it.
      for (const one of [entries[entry], { operation, answer: undefined }]) {
        updates.getOrInsertComputed(transitions.kindOf(one), () => new Set()).add(recorded[entry].process)
      }
      if (updates.size > MAX_CLOSURE) return undefined
    }
    for (const [process, own] of Map.groupBy(partition, (entry) => recorded[entry].process)) {
      const others = [
        ...updates.keys().filter((kind) => updates.get(kind)!.size > 1 || !updates.get(kind)!.has(process)),
      ]
      const at = (some: ReadonlyArray<number>) => some.map((entry) => entries[entry])
      const end = sessions.firstImpossible([transitions.initial], at(own), others) + 1
      if (sessions.isSpent || !hasTime()) return undefined
      if (end === 0) continue
      const anywhere = sessions.closure([transitions.initial], [...updates.keys()])
      let start = end - 1
      while (start > 0 && sessions.firstImpossible(anywhere, at(own.slice(start, end)), others) < 0) {
        start = end - start < MAX_EXPLAINED ? start - 1 : 0
      }
      const wrong = own.slice(start, end).filter((entry) => entries[entry].answer !== undefined)
      return wrong.length > MAX_EXPLAINED
        ? { wrong, leads: [own[end - 1]] }
        : { wrong, isComplete: true, among: partition }
    }
  }
  return undefined
}
