/**
 * Zero-suppressed multi-valued decision diagrams, which represent sets of vectors of natural numbers.
 *
 * A node has a level, from 1 upwards, and a sorted list of edges `(value, child)` to non-empty nodes of lower levels. A
 * level that a path skips has the value 0, so adding a level leaves every diagram valid. Nodes are unique: two sets are
 * equal if and only if their nodes are.
 *
 * No operation recurses, since a model may have thousands of levels. Long operations are {@link Task}s. Garbage is
 * collected only while a task is suspended, so a node that is used across a `yield` must be
 * {@link Diagrams.protect | protected}.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import { COLLECT_AFTER, DIAGRAM_TABLE } from "../thresholds.ts"
import { mix, OperationCache } from "./operation-cache.ts"

/** A computation that yields wherever its time slice may end and garbage may be collected. */
export type Task<A = void> = Generator<undefined, A, undefined>

/** The empty set. */
export const EMPTY = 0
/** The set that contains only the all-zero vector. Every path ends at this terminal node. */
export const ZEROS = 1

/** The offset of the level in a node's record. */
const LEVEL = 0
/**
 * The word of a node's record that says where its edges start in `edges`. In a free node, this word links to the next
 * free node instead.
 */
const FIRST = 1
/** The word of a node's record that says where its edges end in `edges` (exclusive). */
const END = 2
/** The word of a node's record that holds the hash of its edges. */
const HASH = 3
/** The length of a node's record. */
const NODE = 4
/** The level that marks a node as free. */
const FREE = -1

/** The estimated bytes per node. This includes its edges, and its share of all tables while they are growing. */
const NODE_BYTES = 256

const UNION = 0
const DIFFERENCE = 1
/**
 * A dummy edge position for a level that a diagram skips. Such a level behaves like a node with a single edge, for the
 * value 0. The position is -2 so that advancing by one edge (two words) gives 0, which serves as the end position.
 */
const IMPLICIT = -2
const NO_VALUE = 2 ** 30

/** The nodes of all sets of one search. */
export class Diagrams {
  /** The edges of all nodes, as pairs of a value and a child. Creating a node may replace the array. */
  edges: Int32Array<ArrayBuffer>
  /** The number of nodes in use, including garbage. */
  size = 0
  /** The number of garbage collections so far. */
  collections = 0
  /** Caches the results of firing a relation on a set. The key is the set, the relation's ID and a level. */
  readonly images: OperationCache

  readonly #memory: Memory
  readonly #combined: OperationCache
  #nodes: Int32Array<ArrayBuffer>
  /** Two words per node: the ID of the last traversal that visited it, and its index in the result of `nodesOf`. */
  #visits: Int32Array<ArrayBuffer>
  #traversal = 0
  /** The unique table: open addressing, at most half full. */
  #unique: Int32Array<ArrayBuffer>
  #nodeEnd = ZEROS + 1
  #edgeEnd = 0
  #free = 0
  #survivors = 0
  /** The edges of the nodes under construction, innermost last. */
  readonly #pending: Array<number> = []
  #top = 0
  readonly #frames: Array<number> = []
  readonly #roots = new Set<() => Iterable<number>>()

  constructor(memory: Memory) {
    this.#memory = memory
    this.#nodes = memory.words(NODE * DIAGRAM_TABLE)
    this.#visits = memory.words(2 * DIAGRAM_TABLE)
    this.#unique = memory.words(DIAGRAM_TABLE)
    this.edges = memory.words(DIAGRAM_TABLE)
    this.#combined = new OperationCache(memory)
    this.images = new OperationCache(memory)
  }

  /** The level of a node; 0 for the two terminals. */
  level(node: number): number {
    return this.#nodes[NODE * node + LEVEL]
  }

  /** The position of a node's first edge in {@link edges}. */
  first(node: number): number {
    return this.#nodes[NODE * node + FIRST]
  }

