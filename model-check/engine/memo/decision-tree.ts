/**
 * Decision trees, which memoise a user's function by the sequence of fields that it reads.
 *
 * An inner node reads a field, and a leaf holds the ID of a result. Each call of the function adds one path. From then
 * on, the tree gives that result by integer look-ups.
 *
 * All trees of a model allocate chunks from one pool. The chunks of an abandoned tree are reused.
 *
 * A node is `[field, n, child₀, … childₙ₋₁]`. A child is 0 (not learned yet), the index of a node, or `−1 − result`.
 * The children for values from `n` on are stored in a hash table.
 *
 * A query of a set can read only the elements that have been discovered so far. So the tree ends each query with a
 * *mark*: a node with a negative field and a single child. When another matching element is discovered, a read of that
 * element is inserted at the mark.
 *
 * @module
 */
import { ChildTable } from "../../../src/model/values/child-table.ts"
import { ARITY, CHILDREN, FIELD } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap } from "../heap.ts"
import type { Memory } from "../memory.ts"
import type { Layout } from "../state/layout.ts"
import { MAX_INLINE_CHILDREN, SMALLEST_POOL, SWEEP_AT } from "../thresholds.ts"
import type { Recorder, Side } from "./recorder.ts"

/** Two calls of a function diverged after identical reads, so it is impure. */
export class Inconsistent extends Error {}

/** The base-2 logarithm of `CHUNK`. */
const LOG2 = 7
/** The size of a chunk in words, which is enough for any node. */
const CHUNK = 1 << LOG2
/** The estimated size in bytes of an empty tree, including the `MemoizedCall` that owns it. */
const TREE_BYTES = 300
/** The estimated size of an empty read set. */
const READ_SET_BYTES = 200
/** The estimated size of one entry in a read set. */
const READ_BYTES = 50
/** The estimated size of a {@link Mark}, in bytes. */
const MARK_BYTES = 80

/** Shared by all trees that have read nothing; never modified. */
const NO_READS = new Set<number>()

/** Supplies the field values when a tree is {@link DecisionTrees.retrace | retraced}. */
export interface Reader {
  /** Returns the value ID in a field. */
  readonly read: (field: number) => number
  /** Called at the end of each query of a set or bag, after all known matching elements have been read. */
  readonly endQuery: (query: number) => void
}

/**
 * The tree node at which a query of a set or bag ends. If a matching element is discovered later, a read of that
 * element is inserted at this node.
 */
interface Mark {
  readonly tree: number
  readonly side: number
  readonly steps: boolean
  node: number
}

/** The decision trees of one model, each identified by an integer ID. */
export class DecisionTrees {
  /**
   * A version number for structures derived from the trees. It increases when a tree gets its first path or is emptied.
   * It also increases when a tree's {@link reads} or {@link readsOfZero} grow.
   */
  readSetVersion = 0

  /**
   * A version number for structures that copy nodes or results from the trees (see `step/joint-trees.ts`). It increases
   * when the read of a newly discovered set element is inserted into a tree. It also increases when a tree is emptied,
   * because copies of its old nodes would miss any later insertion.
   */
  changes = 0

  /** The bytes of all trees. */
  bytes = 0

