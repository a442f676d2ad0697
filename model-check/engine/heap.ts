/**
 * The heap: WebAssembly memory that holds the tables shared by JavaScript and the kernel.
 *
 * An array moves there when the kernel first needs it, and its owner keeps using it as before. Other structures are
 * described by an *image*: numbers and addresses in the layout that `kernel/assembly` expects. Space is never reused,
 * so a stale address never points into another table. When a heap is full, live data moves to a new one.
 *
 * @module
 */
import { type Struct, type StructName, STRUCTS } from "./abi.ts"

/** There is no room in a heap. What was moved there stays valid. */
export class HeapFull extends Error {}

/** Where something is in a heap, in bytes. */
export type Address = number

/** What stands for nothing. */
export const NONE: Address = 0

/** So many bytes at the beginning are for what the kernel says. */
const RESERVED = 64

/** What can be in a heap. */
export type Numbers = Int32Array<ArrayBuffer> | Uint16Array<ArrayBuffer> | Uint8Array<ArrayBuffer>

/** One heap. It never grows, for that would take the arrays in it from their owners. */
export class Heap {
  /** All of it. */
  readonly words: Int32Array<ArrayBuffer>
  #used = RESERVED
  readonly #images = new WeakMap<object, Address>()

  /** @param bytes - how much of the memory it has. */
  constructor(memory: ArrayBuffer, bytes: number) {
    this.words = new Int32Array(memory, 0, bytes / 4)
  }

  /**
   * Room for so many numbers, which are 0.
   *
   * @throws {@link HeapFull}, like all that follows.
   */
  room(length: number): Address {
    const address = this.#used
    if (address + 4 * length > this.words.byteLength) throw new HeapFull()
    this.#used += 4 * length
    return address
  }

  /** An array that is in this heap, and takes the place of the one that is given. Its address is its `byteOffset`. */
  house<Array extends Numbers>(array: Array): Array {
    const { buffer } = this.words
    if (array.buffer === buffer) return array
    const Kind = array.constructor as new(buffer: ArrayBuffer, at: number, length: number) => Array
    const housed = new Kind(buffer, this.room(Math.ceil(array.byteLength / 4)), array.length)
    housed.set(array)
    return housed
  }

  /** A copy of some numbers. */
  copy(numbers: ArrayLike<number>): Address {
    const address = this.room(numbers.length)
    this.words.set(numbers, address / 4)
    return address
  }

  /** The same, behind their length. */
  list(numbers: ArrayLike<number>): Address {
    const address = this.copy([numbers.length])
    this.copy(numbers)
    return address
  }

  /** A struct of `abi.ts`, with its fields in the order that the kernel expects. */
  struct<Name extends StructName>(name: Name, fields: Struct<Name>): Address {
    return this.copy(Object.keys(STRUCTS[name]).map((field) => fields[field as keyof Struct<Name>]))
  }

  /** The image of something that never changes. It is made once. */
  once(of: object, make: () => Address): Address {
    const image = this.#images.get(of) ?? make()
    this.#images.set(of, image)
    return image
  }
}

/** Something that has an image for each outcome. */
export interface KnownByOutcome {
  /** Grows whenever they are out of date. */
  readonly version: number
  imageOf(heap: Heap, outcome: number): Address
}
