/**
 * Consistency models, from the strongest to the weakest, and how each is mapped onto the search.
 *
 * A *query* is an operation that the object's `isQuery` declares read-only; all others are *updates*.
 *
 * @module
 */
import type { GuardedObject } from "../../../src/history/guarded-object.ts"
import type { During, NondeterministicObject, SequentialObject } from "../../../src/history/sequential-object.ts"
import { ANY_RESULT, type Transitions } from "../../../src/history/transitions.ts"
import { type Entry, WitnessSearch } from "../../../src/history/witness.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { CausalSearch } from "./causal-search.ts"
import { completedAt, isCompleted, type RecordedOperation } from "./recorded-operation.ts"

/** The names of the consistency models. */
export const CONSISTENCIES = [
  "linearizable",
  "sequential",
  "causal",
  "monotonic-reads",
  "read-your-writes",
  "monotonic-writes",
  "convergent",
] as const

/**
 * The consistency model to check a history against. A *query* is a read-only operation; all others are *updates*.
 *
 * Two models require one total order of all operations that explains all results:
 *
 * - `linearizable`: each operation takes effect between its invocation and its response (Herlihy and Wing,
 *   *Linearizability*, ACM TOPLAS 12(3), 1990);
 * - `sequential`: the order respects each process's program order (Lamport, *How to make a multiprocessor computer that
 *   correctly executes multiprocess programs*, 1979).
 *
 * `causal`: each process gets its results from its own replica. The replica applies the process's operations in program
 * order, and the updates of others only after the updates that causally precede them (Ahamad et al., *Causal memory*,
 * 1995).
 *
 * The session guarantees are those of Terry et al., *Session guarantees for weakly consistent replicated data* (1994).
 * Each process may see the updates in a different order, which has to explain only its own results. No query sees a
 * later update of its own process, and:
 *
 * - `monotonic-reads`: a query sees every update that an earlier query of its process saw;
 * - `read-your-writes`: a query sees the earlier updates of its process, in program order;
 * - `monotonic-writes`: a process that sees an update also sees the earlier updates of the same writer, in program
 *   order.
 *
 * `convergent` is eventual consistency: one order of all updates explains every query invoked after the last update
 * completed. If there is no such query, the verdict is `unknown`.
 *
 * @category Linearizability
 */
export type Consistency = typeof CONSISTENCIES[number]

/**
 * A sequential specification of either kind, deterministic or not.
 *
 * @category Linearizability
 */
export type JudgedObject<Operation = any, Result = any> =
  | SequentialObject<any, Operation, Result>
  | NondeterministicObject<any, Operation, Result>

/** Whether a value is a sequential specification. */
export const isJudgedObject = (given: unknown): given is JudgedObject => {
  const { apply, step } = Object(given)
  return typeof apply === "function" || typeof step === "function"
}

/** Recorded operations as search threads, and the same operations as a flat list. */
export interface Threads {
  /** The operations from which the threads were made, in invocation order. */
  readonly operations: ReadonlyArray<RecordedOperation>
  readonly threads: ReadonlyArray<ReadonlyArray<Entry>>
  readonly recorded: ReadonlyArray<RecordedOperation>
}

const after = (
  object: JudgedObject,
  state: unknown,
  operation: unknown,
  answer: Entry["answer"],
): ReadonlyArray<unknown> => {
  if ("step" in object) return object.step(state, operation, answer)
  const [next, result] = object.apply(state, operation)
  return answer === undefined || encode(result) === encode(answer.result) ? [next] : []
}

/**
 * Wraps an object so that queries may return results from one of its recent states (bounded staleness).
 *
 * @param versions - the number of states that a query may read, including the newest.
 */
export const withStaleReads = (object: GuardedObject, versions: number): GuardedObject => ({
  onOrder: object.onOrder,
  ...(object.isQuery !== undefined && { isQuery: object.isQuery }),
  ...(object.part !== undefined && { part: object.part }),
  initial: [object.initial],
  step: (states: ReadonlyArray<unknown>, operation: unknown, answer: Entry["answer"]) =>
    object.isQuery?.(operation) === true
      ? states.some((state) => after(object, state, operation, answer).length > 0) ? [states] : []
      : after(object, states[0], operation, answer).map((next) => [next, ...states].slice(0, versions)),
})

