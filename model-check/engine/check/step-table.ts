/**
 * Step tables: a cache of the steps that are known to satisfy all step predicates.
 *
 * A step predicate's result depends on two things only: the old values of the fields that it reads, and the step's
 * writes to those fields. So steps that agree on these writes share a table, which is indexed by the old values.
 *
 * A step that writes none of those fields is looked up too, because it may still violate a predicate.
 *
 * @module
 */
import type { Address, Heap, OutcomeMarshaller } from "../heap.ts"
import type { CallCache } from "../memo/call-cache.ts"
import { fieldsIn } from "../step/field-set.ts"
import { bitsOf, type Gather, gatherer, runsOf } from "../step/gather.ts"
import { ByOutcome, type Written } from "../step/outcomes.ts"
import type { Transitions } from "../step/transitions.ts"
import { STEP_BITS } from "../thresholds.ts"
import type { Predicate } from "./predicates.ts"

/** The bytes charged to the memory limit for each outcome, per group of predicates. */
const LOOK_UP_BYTES = 500

/** A cache indexed by the source state. An entry is 1 if the step is known to satisfy a group's predicates there. */
interface Table {
  cells: Uint8Array<ArrayBuffer>
}

/**
 * A group of predicates, represented by the fields that they read. These fields have few enough bits to index a table.
 */
interface Group {
  readonly fields: Set<number>
  /** The cached results. Steps share a table if they make the same writes to `fields`. */
  readonly tables: Map<string, Table>
}

/** The tables to consult for the steps that have the same outcome, that is, the same writes. */
interface OutcomeSteps {
  /** The table for each group of predicates. */
  readonly tables: ReadonlyArray<Table>
  /** Whether the outcome writes a field of a *wide* predicate: one that reads too many bits for a look-up table. */
  readonly touches: boolean
}

/** Caches which steps of a model satisfy its step predicates. */
export class StepTable implements OutcomeMarshaller {
  /** Increases whenever the tables are rebuilt. */
  version = 0
  /** The total size of the tables. */
  #bytes = 0
  readonly #calls: CallCache
  readonly #outcomes: ReadonlyArray<Written>
  /** The predicates for which the tables were built. */
  #predicates: ReadonlyArray<Predicate> = []
  #count = -1
  /** The decision trees of `#predicates`. */
  #trees = new Set<number>()
  /** Whether the read set of one of `#trees` has changed since the tables were built. */
  #hasReadSetChanged = false
  #moves = -1
  #isSettled = false
  #groups: Array<Group> = []
  /** Computes each group's table index from the step's source state. */
  #gather: Gather = gatherer([])
  #indices = new Int32Array(0)
  /** The ID of the state for which `#indices` was computed, or -1. */
  #gathered = -1
  /**
   * A predicate is *wide* if it reads too many bits for a table. This set holds the fields that the wide predicates
   * read. Absent if no predicate is wide.
   */
  #wide: Set<number> | undefined
  /** Whether some predicate has no decision tree. Its read set is then unknown, so nothing can be cached. */
  #direct = false
  readonly #ofOutcome = new ByOutcome<OutcomeSteps>()
  /**
   * The ID of the last source state for which the wide predicates (see `#wide`) held on a step that wrote none of their
   * fields. All such steps out of one state give the same results, so the others need no evaluation.
   */
  #wideCheckedState = -1

