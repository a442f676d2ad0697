/**
 * Searches for a witness of each partition of a history, under one limit of time and memory, and explains a violation.
 *
 * @module
 */
import { Transitions } from "../../../src/history/transitions.ts"
import { slipIn, type Words, wordsOf } from "../../../src/history/words.ts"
import { encode } from "../../../src/model/encoding.ts"
import { minimum } from "../../../src/model/extremes.ts"
import type { Criterion, JudgedObject } from "./consistency.ts"
import { type Core, coreOf } from "./core.ts"
import type { HistoryVerdict, UndecidedHistory } from "./history-verdict.ts"
import { heldMeanwhile } from "./holder.ts"
import { quickVerdict } from "./quick-verdict.ts"
import { isAnswered, overAt, type RecordedOperation } from "./recorded-operation.ts"
import { twoHolders } from "./two-holders.ts"

/** Steps between two looks at the clock: few at first, since most parts of most histories need few. */
const FIRST_SLICE = 256
const LAST_SLICE = 8_192
/** The steps before the first check for a result that no operation can explain. The interval then doubles. */
const PATIENCE = 4_096
/** The most operations that an explanation can list and stay readable. */
const READ = 12

/** Equal ones once. */
const distinct = <A>(values: ReadonlyArray<A>): ReadonlyArray<A> =>
  values.length < 2 ? values : [...new Map(values.map((value) => [encode(value), value])).values()]

/** What the object would answer an operation after others, if that is one thing. */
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

/** What the object does not understand of a history. */
const slipOf = <Operation, Result>(words: Words, operations: ReadonlyArray<RecordedOperation<Operation, Result>>) => {
  const found = slipIn(
    words,
    operations.map(({ operation, outcome }) => ({ operation, answer: outcome._tag === "Ok" ? outcome : undefined })),
  )
  return found && { recorded: operations[found.index] as RecordedOperation<Operation, Result>, reason: found.reason }
}

type Search = ReturnType<Criterion["search"]>

/** When the first operation was answered that is not in an order of some of them. Up to then the order explains all. */
const explainedUntil = (recorded: ReadonlyArray<RecordedOperation>, order: ReadonlyArray<number>): number => {
  const explained = new Set(order)
  return recorded.reduce(
    (until, operation, index) => explained.has(index) ? until : Math.min(until, overAt(operation)),
    Infinity,
  )
}

/** Parts in turn. One that explains least so far is mostly the first to be refuted: it has as many turns as all others together. */
const inTurn = <Part extends { readonly search: Search | undefined }>(
  parts: ReadonlyArray<Part>,
): ReadonlyArray<Part> => {
  if (parts.length < 2) return parts
  const explained = parts.map(({ search }) => search?.longest.length ?? 0)
  const least = parts[explained.indexOf(minimum(explained))] as Part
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
  const answers = new Set(lists.flatMap((own) => own.filter(isAnswered)))
  const asked = lists.flatMap((operations) =>
    criterion.processes.map((process) => ({
      process,
      operations,
      transitions: new Transitions(criterion.object),
    }))
  )
  const named = (recorded: ReadonlyArray<RecordedOperation>, order: ReadonlyArray<number>) =>
    order.map((entry) => recorded[entry] as RecordedOperation<Operation, Result>)
  const searches = asked.map((asked) => {
    const threads = criterion.threadsOf(asked.operations, answers, asked.process)
    const quick = quickVerdict(criterion, asked.transitions, threads, hasTime)
    const [order, wrong] = quick === undefined ? [] : "order" in quick ? [quick.order] : [undefined, quick.wrong]
    return {
      asked,
      threads,
      order,
      wrong,
      search: undefined as Search | undefined,
      patience: PATIENCE,
      two: undefined as ReturnType<typeof twoHolders>,
      until: -Infinity,
    }
  })
  /** How far the search of a part has come, in real time. */
  const untilOf = ({ order, search, threads: { recorded }, until }: typeof searches[number]): number =>
    order !== undefined
      ? Infinity
      : search === undefined
      ? until
      : Math.max(until, explainedUntil(recorded, search.order), explainedUntil(recorded, search.longest))
  const undecided = (reached: "time" | "memory"): UndecidedHistory => atLimit(reached, minimum(searches.map(untilOf)))
  /** They share the memory. */
  const begin = (parts: typeof searches): typeof searches => {
    for (const part of parts) {
      part.search = criterion.search(part.asked.transitions, part.threads, bytes / parts.length)
    }
    return parts
  }
  /** Those for which their share was not enough. Then each has all of it, one after the other. */
  let poor: typeof searches | undefined
  const unsolved = searches.filter(({ order }) => order === undefined)
  // In turn, since one part may take forever, and another one be wrong.
  let open = begin(unsolved)
  for (let slice = FIRST_SLICE; open.length > 0; slice = Math.min(2 * slice, LAST_SLICE)) {
    for (const part of inTurn(open)) {
      const { asked, patience, search, threads: { recorded, threads }, wrong } = part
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
        // What nothing could have brought about need not be looked for in all orders.
        const impossible = asked.transitions.impossible(threads.flat(), search.steps)
        if (impossible !== undefined) suspects = [impossible]
        else if (patience === PATIENCE) {
          part.two = twoHolders(criterion, asked.operations, hasTime)
          suspects = part.two?.map((one) => recorded.indexOf(one as never))
        }
        part.patience = 2 * search.steps
      }
      const isOver = search.ending === "none"
      if (!isOver && suspects === undefined) continue
      // What was tried of many orders tells little, and replicas need not have any in common.
      const isTold = isOver && !criterion.isCausal
      const longest = isTold ? named(recorded, search.longest) : []
      let found: Core<Operation, Result> | undefined
      // Most of the work, and who judges many histories wants to know it of few.
      const core = () => {
        const two = asked.operations.length > READ ? part.two ??= twoHolders(criterion, asked.operations) : undefined
        return found ??= two !== undefined
          ? { operations: two as never, isMinimal: true }
          : coreOf(criterion, asked, suspects === undefined ? asked.operations : named(recorded, suspects))
      }
      const parts = new Set(asked.operations.map(partOf))
      const isWhole = !criterion.byPart && !criterion.isRealTime
      return {
        verdict: "inconsistent",
        part: criterion.byPart ? partOf(asked.operations[0]) : undefined,
        process: asked.process,
        operations: operations.filter((recorded) => isWhole || parts.has(partOf(recorded))),
        longest,
        stuck: (isTold ? named(recorded, search.stuck) : []).map((recorded) => ({
          recorded,
          expected: criterion.object === object ? expectedAfter(object, longest, recorded.operation) : undefined,
        })),
        get core() {
          return core().operations
        },
        get slip() {
          const words = wordsOf(object)
          return words && slipOf(words, operations)
        },
        get held() {
          return heldMeanwhile(criterion, core().operations)
        },
        get isCoreMinimal() {
          return core().isMinimal
        },
      }
    }
    open = open.filter(({ search }) => search !== undefined && search.ending === undefined)
    if (open.length > 0) continue
    poor ??= unsolved.length > 1 ? unsolved.filter(({ order }) => order === undefined) : []
    for (const part of unsolved) {
      part.until = untilOf(part)
      part.search = undefined
    }
    open = begin(poor.splice(0, 1))
  }
  if (unsolved.some(({ order }) => order === undefined)) return undecided("memory")
  return {
    verdict: "consistent",
    witnesses: searches.map(({ order = [], threads: { recorded } }) => named(recorded, order)),
  }
}
