/**
 * The real-time order of transactions: which completed before which started.
 *
 * The relation can be quadratic, so it is encoded as a chain of junctions, one per completion time. A transaction has
 * an edge to the junction of its completion, and one from the last junction before its start.
 *
 * @module
 */
import type { Dependency, DependencyGraph } from "./dependency-graph.ts"
import type { RecordedTransaction } from "./recorded-transaction.ts"

/** A subset of the transactions by index, and the commit flags of all. */
interface TransactionSubset {
  readonly transactions: ReadonlyArray<RecordedTransaction>
  readonly committed: Uint8Array
  readonly numbers: ReadonlyArray<number>
}

/** Adds the real-time dependencies among the committed transactions of a subset. Returns the new number of nodes. */
const addRealTime = (
  dependencies: Array<Dependency>,
  first: number,
  { committed, numbers, transactions }: TransactionSubset,
): number => {
  let nodes = first
  const depend = (kind: Dependency["kind"], from: number, to: number): void => {
    dependencies.push({ kind, from, to, before: undefined, after: undefined })
  }
  const of = (index: number): RecordedTransaction => transactions[index]
  const ends = numbers.flatMap((index) => {
    const { outcome } = of(index)
    return outcome._tag === "Ok" ? [{ at: outcome.at, index }] : []
  }).toSorted((one, other) => one.at - other.at)
  const starts = numbers.filter((index) => committed[index] === 1)
    .toSorted((one, other) => of(one).invoked - of(other).invoked)
  let next = 0
  /** The junction of the latest end. */
  let latest: number | undefined
  let latestAt = -Infinity
  const completed = new Map<string, { readonly at: number; readonly index: number }>()
  for (const index of starts) {
    const { invoked, outcome, process } = of(index)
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
  transactions: ReadonlyArray<RecordedTransaction>,
  committed: Uint8Array,
  perKey: boolean,
): DependencyGraph => {
  const dependencies = [...graph.dependencies]
  const users = new Map<string | undefined, Array<number>>()
  transactions.forEach(({ steps }, index) => {
    for (const key of perKey ? new Set(steps.map(({ key }) => key)) : [undefined]) {
      const known = users.get(key)
      if (known === undefined) users.set(key, [index])
      else known.push(index)
    }
  })
  let { nodes } = graph
  for (const numbers of users.values()) nodes = addRealTime(dependencies, nodes, { transactions, committed, numbers })
  return { ...graph, nodes, dependencies }
}
