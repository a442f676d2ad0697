/**
 * The last decider: it searches for a witness of each open task, under one limit of time and memory.
 *
 * @module
 */
import { minimum } from "../../../../src/model/values/extremes.ts"
import { CONSISTENCIES, type Criterion } from "../consistency.ts"
import type { HistoryVerdict } from "../history-verdict.ts"
import type { Operations } from "../recorded-operation.ts"
import { violationOf } from "../violation.ts"
import { anyObject } from "./decider.ts"
import { REPEATABLE } from "./fast-paths.ts"
import { type Decider, type HistoryCheck, Inquiry } from "./inquiry.ts"
import { fast, FIRST_SLICE, LAST_SLICE, PartitionSearch } from "./partition-search.ts"

/**
 * Schedules one round. The partition with the least progress is usually refuted first, so it gets as many extra turns
 * as there are partitions.
 */
const scheduleRound = (parts: ReadonlyArray<PartitionSearch>): ReadonlyArray<PartitionSearch> => {
  if (parts.length < 2) return parts
  const explained = parts.map(({ search }) => search?.longest.length ?? 0)
  const slowest = parts[explained.indexOf(minimum(explained))]
  return [...parts.map(() => slowest), ...parts]
}

/** It leaves no task open: at a limit, its verdict is `unknown`. */
export const generalSearch: Decider = {
  levels: CONSISTENCIES,
  objects: anyObject,
  can: "both",
  decide: (inquiry, tasks) => {
    const { check: { atLimit, bytes, hasTime, object, operations }, criterion } = inquiry
    const parts = tasks().map((task) => new PartitionSearch(inquiry, task))
    const unsolved = () => parts.filter(({ task }) => task.witness === undefined)
    const undecided = (reached: "time" | "memory") => atLimit(reached, minimum(parts.map(({ until }) => until)))
    let slice = FIRST_SLICE
    /** Interleaves some searches, since one partition may be intractable while another has a violation. */
    const runTogether = (group: ReadonlyArray<PartitionSearch>): HistoryVerdict<any, any> | undefined => {
      for (const part of group) part.start(bytes / group.length)
      for (let open = group; open.length > 0; slice = Math.min(2 * slice, LAST_SLICE)) {
        for (const part of scheduleRound(open)) {
          if (!part.isOpen) continue
          if (!hasTime()) return undecided("time")
          const refutation = part.run(slice)
          if (refutation !== undefined) return violationOf(object, operations, criterion, refutation)
        }
        open = open.filter(({ isOpen }) => isOpen)
      }
      for (const part of group) part.stop()
      return undefined
    }
    const shared = unsolved()
    let verdict = runTogether(shared)
    // The partitions that exhausted their share of the memory are retried sequentially, each with all of it.
    for (const part of shared.length > 1 ? unsolved() : []) verdict ??= runTogether([part])
    return verdict ?? (unsolved().length > 0 ? undecided("memory") : undefined)
  },
}

/**
 * Decides some lists of operations separately, for a decider that splits a history in its own way.
 *
 * @param lists - operations in invocation order. If the criterion is `byPart`, each list is one partition.
 */
export const searchPartitions = (
  check: HistoryCheck,
  criterion: Criterion,
  lists: ReadonlyArray<Operations>,
): HistoryVerdict<any, any> => {
  const inquiry = new Inquiry(check, criterion, lists.flat(), () => lists)
  return inquiry.follow([...REPEATABLE.map(fast), generalSearch]) ??
    { verdict: "consistent", witnesses: inquiry.tasks.map(({ witness }) => witness!) }
}
