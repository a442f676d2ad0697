/**
 * Look-ups in the tables that JavaScript has copied to the kernel's heap. `abi.ts` defines their fields.
 *
 * @module
 */
import {
  ARITY,
  CHILDREN,
  Children,
  FIELD,
  Layout,
  Outcome,
  Results,
  RUN,
  RUN_MASK,
  RUN_POSITION,
  RUN_SHIFT,
  RUN_WORD,
  Search,
  Trees,
} from "./abi"
import { List, Words } from "./arrays"

/** Kernel functions pass extra results to JavaScript in this struct, at address 0. */
export const results = changetype<Results>(0)

/** Computes a table index by concatenating some bit ranges (`runs`) of a state vector, as `gather.ts` does. */
export function gathered(runs: List<i32>, vector: Words): i32 {
  let cellIndex = 0
  for (let run = 0, end = runs.length; run < end; run += RUN) {
    const bits = (vector[runs[run + RUN_WORD]] >>> runs[run + RUN_SHIFT]) & runs[run + RUN_MASK]
    cellIndex |= bits << runs[run + RUN_POSITION]
  }
  return cellIndex
}

/** The value of a field in a vector. */
export function valueOf(layout: Layout, vector: Words, field: i32): i32 {
  return (vector[layout.word[field]] >>> layout.shift[field]) & layout.mask[field]
}

/** Looks up a node's child for a value, as `src/model/values/child-table.ts` does. Returns 0 if there is none. */
export function childOf(children: Children, node: i32, value: i32): i32 {
  // The hash function must match the one in `child-table.ts`. An entry has three words: node, value and child.
  const mixed = (node ^ (value * 0x9e3779b1)) * 0x85ebca6b
  let bucket = (mixed ^ (mixed >>> 15)) & children.mask
  let entry = children.entries.from(3 * bucket)
  while (entry[0] != 0 && (entry[0] != node || entry[1] != value)) {
    bucket = (bucket + 1) & children.mask
    entry = children.entries.from(3 * bucket)
  }
  return entry[2]
}

/** Evaluates a decision tree on a state. Returns -1 if the tree has not learned the result for that state. */
export function walk(trees: Trees, root: i32, layout: Layout, vector: Words): i32 {
  let child = root
  while (child > 0) {
    const node = trees.pool.from(child)
    const field = node[FIELD]
    // A node with a negative field marks the end of a set query. It reads nothing, and has one child.
    const value = field < 0 ? 0 : valueOf(layout, vector, field)
    child = value < node[ARITY] ? node[CHILDREN + value] : childOf(trees.others, child, value)
  }
  return -1 - child
}

/** The writes of a step, as pairs of field and value. They directly follow the `Outcome` struct in memory. */
export function writesOf(outcome: Outcome): Words {
  return changetype<Words>(changetype<usize>(outcome) + offsetof<Outcome>())
}

/** Returns the state at an index of the current frontier page: its header, followed by its vector. */
export function recordOf(search: Search, number: i32): Words {
  return search.page.from(number * search.stride)
}
