/**
 * Searches for a witness of each partition of a history, under one limit of time and memory, and explains a violation.
 *
 * @module
 */
import { findMalformed, type OperationSchemas, operationSchemasOf } from "../../../src/history/operation-schemas.ts"
import { Transitions } from "../../../src/history/transitions.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { minimum } from "../../../src/model/values/extremes.ts"
import type { Criterion, JudgedObject } from "./consistency.ts"
import { type Core, coreOf } from "./core.ts"
import type { HistoryVerdict, UndecidedHistory } from "./history-verdict.ts"
import { findHolder } from "./holder.ts"
import { type Listing, listingsOf } from "./program-order.ts"
import { quickVerdict } from "./quick-verdict.ts"
import { completedAt, isCompleted, type RecordedOperation } from "./recorded-operation.ts"
import { twoHolders } from "./two-holders.ts"

/** The steps between deadline checks. Slices start small, because most partitions need few steps. */
const FIRST_SLICE = 256
const LAST_SLICE = 8_192
/** The steps before the first check for a result that no operation can explain. The interval then doubles. */
const FIRST_PROBE_STEPS = 4_096
/** The most operations that an explanation can list and stay readable. */
const MAX_LISTED = 12

/** Removes structurally equal duplicates. */
const distinct = <A>(values: ReadonlyArray<A>): ReadonlyArray<A> =>
  values.length < 2 ? values : [...new Map(values.map((value) => [encode(value), value])).values()]

/** The result that the specification expects for an operation after `before`, if it is unique. */
const expectedAfter = <Operation, Result>(
  object: JudgedObject<Operation, Result>,
  before: ReadonlyArray<RecordedOperation<Operation, Result>>,
  operation: Operation,
): Result | undefined => {
  if ("step" in object && object.answers === undefined) return undefined
  const part = object.part?.(operation)
  const own = before.filter(({ operation }) => object.part?.(operation) === part)
  if ("apply" in object) {
    const state: unknown = own.reduce((state, { operation }) => object.apply(state, operation)[0], object.initial)
    return object.apply(state, operation)[1]
  }
  const states = own.reduce<ReadonlyArray<unknown>>((states, { operation, outcome }) => {
    const answer = outcome._tag === "Ok" ? outcome : undefined
    return distinct(states.flatMap((state) => object.step(state, operation, answer)))
  }, [object.initial])
  const possible = distinct(states.flatMap((state) => object.answers?.(state, operation) ?? []))
  return possible.length === 1 ? possible[0] as Result : undefined
}

/** Finds an operation or result that the object's schemas reject. */
const slipOf = <Operation, Result>(
  schemas: OperationSchemas,
  operations: ReadonlyArray<RecordedOperation<Operation, Result>>,
) => {
  const found = findMalformed(
    schemas,
    operations.map(({ operation, outcome }) => ({ operation, answer: outcome._tag === "Ok" ? outcome : undefined })),
  )
  return found && { recorded: operations[found.index], reason: found.reason }
}

type Search = ReturnType<Criterion["search"]>

/** The earliest response of an operation missing from `order`. The order explains the history up to that time. */
const explainedUntil = (recorded: ReadonlyArray<RecordedOperation>, order: ReadonlyArray<number>): number => {
  const explained = new Set(order)
  return recorded.reduce(
    (until, operation, index) => explained.has(index) ? until : Math.min(until, completedAt(operation)),
    Infinity,
  )
}

/**
 * Schedules one round. The partition with the least progress is usually refuted first, so it gets as many extra turns
 * as there are partitions.
 */
const scheduleRound = <Part extends { readonly search: Search | undefined }>(
  parts: ReadonlyArray<Part>,
): ReadonlyArray<Part> => {
  if (parts.length < 2) return parts
  const explained = parts.map(({ search }) => search?.longest.length ?? 0)
  const least = parts[explained.indexOf(minimum(explained))]
  return [...parts.map(() => least), ...parts]
}

/** The inputs that all searches of one check share. */
export interface HistoryCheck<Operation, Result> {
  /** The specification, without staleness. */
  readonly object: JudgedObject<Operation, Result>
  /** The whole history, including the operations that failed. */
  readonly operations: ReadonlyArray<RecordedOperation<Operation, Result>>
  readonly bytes: number
  readonly hasTime: () => boolean
  /** The verdict at a limit, given the time before which each partition has a witness. */
  readonly atLimit: (reached: "time" | "memory", until: number) => UndecidedHistory
}

/**
 * Searches for a witness of each list of operations, for each of the criterion's processes.
 *
 * @param lists - operations in invocation order. If the criterion is `byPart`, each list is one partition.
 */
