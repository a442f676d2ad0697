/**
 * Gates select the action instances to evaluate in a state. If an instance takes an element of a set or a bag as an
 * argument, the field of the first such element is the instance's *gate*.
 *
 * A set of messages may have thousands of possible elements, but a state contains only a few. An instance is disabled
 * if its element is absent. So the vector is scanned for the elements that are present, and only their instances are
 * evaluated. Instances that range over no set are evaluated in every state.
 *
 * @module
 */
import { assertInvariant } from "../assert-invariant.ts"
import { type Address, type Heap, NONE } from "../heap.ts"
import type { Layout } from "../state/layout.ts"

/** Lets a scan skip a set or bag element if all action instances with that argument are known to be disabled. */
export interface GateFilter {
  /**
   * Returns a mask for one word of the state vector. Clear the bit of a set element to make the scan skip that element,
   * when it enables no action instance.
   *
   * A bag element has several bits, which hold its count. Clearing only the lowest skips the element only when the bag
   * holds exactly one copy.
   */
  open(word: number): number
}

/**
 * Finds the action instances that may be enabled in a state. It indexes them by their *gate*, a set or bag element that
 * must be present. It omits the instances in a *cluster*, whose successors come from a shared look-up table.
 */
export class Gates {
  readonly #layout: Layout
  /** Counts the action instances that need no set or bag element. They always come first in {@link instances}. */
  ungated = 0
  /** Maps the field of a set or bag element to the action instances that need this element to be present. */
  readonly #behind: Array<Array<number> | undefined> = []
  /** One mask per vector word. It selects the bits of the set and bag elements that some action instance needs. */
  #masks: Int32Array<ArrayBuffer>
  /** Finds a gate's field from one of its bits in the vector. The index is `32 * word + bit`. */
  #fields: Int32Array<ArrayBuffer>
  /** The fields of the elements that have not been entered in `#masks` and `#fields` yet. */
  #added: Array<number> = []
  /** The value of `layout.moves` when `#masks` and `#fields` were last updated. Setting it to -1 forces a rebuild. */
  #moves = -1
  /** The action instances that the last {@link scan} found. */
  #open: Int32Array<ArrayBuffer>
  /** Parallel to `#open`: how many copies of each instance's set or bag element the scanned state holds. */
  #copies: Int32Array<ArrayBuffer>

  constructor(layout: Layout) {
    this.#layout = layout
    this.#masks = layout.memory.words(0)
    this.#fields = layout.memory.words(0)
    this.#open = layout.memory.words(64)
    this.#copies = layout.memory.words(64)
  }

  /** Adds an action instance. `field` is the set or bag element that it needs, or undefined if it needs none. */
  add(field: number | undefined, instance: number): void {
    if (field === undefined) {
      if (this.ungated === this.#open.length) this.#grow()
      this.#copies[this.ungated] = 1
      this.#open[this.ungated++] = instance
    } else if ((this.#behind[field] ??= []).push(instance) === 1) this.#added.push(field)
  }

  /** Whether any action instance needs a set or bag element to be present. */
  get hasGated(): boolean {
    return this.#behind.length > 0
  }

  clear(): void {
    this.ungated = 0
    this.#behind.length = 0
    this.#moves = -1
  }

  /**
   * Finds the action instances that may be enabled in the state at `words[base]`, and lists them in {@link instances}.
   *
   * @returns their count.
   */
  scan(words: Int32Array, base: number, filter?: GateFilter): number {
    if (this.#isStale) this.#index()
    const masks = this.#masks
    const fields = this.#fields
    const { mask, shift } = this.#layout
    let count = this.ungated
    for (let word = 0; word < masks.length; word++) {
      const present = words[base + word] & masks[word]
      if (present === 0) continue
      let bits = filter === undefined ? present : present & filter.open(word)
      while (bits !== 0) {
        const field = fields[(word << 5) + 31 - Math.clz32(bits)]
        const copies = (present >>> shift[field]) & mask[field]
        // A bag's count has several bits. Clear them all, so that the loop visits this element only once.
        bits &= ~(copies << shift[field])
        const behind = this.#behind[field] as Array<number>
        for (let index = 0; index < behind.length; index++) {
          if (count === this.#open.length) this.#grow()
          this.#copies[count] = copies
          this.#open[count++] = behind[index]
        }
      }
    }
    return count
  }

  /** The action instances that the last {@link scan} found. */
  get instances(): Int32Array {
    return this.#open
  }

  /**
   * Parallel to {@link instances}: how many copies of each instance's set or bag element the scanned state holds. It is
   * 1 for an instance that has no such argument.
   */
  get copies(): Int32Array {
    return this.#copies
  }

  /**
   * Copies this index of action instances to the WebAssembly heap, and returns the address of its struct. The copy is
   * valid until an element is added to the index or a field moves.
   */
  marshal(heap: Heap): Address {
    if (this.#isStale) this.#index()
    return heap.struct("Gates", {
      masks: heap.list(this.#masks),
      fields: heap.copy(this.#fields),
      behind: heap.list(Array.from(this.#behind, (instances) => instances === undefined ? NONE : heap.list(instances))),
    })
  }

  get #isStale(): boolean {
    return this.#added.length > 0 || this.#moves !== this.#layout.moves
  }

  #grow(): void {
    const { memory } = this.#layout
    this.#open = memory.grown(this.#open, this.#open.length + 1)
    this.#copies = memory.grown(this.#copies, this.#open.length)
  }

  #index(): void {
    const { mask, memory, shift, stride, word } = this.#layout
    // If fields have moved or vectors have grown, all gates are indexed anew. Otherwise only the new ones are.
    if (this.#moves !== this.#layout.moves || this.#masks.length !== stride) {
      memory.free(this.#masks)
      memory.free(this.#fields)
      this.#masks = memory.words(this.#behind.length === 0 ? 0 : stride)
      this.#fields = memory.words(32 * stride)
      this.#added = [...this.#behind.keys()].filter((field) => this.#behind[field] !== undefined)
    }
    for (const field of this.#added) {
      const at = word[field]
      const bits = mask[field] << shift[field]
      assertInvariant(bits !== 0, "a gate has a position before it is indexed")
      this.#masks[at] = this.#masks[at] | bits
      this.#layout.indexBits(field, this.#fields)
    }
    this.#added = []
    this.#moves = this.#layout.moves
  }
}