/** A consistency model applied to a history: the object, and the ordering constraints for the search. */
export interface Criterion {
  readonly object: JudgedObject
  /** Whether the history's real-time order must be respected. */
  readonly isRealTime: boolean
  /** Whether any order that respects each process's program order will do. */
  readonly isProgramOrder: boolean
  /** Whether each process may see the updates in its own causal order. */
  readonly isCausal: boolean
  /** Whether the check is vacuous, because no query follows the last update. */
  readonly isEmpty: boolean
  /** Whether the object's partitions are checked separately. */
  readonly byPart: boolean
  /** The processes whose results are checked separately; `undefined` stands for all together. */
  readonly processes: ReadonlyArray<string | undefined>
  /** Starts the search for a witness. */
  readonly search: (transitions: Transitions, threads: Threads, bytes?: number) => WitnessSearch | CausalSearch
  /**
   * The operations of a partition whose results may be at fault. A process's updates to other partitions may determine
   * the order of its queries.
   */
  readonly suspectsOf: (
    operations: ReadonlyArray<RecordedOperation>,
    process: string | undefined,
  ) => ReadonlyArray<RecordedOperation>
  /** Converts operations, in invocation order, to search threads. Only the results in `answers` are taken as known. */
  readonly threadsOf: (
    operations: ReadonlyArray<RecordedOperation>,
    answers: ReadonlySet<RecordedOperation>,
    process: string | undefined,
  ) => Threads
}

type Threaded = readonly [thread: unknown, entry: Entry]

type Interval = readonly [from: number, to: number]
const ANY_TIME: Interval = [-Infinity, Infinity]

/**
 * Encodes a session guarantee as logical intervals: an operation must precede another if its interval does.
 *
 * @param own - the operations of one process, in program order.
 * @param answers - the operations whose results are known.
 */
const ownIntervals = (
  own: ReadonlyArray<RecordedOperation>,
  answers: ReadonlySet<RecordedOperation>,
  isQuery: (recorded: RecordedOperation) => boolean,
  consistency: Consistency,
): ReadonlyMap<RecordedOperation, Interval> => {
  /** The logical time, and the time of the last update that the process's later queries must see. */
  let [now, mustSee] = [0, 0]
  return new Map(own.map((recorded): [RecordedOperation, Interval] => {
    const isReadOnly = isQuery(recorded)
    if (consistency !== "read-your-writes") {
      now++
      if (!isReadOnly) return [recorded, [now, Infinity]]
      return [recorded, [consistency === "monotonic-reads" ? now : -Infinity, now]]
    }
    if (isReadOnly) return [recorded, [mustSee, now]]
    now++
    // An update without a result may take effect at any time after its invocation.
    if (!answers.has(recorded)) return [recorded, [now, Infinity]]
    mustSee = now + 1
    return [recorded, [now, now++]]
  }))
}

/**
 * Applies a consistency model to a history.
 *
 * @param operations - the operations that did not fail, in invocation order.
 * @param staleFor - how long before its invocation a query may take effect.
 * @param times - the clock interval of each operation, for timed objects.
 */
