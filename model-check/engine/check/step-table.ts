/**
 * Step tables: a cache of the steps that are known to satisfy all step predicates.
 *
 * The result of a predicate that reads some fields, before or after a step, is a function of their previous values and
 * of the step's writes to them. So each distinct set of writes to these fields has a table indexed by their previous
 * values. A step that writes none of them is looked up too, because a predicate may still be false for it.
 *
 * @module
 */
import type { Questions } from "../ask/question.ts"
import type { Address, Heap, KnownByOutcome } from "../heap.ts"
import { bitsOf, type Gather, gatherer, runsOf } from "../step/gather.ts"
import { ByOutcome, type Written } from "../step/outcomes.ts"
import type { Transitions } from "../step/transitions.ts"
import { STEP_BITS } from "../thresholds.ts"
import type { Predicate } from "./predicates.ts"

/** What one look-up of one outcome takes, in bytes. */
const LOOK_UP = 500

/** A table, with 1 where a step is known to satisfy the predicates. */
interface Table {
  cells: Uint8Array<ArrayBuffer>
}

/** Fields that some predicates read, few enough for tables. */
interface Group {
  readonly fields: Set<number>
  /** Per selection of writes. */
  readonly tables: Map<string, Table>
}

/** What is to be looked up about the steps of one outcome. */
interface OutcomeSteps {
  /** Per group. */
  readonly tables: ReadonlyArray<Table>
  /** Whether it writes what a predicate that reads too much for a table depends on. */
  readonly touches: boolean
}

/** What is known of the steps of one model. */
export class StepTable implements KnownByOutcome {
  /** Grows whenever the tables are made anew. */
  version = 0
  /** The bytes that the tables take. */
  #bytes = 0
  readonly #questions: Questions
  readonly #outcomes: ReadonlyArray<Written>
  /** What the tables were made for. */
  #predicates: ReadonlyArray<Predicate> = []
  #count = -1
  /** Their trees, and whether one of these has changed shape since. */
  #trees = new Set<number>()
  #isReshaped = false
  #moves = -1
  #isSettled = false
  #groups: Array<Group> = []
  /** Finds the places in the tables of all groups: they are those of the state that the step leaves. */
  #gather: Gather = gatherer([])
  #places = new Int32Array(0)
  /** The state whose places these are. */
  #gathered = -1
  /** The fields of predicates that read too much for a table; absent if there are no such predicates. */
  #wide: Set<number> | undefined
  /** Whether there is a predicate of which nobody knows what it reads: then nothing is known of any step. */
  #direct = false
  readonly #ofOutcome = new ByOutcome<OutcomeSteps>()
  /** The last state known to be one that steps may leave where they write no field that is read by a wide predicate. */
  #left = -1

  constructor({ outcomes, questions }: Pick<Transitions, "outcomes" | "questions">) {
    this.#outcomes = outcomes
    this.#questions = questions
    questions.trees.onReshape((tree) => {
      if (this.#trees.has(tree)) this.#isReshaped = true
    })
  }

  /**
   * Whether it is known that the step which an outcome makes from the state at `words[base]` satisfies the predicates.
   *
   * @param state - the number of that state.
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
    if (touches || (this.#wide !== undefined && state !== this.#left)) return false
    const places = this.#places
    if (state !== this.#gathered) {
      this.#gather(words, base, places)
      this.#gathered = state
    }
    for (let group = 0; group < tables.length; group++) {
      if ((tables[group] as Table).cells[places[group] as number] === 0) return false
    }
    return true
  }

  /** Learns that the step about which {@link knows} has just been asked satisfies the predicates. */
  learn(predicates: ReadonlyArray<Predicate>, outcome: number, words: Int32Array, base: number, state: number): void {
    // They may have turned out to read more than the tables are about, or their fields may have moved.
    if (this.#isStale(predicates) || this.#direct) return
    const { tables, touches } = this.#ofOutcome.get(outcome) as OutcomeSteps
    this.#gather(words, base, this.#places)
    this.#gathered = state
    tables.forEach((table, group) => {
      table.cells[this.#places[group] as number] = 1
    })
    if (!touches) this.#left = state
  }

  /** Whether the tables are about all that these predicates read. Only then is there an image. */
  covers(predicates: ReadonlyArray<Predicate>): boolean {
    if (this.#isStale(predicates)) this.#index(predicates)
    return !this.#direct && this.#wide === undefined
  }

  /** As the kernel sees it. */
  image(heap: Heap): Address {
    const groups = this.#groups.map(({ fields }) => heap.list(runsOf(this.#questions.layout, fields)))
    return heap.struct("StepTable", { groups: heap.list(groups), places: heap.room(groups.length) })
  }

  /** Where the kernel finds the tables of an outcome. */
  imageOf(heap: Heap, outcome: number): Address {
    const { tables } = this.#ofOutcome.get(outcome) ?? this.#find(outcome)
    return heap.copy(tables.map((table) => (table.cells = heap.house(table.cells)).byteOffset))
  }

  /** States are numbered anew from now on. */
  forget(): void {
    this.#left = this.#gathered = -1
  }

  #isStale(predicates: ReadonlyArray<Predicate>): boolean {
    const { layout } = this.#questions
    // What had no place then has one now, and may be in a table.
    const isLater = !this.#isSettled && layout.isSettled
    return isLater || this.#isReshaped || this.#moves !== layout.moves || this.#predicates !== predicates ||
      this.#count !== predicates.length
  }

  #index(predicates: ReadonlyArray<Predicate>): void {
    const { layout, trees } = this.#questions
    this.version++
    this.#trees = new Set(predicates.map(({ question }) => question.tree))
    this.#isReshaped = false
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
    this.#left = -1
    for (const { question: { direct, tree } } of predicates) {
      const fields = new Set([...trees.reads(tree)].map((read) => read >> 1))
      if (direct) this.#direct = true
      else if (bitsOf(layout, fields) > STEP_BITS) {
        this.#wide ??= new Set()
        for (const field of fields) this.#wide.add(field)
      } else {
        // Neighbours differ in a parameter, and often share fields.
        const last = this.#groups.at(-1)
        if (last === undefined || bitsOf(layout, last.fields.union(fields)) > STEP_BITS) {
          this.#groups.push({ fields, tables: new Map() })
        } else for (const field of fields) last.fields.add(field)
      }
    }
    this.#gather = gatherer(this.#groups.map(({ fields }) => runsOf(layout, fields)))
    this.#places = new Int32Array(this.#groups.length)
    this.#gathered = -1
  }

  #find(outcome: number): OutcomeSteps {
    const writes = this.#outcomes[outcome] as Written
    const { layout } = this.#questions
    this.#takes(LOOK_UP * this.#groups.length)
    let touches = false
    for (let at = 0; at < writes.length; at += 2) touches ||= this.#wide?.has(writes[at] as number) ?? false
    const tables = this.#groups.map(({ fields, tables }) => {
      const selection: Array<number> = []
      for (let at = 0; at < writes.length; at += 2) {
        if (fields.has(writes[at] as number)) selection.push(writes[at] as number, writes[at + 1] as number)
      }
      const name = selection.join()
      const known = tables.get(name)
      if (known !== undefined) return known
      const size = 2 ** bitsOf(layout, fields)
      this.#takes(size)
      const table = { cells: new Uint8Array(size) }
      tables.set(name, table)
      return table
    })
    return this.#ofOutcome.set(outcome, { tables, touches })
  }

  #takes(bytes: number): void {
    this.#questions.layout.memory.take(bytes)
    this.#bytes += bytes
  }
}
