/**
 * Images: the tables of the engine, as the kernel sees them. The owner of a table writes its image; the fields are in
 * `abi.ts`, and the methods here.
 *
 * This folder is AssemblyScript, which `npm run build:kernel` compiles into `../binary.ts`. Nothing here checks a bound.
 *
 * @module
 */
import {
  ARITY,
  CHILDREN,
  ChildrenFields,
  FIELD,
  LayoutFields,
  OutcomeFields,
  Results,
  RUN,
  RUN_MASK,
  RUN_POSITION,
  RUN_SHIFT,
  RUN_WORD,
  SearchFields,
  TreesFields,
} from "./abi"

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
    for (let run = 0, end = this.length; run < end; run += RUN) {
      place |= ((vector[this.get(run + RUN_WORD)] >>> this.get(run + RUN_SHIFT)) & this.get(run + RUN_MASK)) <<
        this.get(run + RUN_POSITION)
    }
    return place
  }
}

/** `layout.ts`. */
@unmanaged
export class Layout extends LayoutFields {
  @inline
  get(vector: Words, field: i32): i32 {
    return (vector[this.word[field]] >>> this.shift[field]) & this.mask[field]
  }
}

/** `children.ts` of the language. */
@unmanaged
export class Children extends ChildrenFields {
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
export class Trees extends TreesFields {
  /** The answer of the tree that begins there, or -1 if it has not been learned. */
  walk(root: i32, layout: Layout, vector: Words): i32 {
    let child = root
    while (child > 0) {
      const node = this.pool.from(child)
      const field = node[FIELD]
      const value = field < 0 ? 0 : layout.get(vector, field)
      child = value < node[ARITY] ? node[CHILDREN + value] : this.others.get(child, value)
    }
    return -1 - child
  }
}

/** `outcomes.ts`: whether something goes wrong in a step, and what it writes. */
@unmanaged
export class Outcome extends OutcomeFields {
  @inline
  get writes(): Words {
    return changetype<Words>(changetype<usize>(this) + offsetof<OutcomeFields>())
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
export class Search extends SearchFields {
  @inline
  record(number: i32): Words {
    return this.page.from(number * this.stride)
  }
}

/** The results of the current call. */
export const results = changetype<Results>(0)
