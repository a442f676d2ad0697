/**
 * Checks a recorded history against a sequential specification, for linearizability or a weaker consistency model.
 *
 * @module
 */
import { Data } from "effect"
import type { NondeterministicObject, SequentialObject } from "../../../src/history/sequential-object.ts"
import { Transitions } from "../../../src/history/transitions.ts"
import { slipIn, unknownOperation, type Words, wordsOf } from "../../../src/history/words.ts"
import { oneOf, withKnownKeys } from "../../../src/model/definition.ts"
import { encode } from "../../../src/model/encoding.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import {
  CONSISTENCIES,
  type Consistency,
  type Criterion,
  criterionOf,
  type JudgedObject,
  withStaleAnswers,
} from "./consistency.ts"
import { type Core, coreOf } from "./core.ts"
import type { Evidence } from "./evidence.ts"
import { type Held, heldMeanwhile } from "./holder.ts"
import { LONG_HISTORY, registerWitnesses } from "./long-registers.ts"
import { quickVerdict } from "./quick-verdict.ts"
import {
  inInvocationOrder,
  InvalidHistory,
  isAnswered,
  overAt,
  type RecordedOperation,
  validateHistory,
} from "./recorded-operation.ts"
import { timesOf } from "./recorded-times.ts"
import { twoHolders } from "./two-holders.ts"

/**
 * The options of {@link judge}.
 *
 * @category Linearizability
 */
export interface JudgeOptions {
  /** The consistency model; `linearizable` by default. */
  readonly consistency?: Consistency
  /**
   * Relaxes linearizability to bounded staleness (Golab, Li and Shah, *Analyzing consistency properties for fun and
   * profit*, 2011).
   */
  readonly staleness?: {
    /** k-atomicity: a read may return any of this many latest states of its partition. 1 by default. */
    readonly versions?: number
    /**
     * Δ-atomicity: a read may take effect this long before its invocation, in the history's time unit. 0 by default.
     */
    readonly time?: number
  }
  /** The time limit in milliseconds; none by default. */
  readonly milliseconds?: number
  /** The memory limit of the search in bytes; 1 GiB by default. */
  readonly bytes?: number
}

/**
 * The verdict on a history that meets the consistency model.
 *
 * @category Linearizability
 */
export interface ConsistentHistory<Operation, Result> {
  readonly verdict: "consistent"
  /** A valid order of operations for each partition. Operations with an unknown outcome may be omitted. */
  readonly witnesses: ReadonlyArray<ReadonlyArray<RecordedOperation<Operation, Result>>>
}

/**
 * An operation that cannot come next, and the result that the specification expected, if there is exactly one.
 *
 * @category Linearizability
 */
export interface StuckOperation<Operation, Result> {
  readonly recorded: RecordedOperation<Operation, Result>
  readonly expected: Result | undefined
}

/**
 * The verdict on a history that violates the consistency model, with the evidence.
 *
 * @category Linearizability
 */
export interface InconsistentHistory<Operation, Result> {
  readonly verdict: "inconsistent"
  /** The partition with the violation, if the object has partitions. */
  readonly part: string | undefined
  /** The process whose results are wrong, if processes are checked separately. */
  readonly process: string | undefined
  /** The operations on that partition; all operations if there are no partitions. */
  readonly operations?: ReadonlyArray<RecordedOperation<Operation, Result>>
  /** The valid partial order that explains the most results. Empty if the violation was found without one. */
  readonly longest: ReadonlyArray<RecordedOperation<Operation, Result>>
  /** The operations that should follow {@link longest}, but cannot. Empty if the violation was found without it. */
  readonly stuck: ReadonlyArray<StuckOperation<Operation, Result>>
  /**
   * The counterexample: operations whose results conflict even if all other results were unknown. In a long history of
   * a lock, it may be just the two acquisitions that overlap.
   */
  readonly core: ReadonlyArray<RecordedOperation<Operation, Result>>
  /**
   * A malformed operation or result, or one with an unknown name. The recording may then be at fault, rather than the
   * system.
   */
  readonly slip?: { readonly recorded: RecordedOperation<Operation, Result>; readonly reason: string } | undefined
  /**
   * For a lock: an operation of the {@link core} that is impossible because another process held the lock, and that
   * process's acquisition.
   */
  readonly held?: Held<Operation, Result> | undefined
  /** Whether no operation can be removed from the {@link core}. False if shrinking hit its limit of a million steps. */
  readonly isCoreMinimal?: boolean
}

