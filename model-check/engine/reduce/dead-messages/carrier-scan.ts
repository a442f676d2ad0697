/**
 * Finds the carriers in which a step of a process may leave a dead message. In an unordered network, bit masks over the
 * state vector select the process's envelopes, and skip those that are known to be live.
 *
 * @module
 */
import type { Layout } from "../../state/layout.ts"
import type { Carrier, MessageIndex } from "./message-index.ts"

/** Scans the states of one layout. */
export class CarrierScan {
  /** The result of {@link scan}, followed by stale items. */
  readonly found: Array<Carrier> = []

  readonly #layout: Layout
  readonly #index: MessageIndex
  /** Per process: the channels from and to it, each with its number when it is empty. */
  readonly #queues: ReadonlyArray<ReadonlyArray<{ readonly carrier: Carrier; readonly empty: number }>>
  /** Per process and word: the bits of its envelopes. Per bit: its field. Valid until the layout settles again. */
  #masks = new Int32Array(0)
  #fields = new Int32Array(0)
  #settled = -1
  /** Per local state: a vector that is not 0 in the fields of the envelopes that are live there. */
  #live = new Int32Array(0)

  constructor(layout: Layout, index: MessageIndex, processes: number) {
    this.#layout = layout
    this.#index = index
    const queues = index.queues.map((carrier) => ({ carrier, empty: layout.number(carrier.field, []) }))
    this.#queues = Array.from(
      { length: processes },
      (_, process) => queues.filter(({ carrier: { from, to } }) => from === process || to === process),
    )
    let { stride } = layout
    layout.onRelocate((relocate) => {
      const rows = Math.floor(this.#live.length / stride)
      const moved = layout.memory.words(rows * layout.stride)
      for (let row = 0; row < rows; row++) relocate(this.#live, row * stride, moved, row * layout.stride)
      layout.memory.free(this.#live)
      this.#live = moved
      stride = layout.stride
    }, (next) => 4 * Math.floor(this.#live.length / stride) * next)
  }

  /** Skips an envelope from now on, whenever its receiver is in this local state. */
  skip({ field }: Carrier, local: number): void {
    const { mask, memory, stride } = this.#layout
    this.#live = memory.grown(this.#live, (local + 1) * stride)
    this.#layout.set(this.#live, local * stride, field, mask[field]!)
  }

  /**
   * Lists the non-empty carriers from and to a process in the state at `words[base]`, and returns their number.
   *
   * @param locals - the IDs of all local states after the step.
   */
  scan(words: Int32Array, base: number, process: number, locals: Int32Array): number {
    const layout = this.#layout
    let count = 0
    if (this.#index.slot < 0) {
      for (const { carrier, empty } of this.#queues[process]!) {
        if (layout.get(words, base, carrier.field) !== empty) this.found[count++] = carrier
      }
      return count
    }
    if (this.#settled !== layout.settled) this.#locate()
    const { mask, shift, stride } = layout
    const live = this.#live
    for (let word = 0; word < stride; word++) {
      let bits = words[base + word]! & this.#masks[process * stride + word]!
      for (let receiver = 0; receiver < locals.length && bits !== 0; receiver++) {
        const at = locals[receiver]! * stride + word
        if (at < live.length) bits &= ~live[at]!
      }
      while (bits !== 0) {
        const field = this.#fields[(word << 5) + 31 - Math.clz32(bits)]!
        bits &= ~(mask[field]! << shift[field]!)
        this.found[count++] = this.#index.carrier(field)!
      }
    }
    return count
  }

  #locate(): void {
    const { elementFields, mask, memory, settled, shift, stride, word } = this.#layout
    this.#masks = memory.grown(this.#masks, this.#queues.length * stride).fill(0)
    this.#fields = memory.grown(this.#fields, 32 * stride)
    for (const field of elementFields[this.#index.slot]!) {
      const { from, to } = this.#index.carrier(field)!
      // A property may look for an envelope of an unknown process.
      if (from < 0 || to < 0) continue
      const first = (word[field]! << 5) + shift[field]!
      for (const end of [from, to]) this.#masks[end * stride + word[field]!]! |= mask[field]! << shift[field]!
      this.#fields.fill(field, first, first + 32 - Math.clz32(mask[field]!))
    }
    this.#settled = settled
  }
}
