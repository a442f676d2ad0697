/**
 * Extends a step so that it also removes the messages that are dead after it. The removals are added to the step's
 * writes, which gives a new outcome.
 *
 * A step changes the local state of at most one process. So it suffices to examine that process's incoming and outgoing
 * messages, and the message fields that the step writes.
 *
 * Every result is cached in a table. The kernel (`kernel/assembly/removal.ts`) makes the same look-ups in these tables,
 * in the same order.
 *
 * In the tables, the key `keyBase[field] + number` stands for a field with a certain value. A key is never reused for
 * another field or value.
 *
 * @module
 */
import { ChildTable } from "../../../../src/model/values/child-table.ts"
import {
  ALL_LIVE,
  FOOTPRINT_END,
  FOOTPRINT_HEADER,
  FOOTPRINT_PROCESS,
  LOCALS_ROOT,
  MESSAGE_WRITE,
  MESSAGE_WRITE_FIELD,
  MESSAGE_WRITE_FROM,
  MESSAGE_WRITE_NUMBER,
  MESSAGE_WRITE_TO,
} from "../../abi.ts"
import type { Address, Heap } from "../../heap.ts"
import type { Layout } from "../../state/layout.ts"
import { after, Writes } from "../../step/outcomes.ts"
import type { Transitions } from "../../step/transitions.ts"
import { REMOVAL_BUDGET } from "../../thresholds.ts"
import { Footprints } from "./footprints.ts"
import type { LocalGraphs } from "./local-graphs.ts"
import type { MessageIndex } from "./message-index.ts"
import { MessageMasks } from "./message-masks.ts"

const isNever = (): boolean => false

/** Removes dead messages from one successor at a time. Call `load`, `step`, `remove` and `outcome`, in this order. */
export class MessageRemoval {
  /** XOR this into the low 32 bits of the successor's fingerprint to account for the removed messages. */
  lo = 0
  /** XOR this into the high 32 bits of the successor's fingerprint to account for the removed messages. */
  hi = 0
  /**
   * Counts the entries added to the look-up tables so far. An entry is added for each new step of a process, and for
   * each new combination of a message field's value with local states. A successor that adds an entry is *novel*.
   */
  novelty = 0

  readonly #transitions: Transitions
  readonly #layout: Layout
  readonly #index: MessageIndex
  readonly #graphs: LocalGraphs
  readonly #footprints: Footprints
  readonly #messageFields: MessageMasks
  /** This table and the next four are shared with the kernel. `Removal` in `abi.ts` describes each of them. */
  readonly #ids: ChildTable
  readonly #edges: ChildTable
  readonly #received: ChildTable
  readonly #cleaned: ChildTable
  readonly #extended: ChildTable
  /** The most recently allocated ID. Inner nodes of `#ids` and entries of `#received` take their IDs from here. */
  #node = Math.max(LOCALS_ROOT, ALL_LIVE)
  /** How many table entries had been added (`novelty`) when `#clear` last emptied the tables. */
  #clearedAt = 0
  readonly #writes = new Writes()
  /** The array that holds the loaded state, starting at `#base`. */
  #words: Int32Array = new Int32Array(0)
  #base = 0
  /** The ID of each process's local state in the loaded state. */
  readonly #locals: Int32Array
  /** The outcome that was last passed to {@link step}. */
  #outcome = 0
  /** The ID of the local state that this step leads to, or -1 if the step changes no local state. */
  #next = -1
  /** The removals, as pairs of a field and its new contents. Only the first `#removed` items are valid. */
  readonly #removals: Array<number> = []
  #removed = 0
  /** The kernel's scratch space for local states and removals. */
  #scratch: Int32Array<ArrayBuffer>

  constructor(transitions: Transitions, index: MessageIndex, graphs: LocalGraphs) {
    const { memory } = this.#layout = transitions.layout
    this.#transitions = transitions
    this.#index = index
    this.#graphs = graphs
    this.#footprints = new Footprints(transitions, index, graphs.fields)
    this.#messageFields = new MessageMasks(this.#layout, index, graphs.fields.length)
    this.#ids = new ChildTable(memory)
    this.#edges = new ChildTable(memory)
    this.#received = new ChildTable(memory)
    this.#cleaned = new ChildTable(memory)
    this.#extended = new ChildTable(memory)
    this.#locals = new Int32Array(graphs.fields.length)
    this.#scratch = memory.words(0)
  }

  /** Forgets which messages were dead, for a new round. */
  startRound(): void {
    this.#graphs.startRound()
    this.#clear()
  }

