/**
 * Arrays in the kernel's heap.
 *
 * This folder is AssemblyScript, which `npm run build:kernel` compiles into `../binary.ts`. No access is
 * bounds-checked.
 *
 * @module
 */

/** The null address. */
export const NONE: usize = 0

/** An array of numbers, or of addresses. */
@unmanaged
export class Words {
  @inline
  @operator("[]")
  get(at: i32): i32 {
    return load<i32>(changetype<usize>(this) + (at << 2))
  }

  @inline
  @operator("[]=")
  set(at: i32, word: i32): void {
    store<i32>(changetype<usize>(this) + (at << 2), word)
  }

  /** The subarray that starts at an index. */
  @inline
  from(at: i32): Words {
    return changetype<Words>(changetype<usize>(this) + (at << 2))
  }
}

/** A length-prefixed array. */
@unmanaged
export class List<Item> {
  length: i32

  @inline
  @operator("[]")
  get(at: i32): Item {
    return changetype<Item>(load<i32>(changetype<usize>(this) + (at << 2), 4))
  }
}

/**
 * Maps each outcome to the address of its data in the heap. An entry is 0 until the kernel has requested that data.
 * Entry 0 holds the table's length, because outcome 0 is `DISABLED` and needs no data.
 */
@unmanaged
export class ByOutcome<Data> {
  length: i32

  @inline
  has(outcome: i32): bool {
    return outcome < this.length && changetype<Words>(this)[outcome] != 0
  }

  @inline
  get(outcome: i32): Data {
    return changetype<Data>(changetype<Words>(this)[outcome])
  }
}
