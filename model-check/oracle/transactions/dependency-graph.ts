/**
 * Adya's direct serialization graph (1999): the dependencies between transactions.
 *
 * @module
 */
import type { VersionOrder } from "./version-order.ts"
import { NO_WRITER, type Version } from "./version.ts"

/**
 * The reason that one transaction precedes another:
 *
 * - `write-write`: the other wrote the next version of a key;
 * - `write-read`: the other read its version;
 * - `read-write`: the other overwrote the version that it read (an *anti-dependency*);
 * - `real-time`: it completed before the other started;
 * - `junction`: all predecessors of a junction precede all its successors.
 */
export type DependencyKind = "write-write" | "write-read" | "read-write" | "real-time" | "junction"

/** An edge of the graph, and its reason. */
export interface Dependency {
  readonly kind: DependencyKind
  readonly from: number
  readonly to: number
  /** The version that was written or read by the first one, and the one that was written by the second. */
  readonly before: Version | undefined
  readonly after: Version | undefined
  /** Present if the order of the two versions was not observed. */
  readonly succession?: Succession
}

/** An unobserved ordering of one chain of a key's versions before another. */
export interface Succession {
  /** The last version of the earlier chain. */
  readonly last: Version
  /** The first version of the later chain. */
  readonly first: Version
  /** The cycle that the opposite order would create. If undefined, the ordering is only a hypothesis. */
  readonly otherwise: ReadonlyArray<Dependency> | undefined
  /** That opposite order, as it appears in `otherwise` or in the cycles on which that rests. */
  readonly negates?: Succession
}

/**
 * Transactions are numbered as in the history. The nodes after them are *junctions*, which connect many transactions to
 * many others with a linear instead of a quadratic number of edges.
 */
export interface DependencyGraph {
  readonly transactions: number
  readonly nodes: number
  readonly dependencies: ReadonlyArray<Dependency>
}

/** The writer of a later version depends on the writer and the readers of the earlier one. */
function* overwriting(
  before: Version,
  to: number,
  after: Version | undefined,
  succession?: Succession,
): Iterable<Dependency> {
  const because = succession === undefined ? {} : { succession }
  const { readers, writer } = before
  if (writer !== to && writer !== NO_WRITER) yield { kind: "write-write", from: writer, to, before, after, ...because }
  for (const from of readers) if (from !== to) yield { kind: "read-write", from, to, before, after, ...because }
}

/** The dependencies that an ordering of versions implies. */
export const succeeding = (succession: Succession): ReadonlyArray<Dependency> => {
  const { first, last } = succession
  return [...overwriting(last, first.writer, first, succession)]
}

/** Builds the graph of the dependencies that reads and writes imply. */
export const dependencyGraph = (transactions: number, orders: ReadonlyArray<VersionOrder>): DependencyGraph => {
  const dependencies: Array<Dependency> = []
  let nodes = transactions
  for (const { last, others, versions } of orders) {
    for (const before of versions) {
      const { after, readers, writer } = before
      if (after !== undefined) {
        for (const dependency of overwriting(before, after.writer, after)) dependencies.push(dependency)
      }
      if (writer === NO_WRITER) continue
      for (const to of readers) dependencies.push({ kind: "write-read", from: writer, to, before, after: undefined })
    }
    if (others.length === 0) continue
    const junction = nodes++
    for (const dependency of overwriting(last, junction, undefined)) dependencies.push(dependency)
    for (const after of others) {
      dependencies.push({ kind: "junction", from: junction, to: after.writer, before: undefined, after })
    }
  }
  return { transactions, nodes, dependencies }
}