  readonly #layout: Layout
  readonly #memory: Memory
  readonly #recorder: Recorder
  /** The nodes of all trees. Each chunk belongs to one tree, no node spans two chunks, and free chunks are zeroed. */
  #pool: Int32Array<ArrayBuffer>
  /** The number of chunks ever allocated. Chunk 0 is reserved, so that no node has index 0. */
  #chunks = 1
  /**
   * Links the chunks into lists, each of which ends with 0. A chunk in use links to the previous chunk of its tree, and
   * a free chunk links to the next free chunk.
   */
  #chunkLinks: Int32Array<ArrayBuffer>
  /** The head of the free list of chunks, or 0. */
  #free = 0
  /** The children that do not fit inline in their nodes. */
  readonly #overflow: ChildTable
  /** Per tree: its root, encoded like a child. It is 0 exactly if the tree has no path. */
  readonly #roots: Array<number> = []
  /** Per tree: the number of paths that it has learned. */
  readonly #paths: Array<number> = []
  /** Per tree: the pool index just past its last node, or 0 if it has no chunk. */
  readonly #ends: Array<number> = []
  /** Per tree: its share of {@link bytes}. */
  readonly #bytesOf: Array<number> = []
  /** Per tree: the bytes of its read sets and `Mark` objects, which emptying the tree returns to `Memory`. */
  readonly #bytesOfObjects: Array<number> = []
  /** Per tree: its read set. A read is `2 · field + side`, where the side is 0 before a step and 1 after it. */
  readonly #reads: Array<Set<number>> = []
  /**
   * Per tree: the read set of its paths to result 0, a subset of `#reads`. For an action, result 0 means "disabled", so
   * these are the reads of its guard.
   */
  readonly #readsOfZero: Array<Set<number>> = []
  /**
   * For each query of a set or bag, the tree nodes at which the query ends. Reads of newly discovered elements are
   * inserted at these nodes.
   */
  readonly #marks: Array<Array<Mark>> = []
  /** Per tree: the number of its *entries*. An entry is an item of `#marks` or of `#overflow`. */
  readonly #entriesOf: Array<number> = []
  /** The number of entries in `#marks` and `#overflow`, over all trees. */
  #entries = 0
  /** The number of entries in `#marks` and `#overflow` that belong to emptied trees. `#sweep` removes them. */
  #deadEntries = 0
  /**
   * The chunks of emptied trees that cannot be reused before the next `#sweep`. Stale entries of `#marks` or
   * `#overflow` may still point into these chunks, and would otherwise become part of another tree.
   */
  readonly #retired = new Set<number>()
  readonly #onReadSetChange: Array<(tree: number) => void> = []

  constructor(layout: Layout, recorder: Recorder) {
    this.#layout = layout
    this.#memory = layout.memory
    this.#recorder = recorder
    this.#pool = this.#memory.words(SMALLEST_POOL)
    this.#chunkLinks = this.#memory.words(SMALLEST_POOL / CHUNK)
    this.#overflow = new ChildTable(this.#memory)
    // Insert a read of each new element into the trees whose queries match it. The recorder's listener runs before this
    // one, so `query.fields` is already up to date.
    layout.onElement((_slot, field) => {
      recorder.queries.forEach((query, number) => {
        // `query.fields` is in order of discovery. So if the new element matches, its field is at the end of that
        // list.
        if (query.fields.at(-1) === field) this.#splice(number, field)
      })
    })
  }

  /** Adds an empty tree. */
  add(): number {
    this.#memory.take(TREE_BYTES)
    this.#paths.push(0)
    this.#ends.push(0)
    this.#bytesOf.push(0)
    this.#bytesOfObjects.push(0)
    this.#entriesOf.push(0)
    this.#reads.push(NO_READS)
    this.#readsOfZero.push(NO_READS)
    return this.#roots.push(0) - 1
  }

  /** Calls `listener` with the tree whenever {@link readSetVersion} changes. */
  onReadSetChange(listener: (tree: number) => void): void {
    this.#onReadSetChange.push(listener)
  }

  /** The read set of a tree, as `2 · field + side`. */
  reads(tree: number): ReadonlySet<number> {
    return this.#reads[tree]
  }

  /** The reads on the paths that end in result 0, such as an action's guard. Each is `2 · field + side`. */
  readsOfZero(tree: number): ReadonlySet<number> {
    return this.#readsOfZero[tree]
  }

  /** The number of paths that a tree has learned. */
  paths(tree: number): number {
    return this.#paths[tree]
  }

  /** The bytes used by a tree's learned paths. */
  bytesOf(tree: number): number {
    return this.#bytesOf[tree]
  }