/**
 * The verdict if a limit was reached, or if a convergence check found no query after the last update.
 *
 * @category Linearizability
 */
export interface UndecidedHistory {
  readonly verdict: "unknown"
  readonly reached: "time" | "memory" | "end"
  /** The length of the prefix of completed operations that is known to be linearizable, if any. */
  readonly explained?: number
}

/**
 * The result of {@link judge}: `consistent`, `inconsistent` or `unknown`.
 *
 * @category Linearizability
 */
export type HistoryVerdict<Operation, Result> =
  | ConsistentHistory<Operation, Result>
  | InconsistentHistory<Operation, Result>
  | UndecidedHistory

/**
 * A limit of a check is not a positive number.
 *
 * @category Errors
 */
export class InvalidLimit extends Data.TaggedError("InvalidLimit")<{ readonly limit: string; readonly value: number }> {
  override get message(): string {
    return `the limit ${this.limit} is ${this.value}; expected a positive number`
  }
}

/** Steps between two looks at the clock: few at first, since most parts of most histories need few. */
const FIRST_SLICE = 256
const LAST_SLICE = 8_192
/** After so many steps, and again after twice as many, it is worth a look whether there is an answer that nothing could have brought about. */
const PATIENCE = 4_096
/** So many operations are read one by one. */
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
  const least = parts[explained.indexOf(Math.min(...explained))] as Part
  return [...parts.map(() => least), ...parts]
}

/**
 * Checks a recorded history for linearizability, as Knossos and Porcupine do, or for a weaker {@link Consistency}
 * model. It searches for an order of the operations in which the sequential specification returns the recorded results.
 *
 * If a limit is reached, the verdict is `unknown`, never a guess. An object with partitions, such as the keys of a
 * store, is checked per partition where that is sound: for linearizability, but not for sequential consistency.
 *
 * @param object - the sequential specification.
 * @param operations - the recorded operations, in any order.
 * @throws {@link InvalidHistory} if the history is malformed; {@link InvalidLimit}; InvalidDefinition for an unknown
 *   option.
 *
 * @example
 * ```ts
 * import { judge, operationsOf } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const operations = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 1 } },
 *   { process: "a", _tag: "Ok", result: { _tag: "WriteOk" } },
 *   { process: "b", _tag: "Invoked", operation: { _tag: "Read" } },
 *   { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 0 } },
 * ])
 * judge(register(0), operations).verdict // => "inconsistent"
 * judge(register(0), operations, { consistency: "sequential" }).verdict // => "consistent"
 * ```
 *
 * @category Linearizability
 */
