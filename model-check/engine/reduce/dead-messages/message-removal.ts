/**
 * Extends the outcome of a step by the removal of the messages that are dead after it.
 *
 * A step changes the local state of at most one process. So only the messages from and to that process, and the
 * carriers that the step writes, are examined.
 *
 * @module
 */
import type { Layout } from "../../state/layout.ts"
import { after, ByOutcome, Writes } from "../../step/outcomes.ts"
import type { Transitions } from "../../step/transitions.ts"
import { CarrierScan } from "./carrier-scan.ts"
import type { LocalGraphs } from "./local-graphs.ts"
import type { Carrier, MessageIndex } from "./message-index.ts"
import { TripleCache } from "./triple-cache.ts"

/** The bytes of a {@link Footprint}. */
const FOOTPRINT = 300

/** The writes of an outcome to local states and carriers. */
interface Footprint {
  /** The process whose local state it writes, or -1; and per field of that, the number written, or -1. */
  readonly process: number
  readonly locals: ReadonlyArray<number>
  readonly carriers: ReadonlyArray<Carrier>
  readonly numbers: ReadonlyArray<number>
}

/** Removes dead messages from one successor at a time. Call `load`, `step`, `remove` and `outcome`, in this order. */
export class MessageRemoval {
  /** The change that the removals make to the successor's fingerprint. */
  lo = 0
  hi = 0

  readonly #transitions: Transitions
  readonly #layout: Layout
  readonly #index: MessageIndex
  readonly #graphs: LocalGraphs
  readonly #footprints = new ByOutcome<Footprint>()
  /** From an outcome and a local state to the next local state. */
  readonly #edges: TripleCache
  /** From the contents of a carrier and the local states at its ends to its number without the dead messages. */
  readonly #cleaned: TripleCache
  /** From an outcome and a write to the outcome with that write. */
  readonly #extended: TripleCache
  readonly #writes = new Writes()
  readonly #numbers: Array<number> = []
  readonly #scan: CarrierScan
  /** The loaded state, and the IDs of its local states. */
  #words: Int32Array = new Int32Array(0)
  #base = 0
  readonly #locals: Int32Array
  /** The step, and the new local state of its process, or -1 if there is none. */
  #outcome = 0
  #next = -1
  /** The removals, as pairs of a field and a number; the first `#removed` items count. */
  readonly #removals: Array<number> = []
  #removed = 0

  constructor(transitions: Transitions, index: MessageIndex, graphs: LocalGraphs) {
    this.#transitions = transitions
    this.#layout = transitions.layout
    this.#index = index
    this.#graphs = graphs
    this.#edges = new TripleCache(this.#layout.memory)
    this.#cleaned = new TripleCache(this.#layout.memory)
    this.#extended = new TripleCache(this.#layout.memory)
    this.#scan = new CarrierScan(this.#layout, index, graphs.fields.length)
    this.#locals = new Int32Array(graphs.fields.length)
  }

  /** Grows whenever a step takes an edge, or has a message between two local states, that is new in this round. */
  get novelty(): number {
    return this.#edges.stored + this.#cleaned.stored
  }

  /** Forgets which messages were dead, for a new round. */
  startRound(): void {
    this.#graphs.startRound()
    this.#edges.clear()
    this.#cleaned.clear()
  }

