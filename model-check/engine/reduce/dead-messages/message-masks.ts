/**
 * Bit masks over the state vector that select each process's incoming and outgoing message fields. An empty message
 * field is 0, so masking a vector leaves only the bits of non-empty message fields.
 *
 * @module
 */
import type { Address, Heap } from "../../heap.ts"
import type { Layout } from "../../state/layout.ts"
import type { MessageIndex } from "./message-index.ts"

/**
 * For each process, a bit mask that selects the state fields holding its incoming and outgoing messages. The masks are
 * valid from {@link update} until the next `Layout.settle`, which may move fields.
 */
export class MessageMasks {
  /** `masks[process * stride + word]` selects the bits of that process's incoming and outgoing messages. */
  masks: Int32Array<ArrayBuffer>
  /** `fields[32 * word + bit]` is the message field that contains this bit of the state vector. */
  fields: Int32Array<ArrayBuffer>
  /** The sender of each message field at `2 * field`, and its receiver at `2 * field + 1`. */
  ends: Int32Array<ArrayBuffer>

  readonly #layout: Layout
  readonly #index: MessageIndex
  readonly #processes: number
  #settled = -1

  constructor(layout: Layout, index: MessageIndex, processes: number) {
    const { memory } = this.#layout = layout
    this.#index = index
    this.#processes = processes
    this.masks = memory.words(0)
    this.fields = memory.words(0)
    this.ends = memory.words(0)
    // Intern the empty queue before any state is packed, so that it gets the value ID 0. An empty message field then
    // has no bits set.
    for (const { field } of index.queues) layout.number(field, [])
  }

  /** Recomputes the masks if fields have been added or moved since the last call. It may replace the arrays. */
  update(): void {
    if (this.#settled === this.#layout.settled) return
    const { fieldCount, mask, memory, settled, shift, stride, word } = this.#layout
    this.masks = memory.grown(this.masks, this.#processes * stride).fill(0)
    this.fields = memory.grown(this.fields, 32 * stride)
    this.ends = memory.grown(this.ends, 2 * fieldCount)
    for (let field = 0; field < fieldCount; field++) {
      const messageField = this.#index.messageField(field)
      // Skip message fields whose sender or receiver is -1. These arise if a property looks for a message from or to an
      // unknown process.
      if (messageField === undefined || messageField.from < 0 || messageField.to < 0) continue
      this.ends[2 * field] = messageField.from
      this.ends[2 * field + 1] = messageField.to
      this.masks[messageField.from * stride + word[field]] |= mask[field] << shift[field]
      this.masks[messageField.to * stride + word[field]] |= mask[field] << shift[field]
      this.#layout.indexBits(field, this.fields)
    }
    this.#settled = settled
  }

  /**
   * Writes a struct that describes the masks into the kernel's heap, and returns its address. The struct is valid until
   * the next `Layout.settle`.
   */
  marshal(heap: Heap): Address {
    this.update()
    return heap.struct("MessageMasks", {
      masks: (this.masks = heap.adopt(this.masks)).byteOffset,
      fields: (this.fields = heap.adopt(this.fields)).byteOffset,
      ends: (this.ends = heap.adopt(this.ends)).byteOffset,
    })
  }
}
