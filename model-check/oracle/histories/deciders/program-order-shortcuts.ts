/**
 * Deciders for sequential and causal consistency, where results name no versions. The general search ignores real time, so
 * it has far more orders to try than for linearizability. A sequential witness is also a causal one.
 *
 * @module
 */
import { registersOf } from "../../../../src/history/registers.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import type { Threads } from "../consistency.ts"
import type { Operations } from "../recorded-operation.ts"
import { violationOf } from "../violation.ts"
import { decreasingSession } from "./counter-session.ts"
import { isCounter } from "./counters.ts"
import { anyObject, PROGRAM_ORDER } from "./decider.ts"
import { searchPartitions } from "./general-search.ts"
import { type Decider, eachTask, type Inquiry } from "./inquiry.ts"
import { orderWithLaggingReads } from "./lagging-reads.ts"
import { mergedOrder } from "./partition-groups.ts"
import { inRecordedTimes } from "./program-order.ts"
import { prunedTransitions } from "./pruned-transitions.ts"
import { type Conflict, registerConflict } from "./register-conflict.ts"
import { runWhile } from "./run-while.ts"

/** A brief search gets this many steps, and more for each operation that it has ordered. */
const [BRIEF_STEPS, STEPS_PER_OPERATION] = [20_000, 32]

/** Limits an attempt to linear time. Unlike a duration, a count of calls gives the same verdict in every run. */
const briefly = ({ length }: Operations, hasTime: () => boolean): () => boolean => {
  let calls = 2_500 + 4 * length
  return () => calls-- > 0 && hasTime()
}

/** The order that the general search finds, unless it stalls. */
const briefOrder = (
  { check: { bytes, hasTime }, criterion: { object } }: Inquiry,
  threads: Threads["threads"],
): ReadonlyArray<number> | undefined => {
  const search = new WitnessSearch(prunedTransitions(new Transitions(object), threads.flat()), threads, { bytes })
  runWhile(search, Infinity, () => search.steps < BRIEF_STEPS + STEPS_PER_OPERATION * search.progress && hasTime())
  return search.ending === "found" ? search.order : undefined
}

/** The verdict for some results that conflict, given the operations that can affect whether they do. */
const violationBy = ({ check, criterion }: Inquiry, { operations, results }: Conflict) =>
  violationOf(check.object, check.operations, criterion, {
    problem: { operations, process: undefined },
    longest: [],
    stuck: [],
    conflict: results,
  })

/** A linearization is a witness for both models, and most systems behave better than they guarantee. */
export const linearization: Decider = {
  levels: PROGRAM_ORDER,
  objects: anyObject,
  can: "confirm",
  decide: ({ check, operations }) => {
    const inRealTime = check.linearize?.(briefly(operations, check.hasTime))
    // An operation with an unknown outcome may be linearized after the later ones of its process.
    const merged = inRealTime?.verdict === "consistent" ? mergedOrder(operations, inRealTime.witnesses) : undefined
    return merged && { verdict: "consistent", witnesses: [merged] }
  },
}

/** A sequential witness in which the updates keep their real-time order. */
export const laggingReads: Decider = {
  levels: PROGRAM_ORDER,
  objects: anyObject,
  can: "confirm",
  skipsFew: true,
  decide: eachTask((task, inquiry) => {
    const { check: { bytes, hasTime }, criterion: { object } } = inquiry
    const timed = inRecordedTimes(task.threads)
    // A query may take effect as soon as the previous completed update of its process may.
    const stale = timed.map((thread) => {
      let invoked = -Infinity
      return thread.map((entry) => {
        if (object.isQuery?.(entry.operation) === true) return { ...entry, invoked }
        if (entry.answer !== undefined) invoked = entry.invoked
        return entry
      })
    })
    const order = briefOrder(inquiry, stale) ?? orderWithLaggingReads(object, timed, bytes, hasTime)
    return order && task.operationsAt(order)
  }),
}

/** A few results of registers conflict, although other values repeat or the register has compare-and-set. */
export const registerConflicts = (scope: "stretches" | "whole"): Decider => ({
  levels: PROGRAM_ORDER,
  objects: (object) => registersOf(object) !== undefined,
  can: "refute",
  skipsFew: true,
  decide: eachTask(({ operations }, inquiry) => {
    const conflict = registerConflict(inquiry.check, inquiry.criterion, operations, scope)
    return conflict && violationBy(inquiry, conflict)
  }),
})

/** A process sees a counter that only grows go back. */
export const counterSession: Decider = {
  levels: PROGRAM_ORDER,
  objects: isCounter,
  can: "refute",
  skipsFew: true,
  decide: eachTask(({ operations }, inquiry) => {
    const results = decreasingSession(inquiry.criterion, operations)
    // Shrinking these would take the very search that they have saved.
    return results && Object.defineProperties(violationBy(inquiry, { operations, results }), {
      core: { value: results },
      held: { value: undefined },
      isCoreMinimal: { value: results.length === 1 },
    })
  }),
}

/** A brief search for a sequential witness, which has fewer choices than one for causal replicas. */
export const sequentialWitness: Decider = {
  levels: ["causal"],
  objects: anyObject,
  can: "confirm",
  skipsFew: true,
  decide: eachTask((task, inquiry) => {
    const order = briefOrder(inquiry, task.threads.threads)
    return order && task.operationsAt(order)
  }),
}

/** A brief search for a violation within one partition. A witness of several would contain one of each. */
export const singlePartitions: Decider = {
  levels: PROGRAM_ORDER,
  objects: ({ part }) => part !== undefined,
  can: "refute",
  skipsFew: true,
  decide: eachTask(({ operations }, { check, criterion }) => {
    const partitions = [...Map.groupBy(operations, ({ operation }) => check.object.part?.(operation)).values()]
    if (partitions.length === 1) return undefined
    const verdict = searchPartitions({ ...check, hasTime: briefly(operations, check.hasTime) }, criterion, partitions)
    return verdict.verdict === "inconsistent" ? verdict : undefined
  }),
}
