/**
 * Summarises a step's writes for the removal of dead messages. The *footprint* of a step names the process whose local
 * state it changes, and lists its writes to message fields. Footprints are packed for the kernel; `abi.ts` has their
 * layout.
 *
 * @module
 */
import { FOOTPRINT_END, FOOTPRINT_FAULT, FOOTPRINT_HEADER, FOOTPRINT_PROCESS } from "../../abi.ts"
import type { Address, Heap } from "../../heap.ts"
import type { Transitions } from "../../step/transitions.ts"
import type { MessageIndex } from "./message-index.ts"

/**
 * Computes the *footprint* of each outcome on demand. A footprint says which process and which message fields a step
 * changes.
 */
export class Footprints {
  pool: Int32Array<ArrayBuffer>

  readonly #transitions: Transitions
  readonly #index: MessageIndex
  /** Maps each field of a local state to its process. */
  readonly #processes: ReadonlyMap<number, number>
  /** For each outcome, the offset of its footprint in {@link pool}, or 0 if that has not been computed yet. */
  #offsets: Int32Array<ArrayBuffer>
  #used = 1

  /** @param fields - for each process, the fields of its local state. */
  constructor(transitions: Transitions, index: MessageIndex, fields: ReadonlyArray<ReadonlyArray<number>>) {
    this.#transitions = transitions
    this.#index = index
    this.#processes = new Map(fields.flatMap((own, process) => own.map((field) => [field, process])))
    this.pool = transitions.layout.memory.words(64)
    this.#offsets = transitions.layout.memory.words(64)
  }

  /** Returns the offset in {@link pool} of an outcome's footprint. Computing a new footprint may reallocate `pool`. */
  of(outcome: number): number {
    return (outcome < this.#offsets.length && this.#offsets[outcome]) || this.#add(outcome)
  }

  /** Writes a struct that points to the footprints into the kernel's heap, and returns its address. */
  marshal(heap: Heap): Address {
    return heap.struct("Footprints", {
      pool: (this.pool = heap.adopt(this.pool)).byteOffset,
      offsets: (this.#offsets = heap.adopt(this.#offsets)).byteOffset,
      count: this.#offsets.length,
    })
  }

  #add(outcome: number): number {
    const { faults, layout: { memory }, outcomes } = this.#transitions
    const writes = outcomes[outcome]
    const offset = this.#used
    this.#offsets = memory.grown(this.#offsets, outcome + 1)
    const pool = this.pool = memory.grown(this.pool, offset + FOOTPRINT_HEADER + 2 * writes.length)
    let end = offset + FOOTPRINT_HEADER
    let process = -1
    for (let at = 0; at < writes.length; at += 2) {
      const field = writes[at]
      const messageField = this.#index.messageField(field)
      if (messageField === undefined) process = this.#processes.get(field) ?? process
      else {
        pool[end++] = field
        pool[end++] = writes[at + 1]!
        pool[end++] = messageField.from
        pool[end++] = messageField.to
      }
    }
    pool[offset + FOOTPRINT_PROCESS] = process
    pool[offset + FOOTPRINT_FAULT] = Number(faults[outcome])
    pool[offset + FOOTPRINT_END] = this.#used = end
    return this.#offsets[outcome] = offset
  }
}