export const criterionOf = (
  object: JudgedObject,
  operations: ReadonlyArray<RecordedOperation>,
  consistency: Consistency,
  staleFor: number,
  times?: ReadonlyMap<RecordedOperation, During>,
): Criterion => {
  const isQuery = ({ operation }: RecordedOperation): boolean => object.isQuery?.(operation) === true
  const isSession = ["monotonic-reads", "read-your-writes", "monotonic-writes"].includes(consistency)
  const processes = isSession ? Map.groupBy(operations, ({ process }) => process) : new Map<string, never>()
  const known = new WeakMap<ReadonlySet<RecordedOperation>, Map<string, ReturnType<typeof ownIntervals>>>()
  const intervalsOf = (process: string, answers: ReadonlySet<RecordedOperation>): ReturnType<typeof ownIntervals> => {
    const found = known.get(answers) ?? new Map<string, ReturnType<typeof ownIntervals>>()
    known.set(answers, found)
    const intervals = found.get(process) ??
      ownIntervals(processes.get(process) ?? [], answers, isQuery, consistency)
    found.set(process, intervals)
    return intervals
  }
  /** The completion time of the last update. */
  const lastUpdateAt = (consistency === "convergent" ? operations : []).reduce((last, recorded) => {
    return isQuery(recorded) || recorded.outcome._tag !== "Ok" ? last : Math.max(last, recorded.outcome.at)
  }, -Infinity)

  /**
   * An operation's thread key and search entry, or undefined to omit it. An operation on its own thread is its own key.
   */
  const entryOf = (
    recorded: RecordedOperation,
    answers: ReadonlySet<RecordedOperation>,
    process: string | undefined,
  ): Threaded | undefined => {
    const { invoked, operation, outcome } = recorded
    const answer = answers.has(recorded) && outcome._tag === "Ok" ? { result: outcome.result } : undefined
    const own = (): Interval => intervalsOf(recorded.process, answers).get(recorded) ?? ANY_TIME
    const isReadOnly = isQuery(recorded)
    // A query without a result constrains nothing.
    if (isReadOnly && answer === undefined) return undefined
    const entry = (answer: Entry["answer"], [from, to]: Interval): Entry => ({
      operation,
      answer,
      invoked: from,
      returned: to,
      during: times?.get(recorded),
    })
    switch (consistency) {
      case "linearizable":
        // An indeterminate operation may take effect at any later time, so it gets its own thread.
        if (answer === undefined) return [recorded, entry(answer, [invoked, Infinity])]
        return isReadOnly && staleFor > 0
          ? [recorded, entry(answer, [invoked - staleFor, completedAt(recorded)])]
          : [recorded.process, entry(answer, [invoked, completedAt(recorded)])]
      case "sequential":
      case "causal":
        return [recorded.process, entry(answer, [0, 0])]
      case "convergent":
        if (!isReadOnly) return [recorded, entry(answer && ANY_RESULT, [0, 0])]
        return invoked > lastUpdateAt ? [recorded, entry(answer, [1, 1])] : undefined
      case "monotonic-writes":
        if (recorded.process === process) {
          return [isReadOnly ? recorded : process, entry(answer, own())]
        }
        return isReadOnly ? undefined : [recorded.process, entry(answer && ANY_RESULT, ANY_TIME)]
      default:
        if (recorded.process === process) return [recorded, entry(answer, own())]
        return isReadOnly ? undefined : [recorded, entry(undefined, ANY_TIME)]
    }
  }
  /** Orders an entry after the completed ones of its process, where neither times nor threads do, and updates `latest`. */
  const inProgramOrder = (recorded: RecordedOperation, found: Threaded, latest: Map<string, Array<Threaded>>) => {
    const [thread, entry] = found
    const earlier = latest.get(recorded.process) ?? []
    // A stale query may take effect before them.
    if (entry.invoked < recorded.invoked) {
      earlier.push(found)
      latest.set(recorded.process, earlier)
      return found
    }
    const tied = earlier.filter(([other, { returned }]) => other !== thread && returned >= entry.invoked)
    const ordered: Threaded = tied.length === 0 ? found : [thread, { ...entry, after: tied.map(([, one]) => one) }]
    if (entry.answer !== undefined) latest.set(recorded.process, [ordered])
    return ordered
  }
  return {
    object,
    isRealTime: consistency === "linearizable",
    isProgramOrder: consistency === "sequential" || consistency === "causal",
    isCausal: consistency === "causal",
    isEmpty: consistency === "convergent" &&
      !operations.some((one) => isQuery(one) && one.outcome._tag === "Ok" && one.invoked > lastUpdateAt),
    byPart: !["sequential", "causal", "monotonic-writes"].includes(consistency),
    search: (transitions, { threads }, bytes) =>
      consistency === "causal"
        ? new CausalSearch(transitions, threads, bytes)
        : new WitnessSearch(transitions, threads, bytes),
    processes: isSession ? [...processes.keys()] : [undefined],
    suspectsOf: (operations, process) => {
      if (consistency !== "read-your-writes") return operations.filter(isCompleted)
      const own = processes.get(process ?? "") ?? []
      return [...new Set([...operations, ...own.filter((one) => !isQuery(one))])].filter(isCompleted)
    },
    threadsOf: (operations, answers, process) => {
      const threads = new Map<unknown, Array<readonly [RecordedOperation, Entry]>>()
      /** By process, the completed entries that may have returned just as its next operation was invoked. */
      const latest = new Map<string, Array<Threaded>>()
      for (const recorded of operations) {
        const found = entryOf(recorded, answers, process)
        if (found === undefined) continue
        const [thread, entry] = consistency === "linearizable" ? inProgramOrder(recorded, found, latest) : found
        const list = threads.get(thread)
        if (list === undefined) threads.set(thread, [[recorded, entry]])
        else list.push([recorded, entry])
      }
      const lists = [...threads.values()]
      return {
        operations,
        threads: lists.map((list) => list.map(([, entry]) => entry)),
        recorded: lists.flat().map(([recorded]) => recorded),
      }
    },
  }
}