  /**
   * Clears the per-round tables if they have grown too large. They refill with the same entries, because the local
   * graphs still remember which messages are dead in this round.
   */
  trim(): void {
    if (this.novelty - this.#clearedAt > REMOVAL_BUDGET) this.#clear()
  }

  /** Loads the state at `words[base]`. It stays loaded only until the next `Layout.settle`, which may move fields. */
  load(words: Int32Array, base: number): void {
    const layout = this.#layout
    this.#words = words
    this.#base = base
    for (let process = 0; process < this.#locals.length; process++) {
      const fields = this.#graphs.fields[process]
      let node = LOCALS_ROOT
      for (let at = 0; at < fields.length; at++) {
        const key = layout.keyBase[fields[at]] + layout.get(words, base, fields[at])
        node = this.#ids.get(node, key) || this.#addId(node, key, process, at)
      }
      this.#locals[process] = node - 1
    }
  }

  /** Records a step from the loaded state in the local graphs, and returns whether it changes a local state. */
  step(outcome: number): boolean {
    const footprint = this.#footprints.of(outcome)
    const process = this.#footprints.pool[footprint + FOOTPRINT_PROCESS]
    this.#outcome = outcome
    this.#next = -1
    if (process < 0) return false
    const before = this.#locals[process]
    const next = (this.#edges.get(outcome, before) || this.#addEdge(outcome, before)) - 1
    if (next !== before) this.#next = next
    return next !== before
  }

  /** Finds the messages that are dead after the recorded step, and returns whether there are any. */
  remove(): boolean {
    const footprint = this.#footprints.of(this.#outcome)
    const { pool } = this.#footprints
    const process = pool[footprint + FOOTPRINT_PROCESS]
    const first = footprint + FOOTPRINT_HEADER
    const end = pool[footprint + FOOTPRINT_END]
    const before = this.#next < 0 ? -1 : this.#locals[process]
    this.lo = this.hi = this.#removed = 0
    if (before >= 0) {
      this.#locals[process] = this.#next
      this.#cleanOwn(process, first, end)
    }
    for (let at = first; at < end; at += MESSAGE_WRITE) {
      const field = pool[at + MESSAGE_WRITE_FIELD]
      const number = after(this.#layout.get(this.#words, this.#base, field), pool[at + MESSAGE_WRITE_NUMBER])
      if (number !== 0) this.#clean(field, number, pool[at + MESSAGE_WRITE_FROM], pool[at + MESSAGE_WRITE_TO])
    }
    if (before >= 0) this.#locals[process] = before
    return this.#removed > 0
  }

  /** Returns the outcome (interned list of writes) that combines the step's own writes with the removals. */
  outcome(): number {
    let outcome = this.#outcome
    for (let at = 0; at < this.#removed; at += 2) {
      const field = this.#removals[at]
      const number = this.#removals[at + 1]
      const key = this.#layout.keyBase[field] + number
      outcome = this.#extended.get(outcome, key) || this.#extend(outcome, key, field, number)
    }
    return outcome
  }

  /** Extends the outcome of a step from the state `words` in one call, for a replay. */
  reduced(outcome: number, words: Int32Array): number {
    this.load(words, 0)
    this.step(outcome)
    return this.remove() ? this.outcome() : outcome
  }

  /**
   * Writes a struct that describes the removal's look-up tables into the kernel's heap, and returns its address. The
   * struct is valid until the next `Layout.settle`, or until one of the arrays is reallocated.
   */
  marshal(heap: Heap): Address {
    const { fields } = this.#graphs
    const { fieldCount, memory } = this.#layout
    this.#scratch = memory.grown(this.#scratch, fields.length + fieldCount)
    const scratch = (this.#scratch = heap.adopt(this.#scratch)).byteOffset
    const children = (table: ChildTable) => heap.struct("Children", table.moveTo(heap))
    return heap.struct("Removal", {
      processes: heap.once(fields, () => heap.list(fields.map((own) => heap.list(own)))),
      footprints: this.#footprints.marshal(heap),
      messageFields: this.#messageFields.marshal(heap),
      ids: children(this.#ids),
      edges: children(this.#edges),
      received: children(this.#received),
      cleaned: children(this.#cleaned),
      extended: children(this.#extended),
      locals: scratch,
      removals: scratch + 4 * fields.length,
      maxRemovals: this.#scratch.length - fields.length,
    })
  }

  #clear(): void {
    for (const table of [this.#edges, this.#received, this.#cleaned]) table.keep(isNever)
    this.#clearedAt = this.novelty
  }

  /**
   * Removes a process's dead incoming and outgoing messages. It skips the fields that the step writes, which the caller
   * handles. `first` and `end` delimit those writes in the footprint pool.
   */
  #cleanOwn(process: number, first: number, end: number): void {
    this.#messageFields.update()
    const { ends, fields, masks } = this.#messageFields
    const { pool } = this.#footprints
    const layout = this.#layout
    const { stride } = layout
    for (let word = 0; word < stride; word++) {
      for (let bits = this.#words[this.#base + word] & masks[process * stride + word]; bits !== 0;) {
        const field = fields[(word << 5) + 31 - Math.clz32(bits)]
        bits &= ~(layout.mask[field] << layout.shift[field])
        let written = first
        while (written < end && pool[written + MESSAGE_WRITE_FIELD] !== field) written += MESSAGE_WRITE
        if (written < end) continue
        this.#clean(field, layout.get(this.#words, this.#base, field), ends[2 * field], ends[2 * field + 1])
      }
    }
  }

  /**
   * Removes the dead messages from one field. `number` is the value ID or count that the field holds after the step.
   */
  #clean(field: number, number: number, from: number, to: number): void {
    const key = this.#layout.keyBase[field] + number
    const receiver = this.#locals[to]
    const entry = this.#received.get(receiver + 1, key) || this.#addReceived(field, number, receiver)
    if (entry === ALL_LIVE) return
    const cleaned = (this.#cleaned.get(entry, this.#locals[from]) || this.#addCleaned(entry, field, number)) - 1
    if (cleaned === number) return
    this.#removals[this.#removed++] = field
    this.#removals[this.#removed++] = cleaned
    const { keyBase, keyHi, keyLo } = this.#layout
    const keys = keyBase[field]
    this.lo ^= keyLo[keys + number] ^ keyLo[keys + cleaned]
    this.hi ^= keyHi[keys + number] ^ keyHi[keys + cleaned]
  }

  #addId(node: number, key: number, process: number, position: number): number {
    const fields = this.#graphs.fields[process]
    const numbers = fields.map((field) => this.#layout.get(this.#words, this.#base, field))
    const child = position < fields.length - 1 ? ++this.#node : this.#graphs.local(process, numbers).id + 1
    this.#ids.set(node, key, child)
    return child
  }

  #addEdge(outcome: number, from: number): number {
    const before = this.#graphs.locals[from]
    const fields = this.#graphs.fields[before.process]
    const writes = this.#transitions.outcomes[outcome]
    const numbers = [...before.numbers]
    for (let at = 0; at < writes.length; at += 2) {
      const position = fields.indexOf(writes[at])
      if (position >= 0) numbers[position] = writes[at + 1]!
    }
    const next = this.#graphs.local(before.process, numbers)
    this.#graphs.addEdge(before, next)
    this.novelty++
    this.#edges.set(outcome, from, next.id + 1)
    return next.id + 1
  }

  #addReceived(field: number, number: number, receiver: number): number {
    const local = this.#graphs.locals[receiver]
    const { messages } = this.#index.contents(this.#index.messageField(field)!, number)
    const entry = messages.every((message) => this.#graphs.isLive(message, local)) ? ALL_LIVE : ++this.#node
    this.novelty++
    this.#received.set(receiver + 1, this.#layout.keyBase[field] + number, entry)
    return entry
  }

  #addCleaned(entry: number, field: number, number: number): number {
    const messageField = this.#index.messageField(field)!
    const { messages } = this.#index.contents(messageField, number)
    const receiver = this.#graphs.locals[this.#locals[messageField.to]]
    const sender = this.#graphs.locals[this.#locals[messageField.from]]
    let cleaned = number
    for (let at = messages.length - 1; at >= 0; at--) {
      if (this.#graphs.isDead(messages[at], receiver, sender)) cleaned = this.#index.without(messageField, cleaned, at)
    }
    this.novelty++
    this.#cleaned.set(entry, sender.id, cleaned + 1)
    return cleaned + 1
  }

  #extend(outcome: number, key: number, field: number, number: number): number {
    const writes = this.#writes.clear()
    const own = this.#transitions.outcomes[outcome]
    for (let at = 0; at < own.length; at += 2) writes.set(own[at], own[at + 1])
    writes.set(field, number)
    const extended = this.#transitions.outcomeOf(writes, this.#transitions.faults[outcome])
    this.#extended.set(outcome, key, extended)
    return extended
  }
}
