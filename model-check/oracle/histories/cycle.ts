/**
 * Cycle detection and shortest cycles in large directed graphs.
 *
 * @module
 */
import { maximum } from "../../../src/model/values/extremes.ts"

/** A directed graph in compressed sparse row form. */
export interface Digraph {
  /** For each node its first arc, and at the end the number of arcs. */
  readonly first: Int32Array
  /** The target of each arc. */
  readonly head: Int32Array
  /** The label of each arc. */
  readonly label: Int32Array
}

/** Builds a graph from its arcs, given as flat triples of source, target and label. */
export const digraph = (nodes: number, arcs: ReadonlyArray<number>): Digraph => {
  const first = new Int32Array(nodes + 1)
  for (let arc = 0; arc < arcs.length; arc += 3) first[arcs[arc] + 1]++
  for (let node = 0; node < nodes; node++) first[node + 1] += first[node]
  const free = first.slice()
  const head = new Int32Array(arcs.length / 3)
  const label = new Int32Array(arcs.length / 3)
  for (let arc = 0; arc < arcs.length; arc += 3) {
    const at = free[arcs[arc]]++
    head[at] = arcs[arc + 1]
    label[at] = arcs[arc + 2]
  }
  return { first, head, label }
}

/** The strongly connected components of a graph. */
export interface Components {
  readonly count: number
  /** For each node its component. Arcs lead to the same component, or to one with a smaller number. */
  readonly of: Int32Array
}

/**
 * Computes them with an iterative version of Tarjan's algorithm (*Depth-First Search and Linear Graph Algorithms*, SIAM
 * J. Comput. 1(2), 1972).
 *
 * @param roots - all nodes. Where the arcs allow it, earlier roots get smaller component numbers.
 */
export const components = (
  { first, head }: Digraph,
  roots: Iterable<number> = first.subarray(1).keys(),
): Components => {
  const nodes = first.length - 1
  const of = new Int32Array(nodes).fill(-1)
  const index = new Int32Array(nodes)
  const low = new Int32Array(nodes)
  const arc = first.slice(0, nodes)
  const path = new Int32Array(nodes)
  const open = new Int32Array(nodes)
  let [visited, count, opened] = [0, 0, 0]
  for (const root of roots) {
    if (index[root] !== 0) continue
    let depth = 0
    path[0] = root
    open[opened++] = root
    index[root] = low[root] = ++visited
    while (depth >= 0) {
      const node = path[depth]
      const at = arc[node]
      if (at < first[node + 1]) {
        arc[node] = at + 1
        const next = head[at]
        if (index[next] === 0) {
          path[++depth] = next
          open[opened++] = next
          index[next] = low[next] = ++visited
        } else if (of[next] === -1) low[node] = Math.min(low[node], index[next])
        continue
      }
      if (low[node] === index[node]) {
        let member: number
        do {
          member = open[--opened]
          of[member] = count
        } while (member !== node)
        count++
      }
      depth--
      if (depth >= 0) {
        const parent = path[depth]
        low[parent] = Math.min(low[parent], low[node])
      }
    }
  }
  return { count, of }
}

/**
 * Short node-disjoint cycles as arc labels, chosen greedily, shortest first. Arcs from a junction have length 0. In a
 * very large component, shorter cycles may be missed.
 *
 * @param maxArcs - after scanning this many arcs, only two cycles are sought in each remaining component.
 */
export const shortCycles = (
  graph: Digraph,
  isJunction: (node: number) => boolean,
  maxArcs: number,
): ReadonlyArray<ReadonlyArray<number>> => {
  const { count, of } = components(graph)
  const nodes = of.length
  if (count === nodes) return []
  const { first, head, label } = graph
  const size = new Int32Array(count)
  for (const component of of) size[component]++
  const starts = Map.groupBy(
    Array.from(of.keys()).filter((node) => size[of[node]] > 1 && !isJunction(node)),
    (node) => of[node],
  )
  /**
   * Breadth-first search state per node: the last start that reached it, its distance, its parent arc and its parent.
   */
  const reached = new Int32Array(nodes).fill(-1)
  const distance = new Int32Array(nodes)
  const arcTo = new Int32Array(nodes)
  const tailOf = new Int32Array(nodes)
  let left = maxArcs

  /** The arcs of a shortest cycle through `start`, and their source nodes. */
  const through = (start: number) => {
    reached[start] = start
    distance[start] = 0
    const queue = [start]
    for (const node of queue) {
      const next = distance[node] + 1
      const passed = [node]
      for (let tail = passed.pop(); tail !== undefined; tail = passed.pop()) {
        for (let arc = first[tail]; arc < first[tail + 1]; arc++) {
          left--
          const to = head[arc]
          if (to === start) {
            const [arcs, tails] = [[arc], [tail]]
            for (let back = tail; back !== start; back = tailOf[back]) {
              arcs.push(arcTo[back])
              tails.push(tailOf[back])
            }
            return { length: next, arcs: arcs.toReversed(), tails }
          }
          if (reached[to] === start || of[to] !== of[start]) continue
          reached[to] = start
          distance[to] = next
          arcTo[to] = arc
          tailOf[to] = tail
          if (isJunction(to)) passed.push(to)
          else queue.push(to)
        }
      }
    }
    throw new Error("a node of a component leads back to itself")
  }

  /** The cycles of one component. */
  const within = (members: ReadonlyArray<number>) => {
    const cycles = members.flatMap((start, at) => at === 0 || left > 0 ? [through(start)] : [])
    if (cycles.length === members.length) return cycles
    // Nodes are numbered roughly by time, so the arc that leads furthest back is the likely cause of all these cycles.
    const path = cycles[0].tails.filter((node) => !isJunction(node))
    const jumps = path.map((node, at) => node - path.at(at - 1)!)
    const cause = path[jumps.indexOf(maximum(jumps))]
    return cause > members[cycles.length - 1] ? [...cycles, through(cause)] : cycles
  }

  const taken = new Uint8Array(nodes)
  return [...starts.values()]
    .flatMap(within)
    .toSorted((one, other) => one.length - other.length)
    .filter(({ tails }) => {
      if (tails.some((node) => taken[node] === 1 && !isJunction(node))) return false
      for (const node of tails) taken[node] = 1
      return true
    })
    .map(({ arcs }) => arcs.map((arc) => label[arc]))
}