  /** Loads the state at `words[base]`. It is valid until the layout settles. */
  load(words: Int32Array, base: number): void {
    this.#words = words
    this.#base = base
    const { fields: all, locals } = this.#graphs
    const numbers = this.#numbers
    for (let process = 0; process < all.length; process++) {
      const fields = all[process]!
      // Neighbours in the frontier share most of their local states.
      const previous = locals[this.#locals[process]!]
      let isSame = previous?.process === process
      for (let at = 0; at < fields.length; at++) {
        numbers[at] = this.#layout.get(words, base, fields[at]!)
        isSame &&= numbers[at] === previous!.numbers[at]
      }
      if (!isSame) this.#locals[process] = this.#graphs.local(process, numbers).id
    }
  }

  /** Records a step from the loaded state in the local graphs, and returns whether it changes a local state. */
  step(outcome: number): boolean {
    const footprint = this.#footprints.get(outcome) ?? this.#footprintOf(outcome)
    this.#outcome = outcome
    this.#next = -1
    if (footprint.process < 0) return false
    const before = this.#locals[footprint.process]!
    let next = this.#edges.get(outcome, before, 0)
    if (next < 0) next = this.#edges.set(outcome, before, 0, this.#addEdge(footprint, before))
    if (next !== before) this.#next = next
    return next !== before
  }

  /** Finds the messages that are dead after that step, and returns whether there are any. */
  remove(): boolean {
    const { carriers, numbers, process } = this.#footprints.get(this.#outcome)!
    const layout = this.#layout
    const before = this.#next < 0 ? -1 : this.#locals[process]!
    this.lo = this.hi = this.#removed = 0
    if (before >= 0) {
      this.#locals[process] = this.#next
      for (let at = this.#scan.scan(this.#words, this.#base, process, this.#locals) - 1; at >= 0; at--) {
        const carrier = this.#scan.found[at]!
        let written = carriers.length - 1
        while (written >= 0 && carriers[written] !== carrier) written--
        if (written < 0) this.#clean(carrier, layout.get(this.#words, this.#base, carrier.field))
      }
    }
    for (let at = 0; at < carriers.length; at++) {
      const carrier = carriers[at]!
      this.#clean(carrier, after(layout.get(this.#words, this.#base, carrier.field), numbers[at]!))
    }
    if (before >= 0) this.#locals[process] = before
    return this.#removed > 0
  }

  /** The outcome of the step together with the removals. */
  outcome(): number {
    let outcome = this.#outcome
    for (let at = 0; at < this.#removed; at += 2) {
      const field = this.#removals[at]!
      const number = this.#removals[at + 1]!
      const known = this.#extended.get(outcome, field, number)
      outcome = known < 0 ? this.#extended.set(outcome, field, number, this.#extend(outcome, field, number)) : known
    }
    return outcome
  }

  #extend(outcome: number, field: number, number: number): number {
    const writes = this.#writes.clear()
    const own = this.#transitions.outcomes[outcome]!
    for (let at = 0; at < own.length; at += 2) writes.set(own[at]!, own[at + 1]!)
    writes.set(field, number)
    return this.#transitions.outcomeOf(writes, this.#transitions.faults[outcome]!)
  }

  /** Removes the dead messages from a carrier that has this number after the step. */
  #clean(carrier: Carrier, number: number): void {
    // The position of a fingerprint key is never reused, so it identifies a field together with its number.
    const key = this.#layout.keyBase[carrier.field]! + number
    const receiver = this.#locals[carrier.to]!
    const sender = this.#locals[carrier.from]!
    let cleaned = this.#cleaned.get(key, receiver, sender)
    if (cleaned === number) return
    if (cleaned < 0) cleaned = this.#cleaned.set(key, receiver, sender, this.#withoutDead(carrier, number))
    if (cleaned !== number) this.#replace(carrier.field, number, cleaned)
  }

  #replace(field: number, number: number, cleaned: number): void {
    this.#removals[this.#removed++] = field
    this.#removals[this.#removed++] = cleaned
    const { keyBase, keyHi, keyLo } = this.#layout
    const keys = keyBase[field]!
    this.lo ^= keyLo[keys + number]! ^ keyLo[keys + cleaned]!
    this.hi ^= keyHi[keys + number]! ^ keyHi[keys + cleaned]!
  }

  #withoutDead(carrier: Carrier, number: number): number {
    const { messages } = this.#index.contents(carrier, number)
    const receiver = this.#graphs.locals[this.#locals[carrier.to]!]!
    const sender = this.#graphs.locals[this.#locals[carrier.from]!]!
    let cleaned = number
    for (let at = messages.length - 1; at >= 0; at--) {
      if (this.#graphs.isDead(messages[at]!, receiver, sender)) cleaned = this.#index.without(carrier, cleaned, at)
    }
    if (!carrier.isQueue && number > 0 && this.#graphs.isLive(messages[0]!, receiver)) {
      this.#scan.skip(carrier, receiver.id)
    }
    return cleaned
  }

  #addEdge({ locals, process }: Footprint, from: number): number {
    const before = this.#graphs.locals[from]!
    for (let at = 0; at < locals.length; at++) this.#numbers[at] = locals[at]! < 0 ? before.numbers[at]! : locals[at]!
    const next = this.#graphs.local(process, this.#numbers)
    this.#graphs.addEdge(before, next)
    return next.id
  }

  #footprintOf(outcome: number): Footprint {
    this.#layout.memory.take(FOOTPRINT)
    const writes = this.#transitions.outcomes[outcome]!
    const written = new Map<number, number>()
    for (let at = 0; at < writes.length; at += 2) written.set(writes[at]!, writes[at + 1]!)
    const process = this.#graphs.fields.findIndex((fields) => fields.some((field) => written.has(field)))
    const carriers = [...written.keys()].flatMap((field) => this.#index.carrier(field) ?? [])
    return this.#footprints.set(outcome, {
      process,
      locals: process < 0 ? [] : this.#graphs.fields[process]!.map((field) => written.get(field) ?? -1),
      carriers,
      numbers: carriers.map(({ field }) => written.get(field)!),
    })
  }
}
