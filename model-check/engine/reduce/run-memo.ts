/**
 * Memoises the function calls that the symmetry check (`equivariance.ts`) makes. Each function has a trie that leads
 * from reads to results.
 *
 * The decision trees cannot do this job. They hold only results that have passed the check, keyed by everything that
 * the check has read. The trie also holds unchecked results, and keys each by the reads of its own run. So a function
 * is called once per distinct sequence of reads, as in a search without symmetry reduction.
 *
 * An edge of the trie is labelled with the value ID or count that a read returned. A query of a set or bag by pattern
 * adds a chain of edges, one for each member that it found. Absent elements add no edges, so the trie does not depend
 * on which elements have been discovered.
 *
 * @module
 */
import { ChildTable } from "../../../src/model/values/child-table.ts"
import type { Memory } from "../memory.ts"
import { LISTED_CHILDREN, MEMOISED_RUNS, MEMOISED_SHARE } from "../thresholds.ts"

/** A dummy node for all runs that the memo has no room for. Its kind stays {@link UNKNOWN}. */
export const UNRECORDED = 0

/** A node kind: the memo does not know yet what the function does next. */
export const UNKNOWN = 0
/** A node kind: the function makes a read here. The node stores that read, encoded as in `Recorder.log`. */
export const READS = 1
/** A node kind: the function returns here. The node stores the result, as do `PROVED` and `DEPENDENT` nodes. */
export const RETURNS = 2
/**
 * A node kind: the function returns here, and its result has passed the symmetry check. The check need not be repeated
 * in any state that leads to this node.
 */
export const PROVED = 3
/**
 * A node kind: the function returns here, but the symmetry check of its result read more than the function did. So the
 * check must be repeated in other states that lead to this node.
 */
export const DEPENDENT = 4

/** The offset of the kind in a node's record. */
const KIND = 0
/** The offset of the datum: a read or a result, depending on the kind. */
const DATUM = 1
/** Each node stores the label of its incoming edge at this offset. */
const EDGE = 2
/** The offset of the node's first child. */
const CHILD = 3
/** The offset of the node's next sibling. */
const SIBLING = 4
/** The length of a node's record. */
const NODE = 5

/** The tries of all memoised calls of one model. */
export class RunMemo {
  readonly #memory: Memory
  readonly #children: ChildTable
  #nodes: Int32Array<ArrayBuffer>
  #count = 1
  /**
   * Set once the memo is full, and never reset. A run that did not fit may have missed a `DEPENDENT` mark. If the memo
   * added that run later, the run could wrongly be marked `PROVED`.
   */
  #isFull = false

  constructor(memory: Memory) {
    this.#memory = memory
    this.#children = new ChildTable(memory)
    this.#nodes = memory.words(256)
  }

  /** A new node without a parent. */
  add(): number {
    this.#isFull ||= this.#count > MEMOISED_RUNS || 4 * NODE * this.#count > MEMOISED_SHARE * this.#memory.limit
    if (this.#isFull) return UNRECORDED
    this.#nodes = this.#memory.grown(this.#nodes, NODE * (this.#count + 1))
    return this.#count++
  }

  /** The child of a node, which is added if it is missing. */
  next(node: number, edge: number): number {
    if (node === UNRECORDED) return UNRECORDED
    const nodes = this.#nodes
    let link = NODE * node + CHILD
    let listed = 0
    for (let child; (child = nodes[link]) !== 0; link = NODE * child + SIBLING, listed++) {
      if (nodes[NODE * child + EDGE] === edge) return child
    }
    // The first `LISTED_CHILDREN` children are in the linked list. Only further children are in the hash table.
    const known = listed < LISTED_CHILDREN ? 0 : this.#children.get(node, edge)
    if (known !== 0) return known
    const child = this.add()
    if (child === UNRECORDED) return child
    this.#nodes[NODE * child + EDGE] = edge
    // Write to `this.#nodes`, not to `nodes`: `add` may have replaced the array.
    if (listed < LISTED_CHILDREN) this.#nodes[link] = child
    else this.#children.set(node, edge, child)
    return child
  }

  kind(node: number): number {
    return this.#nodes[NODE * node + KIND]
  }

  datum(node: number): number {
    return this.#nodes[NODE * node + DATUM]
  }

  set(node: number, kind: number, datum: number): void {
    if (node === UNRECORDED) return
    this.#nodes[NODE * node + KIND] = kind
    this.#nodes[NODE * node + DATUM] = datum
  }

  /**
   * Marks the last node of a run as `PROVED` if the symmetry check needed only the run's own reads, and otherwise as
   * `DEPENDENT`. A node keeps its first mark.
   */
  mark(node: number, kind: typeof PROVED | typeof DEPENDENT): void {
    if (this.kind(node) === RETURNS) this.#nodes[NODE * node + KIND] = kind
  }
}
