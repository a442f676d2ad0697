/**
 * Remembers calls that gave the same result in all orders, so that the order audit can skip equivalent calls.
 *
 * The decision tree treats every value of a `Set` or `Map` as a new case. A function that only looks up a few keys
 * cannot tell most of these values apart. Two calls are therefore equivalent if their look-ups have the same results
 * and their other reads are equal.
 *
 * @module
 */
import type { LookUp } from "../state/reordering.ts"
import type { Reads } from "./trial.ts"

/** The memo is cleared when it has this many nodes, which take a few megabytes. */
const MAX_NODES = 2 ** 15
const MAX_BRANCHES = 16

/** A node of a trie over the reads of a call. */
interface Node {
  /** The next read, or undefined at the end of a path. */
  read: number | undefined
  /** The children, keyed by the ID of the value that was read. */
  byNumber: Map<number, Node> | undefined
  /**
   * The children to use if the value read is a `Set` or `Map` that the call did not iterate. A child applies if the
   * collection gives the recorded answers to all of the child's `lookUps`.
   */
  byLookUps: Array<{ readonly lookUps: ReadonlyArray<LookUp>; readonly next: Node }> | undefined
  isEnd: boolean
}

type Log = Reads["log"]

type Collection = Pick<Set<unknown>, "has" | "size"> & { readonly get?: (key: unknown) => unknown }

const answers = (collection: Collection, lookUps: ReadonlyArray<LookUp>): boolean => {
  for (const { answer, key, method } of lookUps) {
    const found = method === "has" ? collection.has(key) : method === "get" ? collection.get?.(key) : collection.size
    if (found !== answer) return false
  }
  return true
}

const isSameList = (one: ReadonlyArray<LookUp>, other: ReadonlyArray<LookUp>): boolean =>
  one.length === other.length &&
  one.every(({ answer, key, method }, at) =>
    method === other[at].method && key === other[at].key && answer === other[at].answer
  )

/** Whether the trie below `node` has a path that matches the log from position `at` to its end. */
const matches = (node: Node | undefined, log: Log, at: number, values: ReadonlyMap<unknown, unknown>): boolean => {
  if (node === undefined) return false
  if (at === log.length) return node.isEnd
  if (node.read !== log[at]) return false
  if (matches(node.byNumber?.get(log[at + 1]), log, at + 2, values)) return true
  if (node.byLookUps === undefined) return false
  const collection = values.get(log[at])
  if (!(collection instanceof Set || collection instanceof Map)) return false
  for (const { lookUps, next } of node.byLookUps) {
    if (answers(collection, lookUps) && matches(next, log, at + 2, values)) return true
  }
  return false
}

/**
 * Remembers the calls of one model that gave the same result in all insertion orders at the locations whose order
 * varies. Equivalent calls need no trials at those locations.
 */
export class TrialMemo {
  readonly #roots = new Map<number, Node>()
  #nodes = 0

  clear(): void {
    this.#roots.clear()
    this.#nodes = 0
  }

  /**
   * Whether a call behaves like one in the memo.
   *
   * @param values - maps each read of a collection to that collection.
   */
  has({ log, tree }: Reads, values: ReadonlyMap<unknown, unknown>): boolean {
    return matches(this.#roots.get(tree), log, 0, values)
  }

  /**
   * Adds a call that gave the same result in all orders of the containers that it iterates.
   *
   * @param lookUps - for each collection that the call read without iterating it: the look-ups that any trial made.
   */
  add({ log, tree }: Reads, lookUps: ReadonlyMap<unknown, ReadonlyArray<LookUp>>): void {
    if (this.#nodes > MAX_NODES) this.clear()
    let node = this.#roots.get(tree) ?? this.#node()
    this.#roots.set(tree, node)
    for (let at = 0; at < log.length; at += 2) {
      // Give up if the trie expects another read here. Under symmetry reduction, the log includes reads of permuted
      // states, and these may differ between equivalent calls.
      if ((node.read ??= log[at]) !== log[at]) return
      const made = lookUps.get(log[at])
      node = made === undefined ? this.#afterNumber(node, log[at + 1]) : this.#afterLookUps(node, made)
    }
    node.isEnd = true
  }

  #afterNumber(node: Node, number: number): Node {
    const next = node.byNumber?.get(number) ?? this.#node()
    ;(node.byNumber ??= new Map()).set(number, next)
    return next
  }

  #afterLookUps(node: Node, lookUps: ReadonlyArray<LookUp>): Node {
    const branches = node.byLookUps ??= []
    const known = branches.find((branch) => isSameList(branch.lookUps, lookUps))
    if (known !== undefined) return known.next
    const next = this.#node()
    // `has` scans the branches linearly, so their number is limited.
    if (branches.length < MAX_BRANCHES) branches.push({ lookUps, next })
    return next
  }

  #node(): Node {
    this.#nodes++
    return { read: undefined, byNumber: undefined, byLookUps: undefined, isEnd: false }
  }
}