  /** The number of trees. */
  get count(): number {
    return this.#roots.length
  }

  /** The root of a tree. It is valid until {@link readSetVersion} changes. */
  root(tree: number): number {
    return this.#roots[tree]
  }

  /** Moves the trees to the kernel's heap, and returns the address of their struct. */
  marshal(heap: Heap): Address {
    this.#pool = heap.adopt(this.#pool)
    return heap.struct("Trees", {
      pool: this.#pool.byteOffset,
      others: heap.struct("Children", this.#overflow.moveTo(heap)),
    })
  }

  /** The result of a tree for a state, or -1 if it has not been learned. */
  walk(tree: number, words: Int32Array, base: number): number {
    const { mask, shift, word } = this.#layout
    const pool = this.#pool
    let child = this.#roots[tree]
    while (child > 0) {
      const field = pool[child + FIELD]
      // A negative field denotes a mark (the end of a set query). It reads nothing, and has a single child.
      if (field < 0) {
        child = pool[child + CHILDREN]
        continue
      }
      // This is the hot loop, so `layout.get` and `#child` are inlined.
      const value = (words[base + word[field]] >>> shift[field]) & mask[field]
      child = value < pool[child + ARITY] ? pool[child + CHILDREN + value] : this.#overflow.get(child, value)
    }
    // A leaf is stored as `−1 − result`. A child that has not been learned is 0, so this returns -1 for it.
    return -1 - child
  }

  /** Like {@link walk}, for a tree that reads the states before and after a step. */
  walkStep(tree: number, before: Int32Array, beforeBase: number, after: Int32Array, afterBase: number): number {
    const pool = this.#pool
    let child = this.#roots[tree]
    while (child > 0) {
      const read = pool[child + FIELD]
      if (read < 0) {
        child = pool[child + CHILDREN]
        continue
      }
      const field = read >> 1
      const value = (read & 1) === 0
        ? this.#layout.get(before, beforeBase, field)
        : this.#layout.get(after, afterBase, field)
      child = this.#child(tree, child, value)
    }
    return -1 - child
  }

  /**
   * Returns the child of a node for a value. Marks (the nodes that end a set query) are skipped. Pass node 0 to get the
   * root.
   *
   * @returns the index of a node that reads a field, `−1 − result` for a leaf, or 0 if the child has not been learned.
   */
  next(tree: number, node: number, value: number): number {
    let child = this.#child(tree, node, value)
    while (child > 0 && this.#pool[child + FIELD] < 0) child = this.#pool[child + CHILDREN]
    return child
  }

  /** The field that a node reads. */
  fieldAt(node: number): number {
    return this.#pool[node + FIELD]
  }

  /** Walks a tree with field values from `reader`. Returns the result, or -1 if it has not been learned. */
  retrace(tree: number, reader: Reader): number {
    let child = this.#roots[tree]
    while (child > 0) {
      const field = this.#pool[child + FIELD]
      if (field < 0) {
        reader.endQuery((-1 - field) >> 1)
        child = this.#pool[child + CHILDREN]
      } else child = this.#child(tree, child, reader.read(field))
    }
    return -1 - child
  }

  /**
   * Follows the path that the recorder's loaded states select in a tree. Returns the reads along that path, encoded
   * like the keys of `Recorder.log`. The end of each query of a set or bag is an entry too.
   */
  path(tree: number, steps: boolean): ReadonlyArray<number> {
    const reads: Array<number> = []
    for (let node = this.#roots[tree]; node > 0;) {
      const field = this.#pool[node + FIELD]
      // A logged read is `2 · field + side`, where the side is 0 before a step and 1 after it. If `steps` is set, the
      // nodes already use this encoding. Otherwise they store only the field, and the side is always 0.
      const read = field < 0 || steps ? field : 2 * field
      reads.push(read)
      node = this.#child(tree, node, read < 0 ? 0 : this.#recorder.loaded((read & 1) as Side, read >> 1))
    }
    return reads
  }

  /**
   * Adds the path that the recorder has logged, with its result.
   *
   * @param steps - whether the tree is for {@link walkStep}.
   * @throws {@link Inconsistent} when the tree and the log differ at the same position.
   */
  learn(tree: number, result: number, steps: boolean): void {
    assertInvariant(result >= 0, "a result is not negative, so that its leaf differs from a node")
    const { log } = this.#recorder
    // The current position in the tree is an edge. `from` is its parent node, and `by` is the field value that selects
    // the child. Node 0 stands for the parent of the root.
    let from = 0
    let by = 0
    /** Maps each read before the current log entry to its value. It is built lazily, since it is rarely needed. */
    let known: Map<number, number> | undefined
    const before = (at: number): ReadonlyMap<number, number> => {
      if (known === undefined) {
        known = new Map()
        for (let entry = 0; entry < at; entry += 2) known.set(readAt(entry), log[entry + 1])
      }
      return known
    }
    const readAt = (at: number): number => {
      const logged = log[at]
      return logged < 0 || steps ? logged : logged >> 1
    }
    /**
     * Follows the current edge, and skips nodes that repeat an earlier read. A path may repeat a read, although the log
     * never does. That happens if a new set element matches several queries, because its read is inserted after each of
     * them.
     */
    const skip = (at: number, wanted?: number): number => {
      for (;;) {
        const node = this.#child(tree, from, by)
        if (node <= 0) return node
        const read = this.#pool[node + FIELD]
        if (read === wanted || read < 0) return node
        const value = before(at).get(read)
        if (value === undefined) return node
        from = node
        by = value
      }
    }
    for (let at = 0; at < log.length; at += 2) {
      const logged = log[at]
      const value = log[at + 1]
      const read = readAt(at)
      let node = skip(at, read)
      // An earlier call returned after the same reads, but this call went on reading.
      if (node < 0) throw new Inconsistent()
      if (node === 0) {
        node = logged < 0 ? this.#addMark(tree, logged, steps) : this.#addNode(tree, logged, steps)
        this.#setChild(tree, from, by, node)
      }
      // After the same reads, an earlier call read a different field.
      if (this.#pool[node + FIELD] !== read) throw new Inconsistent()
      known?.set(read, value)
      from = node
      by = value
    }
    const last = skip(log.length)
    // After the same reads, an earlier call either made more reads or returned another result.
    if (last !== 0 && last !== -1 - result) throw new Inconsistent()
    this.#setChild(tree, from, by, -1 - result)
    if (result === 0) {
      for (let at = 0; at < log.length; at += 2) {
        if (log[at] >= 0) this.#recordZeroRead(tree, log[at])
      }
    }
    // The first path gives the tree a root. Notify the listeners even if the path reads nothing.
    if (++this.#paths[tree] === 1) this.#notifyReadSet(tree)
  }

  /** Empties a tree, so that other trees can reuse its memory. */
  forget(tree: number): void {
    const entries = this.#entriesOf[tree]
    for (let chunk = (this.#ends[tree] - 1) >> LOG2; chunk > 0;) {
      const before = this.#chunkLinks[chunk]
      // Entries of `#marks` and `#overflow` may still point into this chunk. If so, only `#sweep` can free it.
      if (entries > 0) this.#retired.add(chunk)
      else this.#release(chunk)
      chunk = before
    }
    this.#deadEntries += entries
    // A sweep visits the entries of all trees. To amortise that, wait until emptied trees own a fixed share of them.
    if (entries > 0 && this.#deadEntries >= SWEEP_AT * this.#entries) this.#sweep()
    this.#reset(tree)
  }

  /** Removes the entries of emptied trees from `#marks` and `#overflow`, and then frees the chunks of those trees. */
  #sweep(): void {
    this.#overflow.keep((node) => this.#isLive(node))
    this.#marks.forEach((marks, query) => {
      this.#marks[query] = marks.filter((mark) => this.#isLive(mark.node))
    })
    for (const chunk of this.#retired) this.#release(chunk)
    this.#retired.clear()
    assertInvariant(this.#deadEntries <= this.#entries, "the entries of forgotten trees are counted among all entries")
    this.#entries -= this.#deadEntries
    this.#deadEntries = 0
  }

  #isLive(node: number): boolean {
    return !this.#retired.has(node >> LOG2)
  }

  #release(chunk: number): void {
    assertInvariant(chunk > 0 && chunk < this.#chunks, "only allocated chunks are released")
    // A new node relies on its children being 0.
    this.#pool.fill(0, chunk << LOG2, (chunk + 1) << LOG2)
    this.#chunkLinks[chunk] = this.#free
    this.#free = chunk
  }

  /** Empties all trees and releases their memory. */
  clear(): void {
    for (const array of [this.#pool, this.#chunkLinks]) this.#memory.free(array)
    this.#pool = this.#memory.words(SMALLEST_POOL)
    this.#chunkLinks = this.#memory.words(SMALLEST_POOL / CHUNK)
    this.#chunks = 1
    this.#free = 0
    this.#overflow.keep(() => false)
    this.#marks.length = 0
    this.#retired.clear()
    this.#entries = this.#deadEntries = 0
    for (let tree = 0; tree < this.count; tree++) this.#reset(tree)
  }

  #reset(tree: number): void {
    this.#memory.give(this.#bytesOfObjects[tree])
    this.bytes -= this.#bytesOf[tree]
    this.#bytesOfObjects[tree] = this.#bytesOf[tree] = this.#entriesOf[tree] = 0
    this.#ends[tree] = this.#roots[tree] = this.#paths[tree] = 0
    this.#reads[tree] = this.#readsOfZero[tree] = NO_READS
    this.changes++
    this.#notifyReadSet(tree)
  }

  #notifyReadSet(tree: number): void {
    this.readSetVersion++
    for (const listener of this.#onReadSetChange) listener(tree)
  }

  /** The child of a node for a value; the child of node 0 is the root. */
  #child(tree: number, node: number, value: number): number {
    if (node === 0) return this.#roots[tree]
    return value < this.#pool[node + ARITY] ? this.#pool[node + CHILDREN + value] : this.#overflow.get(node, value)
  }

  #setChild(tree: number, node: number, value: number, child: number): void {
    if (node === 0) this.#roots[tree] = child
    else if (value < this.#pool[node + ARITY]) this.#pool[node + CHILDREN + value] = child
    else {
      const bytes = this.#overflow.set(node, value, child)
      this.#charge(tree, bytes)
      // Count an entry only if the child is new. Overwriting an existing child takes no bytes.
      if (bytes > 0) this.#addEntry(tree)
    }
  }

  #addEntry(tree: number): void {
    this.#entriesOf[tree]++
    this.#entries++
  }

  #charge(tree: number, bytes: number): void {
    this.#bytesOf[tree] += bytes
    this.bytes += bytes
  }

  #chargeObject(tree: number, bytes: number): void {
    this.#memory.take(bytes)
    this.#bytesOfObjects[tree] += bytes
    this.#charge(tree, bytes)
  }

  #addNode(tree: number, read: number, steps: boolean): number {
    const field = read >> 1
    this.#recordRead(tree, read)
    const values = this.#layout.capacity(field)
    // A dense field has a small, fixed range of values, so the node holds all children. A sparse field may have any
    // number of values, so the children beyond a limit go to `#overflow`.
    const node = this.#allocate(tree, this.#layout.sparse[field] === 0 ? values : Math.min(values, MAX_INLINE_CHILDREN))
    this.#pool[node + FIELD] = steps ? read : field
    return node
  }

