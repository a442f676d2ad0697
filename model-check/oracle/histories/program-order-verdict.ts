/**
 * Decides sequential or causal consistency. The general search ignores real time, so it has far more orders to try than
 * for linearizability. These shortcuts come first:
 *
 * 1. A linearization is a witness for both models, and most systems behave better than they guarantee.
 * 2. Each group of partitions is checked alone.
 * 3. The recorded times guide a search for a sequential witness, which is also a causal one.
 * 4. A few reads and writes of registers, or the operations on one partition, may conflict by themselves.
 *
 * @module
 */
import { linearizeJointly } from "../../../src/history/joint-registers.ts"
import { orderWithLaggingReads } from "../../../src/history/lagging-reads.ts"
import type { Criterion } from "./consistency.ts"
import type { HistoryVerdict } from "./history-verdict.ts"
import { mergedOrder, partitionGroups } from "./partition-groups.ts"
import { type HistoryCheck, searchPartitions } from "./partition-search.ts"
import { completedAt, isCompleted, type Operations, type RecordedOperation } from "./recorded-operation.ts"
import { registerConflict } from "./register-conflict.ts"
import { violationOf } from "./violation.ts"

/** The general search decides this many operations immediately, and also finds their longest valid order. */
const FEW_OPERATIONS = 12

/** Limits an attempt to linear time. Unlike a duration, a count of calls gives the same verdict in every run. */
const briefly = ({ length }: Operations, hasTime: () => boolean): () => boolean => {
  let calls = 2_500 + 4 * length
  return () => calls-- > 0 && hasTime()
}

/** A sequential witness in which the updates keep their real-time order, if a fast search finds one. */
const laggingWitness = (
  { bytes, hasTime }: HistoryCheck,
  { object, threadsOf }: Criterion,
  operations: Operations,
): Operations | undefined => {
  const { recorded, threads } = threadsOf(operations, { has: isCompleted }, undefined)
  const timed = (from: (one: RecordedOperation) => number) => {
    const all = recorded.values()
    return threads.map((thread) =>
      thread.map((entry) => {
        const one = all.next().value!
        return { ...entry, invoked: from(one), returned: completedAt(one) }
      })
    )
  }
  const earliest = ({ invoked, operation }: RecordedOperation) => object.isQuery?.(operation) ? -Infinity : invoked
  const order = ("apply" in object ? linearizeJointly(object, timed(earliest), hasTime) : undefined) ??
    orderWithLaggingReads(object, timed(({ invoked }) => invoked), bytes, hasTime)
  return order?.map((entry) => recorded[entry])
}

/** A violation among a few of the operations, if there is one that shows without a long search. */
const localViolation = (
  check: HistoryCheck,
  criterion: Criterion,
  operations: Operations,
): HistoryVerdict<any, any> | undefined => {
  const conflict = registerConflict(check, criterion, operations)
  if (conflict !== undefined) {
    const problem = { operations: conflict.operations, process: undefined }
    const refutation = { problem, longest: [], stuck: [], conflict: conflict.results }
    return violationOf(check.object, check.operations, criterion, refutation)
  }
  // A witness for the group would contain one for each partition.
  const partitions = [...Map.groupBy(operations, ({ operation }) => check.object.part?.(operation)).values()]
  if (partitions.length === 1) return undefined
  const verdict = searchPartitions({ ...check, hasTime: briefly(operations, check.hasTime) }, criterion, partitions)
  return verdict.verdict === "inconsistent" ? verdict : undefined
}

/**
 * The verdict under a criterion that `isProgramOrder`.
 *
 * @param operations - the operations that did not fail, in invocation order.
 * @param linearize - checks them for linearizability, within a limit.
 * @param few - a group with at most this many operations goes straight to the general search.
 */
export const verdictInProgramOrder = (
  check: HistoryCheck,
  criterion: Criterion,
  operations: Operations,
  linearize: (hasTime: () => boolean) => HistoryVerdict<any, any>,
  few = FEW_OPERATIONS,
): HistoryVerdict<any, any> => {
  const inRealTime = linearize(briefly(operations, check.hasTime))
  // An operation with an unknown outcome may be linearized after the later ones of its process.
  const merged = inRealTime.verdict === "consistent" ? mergedOrder(operations, inRealTime.witnesses) : undefined
  if (merged !== undefined) return { verdict: "consistent", witnesses: [merged] }
  const groups = partitionGroups(criterion, operations)
  const found = new Map<Operations, Operations>()
  for (const group of groups) {
    if (group.length <= few || !check.hasTime()) continue
    const witness = laggingWitness(check, criterion, group)
    const violation = witness === undefined ? localViolation(check, criterion, group) : undefined
    if (violation !== undefined) return violation
    if (witness !== undefined) found.set(group, witness)
  }
  const verdict = searchPartitions(check, criterion, groups.filter((group) => !found.has(group)))
  if (verdict.verdict !== "consistent") return verdict
  const searched = verdict.witnesses.values()
  return { verdict: "consistent", witnesses: [groups.flatMap((group) => found.get(group) ?? searched.next().value!)] }
}
