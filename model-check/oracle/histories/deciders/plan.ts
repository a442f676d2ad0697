/**
 * The plan of every check of a history: one ordered list of deciders.
 *
 * A history is split into *tasks* that can be checked separately, such as its partitions. Each decider that applies gets
 * the tasks that are still open, and may confirm some, refute one, or do nothing. The cheap ones come first, and the
 * general search comes last. A new idea is a new entry, which the tests then compare with brute force.
 *
 * @module
 */
import { registersOf } from "../../../../src/history/registers.ts"
import type { Criterion } from "../consistency.ts"
import type { HistoryVerdict } from "../history-verdict.ts"
import type { Operations } from "../recorded-operation.ts"
import { violationOf } from "../violation.ts"
import { expiringTimeouts } from "./expiring-search.ts"
import {
  bankTotal,
  causalRegisters,
  counterBounds,
  deliveries,
  distinctIds,
  distinctQueue,
  lockZones,
  ownSession,
  queueContents,
  realTimeOrder,
  versionsInProgramOrder,
  versionsInTime,
} from "./fast-paths.ts"
import { generalSearch } from "./general-search.ts"
import { type Decider, type HistoryCheck, Inquiry } from "./inquiry.ts"
import { acrossPartitions, firstTieAcrossPartitions } from "./locality.ts"
import { LONG_HISTORY, registerWitnesses } from "./long-registers.ts"
import { longestOrder } from "./longest-order.ts"
import { partitionGroups } from "./partition-groups.ts"
import { fast } from "./partition-search.ts"
import {
  counterSession,
  laggingReads,
  linearization,
  registerConflicts,
  sequentialWitness,
  singlePartitions,
} from "./program-order-shortcuts.ts"
import { refutedWindow, WINDOW_STEPS } from "./window.ts"

/** Long histories of plain reads and writes. If a register has no witness, a window around the failure may refute it. */
const longRegisters: Decider = {
  levels: ["linearizable"],
  objects: (object) => registersOf(object) !== undefined,
  can: "both",
  decide: ({ check, criterion, operations }, open) => {
    if (!criterion.isAtomic || operations.length < LONG_HISTORY) return undefined
    const { hasTime } = check
    const found = registerWitnesses(criterion.object, operations, hasTime)
    const orders = [...found.values()].flatMap(({ order }) => order === undefined ? [] : [order])
    // It puts the events of all partitions in one order, so its witnesses need no merging.
    if (orders.length === found.size) {
      return orders.length > 0 ? { verdict: "consistent", witnesses: orders } : undefined
    }
    for (const task of open()) {
      const own = task.operations
      const { order, suspects = [] } = found.get(criterion.object.part?.(own[0].operation)) ?? {}
      task.witness = order
      // In a short partition, the general search is fast too.
      const window = own.length < LONG_HISTORY
        ? undefined
        : refutedWindow(criterion, own, suspects, WINDOW_STEPS, hasTime)
      if (window === undefined) continue
      const longest = longestOrder(criterion, own, suspects, window, hasTime)
      return violationOf(check.object, check.operations, criterion, { problem: task, ...longest, window })
    }
    return undefined
  },
}

/** The deciders by name, in the order in which they run. */
export const PLAN: { readonly [name: string]: Decider } = {
  // Impossible results.
  bankTotal: fast(bankTotal),
  counterBounds: fast(counterBounds),
  counterSession,
  queueContents: fast(queueContents),
  // Results that name versions, and other histories that need no search.
  longRegisters,
  versionsInTime: fast(versionsInTime),
  versionsInProgramOrder: fast(versionsInProgramOrder),
  distinctQueue: fast(distinctQueue),
  deliveries: fast(deliveries),
  distinctIds: fast(distinctIds),
  lockZones: fast(lockZones),
  // Searches that assume more than the model does, and conflicts among a part of the results.
  expiringTimeouts,
  linearization,
  ownSession: fast(ownSession),
  laggingReads,
  registerStretches: registerConflicts("stretches"),
  causalRegisters: fast(causalRegisters),
  sequentialWitness,
  wholeRegisters: registerConflicts("whole"),
  singlePartitions,
  realTimeOrder: fast(realTimeOrder),
  generalSearch,
}

/**
 * The verdict on a history.
 *
 * @param operations - the operations that did not fail, in invocation order.
 */
export const decide = (
  check: HistoryCheck,
  criterion: Criterion,
  operations: Operations,
  plan: ReadonlyArray<Decider> = Object.values(PLAN),
): HistoryVerdict<any, any> => {
  const { object } = check
  const split = (): ReadonlyArray<Operations> => {
    if (criterion.isProgramOrder) return partitionGroups(criterion, operations)
    if (object.part === undefined || !criterion.byPart) return [operations]
    return [...Map.groupBy(operations, ({ operation }) => object.part?.(operation)).values()]
  }
  const inquiry = new Inquiry(check, criterion, operations, split)
  const verdict = inquiry.follow(plan)
  if (verdict !== undefined) return verdict
  const witnesses = inquiry.tasks.map(({ witness }) => witness!)
  if (criterion.isProgramOrder) return { verdict: "consistent", witnesses: [witnesses.flat()] }
  const isLocal = !criterion.isRealTime || witnesses.length < 2 ||
    firstTieAcrossPartitions(object, operations) === Infinity
  return isLocal
    ? { verdict: "consistent", witnesses }
    : acrossPartitions(check, criterion, operations, inquiry.tasks.map((task) => task.operations), witnesses)
}
