/**
 * Strongly connected components, by an iterative version of Tarjan's algorithm (*Depth-first search and linear graph
 * algorithms*, SIAM J. Computing 1(2), 1972).
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import { COMPONENT_WORK } from "../thresholds.ts"

/** A graph in which the steps out of a node have the numbers from `begin` to before `end`. */
export interface Digraph {
  begin(node: number): number
  end(node: number): number
  /** The target of a step; negative if it leaves the graph. */
  target(node: number, step: number): number
  /** Whether a step may be taken infinitely often. No other step belongs to a component. */
  mayRecur(node: number, step: number): boolean
}

/** Splits sets of nodes into their components, repeatedly. */
export class StrongComponents {
  /** Maps each node to the ID of its *part*: the set or the component in which it was last put. It is 0 at first. */
  readonly part: Int32Array<ArrayBuffer>

  readonly #graph: Digraph
  readonly #memory: Memory
  /** Each node's position in the order of discovery, from 1. It is 0 until the node is discovered. */
  readonly #index: Int32Array<ArrayBuffer>
  /** Each node's low link: the least index on Tarjan's stack that the node is known to reach. */
  readonly #low: Int32Array<ArrayBuffer>
  /** The stack of the depth-first search: the node at each depth. */
  readonly #path: Int32Array<ArrayBuffer>
  /** For each depth, the next step to try from its node. */
  readonly #next: Int32Array<ArrayBuffer>
  /** Tarjan's stack: the discovered nodes whose component is not known yet. */
  readonly #open: Int32Array<ArrayBuffer>
  #parts = 0
  #work = 0

  constructor(graph: Digraph, nodes: number, memory: Memory) {
    this.#graph = graph
    this.#memory = memory
    this.part = memory.words(nodes)
    this.#index = memory.words(nodes)
    this.#low = memory.words(nodes)
    this.#path = memory.words(nodes)
    this.#next = memory.words(nodes)
    this.#open = memory.words(nodes)
  }

  free(): void {
    for (const array of [this.part, this.#index, this.#low, this.#path, this.#next, this.#open]) {
      this.#memory.free(array)
    }
  }

  /** The target of a step that stays within its part, and may be taken infinitely often; -1 for any other step. */
  internal(node: number, step: number): number {
    const to = this.#graph.target(node, step)
    return to >= 0 && this.part[to] === this.part[node] && this.#graph.mayRecur(node, step) ? to : -1
  }

  /**
   * Makes each component of these nodes a new part, and yields periodically.
   *
   * @param isVisited - a component counts only if one of its nodes satisfies this predicate.
   * @param takesSingle - sees each component that counts and has one node, and returns true to keep it out of the result.
   * @returns the components that count and have a cycle.
   */
  *split(
    nodes: Int32Array,
    isVisited: (node: number) => boolean,
    takesSingle: (node: number) => boolean,
  ): Generator<undefined, Array<Int32Array>> {
    const { part } = this
    const graph = this.#graph
    const index = this.#index
    const low = this.#low
    const path = this.#path
    const next = this.#next
    const open = this.#open
    const found: Array<Int32Array> = []
    this.#parts++
    for (const node of nodes) {
      part[node] = this.#parts
      index[node] = 0
    }
    let discovered = 0
    let size = 0
    let depth = 0
    const enter = (node: number): void => {
      index[node] = low[node] = ++discovered
      open[size++] = node
      path[depth] = node
      next[depth++] = graph.begin(node)
    }
    for (const root of nodes) {
      if (index[root] === 0) enter(root)
      while (depth > 0) {
        const node = path[depth - 1]
        if (next[depth - 1] < graph.end(node)) {
          if (++this.#work % COMPONENT_WORK === 0) yield
          const to = this.internal(node, next[depth - 1]++)
          // A discovered node of the same part is still on Tarjan's stack, since its component would be another part.
          if (to >= 0 && index[to] === 0) enter(to)
          else if (to >= 0) low[node] = Math.min(low[node], index[to])
          continue
        }
        // All steps of the node have been tried. Its parent reaches whatever it reaches.
        if (--depth > 0) low[path[depth - 1]] = Math.min(low[path[depth - 1]], low[node])
        if (low[node] < index[node]) continue
        // The node is the root of a component, which consists of it and the nodes above it on Tarjan's stack.
        const end = size
        this.#parts++
        do part[open[--size]] = this.#parts
        while (open[size] !== node)
        const isCyclic = end - size > 1
          ? open.subarray(size, end).some(isVisited)
          : isVisited(node) && !takesSingle(node) && this.#hasSelfLoop(node)
        if (isCyclic) found.push(open.slice(size, end))
      }
    }
    return found
  }

  #hasSelfLoop(node: number): boolean {
    for (let step = this.#graph.begin(node); step < this.#graph.end(node); step++) {
      if (this.internal(node, step) === node) return true
    }
    return false
  }
}
