/**
 * What remains of locality under sequential and causal consistency.
 *
 * Neither model is local, because program order relates the operations on different partitions. But if processes only
 * ever move from one group of partitions to another, and never back, then the witnesses of the groups can be
 * concatenated. The groups are the strongly connected components of these moves.
 *
 * @module
 */
import type { Criterion } from "../consistency.ts"
import { components, digraph } from "../cycle.ts"
import type { Operations } from "../recorded-operation.ts"

/**
 * Splits a history into groups, such that it is consistent if and only if each group is. No process goes from one group
 * to an earlier one.
 *
 * @param operations - in invocation order, which each group keeps.
 */
export const partitionGroups = ({ isCausal, object }: Criterion, operations: Operations): ReadonlyArray<Operations> => {
  const { part } = object
  if (part === undefined) return [operations]
  // A replica must apply the updates of an earlier group before those that depend on them, and `step` may reject one.
  const isSymmetric = isCausal && "step" in object
  const numbers = new Map<string, number>()
  const parts = operations.map(({ operation }) => numbers.getOrInsert(part(operation), numbers.size))
  const latest = new Map<string, number>()
  const moves: Array<number> = []
  operations.forEach(({ process }, at) => {
    const [from, to] = [latest.get(process) ?? parts[at], parts[at]]
    if (from !== to) moves.push(from, to, 0, ...isSymmetric ? [to, from, 0] : [])
    latest.set(process, to)
  })
  const { count, of } = components(digraph(numbers.size, moves))
  const groups = Array.from({ length: count }, (): Array<Operations[number]> => [])
  operations.forEach((recorded, at) => groups[count - 1 - of[parts[at]]].push(recorded))
  return groups
}

/**
 * Merges orders of disjoint sets of operations into one that respects program order, if there is one.
 *
 * @param operations - in invocation order. Those that are in none of the orders are left out.
 */
export const mergedOrder = (operations: Operations, orders: ReadonlyArray<Operations>): Operations | undefined => {
  const nodes = orders.flat()
  const nodeOf = new Map(nodes.map((recorded, node) => [recorded, node]))
  const programs = Map.groupBy(operations.filter((one) => nodeOf.has(one)), ({ process }) => process).values()
  const arcs: Array<number> = []
  for (const chain of [...orders, ...programs]) {
    for (let at = 1; at < chain.length; at++) arcs.push(nodeOf.get(chain[at - 1])!, nodeOf.get(chain[at])!, 0)
  }
  const { count, of } = components(digraph(nodes.length, arcs))
  if (count < nodes.length) return undefined
  const merged = [...nodes]
  nodes.forEach((recorded, node) => merged[count - 1 - of[node]] = recorded)
  return merged
}
