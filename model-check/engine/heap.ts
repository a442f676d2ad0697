/**
 * The heap: WebAssembly memory that holds the tables shared by JavaScript and the kernel.
 *
 * An array moves to the heap when the kernel first needs it, and its owner keeps using it as before. Other structures
 * are marshalled: copied to the heap as numbers and addresses, in the layout that `kernel/assembly` expects.
 *
 * Space is never reused, so a stale address never points into another table. When a heap is full, live data moves to a
 * new one.
 *
 * @module
 */
import { type Struct, type StructName, STRUCTS } from "./abi.ts"
import { assertInvariant } from "./assert-invariant.ts"

/** The heap is full. Data already in it stays valid. */
export class HeapFull extends Error {}

/** A byte offset in a heap. */
export type Address = number

/** The null address. */
export const NONE: Address = 0

/** The bytes reserved at address 0 for the kernel's `Results`. */
const RESERVED = 64

/** The array types that a heap can hold. */
export type HeapArray = Int32Array<ArrayBuffer> | Uint16Array<ArrayBuffer> | Uint8Array<ArrayBuffer>

/** A bump allocator over WebAssembly memory. The memory never grows, because growing would detach its typed arrays. */
export class Heap {
  /** The whole heap. */
  readonly words: Int32Array<ArrayBuffer>
  /** The bytes allocated so far. It only grows, and is a multiple of 4, so every address is word-aligned. */
  #used = RESERVED
  readonly #addresses = new WeakMap<object, Address>()

  /** @param bytes - how much of `memory` the heap may use. */
  constructor(memory: ArrayBuffer, bytes: number) {
    assertInvariant(4 * Object.keys(STRUCTS.Results).length <= RESERVED, "the kernel's results fit the reserved bytes")
    this.words = new Int32Array(memory, 0, bytes / 4)
  }

  /**
   * Allocates `length` zeroed words.
   *
   * @throws {@link HeapFull}, as do all the methods below.
   */
  allocate(length: number): Address {
    assertInvariant(Number.isInteger(length) && length >= 0, "an allocation is a whole number of words")
    const address = this.#used
    if (address + 4 * length > this.words.byteLength) throw new HeapFull()
    this.#used += 4 * length
    return address
  }

  /** Moves an array into the heap. The caller must use the returned array, whose address is its `byteOffset`. */
  adopt<Array extends HeapArray>(array: Array): Array {
    const { buffer } = this.words
    if (array.buffer === buffer) return array
    const Kind = array.constructor as new(buffer: ArrayBuffer, at: number, length: number) => Array
    const adopted = new Kind(buffer, this.allocate(Math.ceil(array.byteLength / 4)), array.length)
    adopted.set(array)
    return adopted
  }

  /** Copies numbers into the heap. */
  copy(numbers: ArrayLike<number>): Address {
    const address = this.allocate(numbers.length)
    this.words.set(numbers, address / 4)
    return address
  }

  /** Copies numbers into the heap, prefixed by their count. */
  list(numbers: ArrayLike<number>): Address {
    // Allocation is sequential, so two copies in a row put the items directly after their count.
    const address = this.copy([numbers.length])
    this.copy(numbers)
    return address
  }

  /** Writes a struct of `abi.ts` to the heap, with its fields in the order that the kernel expects. */
  struct<Name extends StructName>(name: Name, fields: Struct<Name>): Address {
    return this.copy(Object.keys(STRUCTS[name]).map((field) => fields[field as keyof Struct<Name>]))
  }

  /** The address of an immutable object's copy in the heap. On first use, `make` writes that copy. */
  once(of: object, make: () => Address): Address {
    const address = this.#addresses.get(of) ?? make()
    this.#addresses.set(of, address)
    return address
  }
}

/** Writes the data that the kernel needs about an outcome to the heap. */
export interface OutcomeMarshaller {
  /** Increases whenever the data that was written to the heap becomes stale. */
  readonly version: number
  marshalOutcome(heap: Heap, outcome: number): Address
}