  /**
   * Adds a mark, the node that ends a query of a set or bag. It needs one child, but has room for two: `#splice` later
   * turns it into a node that reads a newly discovered element.
   */
  #addMark(tree: number, mark: number, steps: boolean): number {
    this.#chargeObject(tree, MARK_BYTES)
    const node = this.#allocate(tree, 2)
    const query = -1 - mark
    this.#pool[node + FIELD] = mark
    ;(this.#marks[query >> 1] ??= []).push({ tree, side: query & 1, steps, node })
    this.#addEntry(tree)
    return node
  }

  #allocate(tree: number, children: number): number {
    const length = CHILDREN + children
    assertInvariant(length <= CHUNK, "a node fits in one chunk")
    const end = this.#ends[tree]
    const used = end & (CHUNK - 1)
    // `used` is 0 if the tree has no chunk yet, or if its last chunk is exactly full.
    const node = used === 0 || used + length > CHUNK ? this.#chunk(tree) << LOG2 : end
    this.#ends[tree] = node + length
    this.#pool[node + ARITY] = children
    return node
  }

  /** Allocates another chunk for a tree. */
  #chunk(tree: number): number {
    let chunk = this.#free
    if (chunk > 0) this.#free = this.#chunkLinks[chunk]
    else {
      this.#pool = this.#memory.grown(this.#pool, (this.#chunks + 1) * CHUNK)
      this.#chunkLinks = this.#memory.grown(this.#chunkLinks, this.#chunks + 1)
      chunk = this.#chunks++
    }
    this.#chunkLinks[chunk] = Math.max(0, (this.#ends[tree] - 1) >> LOG2)
    this.#charge(tree, 4 * CHUNK)
    return chunk
  }

  /**
   * Inserts a read of a newly discovered element at each mark (end node) of a query. The element was absent from all
   * earlier states, so the subtree learned so far becomes the child for the value 0, which means "absent".
   */
  #splice(query: number, field: number): void {
    for (const mark of this.#marks[query] ?? []) {
      // Skip the marks of emptied trees, which stay in `#marks` until the next sweep.
      if (!this.#isLive(mark.node)) continue
      assertInvariant(this.#pool[mark.node + FIELD] < 0, "a listed mark still refers to a mark node")
      this.changes++
      // The parent still points at the mark's node. So turn that node into the read, and move the mark to a new child.
      const rest = this.#allocate(mark.tree, 2)
      this.#pool[rest + FIELD] = this.#pool[mark.node + FIELD]
      this.#pool[rest + CHILDREN] = this.#pool[mark.node + CHILDREN]
      this.#pool[mark.node + FIELD] = mark.steps ? 2 * field + mark.side : field
      this.#pool[mark.node + CHILDREN] = rest
      mark.node = rest
      this.#recordRead(mark.tree, 2 * field + mark.side)
      // Add the read to `readsOfZero` too, in case a path below the mark ends in result 0. A surplus read is safe, and
      // cheaper than checking.
      this.#recordZeroRead(mark.tree, 2 * field + mark.side)
    }
  }

  #recordRead(tree: number, read: number): void {
    if (this.#addRead(this.#reads, tree, read)) this.#notifyReadSet(tree)
  }

  #recordZeroRead(tree: number, read: number): void {
    if (this.#addRead(this.#readsOfZero, tree, read)) this.#notifyReadSet(tree)
  }

  /** Adds a read to a tree's set; returns whether it is new. */
  #addRead(sets: Array<Set<number>>, tree: number, read: number): boolean {
    let reads = sets[tree]
    if (reads.has(read)) return false
    // Copy on write: trees share the empty set until their first read.
    if (reads === NO_READS) {
      this.#memory.take(READ_SET_BYTES)
      this.#bytesOfObjects[tree] += READ_SET_BYTES
      reads = sets[tree] = new Set()
    }
    this.#chargeObject(tree, READ_BYTES)
    reads.add(read)
    return true
  }
}
