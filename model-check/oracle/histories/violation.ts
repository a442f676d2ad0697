/**
 * Gathers the evidence for a violation that the search of one partition has found.
 *
 * @module
 */
import { findMalformed, operationSchemasOf } from "../../../src/history/operation-schemas.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import type { Criterion, JudgedObject } from "./consistency.ts"
import { conflictIn, type Core, coreOf, coreOfConflict, coreOfWindow, type Subproblem } from "./core.ts"
import { twoHolders } from "./deciders/two-holders.ts"
import { refutedWindow, type Window, WINDOW_STEPS } from "./deciders/window.ts"
import type { InconsistentHistory } from "./history-verdict.ts"
import { findHolder } from "./holder.ts"
import { answerOf, isCompleted, type Operations, type RecordedOperation } from "./recorded-operation.ts"

/** The most operations that an explanation can list and stay readable. */
const MAX_LISTED = 12
/** Shrinking more suspects than this would reach its limit, and say no more than their leads. */
const MAX_SUSPECTS = 2_000

/** What a search knows when it refutes a subproblem. */
export interface Refutation extends Pick<InconsistentHistory<any, any>, "longest"> {
  readonly problem: Subproblem
  readonly stuck: Operations
  /** The operations whose results a fast path has found to conflict. */
  readonly suspects?: Operations | undefined
  /** Those of them that a core lists first, unless it is minimal. */
  readonly leads?: Operations
  /** A result that is impossible in every state, if one is known. */
  readonly impossible?: RecordedOperation | undefined
  /** The result of {@link twoHolders}, if it is known. */
  readonly holders?: Operations | undefined
  /** An inconsistent window, if one is known. */
  readonly window?: Window | undefined
  /** A few results that certainly conflict, if some are known. */
  readonly conflict?: Operations | undefined
}

/** Removes structurally equal duplicates. */
const distinct = <A>(values: ReadonlyArray<A>): ReadonlyArray<A> =>
  values.length < 2 ? values : [...new Map(values.map((value) => [encode(value), value])).values()]

/** The possible states after some operations on one partition. */
const statesAfter = (object: JudgedObject, before: Operations): ReadonlyArray<unknown> =>
  "apply" in object
    ? [before.reduce<unknown>((state, { operation }) => object.apply(state, operation)[0], object.initial)]
    : before.reduce<ReadonlyArray<unknown>>(
      (states, one) => distinct(states.flatMap((state) => object.step(state, one.operation, answerOf(one)))),
      [object.initial],
    )

/** For each operation, the result that the specification expects after `before`, if it is unique. */
const expectedAfter = (object: JudgedObject, before: Operations): (operation: unknown) => unknown => {
  const byPart = new Map<string | undefined, ReadonlyArray<unknown>>()
  return (operation) => {
    if ("step" in object && object.answers === undefined) return undefined
    const part = object.part?.(operation)
    const states = byPart.getOrInsertComputed(
      part,
      () => statesAfter(object, before.filter((one) => object.part?.(one.operation) === part)),
    )
    if ("apply" in object) return object.apply(states[0], operation)[1]
    const possible = distinct(states.flatMap((state) => object.answers?.(state, operation) ?? []))
    return possible.length === 1 ? possible[0] : undefined
  }
}

/**
 * The verdict for a refuted subproblem. Its costly fields are lazy, since callers that check many histories rarely need
 * them.
 *
 * @param object - the specification, without staleness.
 * @param operations - the whole history, including the operations that failed.
 */
export const violationOf = (
  object: JudgedObject,
  operations: Operations,
  criterion: Criterion,
  { conflict, holders, impossible, leads = [], longest, problem, stuck, suspects, window }: Refutation,
): InconsistentHistory<any, any> => {
  const shrink = (): Core => {
    // In a long history of a lock, two overlapping holders say more than a core that shrinking would find.
    const two = problem.operations.length > MAX_LISTED
      ? holders ?? twoHolders(criterion, problem.operations)
      : undefined
    if (two !== undefined) return { operations: two, isMinimal: true }
    if (impossible !== undefined) return { operations: [impossible], isMinimal: true }
    if (conflict !== undefined) return coreOfConflict(criterion, problem, conflict)
    const withLeads = (others: Operations): Core => ({
      operations: [...new Set([...leads, ...others])].filter(isCompleted),
      isMinimal: false,
    })
    if (leads.length > 0 && suspects!.length > MAX_SUSPECTS) return withLeads(suspects!)
    const around = window ?? refutedWindow(criterion, problem.operations, suspects ?? stuck, WINDOW_STEPS)
    const found = around === undefined
      ? coreOf(criterion, problem, suspects, stuck)
      : coreOfWindow(criterion, problem, around)
    if (found.isMinimal) return found
    const few = found.operations.length > MAX_LISTED ? conflictIn(criterion, problem) : undefined
    return few === undefined ? withLeads(found.operations) : coreOfConflict(criterion, problem, few)
  }
  let core: Core | undefined
  const expectedOf = expectedAfter(object, longest)
  const parts = new Set(problem.operations.map(({ operation }) => object.part?.(operation)))
  // Without locality, the operations that failed on other partitions belong to the subproblem too.
  const isWhole = !criterion.byPart && !criterion.isRealTime
  return {
    verdict: "inconsistent",
    part: criterion.byPart ? [...parts][0] : undefined,
    process: problem.process,
    operations: operations.filter(({ operation }) => isWhole || parts.has(object.part?.(operation))),
    longest,
    stuck: stuck.map((recorded) => ({
      recorded,
      // With stale versions, several results are right.
      expected: criterion.object === object ? expectedOf(recorded.operation) : undefined,
    })),
    get core() {
      return (core ??= shrink()).operations
    },
    get slip() {
      const schemas = operationSchemasOf(object)
      const found = schemas &&
        findMalformed(schemas, operations.map((one) => ({ operation: one.operation, answer: answerOf(one) })))
      return found && { recorded: operations[found.index], reason: found.reason }
    },
    get held() {
      return findHolder(criterion, (core ??= shrink()).operations)
    },
    get isCoreMinimal() {
      return (core ??= shrink()).isMinimal
    },
  }
}
