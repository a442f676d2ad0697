/**
 * Finds the dead ends of a search for a witness early: remaining results that can no longer occur. It relies on the
 * object's `isTooLate` and `overwrites`, or on the lost values of a built-in register.
 *
 * @module
 */
import { partitionPoint } from "../model/values/lookup.ts"
import type { EntryTable } from "./entry-table.ts"
import { LostValues } from "./lost-values.ts"
import { RegisterTransitions } from "./register-transitions.ts"
import type { RemainingEntries } from "./remaining-entries.ts"
import { NONE, type Transitions } from "./transitions.ts"

/** The number of entries on each side of an update whose results are checked immediately after it. */
const NEARBY = 64

/** The tests for *infeasible* entries, whose results require a blind write that no remaining entry can provide. */
export class LookAhead {
  /** Only a register has them, and only until the search stops pruning. */
  lostValues: LostValues | undefined
  readonly #transitions: Transitions | RegisterTransitions
  readonly #table: EntryTable
  readonly #remaining: RemainingEntries
  readonly #parts: ReadonlyArray<unknown> | undefined
  /** If partitions are given: the entries of each, in invocation order. */
  readonly #members: ReadonlyMap<unknown, ReadonlyArray<number>> | undefined
  /** The blind writes in invocation order, by partition if partitions are given. */
  readonly #blindWrites: ReadonlyMap<unknown, ReadonlyArray<number>>
  /** By blind write: the latest response among it and the earlier ones in its list. */
  readonly #overwrittenBy = new Map<number, number>()
  /** By rank: the first query of that rank or higher, or -1. Only an object that looks far ahead has it. */
  readonly #nextQuery: Int32Array | undefined
  /** By kind: where in `#blindWrites` the last write was found that made its result possible. The next scan starts there. */
  readonly #scanStart = new Map<number, number>()

  constructor(
    transitions: Transitions | RegisterTransitions,
    table: EntryTable,
    remaining: RemainingEntries,
    parts: ReadonlyArray<unknown> | undefined,
  ) {
    const { byInvocation, byReturn, kind, returned } = table
    const isRegister = transitions instanceof RegisterTransitions
    this.#transitions = transitions
    this.#table = table
    this.#remaining = remaining
    this.#parts = parts
    this.#members = parts && Map.groupBy(byInvocation, (entry) => parts[entry])
    this.lostValues = isRegister ? new LostValues(transitions, table) : undefined
    const overwriting = isRegister ? [] : byInvocation.filter((entry) => transitions.overwrites(kind[entry]))
    this.#blindWrites = Map.groupBy(overwriting, (entry) => parts?.[entry])
    for (const writes of this.#blindWrites.values()) {
      let latest = -Infinity
      for (const write of writes) this.#overwrittenBy.set(write, latest = Math.max(latest, returned[write]))
    }
    if (isRegister || !transitions.object.looksFarAhead) return
    const nextQuery = this.#nextQuery = new Int32Array(byReturn.length + 1).fill(-1)
    for (let rank = byReturn.length - 1; rank >= 0; rank--) {
      nextQuery[rank] = transitions.isQuery(kind[byReturn[rank]]) ? byReturn[rank] : nextQuery[rank + 1]
    }
  }

  /** Whether it checks the next query, however far away that is. */
  get looksFar(): boolean {
    return this.#nextQuery !== undefined
  }

  /** Whether it may find an entry that is not ready. */
  get looksPastReady(): boolean {
    return this.#looksAtNext || this.looksFar || this.#members !== undefined
  }

  /** Whether results are checked just before their entries are ready. With blind writes, that would rarely prune. */
  get #looksAtNext(): boolean {
    return this.#blindWrites.size === 0 && this.lostValues === undefined
  }

  /** A ready entry whose result can no longer occur, or -1. It may also look just past them, or at the next query. */
  infeasibleEntry(state: number): number {
    const { earliestObserver, invoked, rank } = this.#table
    const { due, limit, next, sentinel } = this.#remaining
    const looksAtNext = this.#looksAtNext
    const earliest = looksAtNext && !this.#remaining.expires ? this.#table.earliest : earliestObserver
    for (let entry = due; entry !== sentinel; entry = next[entry]) {
      if ((invoked[entry] <= limit || looksAtNext) && this.isInfeasible(entry, state)) return entry
      if (earliest[rank[entry]] > limit) break
    }
    if (this.#nextQuery === undefined) return -1
    let query = this.#nextQuery[rank[due]]
    while (query >= 0 && !this.#remaining.has(query)) query = this.#nextQuery[rank[query] + 1]
    return query >= 0 && this.isInfeasible(query, state) ? query : -1
  }

  /**
   * In a search of several partitions: a nearby entry whose result an update has made impossible, or -1. If that showed only
   * when the entry is due, the search would first try all orders of the other partitions in between.
   */
  invalidatedBy(update: number, state: number): number {
    const own = this.#members!.get(this.#parts![update])!
    const at = own.indexOf(update)
    return own.slice(Math.max(0, at - NEARBY), at + NEARBY)
      .find((entry) => this.#remaining.has(entry) && this.isInfeasible(entry, state)) ?? -1
  }

  isInfeasible(entry: number, state: number): boolean {
    const transitions = this.#transitions
    const { entries, invoked, kind: kindOf, returned } = this.#table
    if (transitions instanceof RegisterTransitions) {
      return this.lostValues?.isStranded(entry, state) === true && entries[entry].answer !== undefined
    }
    const kind = kindOf[entry]
    if (!transitions.isTooLate(state, kind)) return false
    const overwriting = this.#blindWrites.get(this.#parts?.[entry]) ?? []
    // The writes before this range have taken effect, and those after it are too late for the entry.
    const { limit } = this.#remaining
    const from = partitionPoint(overwriting.length, (at) => this.#overwrittenBy.get(overwriting[at])! < limit)
    const to = partitionPoint(overwriting.length, (at) => invoked[overwriting[at]] <= returned[entry])
    // A blind write on the same partition has the same effect in every state, so one memoised transition will do.
    const before = this.#parts === undefined ? state : transitions.initial
    const start = Math.max(from, this.#scanStart.get(kind) ?? 0)
    for (let left = to - from, at = start; left > 0; left--, at++) {
      if (at >= to) at = from
      const change = overwriting[at]
      if (!this.#remaining.has(change)) continue
      const overwritten = transitions.after(before, kindOf[change], 0)
      if (overwritten === NONE || transitions.isTooLate(overwritten, kind)) continue
      this.#scanStart.set(kind, at)
      return false
    }
    return true
  }
}