export const judge = <Operation, Result>(
  object: SequentialObject<any, Operation, Result> | NondeterministicObject<any, Operation, Result>,
  operations: ReadonlyArray<RecordedOperation<Operation, Result>>,
  options: JudgeOptions = {},
): HistoryVerdict<Operation, Result> & Evidence => {
  withKnownKeys("the options of judge", options, ["consistency", "staleness", "milliseconds", "bytes"])
  const { bytes = 2 ** 30, consistency = "linearizable", milliseconds = Infinity, staleness = {} } = options
  oneOf("consistency", consistency, CONSISTENCIES)
  const { time = 0, versions = 1 } = withKnownKeys("staleness", staleness, ["versions", "time"])
  for (const [limit, value] of Object.entries({ bytes, milliseconds, versions, time: time === 0 ? 1 : time })) {
    if (!(value > 0)) throw new InvalidLimit({ limit, value })
  }
  const timed = "step" in object ? object.timed : undefined
  if (timed !== undefined && (consistency !== "linearizable" || versions > 1 || time > 0)) {
    const reason = "a timed object needs real-time order; check it as linearizable, without staleness"
    throw new InvalidDefinition({ reason })
  }
  validateHistory(operations)
  const words = wordsOf(object)
  if (words !== undefined) {
    operations.forEach(({ operation }, index) => {
      const reason = unknownOperation(words, operation)
      if (reason !== undefined) throw new InvalidHistory({ what: "operation", index, reason })
    })
  }
  const times = timed && timesOf(operations, timed.unit)
  const end = performance.now() + milliseconds
  const hasTime = (): boolean => performance.now() <= end
  const hasFailed = ({ outcome }: RecordedOperation): boolean => outcome._tag === "Failed"
  const happened = inInvocationOrder(
    operations.some(hasFailed) ? operations.filter((one) => !hasFailed(one)) : operations,
  )
  const answered = happened.reduce((count, recorded) => count + Number(isAnswered(recorded)), 0)
  const judged = versions > 1 ? withStaleAnswers(object, versions) : object
  const criterion = criterionOf(judged, happened, consistency, time, times)
  if (criterion.isEmpty) return { verdict: "unknown", reached: "end", answered }
  const confirmed = criterion.isRealTime && time === 0 && happened.length >= LONG_HISTORY
    ? registerWitnesses(judged, happened, hasTime)
    : new Map<string | undefined, never>()
  const orders = [...confirmed.values()].flatMap((witness) => witness === undefined ? [] : [witness.order])
  if (orders.length > 0 && orders.length === confirmed.size) {
    return { verdict: "consistent", answered, witnesses: orders }
  }
  const partOf = ({ operation }: RecordedOperation<Operation, Result>): string | undefined =>
    criterion.byPart ? object.part?.(operation) : undefined
  const parts = object.part === undefined || !criterion.byPart
    ? new Map([[undefined, happened]])
    : Map.groupBy(happened, partOf)
  // The searches of all partitions share the time and the memory, which determines the violation that is found first. So
  // only confirmed partitions that would need no search are left out.
  const isSettled = (part: string | undefined): boolean => confirmed.get(part)?.isDistinct === true
  const unsettled = [...parts].filter(([part]) => !isSettled(part))
  const answers = new Set(
    (unsettled.length < parts.size ? unsettled.flatMap(([, own]) => own) : happened).filter(isAnswered),
  )
  const asked = unsettled.flatMap(([part, operations]) =>
    criterion.processes.map((process) => ({
      part,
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
  const undecided = (reached: "time" | "memory"): UndecidedHistory & Evidence => {
    if (!criterion.isRealTime || versions > 1 || time > 0) return { verdict: "unknown", reached, answered }
    const until = Math.min(...searches.map(untilOf))
    const explained = happened.filter((operation) => isAnswered(operation) && overAt(operation) < until).length
    return { verdict: "unknown", reached, answered, explained }
  }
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
      if (performance.now() > end) return undecided("time")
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
      return {
        verdict: "inconsistent",
        answered,
        part: asked.part,
        process: asked.process,
        operations: operations.filter((recorded) => partOf(recorded) === asked.part),
        longest,
        stuck: (isTold ? named(recorded, search.stuck) : []).map((recorded) => ({
          recorded,
          expected: versions > 1 ? undefined : expectedAfter(object, longest, recorded.operation),
        })),
        get core() {
          return core().operations
        },
        get slip() {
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
  const searched = Map.groupBy(searches, ({ asked }) => asked.part)
  const witnesses = [...parts.keys()].flatMap((part) =>
    isSettled(part)
      ? [confirmed.get(part)!.order]
      : (searched.get(part) ?? []).map(({ order = [], threads: { recorded } }) => named(recorded, order))
  )
  return { verdict: "consistent", answered, witnesses }
}
