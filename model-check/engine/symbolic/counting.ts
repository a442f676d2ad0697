/**
 * Counts the states and the transitions of a decision diagram.
 *
 * @module
 */
import { DIAGRAM_WORK } from "../thresholds.ts"
import { type Diagrams, type Task, ZEROS } from "./diagrams.ts"
import type { Relation } from "./relation.ts"

/**
 * Each node of a diagram represents a set. Computes the sizes of all these sets, and returns a function that looks them
 * up. That function is valid until the next traversal of any diagram.
 */
function* sizes(diagrams: Diagrams, set: number): Task<(node: number) => bigint> {
  const known: Array<bigint> = []
  const sizeOf = (node: number): bigint => node <= ZEROS ? BigInt(node) : known[diagrams.position(node)]
  for (const node of diagrams.nodesOf(set)) {
    let size = 0n
    for (let at = diagrams.first(node); at < diagrams.end(node); at += 2) size += sizeOf(diagrams.edges[at + 1])
    if (known.push(size) % DIAGRAM_WORK === 0) yield
  }
  return sizeOf
}

/** The number of members of a set. The caller must protect the set from garbage collection. */
export function* cardinality(diagrams: Diagrams, set: number): Task<bigint> {
  return (yield* sizes(diagrams, set))(set)
}

/** Converts a count to a finite `number`. Counts above 2⁵³ are rounded. */
export const rounded = (count: bigint | number): number => Math.min(Number(count), Number.MAX_VALUE)

/**
 * Counts the transitions from `set`, separately for each relation. A state has one transition for each cube (guard)
 * that it satisfies. Counts above 2⁵³ are rounded.
 *
 * The set must be protected from garbage collection. The cubes may contain only tests of the form `field = value`.
 */
export function* matches(
  diagrams: Diagrams,
  set: number,
  relations: ReadonlyArray<Relation | undefined>,
): Task<ReadonlyArray<number>> {
  const sizeOf = yield* sizes(diagrams, set)
  const totals: Array<number> = []
  let work = 0
  for (const whole of relations) {
    let total = 0
    /**
     * The diagrams of the relation and the set are traversed together. `reached[level][relation][node]` counts the
     * paths that arrive at both `relation` in the first diagram and `node` in the second.
     */
    const reached: Array<Map<Relation, Map<number, number>> | undefined> = []
    const reach = (relation: Relation, node: number, paths: number): void => {
      if (relation.level === 0) {
        total += paths * relation.cubes * rounded(sizeOf(node))
        return
      }
      const pairs = reached[Math.max(relation.level, diagrams.level(node))] ??= new Map<Relation, Map<number, number>>()
      let nodes = pairs.get(relation)
      if (nodes === undefined) pairs.set(relation, nodes = new Map())
      nodes.set(node, (nodes.get(node) ?? 0) + paths)
    }
    const follow = (relation: Relation, level: number, value: number, child: number, paths: number): void => {
      if (relation.level < level) return reach(relation, child, paths)
      for (const { below } of relation.byValue[value] ?? []) reach(below, child, paths)
      if (relation.rest !== undefined) reach(relation.rest, child, paths)
    }
    if (whole !== undefined) reach(whole, set, 1)
    for (let level = reached.length - 1; level > 0; level--) {
      for (const [relation, nodes] of reached[level] ?? []) {
        for (const [node, paths] of nodes) {
          if (diagrams.level(node) < level) follow(relation, level, 0, node, paths)
          else {
            for (let at = diagrams.first(node); at < diagrams.end(node); at += 2) {
              follow(relation, level, diagrams.edges[at], diagrams.edges[at + 1], paths)
            }
          }
          if (++work % DIAGRAM_WORK === 0) yield
        }
      }
      reached[level] = undefined
    }
    totals.push(rounded(total))
  }
  return totals
}