  /** The position after a node's last edge in {@link edges}. */
  end(node: number): number {
    return this.#nodes[NODE * node + END]
  }

  /**
   * Starts building a node. Add its edges with {@link edge}, in ascending order of value. Then pass the position that
   * this method returns to {@link close}.
   */
  open(): number {
    return this.#top
  }

  /** Adds an edge to the node that was most recently started with {@link open} and is not closed yet. */
  edge(value: number, child: number): void {
    if (child === EMPTY) return
    this.#pending[this.#top++] = value
    this.#pending[this.#top++] = child
  }

  /**
   * Finishes the node that {@link open} started at `base`. If an equal node exists, that node is returned.
   *
   * @param likely - a node that probably equals the result. Comparing with it is much faster than probing the unique
   * table, because the caller has just read it.
   * @param alsoLikely - a second such node.
   * @throws LimitReached
   */
  close(level: number, base: number, likely = EMPTY, alsoLikely = EMPTY): number {
    const pending = this.#pending
    const length = this.#top - base
    this.#top = base
    if (length === 0) return EMPTY
    if (length === 2 && pending[base] === 0) return pending[base + 1]
    if (this.#has(likely, level, base, length)) return likely
    if (this.#has(alsoLikely, level, base, length)) return alsoLikely
    // Leave the level out of the stored hash, so that the hash stays valid when `relevel` changes the node's level.
    let hash = length
    for (let at = base; at < base + length; at++) hash = mix(hash, pending[at])
    const nodes = this.#nodes
    const unique = this.#unique
    const mask = unique.length - 1
    let bucket = mix(hash, level) & mask
    for (; unique[bucket] !== 0; bucket = (bucket + 1) & mask) {
      if (nodes[NODE * unique[bucket] + HASH] === hash && this.#has(unique[bucket], level, base, length)) {
        return unique[bucket]
      }
    }
    const node = unique[bucket] = this.#allocate(level, hash, base, length)
    if (2 * this.size > mask) this.#rehash(2 * unique.length)
    return node
  }

  union(one: number, other: number): number {
    const known = this.#known(UNION, one, other)
    return known >= 0 ? known : this.#combine(UNION, one, other)
  }

  /** The members of `one` that are not in `other`. */
  difference(one: number, other: number): number {
    const known = this.#known(DIFFERENCE, one, other)
    return known >= 0 ? known : this.#combine(DIFFERENCE, one, other)
  }

  /**
   * Lists the nodes of a set's diagram, children first, omitting those below level `lowest`. Until the next traversal,
   * {@link position} gives each node's index in this list.
   */
  nodesOf(set: number, lowest = 1): ReadonlyArray<number> {
    const listed: Array<number> = []
    if (this.level(set) < lowest) return listed
    this.startTraversal()
    const { edges } = this
    const path = [set, this.first(set)]
    while (path.length > 0) {
      const node = path[path.length - 2]
      const at = path[path.length - 1]
      if (at === this.end(node)) {
        this.#visits[2 * node + 1] = listed.push(node) - 1
        path.pop()
        path.pop()
        continue
      }
      path[path.length - 1] = at + 2
      const child = edges[at + 1]
      if (this.level(child) >= lowest && this.visit(child)) path.push(child, this.first(child))
    }
    return listed
  }

  /** The index of a node in the list that {@link nodesOf} returned last. */
  position(node: number): number {
    return this.#visits[2 * node + 1]
  }

  /** Marks all nodes as unvisited. */
  startTraversal(): void {
    this.#traversal = (this.#traversal + 1) | 0
  }

  /** Marks a node as visited, and returns whether it was unvisited. */
  visit(node: number): boolean {
    if (this.#visits[2 * node] === this.#traversal) return false
    this.#visits[2 * node] = this.#traversal
    return true
  }

  /**
   * Registers garbage collection roots. Each collection calls `roots`, and keeps the sets that it returns. Call the
   * returned function to unregister them.
   */
  protect(roots: () => Iterable<number>): () => void {
    this.#roots.add(roots)
    return () => void this.#roots.delete(roots)
  }

  /** Whether enough nodes were made since the last collection to make another worthwhile. */
  get isCrowded(): boolean {
    return this.size > Math.max(2 * this.#survivors, Math.min(COLLECT_AFTER, this.#memory.limit / NODE_BYTES))
  }

  /**
   * Frees every node that is unreachable from the roots given to {@link protect} (mark and sweep). The surviving nodes
   * keep their IDs.
   */
  collect(): void {
    const used = this.#mark()
    const edges = this.#memory.words(Math.max(DIAGRAM_TABLE, used + (used >> 1)))
    const nodes = this.#nodes
    const isLive = (node: number): boolean => node <= ZEROS || this.#visits[2 * node] === this.#traversal
    this.#edgeEnd = this.#free = this.size = 0
    for (let node = this.#nodeEnd - 1; node > ZEROS; node--) {
      const record = NODE * node
      if (isLive(node)) {
        const first = this.#edgeEnd
        for (let at = nodes[record + FIRST]; at < nodes[record + END]; at++) edges[this.#edgeEnd++] = this.edges[at]
        nodes[record + FIRST] = first
        nodes[record + END] = this.#edgeEnd
        this.size++
      } else {
        nodes[record + LEVEL] = FREE
        nodes[record + FIRST] = this.#free
        this.#free = node
      }
    }
    this.#memory.free(this.edges)
    this.edges = edges
    this.#survivors = this.size
    this.collections++
    this.#rehash(this.#unique.length)
    this.#combined.retain((one, other, result) => isLive(one) && isLive(other) && isLive(result))
    this.images.retain((set, _, result) => isLive(set) && isLive(result))
  }

  /** Moves all nodes to new levels, to make room for inserted levels. The mapping must keep the levels in order. */
  relevel(renumbered: (level: number) => number): void {
    const nodes = this.#nodes
    for (let record = NODE * (ZEROS + 1); record < NODE * this.#nodeEnd; record += NODE) {
      if (nodes[record + LEVEL] !== FREE) nodes[record + LEVEL] = renumbered(nodes[record + LEVEL])
    }
    this.#rehash(this.#unique.length)
    this.images.clear()
  }

  /** Visits the nodes of all protected sets, and returns the number of words in their edges. */
  #mark(): number {
    this.startTraversal()
    const open: Array<number> = []
    for (const listRoots of this.#roots) {
      for (const root of listRoots()) if (root > ZEROS && this.visit(root)) open.push(root)
    }
    let used = 0
    for (let node = open.pop(); node !== undefined; node = open.pop()) {
      used += this.end(node) - this.first(node)
      for (let at = this.first(node); at < this.end(node); at += 2) {
        const child = this.edges[at + 1]
        if (child > ZEROS && this.visit(child)) open.push(child)
      }
    }
    return used
  }

  /** Whether `node` equals the node under construction, whose edges are the `length` words at `#pending[base]`. */
  #has(node: number, level: number, base: number, length: number): boolean {
    const first = this.first(node)
    if (this.level(node) !== level || this.end(node) - first !== length) return false
    const { edges } = this
    const pending = this.#pending
    let same = 0
    while (same < length && edges[first + same] === pending[base + same]) same++
    return same === length
  }

  #allocate(level: number, hash: number, base: number, length: number): number {
    const first = this.#edgeEnd
    if (first + length > this.edges.length) this.edges = this.#memory.grown(this.edges, first + length)
    let node = this.#free
    if (node !== 0) this.#free = this.first(node)
    else {
      node = this.#nodeEnd
      if (NODE * node >= this.#nodes.length - NODE || 2 * node >= this.#visits.length - 2) {
        this.#nodes = this.#memory.grown(this.#nodes, NODE * (node + 1))
        this.#visits = this.#memory.grown(this.#visits, 2 * (node + 1))
      }
      this.#nodeEnd++
    }
    const { edges } = this
    for (let at = 0; at < length; at++) edges[first + at] = this.#pending[base + at]
    const nodes = this.#nodes
    nodes[NODE * node + LEVEL] = level
    nodes[NODE * node + FIRST] = first
    nodes[NODE * node + END] = this.#edgeEnd = first + length
    nodes[NODE * node + HASH] = hash
    this.size++
    return node
  }

  #rehash(buckets: number): void {
    if (buckets === this.#unique.length) this.#unique.fill(0)
    else {
      const larger = this.#memory.words(buckets)
      this.#memory.free(this.#unique)
      this.#unique = larger
    }
    const nodes = this.#nodes
    const unique = this.#unique
    for (let node = ZEROS + 1; node < this.#nodeEnd; node++) {
      const level = nodes[NODE * node + LEVEL]
      if (level === FREE) continue
      let bucket = mix(nodes[NODE * node + HASH], level) & (buckets - 1)
      while (unique[bucket] !== 0) bucket = (bucket + 1) & (buckets - 1)
      unique[bucket] = node
    }
  }

  /** The result of an operation if it is trivial or cached; otherwise -1. */
  #known(operation: number, one: number, other: number): number {
    if (other === EMPTY) return one
    if (operation === DIFFERENCE) {
      return one === other || one === EMPTY
        ? EMPTY
        : this.#combined.get(one, other, operation)
    }
    if (one === other || one === EMPTY) return other
    return one < other ? this.#combined.get(one, other, operation) : this.#combined.get(other, one, operation)
  }

  /** Computes a union or a difference, by merging the edge lists of two nodes. It uses a stack, not recursion. */
  #combine(operation: number, one: number, other: number): number {
    const frames = this.#frames
    let depth = 0
    let base = this.#top
    /** The position of the next edge of `one`; -1 until the merge of these two operands has started. */
    let left = -1
    /** The position of the next edge of `other`. */
    let right = -1
    descend: for (;;) {
      const level = Math.max(this.level(one), this.level(other))
      const leftEnd = this.level(one) === level ? this.end(one) : 0
      const rightEnd = this.level(other) === level ? this.end(other) : 0
      if (left === -1) {
        left = leftEnd === 0 ? IMPLICIT : this.first(one)
        right = rightEnd === 0 ? IMPLICIT : this.first(other)
      }
      const { edges } = this
      while (left < leftEnd || right < rightEnd) {
        const leftValue = left >= leftEnd ? NO_VALUE : left === IMPLICIT ? 0 : edges[left]
        const rightValue = right >= rightEnd ? NO_VALUE : right === IMPLICIT ? 0 : edges[right]
        let leftChild = EMPTY
        let rightChild = EMPTY
        if (leftValue <= rightValue) {
          leftChild = left === IMPLICIT ? one : edges[left + 1]
          left += 2
        }
        if (rightValue <= leftValue) {
          rightChild = right === IMPLICIT ? other : edges[right + 1]
          right += 2
        }
        const value = Math.min(leftValue, rightValue)
        const child = this.#known(operation, leftChild, rightChild)
        if (child >= 0) {
          this.edge(value, child)
          continue
        }
        frames[depth++] = one
        frames[depth++] = other
        frames[depth++] = left
        frames[depth++] = right
        frames[depth++] = base
        frames[depth++] = value
        one = leftChild
        other = rightChild
        left = -1
        base = this.#top
        continue descend
      }
      const result = this.close(level, base, one, other)
      if (operation === UNION && other < one) this.#combined.set(other, one, operation, result)
      else this.#combined.set(one, other, operation, result)
      if (depth === 0) return result
      this.edge(frames[--depth], result)
      base = frames[--depth]
      right = frames[--depth]
      left = frames[--depth]
      other = frames[--depth]
      one = frames[--depth]
    }
  }
}
