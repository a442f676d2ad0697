/**
 * Decides sequential or causal consistency. The general search ignores real time, so it has far more orders to try than
 * for linearizability. These shortcuts come first:
 *
 * 1. A linearization is a witness for both models, and most systems behave better than they guarantee.
 * 2. Each group of partitions is checked alone.
 * 3. The recorded times guide a search for a sequential witness, which is also a causal one.
 * 4. A few results of registers or of a counter, or those on one partition, may conflict by themselves.
 *
 * @module
 */
import { checkCausalRegisters } from "../../../src/history/causal-registers.ts"
import { linearizeJointly } from "../../../src/history/joint-registers.ts"
import { orderWithLaggingReads } from "../../../src/history/lagging-reads.ts"
import { prunedTransitions } from "../../../src/history/pruned-transitions.ts"
import { Transitions } from "../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../src/history/witness.ts"
import type { Criterion, Threads } from "./consistency.ts"
import { decreasingSession } from "./counter-session.ts"
import type { HistoryVerdict } from "./history-verdict.ts"
import { mergedOrder, partitionGroups } from "./partition-groups.ts"
import { type HistoryCheck, searchPartitions } from "./partition-search.ts"
import { inRecordedTimes } from "./program-order.ts"
import { isCompleted, type Operations } from "./recorded-operation.ts"
import { type Conflict, registerConflict } from "./register-conflict.ts"
import { runWhile } from "./run-while.ts"
import { violationOf } from "./violation.ts"

/** The general search decides this many operations immediately, and also finds their longest valid order. */
const FEW_OPERATIONS = 12
/** A brief search gets this many steps, and more for each operation that it has ordered. */
const [BRIEF_STEPS, STEPS_PER_OPERATION] = [20_000, 32]

/** Limits an attempt to linear time. Unlike a duration, a count of calls gives the same verdict in every run. */
const briefly = ({ length }: Operations, hasTime: () => boolean): () => boolean => {
  let calls = 2_500 + 4 * length
  return () => calls-- > 0 && hasTime()
}

/** One group of partitions, and how it is checked. */
type Group = readonly [check: HistoryCheck, criterion: Criterion, operations: Operations]

/** The order that the general search finds, unless it stalls. */
const briefOrder = (
  [{ bytes, hasTime }, { object }]: Group,
  threads: Threads["threads"],
): ReadonlyArray<number> | undefined => {
  const search = new WitnessSearch(prunedTransitions(new Transitions(object), threads.flat()), threads, { bytes })
  runWhile(search, Infinity, () => search.steps < BRIEF_STEPS + STEPS_PER_OPERATION * search.progress && hasTime())
  return search.ending === "found" ? search.order : undefined
}

/** A sequential witness in which the updates keep their real-time order, if a fast search finds one. */
const laggingWitness = (group: Group): Operations | undefined => {
  const [{ bytes, hasTime }, { object, threadsOf }, operations] = group
  const { recorded, threads } = threadsOf(operations, { has: isCompleted }, undefined)
  const timed = inRecordedTimes({ recorded, threads })
  // A query may take effect as soon as the previous completed update of its process may.
  const stale = timed.map((thread) => {
    let invoked = -Infinity
    return thread.map((entry) => {
      if (object.isQuery?.(entry.operation) === true) return { ...entry, invoked }
      if (entry.answer !== undefined) invoked = entry.invoked
      return entry
    })
  })
  const order = ("apply" in object ? linearizeJointly(object, stale, hasTime) : undefined) ??
    briefOrder(group, stale) ?? orderWithLaggingReads(object, timed, bytes, hasTime)
  return order?.map((entry) => recorded[entry])
}

/** The verdict for some results that conflict, given the operations that can affect whether they do. */
const violationBy = ([check, criterion]: Group, { operations, results }: Conflict) =>
  violationOf(check.object, check.operations, criterion, {
    problem: { operations, process: undefined },
    longest: [],
    stuck: [],
    conflict: results,
  })

const registerViolation = (group: Group, scope: "stretches" | "whole"): HistoryVerdict<any, any> | undefined => {
  const conflict = registerConflict(...group, scope)
  return conflict && violationBy(group, conflict)
}

const counterViolation = (group: Group): HistoryVerdict<any, any> | undefined => {
  const [, criterion, operations] = group
  const results = decreasingSession(criterion, operations)
  // Shrinking these would take the very search that they have saved.
  return results && Object.defineProperties(violationBy(group, { operations, results }), {
    core: { value: results },
    held: { value: undefined },
    isCoreMinimal: { value: results.length === 1 },
  })
}

/** A violation within one partition, if a brief search finds one. A witness of the group would contain one of each. */
const partitionViolation = ([check, criterion, operations]: Group): HistoryVerdict<any, any> | undefined => {
  const partitions = [...Map.groupBy(operations, ({ operation }) => check.object.part?.(operation)).values()]
  if (partitions.length === 1) return undefined
  const verdict = searchPartitions({ ...check, hasTime: briefly(operations, check.hasTime) }, criterion, partitions)
  return verdict.verdict === "inconsistent" ? verdict : undefined
}

/** Under causal consistency: a witness from the fast path for registers, or from a brief search for a sequential one. */
const causalWitness = (group: Group): Operations | undefined => {
  const [{ hasTime }, { isCausal, object, threadsOf }, operations] = group
  if (!isCausal) return undefined
  const { recorded, threads } = threadsOf(operations, { has: isCompleted }, undefined)
  const found = "apply" in object ? checkCausalRegisters(object, threads, hasTime) : undefined
  const order = found === undefined ? briefOrder(group, threads) : "order" in found ? found.order : undefined
  return order?.map((entry) => recorded[entry])
}

const consistentBy = (witness: Operations | undefined): HistoryVerdict<any, any> | undefined =>
  witness && { verdict: "consistent", witnesses: [witness] }

/** The verdict on one group, if a shortcut finds it. The cheaper ones come first. */
const shortcut = (group: Group): HistoryVerdict<any, any> | undefined =>
  consistentBy(laggingWitness(group)) ?? registerViolation(group, "stretches") ?? counterViolation(group) ??
    consistentBy(causalWitness(group)) ?? registerViolation(group, "whole") ?? partitionViolation(group)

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
    const verdict = group.length > few && check.hasTime() ? shortcut([check, criterion, group]) : undefined
    if (verdict?.verdict === "inconsistent") return verdict
    if (verdict?.verdict === "consistent") found.set(group, verdict.witnesses[0])
  }
  const verdict = searchPartitions(check, criterion, groups.filter((group) => !found.has(group)))
  if (verdict.verdict !== "consistent") return verdict
  const searched = verdict.witnesses.values()
  return { verdict: "consistent", witnesses: [groups.flatMap((group) => found.get(group) ?? searched.next().value!)] }
}