  constructor({ outcomes, calls }: Pick<Transitions, "outcomes" | "calls">) {
    this.#outcomes = outcomes
    this.#calls = calls
    calls.trees.onReadSetChange((tree) => {
      if (this.#trees.has(tree)) this.#hasReadSetChanged = true
    })
  }

  /**
   * Returns true if a step is already known to satisfy the predicates. The step applies `outcome` to the state at
   * `words[base]`.
   *
   * @param state - the ID of that state.
   */
  knows(
    predicates: ReadonlyArray<Predicate>,
    outcome: number,
    words: Int32Array,
    base: number,
    state: number,
  ): boolean {
    if (this.#isStale(predicates)) this.#index(predicates)
    if (this.#direct) return false
    const { tables, touches } = this.#ofOutcome.get(outcome) ?? this.#find(outcome)
    if (touches || (this.#wide !== undefined && state !== this.#wideCheckedState)) return false
    const cellIndices = this.#indices
    if (state !== this.#gathered) {
      this.#gather(words, base, cellIndices)
      this.#gathered = state
    }
    for (let group = 0; group < tables.length; group++) {
      if (tables[group].cells[cellIndices[group]] === 0) return false
    }
    return true
  }

  /** Records that the step just passed to {@link knows} satisfies the predicates. */
  learn(predicates: ReadonlyArray<Predicate>, outcome: number, words: Int32Array, base: number, state: number): void {
    // Skip stale tables: evaluating the predicates may have extended their read sets or moved their fields.
    if (this.#isStale(predicates) || this.#direct) return
    const { tables, touches } = this.#ofOutcome.get(outcome) as OutcomeSteps
    this.#gather(words, base, this.#indices)
    this.#gathered = state
    tables.forEach((table, group) => {
      table.cells[this.#indices[group]] = 1
    })
    if (!touches) this.#wideCheckedState = state
  }

  /** Whether every predicate is covered by the tables. The kernel can check steps only if that is so. */
  covers(predicates: ReadonlyArray<Predicate>): boolean {
    if (this.#isStale(predicates)) this.#index(predicates)
    return !this.#direct && this.#wide === undefined
  }

  /** Writes the bit ranges that index each group's tables to the kernel's heap, and returns the struct's address. */
  marshal(heap: Heap): Address {
    const groups = this.#groups.map(({ fields }) => heap.list(runsOf(this.#calls.layout, fields)))
    return heap.struct("StepTable", { groups: heap.list(groups), cellIndices: heap.allocate(groups.length) })
  }

  /** Moves an outcome's tables to the kernel's heap. Returns a pointer to an array with the address of each table. */
  marshalOutcome(heap: Heap, outcome: number): Address {
    const { tables } = this.#ofOutcome.get(outcome) ?? this.#find(outcome)
    return heap.copy(tables.map((table) => (table.cells = heap.adopt(table.cells)).byteOffset))
  }

  /** Forgets the cached state IDs. Call it when the search starts to reuse IDs for other states. */
  forget(): void {
    this.#wideCheckedState = this.#gathered = -1
  }

  #isStale(predicates: ReadonlyArray<Predicate>): boolean {
    const { layout } = this.#calls
    // Treat the tables as stale if they were built before a pending `layout.settle()` that has now run. New fields get
    // their bits in the state vector only in that call, so such tables do not cover them.
    const hasSettled = !this.#isSettled && layout.isSettled
    return hasSettled || this.#hasReadSetChanged || this.#moves !== layout.moves || this.#predicates !== predicates ||
      this.#count !== predicates.length
  }

  #index(predicates: ReadonlyArray<Predicate>): void {
    const { layout, trees } = this.#calls
    this.version++
    this.#trees = new Set(predicates.map(({ call }) => call.tree))
    this.#hasReadSetChanged = false
    this.#moves = layout.moves
    this.#isSettled = layout.isSettled
    this.#predicates = predicates
    this.#count = predicates.length
    layout.memory.give(this.#bytes)
    this.#bytes = 0
    this.#groups = []
    this.#wide = undefined
    this.#direct = false
    this.#ofOutcome.clear()
    this.#wideCheckedState = -1
    for (const { call: { direct, tree } } of predicates) {
      const fields = fieldsIn(trees.reads(tree))
      if (direct) this.#direct = true
      else if (bitsOf(layout, fields) > STEP_BITS) {
        this.#wide ??= new Set()
        for (const field of fields) this.#wide.add(field)
      } else {
        // Try to join only the last group. Consecutive predicates typically differ in one argument, and share fields.
        const last = this.#groups.at(-1)
        if (last === undefined || bitsOf(layout, last.fields.union(fields)) > STEP_BITS) {
          this.#groups.push({ fields, tables: new Map() })
        } else for (const field of fields) last.fields.add(field)
      }
    }
    this.#gather = gatherer(this.#groups.map(({ fields }) => runsOf(layout, fields)))
    this.#indices = new Int32Array(this.#groups.length)
    this.#gathered = -1
  }

  #find(outcome: number): OutcomeSteps {
    const writes = this.#outcomes[outcome]
    const { layout } = this.#calls
    this.#reserve(LOOK_UP_BYTES * this.#groups.length)
    let touches = false
    for (let at = 0; at < writes.length; at += 2) touches ||= this.#wide?.has(writes[at]) ?? false
    const tables = this.#groups.map(({ fields, tables }) => {
      const selection: Array<number> = []
      for (let at = 0; at < writes.length; at += 2) {
        if (fields.has(writes[at])) selection.push(writes[at], writes[at + 1])
      }
      const name = selection.join()
      const known = tables.get(name)
      if (known !== undefined) return known
      const size = 2 ** bitsOf(layout, fields)
      this.#reserve(size)
      const table = { cells: new Uint8Array(size) }
      tables.set(name, table)
      return table
    })
    return this.#ofOutcome.set(outcome, { tables, touches })
  }

  #reserve(bytes: number): void {
    this.#calls.layout.memory.take(bytes)
    this.#bytes += bytes
  }
}
