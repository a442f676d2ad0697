/**
 * The real-time order of transactions: which completed before which started.
 *
 * The relation can be quadratic, so it is encoded as a chain of junctions, one per completion time. A transaction has
 * an edge to the junction of its completion, and one from the last junction before its start.
 *
 * @module
 */
import type { Dependency, DependencyGraph } from "./dependency-graph.ts"
import type { KeyedTransaction } from "./recorded-transaction.ts"

/** Adds the real-time dependencies among some committed transactions. Returns the new number of nodes. */
const addRealTime = (
  dependencies: Array<Dependency>,
  first: number,
  transactions: ReadonlyArray<KeyedTransaction>,
  numbers: ReadonlyArray<number>,
): number => {
  let nodes = first
  const depend = (kind: Dependency["kind"], from: number, to: number): void => {
    dependencies.push({ kind, from, to, before: undefined, after: undefined })
  }
  const ends = numbers.flatMap((index) => {
    const { outcome } = transactions[index]
    return outcome._tag === "Ok" ? [{ at: outcome.at, index }] : []
  }).toSorted((one, other) => one.at - other.at)
  const starts = numbers.toSorted((one, other) => transactions[one].invoked - transactions[other].invoked)
  let next = 0
  /** The junction of the latest end. */
  let latest: number | undefined
  let latestAt = -Infinity
  const completed = new Map<string, { readonly at: number; readonly index: number }>()
  for (const index of starts) {
    const { invoked, outcome, process } = transactions[index]
    // Equal times leave transactions concurrent, unless they are of one process.
    const previous = completed.get(process)
    if (previous?.at === invoked) {
      depend("real-time", previous.index, nodes)
      depend("junction", nodes++, index)
    }
    if (outcome._tag === "Ok") completed.set(process, { at: outcome.at, index })
    for (let end = ends[next]; end !== undefined && end.at < invoked; end = ends[++next]) {
      if (latest === undefined || end.at > latestAt) {
        if (latest !== undefined) depend("junction", latest, nodes)
        latest = nodes++
        latestAt = end.at
      }
      depend("real-time", end.index, latest)
    }
    if (latest !== undefined) depend("junction", latest, index)
  }
  return nodes
}

/**
 * Adds the real-time order of the committed transactions to a graph.
 *
 * @param perKey - whether to order only transactions that share a key.
 */
export const withRealTime = (
  graph: DependencyGraph,
  transactions: ReadonlyArray<KeyedTransaction>,
  committed: Uint8Array,
  perKey: boolean,
): DependencyGraph => {
  const dependencies = [...graph.dependencies]
  const users = new Map<string | undefined, Array<number>>()
  transactions.forEach(({ steps }, index) => {
    for (const key of perKey ? new Set(steps.map(({ key }) => key)) : [undefined]) {
      // The key is added in any case, since the order of the keys decides which cycle is reported.
      const numbers = users.getOrInsertComputed(key, () => [])
      if (committed[index] === 1) numbers.push(index)
    }
  })
  let { nodes } = graph
  for (const numbers of users.values()) nodes = addRealTime(dependencies, nodes, transactions, numbers)
  return { ...graph, nodes, dependencies }
}