export const searchPartitions = <Operation, Result>(
  { atLimit, bytes, hasTime, object, operations }: HistoryCheck<Operation, Result>,
  criterion: Criterion,
  lists: ReadonlyArray<ReadonlyArray<RecordedOperation<Operation, Result>>>,
): HistoryVerdict<Operation, Result> => {
  const partOf = ({ operation }: RecordedOperation<Operation, Result>): string | undefined => object.part?.(operation)
  const answers = new Set(lists.flatMap((own) => own.filter(isCompleted)))
  const problems = lists.flatMap((operations) =>
    criterion.processes.map((process) => ({
      process,
      operations,
      transitions: new Transitions(criterion.object),
    }))
  )
  const named = (recorded: ReadonlyArray<RecordedOperation>, order: ReadonlyArray<number>) =>
    order.map((entry) => recorded[entry] as RecordedOperation<Operation, Result>)
  let listings: ReadonlyArray<Listing> | undefined
  const searches = problems.map((problem) => {
    const threads = criterion.threadsOf(problem.operations, answers, problem.process)
    const quick = quickVerdict(
      criterion,
      problem.transitions,
      threads,
      hasTime,
      () => listings ??= listingsOf(operations),
    )
    const [order, wrong] = quick === undefined ? [] : "order" in quick ? [quick.order] : [undefined, quick.wrong]
    return {
      problem,
      threads,
      order,
      wrong,
      search: undefined as Search | undefined,
      patience: FIRST_PROBE_STEPS,
      two: undefined as ReturnType<typeof twoHolders>,
      until: -Infinity,
    }
  })
  /** The time up to which a partition has a witness. */
  const untilOf = ({ order, search, threads: { recorded }, until }: typeof searches[number]): number =>
    order !== undefined
      ? Infinity
      : search === undefined
      ? until
      : Math.max(until, explainedUntil(recorded, search.order), explainedUntil(recorded, search.longest))
  const undecided = (reached: "time" | "memory"): UndecidedHistory => atLimit(reached, minimum(searches.map(untilOf)))
  /** Starts the searches, dividing the memory equally. */
  const start = (parts: typeof searches): typeof searches => {
    for (const part of parts) {
      part.search = criterion.search(part.problem.transitions, part.threads, bytes / parts.length)
    }
    return parts
  }
  /** The partitions that exhausted their share of memory. They are retried sequentially, each with all the memory. */
  let outOfMemory: typeof searches | undefined
  const unsolved = searches.filter(({ order }) => order === undefined)
  // Interleave the searches: one partition may be intractable while another has a violation.
  let open = start(unsolved)
  for (let slice = FIRST_SLICE; open.length > 0; slice = Math.min(2 * slice, LAST_SLICE)) {
    for (const part of scheduleRound(open)) {
      const { problem, patience, search, threads: { recorded, threads }, wrong } = part
      if (search === undefined) continue
      if (!hasTime()) return undecided("time")
      search.run(slice)
      if (search.ending === "found") {
        part.order = search.order
        part.search = undefined
        continue
      }
      let suspects = wrong
      if (suspects === undefined && search.ending === undefined && search.steps >= patience) {
        // A result that no operation can produce refutes the history without trying all orders.
        const impossible = problem.transitions.impossible(threads.flat(), search.steps)
        if (impossible !== undefined) suspects = [impossible]
        else if (patience === FIRST_PROBE_STEPS) {
          part.two = twoHolders(criterion, problem.operations, hasTime)
          suspects = part.two?.map((one) => recorded.indexOf(one as never))
        }
        part.patience = 2 * search.steps
      }
      const isExhausted = search.ending === "none"
      if (!isExhausted && suspects === undefined) continue
      // The longest order is informative only after a complete search, and causal replicas need not share an order.
      const reportsOrder = isExhausted && !criterion.isCausal
      const longest = reportsOrder ? named(recorded, search.longest) : []
      let found: Core<Operation, Result> | undefined
      // Computed lazily: shrinking dominates the cost, and callers that check many histories rarely need it.
      const core = () => {
        const two = problem.operations.length > MAX_LISTED
          ? part.two ??= twoHolders(criterion, problem.operations)
          : undefined
        return found ??= two !== undefined
          ? { operations: two as never, isMinimal: true }
          : coreOf(criterion, problem, suspects === undefined ? problem.operations : named(recorded, suspects))
      }
      const parts = new Set(problem.operations.map(partOf))
      const isWhole = !criterion.byPart && !criterion.isRealTime
      return {
        verdict: "inconsistent",
        part: criterion.byPart ? partOf(problem.operations[0]) : undefined,
        process: problem.process,
        operations: operations.filter((recorded) => isWhole || parts.has(partOf(recorded))),
        longest,
        stuck: (reportsOrder ? named(recorded, search.stuck) : []).map((recorded) => ({
          recorded,
          expected: criterion.object === object ? expectedAfter(object, longest, recorded.operation) : undefined,
        })),
        get core() {
          return core().operations
        },
        get slip() {
          const schemas = operationSchemasOf(object)
          return schemas && slipOf(schemas, operations)
        },
        get held() {
          return findHolder(criterion, core().operations)
        },
        get isCoreMinimal() {
          return core().isMinimal
        },
      }
    }
    open = open.filter(({ search }) => search !== undefined && search.ending === undefined)
    if (open.length > 0) continue
    outOfMemory ??= unsolved.length > 1 ? unsolved.filter(({ order }) => order === undefined) : []
    for (const part of unsolved) {
      part.until = untilOf(part)
      part.search = undefined
    }
    open = start(outOfMemory.splice(0, 1))
  }
  if (unsolved.some(({ order }) => order === undefined)) return undecided("memory")
  return {
    verdict: "consistent",
    witnesses: searches.map(({ order = [], threads: { recorded } }) => named(recorded, order)),
  }
}
