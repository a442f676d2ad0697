/**
 * The dependency cycles that each isolation level prohibits.
 *
 * @module
 */
import { components, type Digraph, digraph, shortCycles } from "../histories/cycle.ts"
import type { Dependency, DependencyGraph, DependencyKind } from "./dependency-graph.ts"
import type { IsolationLevel } from "./isolation-level.ts"

/** The kinds of dependencies that each level considers. */
const kinds: { readonly [level in IsolationLevel]: ReadonlySet<DependencyKind> } = {
  "read-uncommitted": new Set(["write-write", "junction"]),
  "read-committed": new Set(["write-write", "write-read", "junction"]),
  "snapshot-isolation": new Set(["write-write", "write-read", "read-write", "junction"]),
  serializable: new Set(["write-write", "write-read", "read-write", "junction"]),
  "strict-serializable-per-key": new Set(["write-write", "write-read", "read-write", "real-time", "junction"]),
  "strict-serializable": new Set(["write-write", "write-read", "read-write", "real-time", "junction"]),
}

/** Whether two anti-dependencies follow each other in a cycle. */
const hasAdjacentAntiDependencies = (cycle: ReadonlyArray<Dependency>): boolean =>
  cycle.some(({ kind }, at) => kind === "read-write" && cycle.at(at - 1)?.kind === "read-write")

/** Whether a level prohibits a cycle made of the kinds of dependencies that it considers. */
export const isExcluded = (level: IsolationLevel, cycle: ReadonlyArray<Dependency>): boolean =>
  level !== "snapshot-isolation" || !hasAdjacentAntiDependencies(cycle)

/**
 * The number of copies of each node in the graph that is searched for cycles. Snapshot isolation needs two: one that is
 * entered by an anti-dependency and cannot be left by another, and one for all other edges.
 */
const copies = (level: IsolationLevel): number => level === "snapshot-isolation" ? 2 : 1

/** A graph that has exactly those cycles that the level excludes. */
const excludedGraph = (level: IsolationLevel, { dependencies, nodes }: DependencyGraph): Digraph => {
  const arcs: Array<number> = []
  dependencies.forEach(({ from, kind, to }, label) => {
    if (!kinds[level].has(kind)) return
    if (copies(level) === 1) arcs.push(from, to, label)
    else if (kind === "read-write") arcs.push(2 * from, 2 * to + 1, label)
    else {
      arcs.push(2 * from, 2 * to, label)
      arcs.push(2 * from + 1, kind === "junction" ? 2 * to + 1 : 2 * to, label)
    }
  })
  return digraph(copies(level) * nodes, arcs)
}

/** The arcs that may be scanned for short cycles: by a search, whose progress depends on them, and for a report. */
const MAX_ARCS = { search: 20_000_000, report: 500_000 }

/** Short prohibited cycles, shortest first. No two share a transaction. */
export const excludedCycles = (
  level: IsolationLevel,
  graph: DependencyGraph,
  purpose: keyof typeof MAX_ARCS,
): ReadonlyArray<ReadonlyArray<Dependency>> =>
  shortCycles(excludedGraph(level, graph), (node) => node >= copies(level) * graph.transactions, MAX_ARCS[purpose])
    .map((labels) => labels.map((label) => graph.dependencies[label]))

/**
 * A topological order of the transactions, as a rank for each; undefined if there is a prohibited cycle.
 *
 * @param latestFirst - all transactions, in the reverse of the order that breaks ties.
 */
export const topologicalRanks = (
  level: IsolationLevel,
  graph: DependencyGraph,
  latestFirst: ReadonlyArray<number>,
): ReadonlyArray<number> | undefined => {
  const each = copies(level)
  const junctions = Array.from({ length: graph.nodes - graph.transactions }, (_, index) => graph.transactions + index)
  const roots = [...latestFirst, ...junctions].flatMap((node) => each === 1 ? [node] : [2 * node, 2 * node + 1])
  const { count, of } = components(excludedGraph(level, graph), roots)
  return count < of.length
    ? undefined
    : Array.from({ length: graph.transactions }, (_, transaction) => -of[each * transaction])
}
