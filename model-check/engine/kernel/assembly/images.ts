/**
 * Images: the tables of the engine, as the kernel sees them. Who owns a table writes its image, with these fields in this order.
 *
 * This folder is AssemblyScript, which `npm run build:kernel` compiles into `../binary.ts`. Nothing here checks a bound.
 *
 * @module
 */

/** The words of a record before its vector, as in `frontier.ts`. */
export const HEADER = 4

/** What stands for no address. */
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

  /** What begins at a place. */
  @inline
  from(at: i32): Words {
    return changetype<Words>(changetype<usize>(this) + (at << 2))
  }
}

/** An array that begins with its length. */
@unmanaged
export class List<Item> {
  length: i32

  @inline
  @operator("[]")
  get(at: i32): Item {
    return changetype<Item>(load<i32>(changetype<usize>(this) + (at << 2), 4))
  }
}

/** `runsOf` of `gather.ts`. */
@unmanaged
export class Runs extends List<i32> {
  /** The number that these bits of a vector make together. */
  @inline
  gathered(vector: Words): i32 {
    let place = 0
    for (let run = 0, end = this.length; run < end; run += 4) {
      place |= ((vector[this.get(run)] >>> this.get(run + 1)) & this.get(run + 2)) << this.get(run + 3)
    }
    return place
  }
}

/** `layout.ts`. */
@unmanaged
export class Layout {
  word: Words
  shift: Words
  mask: Words
  keyBase: Words
  keyLo: Words
  keyHi: Words

  @inline
  get(vector: Words, field: i32): i32 {
    return (vector[this.word[field]] >>> this.shift[field]) & this.mask[field]
  }
}

/** `children.ts` of the language. */
@unmanaged
export class Children {
  entries: Words
  mask: i32

  /** 0 where there is none. */
  @inline
  get(node: i32, value: i32): i32 {
    const mixed = (node ^ (value * 0x9e3779b1)) * 0x85ebca6b
    let slot = (mixed ^ (mixed >>> 15)) & this.mask
    let entry = this.entries.from(3 * slot)
    while (entry[0] != 0 && (entry[0] != node || entry[1] != value)) {
      slot = (slot + 1) & this.mask
      entry = this.entries.from(3 * slot)
    }
    return entry[2]
  }
}

/** `decision-tree.ts`. */
@unmanaged
export class Trees {
  pool: Words
  others: Children

  /** The answer of the tree that begins there, or -1 if it has not been learned. */
  walk(root: i32, layout: Layout, vector: Words): i32 {
    let child = root
    while (child > 0) {
      const node = this.pool.from(child)
      const field = node[0]
      const value = field < 0 ? 0 : layout.get(vector, field)
      child = value < node[1] ? node[2 + value] : this.others.get(child, value)
    }
    return -1 - child
  }
}

/** `outcomes.ts`: whether something goes wrong in a step, and what it writes. */
@unmanaged
export class Outcome {
  isFault: i32
  length: i32

  @inline
  get writes(): Words {
    return changetype<Words>(this).from(2)
  }
}

/** Per outcome: an image, where it has been asked for. There is no step of the outcome 0, so the length is in its place. */
@unmanaged
export class ByOutcome<Image> {
  length: i32

  @inline
  has(outcome: i32): bool {
    return outcome < this.length && changetype<Words>(this)[outcome] != 0
  }

  @inline
  get(outcome: i32): Image {
    return changetype<Image>(changetype<Words>(this)[outcome])
  }
}

/** What all parts of the kernel need. `kernel.ts` writes it. */
@unmanaged
export class Search {
  layout: Layout
  trees: Trees
  /** The records that are being expanded, and the words of each. */
  page: Words
  stride: i32
  /** The batch of `successors.ts`. */
  instances: Words
  outcomes: Words
  lo: Words
  hi: Words
  parents: Words
  found: Words

  @inline
  record(number: i32): Words {
    return this.page.from(number * this.stride)
  }
}

/** What a call has come to, besides what it returns. It is at the beginning of the memory. */
@unmanaged
export class Said {
  /** The outcome before which it has ended, since that has no image yet; else 0. */
  wanted: i32
  /** The successors in the batch, or the states that were built. */
  count: i32
  /** Of the records that were listed: the steps, and how many of them were stuttering, and outside of the constraint. */
  generated: i32
  stuttering: i32
  outside: i32
}

export const said = changetype<Said>(0)
