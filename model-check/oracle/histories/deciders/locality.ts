/**
 * Linearizability across partitions, under a coarse clock.
 *
 * A history is linearizable if each partition is (locality: Herlihy and Wing 1990, theorem 1), provided that precedence
 * is an interval order. Program order between operations with equal times breaks that: two processes may each write one
 * key, and at that very time miss the other's write. The witnesses of the partitions then have to be merged.
 *
 * A witness gives each operation a point in its interval, and no tie leads to an earlier point. So a merged order exists
 * unless the witnesses and the ties form a cycle. Only the partitions on such a cycle are searched together.
 *
 * @module
 */
import { WitnessSearch } from "../../../../src/history/witness.ts"
import type { Criterion, JudgedObject, Threads } from "../consistency.ts"
import { components, digraph } from "../cycle.ts"
import type { HistoryVerdict } from "../history-verdict.ts"
import { completedAt, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"
import { byVersionsInProgramOrder, hasVersions } from "./by-versions.ts"
import { searchPartitions } from "./general-search.ts"
import type { HistoryCheck } from "./inquiry.ts"
import { type Listing, listingsOf, tiesIn, withoutTies } from "./program-order.ts"

/** The first time at which a process completes an operation and invokes one on another partition, or `Infinity`. */
export const firstTieAcrossPartitions = (object: JudgedObject, operations: Operations): number => {
  const latest = new Map<string, RecordedOperation>()
  for (const recorded of operations) {
    const { invoked, operation, process } = recorded
    const previous = latest.get(process)
    const isTied = previous !== undefined && completedAt(previous) >= invoked
    if (isTied && object.part?.(previous.operation) !== object.part?.(operation)) return invoked
    if (isCompleted(recorded)) latest.set(process, recorded)
  }
  return Infinity
}

/** The index of each operation's list. */
const indexed = (lists: ReadonlyArray<Operations>): ReadonlyMap<RecordedOperation, number> =>
  new Map(lists.flatMap((list, index) => list.map((recorded) => [recorded, index] as const)))

/** Groups the indices of some lists of operations, such that the witnesses of different groups cannot conflict. */
const conflictGroups = (
  { recorded, threads }: Threads,
  lists: ReadonlyArray<Operations>,
  witnesses: ReadonlyArray<Operations>,
): ReadonlyArray<ReadonlyArray<number>> => {
  const entryOf = new Map(recorded.map((operation, entry) => [operation, entry]))
  const ties = tiesIn(threads)
  const arcs = ties.flatMap(([earlier, later]) => [earlier, later, 0])
  for (const witness of witnesses) {
    const entries = witness.flatMap((operation) => entryOf.get(operation) ?? [])
    for (let at = 1; at < entries.length; at++) arcs.push(entries[at - 1], entries[at], 0)
  }
  const cycleOf = components(digraph(recorded.length, arcs)).of
  const listOf = indexed(lists)
  const links = ties.flatMap(([earlier, later]) => {
    // The operations of a batch (`isContinued`) share a whole interval, so their points may be in the wrong order.
    const isBatch = completedAt(recorded[earlier]) > recorded[later].invoked
    if (!isBatch && cycleOf[earlier] !== cycleOf[later]) return []
    const [one, other] = [listOf.get(recorded[earlier])!, listOf.get(recorded[later])!]
    return [one, other, 0, other, one, 0]
  })
  const groupOf = components(digraph(lists.length, links)).of
  return [...Map.groupBy(lists.keys(), (list) => groupOf[list]).values()]
}

/** A stricter criterion that is local, since it breaks the ties of all partitions in the same way. */
const breakingTies = (criterion: Criterion, whole: Threads, listing: Listing): Criterion | undefined => {
  const untied = withoutTies(whole, listing)
  if (untied === undefined) return undefined
  const entries = new Map(untied.map((entry, index) => [whole.recorded[index], entry]))
  return {
    ...criterion,
    isAtomic: false,
    threadsOf: (operations, answers, process) => {
      const { recorded, threads } = criterion.threadsOf(operations, answers, process)
      let at = 0
      return { operations, recorded, threads: threads.map((thread) => thread.map(() => entries.get(recorded[at++])!)) }
    },
  }
}

/** The criterion for a search of several partitions together. */
const jointly = (criterion: Criterion): Criterion => ({
  ...criterion,
  byPart: false,
  search: (transitions, { recorded, threads }, bytes) =>
    new WitnessSearch(transitions, threads, {
      bytes,
      parts: recorded.map(({ operation }) => criterion.object.part?.(operation)),
    }),
})

/** A witness of several partitions together, if their results name versions that can be sorted. */
const sortedWitness = (
  { object, threadsOf }: Criterion,
  operations: Operations,
  hasTime: () => boolean,
): Operations | undefined => {
  if (!hasVersions(object)) return undefined
  const threads = threadsOf(operations, { has: isCompleted }, undefined)
  const found = byVersionsInProgramOrder(object, threads, false, hasTime)
  return found && "order" in found ? found.order.map((entry) => threads.recorded[entry]) : undefined
}

/**
 * Decides the linearizability of a history whose partitions are each linearizable.
 *
 * @param operations - the operations that did not fail, in invocation order.
 * @param local - a witness of each of the `partitions`.
 */
export const acrossPartitions = (
  check: HistoryCheck,
  criterion: Criterion,
  operations: Operations,
  partitions: ReadonlyArray<Operations>,
  local: ReadonlyArray<Operations>,
): HistoryVerdict<any, any> => {
  const whole = criterion.threadsOf(operations, new Set(operations.filter(isCompleted)), undefined)
  let [lists, witnesses] = [partitions, local]
  let groups = conflictGroups(whole, lists, witnesses)
  if (groups.length < lists.length && !operations.some(({ isContinued }) => isContinued)) {
    // This confirms a correct history that is listed in its true order, far faster than a joint search.
    for (const listing of listingsOf(check.operations)) {
      const stricter = breakingTies(criterion, whole, listing)
      const verdict = stricter && searchPartitions(check, stricter, partitions)
      if (verdict?.verdict === "consistent") return verdict
    }
  }
  // A joint witness may conflict with those of further partitions, so the groups grow until none does.
  while (groups.length < lists.length) {
    const alone = groups.filter(({ length }) => length === 1).flat()
    const groupOf = indexed(groups.filter(({ length }) => length > 1).map((group) => group.flatMap((at) => lists[at])))
    const joined = [...Map.groupBy(operations.filter((one) => groupOf.has(one)), (one) => groupOf.get(one)).values()]
    const found = joined.map((list) => sortedWitness(criterion, list, check.hasTime))
    const verdict = searchPartitions(check, jointly(criterion), joined.filter((_, at) => found[at] === undefined))
    if (verdict.verdict !== "consistent") return verdict
    const searched = verdict.witnesses.values()
    lists = [...alone.map((at) => lists[at]), ...joined]
    witnesses = [...alone.map((at) => witnesses[at]), ...found.map((witness) => witness ?? searched.next().value!)]
    groups = conflictGroups(whole, lists, witnesses)
  }
  const partitionOf = indexed(partitions)
  const orders = Map.groupBy(witnesses.flat(), (recorded) => partitionOf.get(recorded))
  return { verdict: "consistent", witnesses: partitions.map((_, index) => orders.get(index) ?? []) }
}
