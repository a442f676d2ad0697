/**
 * Projections and cofactors of decision diagrams.
 *
 * @module
 */
import { DIAGRAM_WORK } from "../thresholds.ts"
import { type Diagrams, EMPTY, type Task, ZEROS } from "./diagrams.ts"

/** The projection of a non-empty set onto some levels: its members, with all other levels set to 0. */
export function* project(diagrams: Diagrams, set: number, levels: ReadonlySet<number>): Task<number> {
  let lowest = Infinity
  for (const level of levels) lowest = Math.min(lowest, level)
  const results: Array<number> = []
  const projected = (node: number): number => diagrams.level(node) < lowest ? ZEROS : results[diagrams.position(node)]
  const release = diagrams.protect(() => [set, ...results])
  for (const node of diagrams.nodesOf(set, lowest)) {
    const level = diagrams.level(node)
    const end = diagrams.end(node)
    let result = EMPTY
    if (levels.has(level)) {
      const base = diagrams.open()
      for (let at = diagrams.first(node); at < end; at += 2) {
        diagrams.edge(diagrams.edges[at], projected(diagrams.edges[at + 1]))
      }
      result = diagrams.close(level, base, node)
    } else {
      for (let at = diagrams.first(node); at < end; at += 2) {
        result = diagrams.union(result, projected(diagrams.edges[at + 1]))
      }
    }
    if (results.push(result) % DIAGRAM_WORK === 0) yield
  }
  release()
  return projected(set)
}

/**
 * Splits a non-empty set by the value at one level. Returns `[value, cofactor, value, cofactor, …]`. Each cofactor is
 * the set of members that have that value, with the level reset to 0.
 */
export const cofactors = (diagrams: Diagrams, set: number, level: number): ReadonlyArray<number> => {
  const results: Array<ReadonlyArray<number>> = []
  const of = (node: number): ReadonlyArray<number> =>
    diagrams.level(node) < level ? [0, node] : results[diagrams.position(node)]
  for (const node of diagrams.nodesOf(set, level)) {
    const result: Array<number> = []
    const first = diagrams.first(node)
    const end = diagrams.end(node)
    if (diagrams.level(node) === level) {
      for (let at = first; at < end; at++) result.push(diagrams.edges[at])
    } else {
      /** Collects the edges of this node's cofactors. There is one cofactor for each value at `level`. */
      const edgesBy = new Map<number, Array<number>>()
      for (let at = first; at < end; at += 2) {
        const below = of(diagrams.edges[at + 1])
        for (let index = 0; index < below.length; index += 2) {
          const edges = edgesBy.get(below[index])
          if (edges === undefined) edgesBy.set(below[index], [diagrams.edges[at], below[index + 1]])
          else edges.push(diagrams.edges[at], below[index + 1])
        }
      }
      for (const [value, edges] of edgesBy) {
        const base = diagrams.open()
        for (let at = 0; at < edges.length; at += 2) diagrams.edge(edges[at], edges[at + 1])
        result.push(value, diagrams.close(diagrams.level(node), base))
      }
    }
    results.push(result)
  }
  return of(set)
}
