/**
 * Recorded histories of real systems: operations, their invocation times and their outcomes.
 *
 * @module
 */
import { Data, Effect } from "effect"
import { uncopiedIn, type Watch, watchOf } from "../../../src/history/mutated-value.ts"
import type { Answer } from "../../../src/history/sequential-object.ts"
import { knownOptions } from "../../../src/model/validation/options.ts"
import { INSPECT } from "../../../src/model/values/plain.ts"
import { show } from "../../../src/model/values/show.ts"
import { Snapshot, Snapshots } from "../../../src/model/values/snapshots.ts"

/**
 * The outcome of an operation (Jepsen's `:ok`, `:fail` and `:info`):
 *
 * - `Ok`: it returned at this time, and took effect before;
 * - `Failed`: it did not take effect, and never will;
 * - `Unknown`: it is indeterminate, for example after a timeout or a broken connection. It may have taken effect, may
 *   do so at any later time, or never.
 *
 * @category Recording histories
 */
export type OperationOutcome<Result> =
  | { readonly _tag: "Ok"; readonly result: Result; readonly at: number }
  | { readonly _tag: "Failed"; readonly at: number }
  | { readonly _tag: "Unknown" }

/**
 * One operation of a history. A process runs its operations sequentially. Times are numbers in any unit, from one
 * clock; an operation that returns at the very time that another process invokes one counts as concurrent with it.
 *
 * @category Recording histories
 */
export interface RecordedOperation<Operation = unknown, Result = unknown> {
  readonly process: string
  readonly operation: Operation
  readonly invoked: number
  readonly outcome: OperationOutcome<Result>
  /**
   * Whether the operation directly follows the previous one in the list, within the same time interval. An example is
   * draining a queue, where all dequeued values are reported at the end.
   */
  readonly isContinued?: boolean
  /** Whether this query was invoked after the replicas had time to settle. Only the model `convergent` reads it. */
  readonly isFinal?: boolean
  /**
   * The invocation and completion times in milliseconds. Only timed objects, such as a {@link leased} lock, need them;
   * the other times may be in any unit, or merely logical.
   */
  readonly milliseconds?: { readonly invoked: number; readonly at?: number }
  /**
   * Describes a value in the operation or its result that the recorder could not copy. Keep this field if you map the
   * history, so that the verdict names it.
   */
  readonly uncopied?: string
  /**
   * Names the field of a file whose times could not be read, so that the order of the lines stands in for them. Keep
   * this field if you map the history, because it withholds a verdict that rests on that order.
   */
  readonly unreadableTime?: string
}

/** Operations on any object. */
export type Operations = ReadonlyArray<RecordedOperation<any, any>>

/**
 * An event of a history: the invocation of an operation, or the outcome of the process's pending one. `milliseconds` is
 * its time on a clock that all processes share, for timed objects.
 *
 * @category Recording histories
 */
export type HistoryEvent<Operation = unknown, Result = unknown> =
  & { readonly process: string; readonly milliseconds?: number }
  & (
    | { readonly _tag: "Invoked"; readonly operation: Operation }
    | { readonly _tag: "Ok"; readonly result: Result }
    | { readonly _tag: "Failed" }
    | { readonly _tag: "Unknown" }
  )

/**
 * A history is malformed: for example, a response without an invocation, overlapping operations of one process, or
 * times that go backwards.
 *
 * @category Errors
 */
export class InvalidHistory extends Data.TaggedError("InvalidHistory")<{
  /** Whether `index` counts events or operations. */
  readonly what: "event" | "operation"
  /** The 0-based index of the offending item. */
  readonly index: number
  readonly reason: string
}> {
  override get message(): string {
    return `${this.what} ${this.index}: ${this.reason}`
  }
}

/** Tracks the pending operation of each process while events are recorded. */
export class PendingOperations<Open> {
  readonly #open = new Map<string, Open>()
  #at = 0

  /** How many events there have been. */
  get at(): number {
    return this.#at
  }

  has(process: string): boolean {
    return this.#open.has(process)
  }

  /** @throws {@link InvalidHistory} if the process has a pending operation. */
  invoked(process: string, operation: Open): void {
    if (this.#open.has(process)) {
      this.#fail(`${process} invokes an operation while another is pending; use a separate process for each`)
    }
    this.#open.set(process, operation)
    this.#at++
  }

  /**
   * @returns the process's pending operation.
   *
   * @throws {@link InvalidHistory} if there is none.
   */
  completed(process: string, outcome: string): Open {
    if (!this.#open.has(process)) this.#fail(`${process} gets the outcome ${outcome}, but has no pending operation`)
    const operation = this.#open.get(process) as Open
    this.#open.delete(process)
    this.#at++
    return operation
  }

  #fail(reason: string): never {
    throw new InvalidHistory({ what: "event", index: this.#at, reason })
  }
}

/** Constructs plain objects. V8 leaves room in them for the fields that they get, which it does not in a literal. */
function Plain(): void {}
Plain.prototype = Object.prototype

/** Its subclasses add their fields to a plain object, which compares and prints like a literal. */
// oxlint-disable-next-line typescript/no-extraneous-class -- only a class can be extended with private fields
class PlainRecord {
  constructor() {
    return Reflect.construct(Plain, []) as object
  }
}

/**
 * A record with a field that reads a snapshot. The choice between the original and its copy is made at each read, since
 * a caller may take a record before the value is mutated.
 */
class SnapshotRecord extends PlainRecord {
  #snapshot: Snapshot | undefined
  #watch: Watch | undefined

  /** All records share these functions, so that V8 gives them one shape. */
  static readonly #field: PropertyDescriptor = {
    enumerable: true,
    configurable: true,
    get(this: SnapshotRecord) {
      return this.#snapshot!.value
    },
    set(this: SnapshotRecord, value: unknown) {
      this.#snapshot = new Snapshot(value)
      this.#watch = undefined
    },
  }

  static define(record: SnapshotRecord, field: string, snapshot: Snapshot, watch?: Watch): void {
    record.#snapshot = snapshot
    record.#watch = watch
    Object.defineProperty(record, field, SnapshotRecord.#field)
  }

  static watch(record: object): Watch | undefined {
    return #watch in record ? record.#watch : undefined
  }
}

/** The outcome `Ok`, with the snapshot of its result. */
class Returned<Result> extends SnapshotRecord {
  readonly _tag = "Ok"
  declare readonly result: Result
  declare readonly at: number

  constructor(result: Snapshot<Result>, at: number) {
    super()
    SnapshotRecord.define(this, "result", result)
    this.at = at
  }
}

/** The start of a pending operation. */
interface Invocation<Operation> {
  /** Its index in the history. */
  readonly index: number
  readonly process: string
  readonly operation: Operation
  readonly snapshot: Snapshot<Operation> | undefined
  readonly watch: Watch | undefined
  readonly invoked: number
}

/** An operation whose times only count events. It is marked by a private field, since a WeakSet of millions is slow. */
class Counted<Operation, Result> extends SnapshotRecord implements RecordedOperation<Operation, Result> {
  readonly #isCounted = true
  readonly process: string
  declare readonly operation: Operation
  declare readonly invoked: number
  declare outcome: OperationOutcome<Result>
  declare milliseconds?: NonNullable<RecordedOperation["milliseconds"]>
  declare uncopied?: string

  constructor(
    { invoked, operation, process, snapshot, watch }: Invocation<Operation>,
    outcome: OperationOutcome<Result>,
    milliseconds: RecordedOperation["milliseconds"],
  ) {
    super()
    this.process = process
    if (snapshot === undefined) this.operation = operation
    else SnapshotRecord.define(this, "operation", snapshot, watch)
    this.invoked = invoked
    this.outcome = outcome
    if (milliseconds !== undefined) this.milliseconds = milliseconds
  }

  static is(recorded: RecordedOperation): boolean {
    return #isCounted in recorded && recorded.#isCounted
  }
}

/** Whether the times of an operation are logical (event numbers), rather than clock readings. */
export const isCounted = (recorded: RecordedOperation): boolean => Counted.is(recorded)

/** @throws MutatedValue if an instance in a recorded operation has changed, and the object's outcome with it. */
export const rejectChange = (object: Parameters<Watch>[0], recorded: RecordedOperation): void =>
  SnapshotRecord.watch(recorded)?.(object, answerOf(recorded))

/** Node would print each accessor as `[Getter/Setter]`. A record cannot have this hook, which would change its equality. */
function withValues(this: ReadonlyArray<RecordedOperation>): ReadonlyArray<RecordedOperation> {
  return this.map((recorded) => ({ ...recorded, outcome: { ...recorded.outcome } }))
}

/** Pairs events into operations. Without `snapshots` it keeps their values, which nothing must mutate. */
export class HistoryBuilder<Operation, Result> {
  readonly #operations: Array<Counted<Operation, Result>> = []
  /** Whether anyone else may hold a record. */
  #isShared = false
  readonly #clock: (() => number) | undefined
  readonly #snapshots: Snapshots | undefined
  readonly #open = new PendingOperations<Invocation<Operation>>()

  constructor(clock?: () => number, snapshots?: Snapshots) {
    this.#clock = clock
    this.#snapshots = snapshots
    if (snapshots !== undefined) Object.defineProperty(this.#operations, INSPECT, { value: withValues })
  }

  get operations(): Array<RecordedOperation<Operation, Result>> {
    this.#isShared = true
    return this.#operations
  }

  operationAt(index: number): Operation {
    return this.#operations[index].operation
  }

  isPending(process: string): boolean {
    return this.#open.has(process)
  }

  /** Adds an event, and returns the index of its operation. */
  add(event: HistoryEvent<Operation, Result>): number {
    const { process } = event
    const { at } = this.#open
    const time = event.milliseconds ?? this.#clock?.()
    // Histories from other tools may use this field for something else.
    const isTimed = typeof time === "number"
    if (event._tag === "Invoked") {
      const { operation } = event
      const index = this.#operations.length
      const snapshot = this.#snapshotOf(operation)
      const invocation = { index, process, operation, snapshot, watch: watchOf(snapshot), invoked: at }
      this.#open.invoked(process, invocation)
      this.#operations.push(new Counted(invocation, { _tag: "Unknown" }, isTimed ? { invoked: time } : undefined))
      if (snapshot?.uncopied !== undefined) this.#operations[index].uncopied = uncopiedIn(snapshot)!
      return index
    }
    const result = event._tag === "Ok" ? this.#snapshotOf(event.result) : undefined
    const invocation = this.#open.completed(process, event._tag)
    const { index } = invocation
    const outcome = result === undefined ? outcomeOf(event, at) : new Returned(result, at)
    const pending = this.#operations[index]
    const { milliseconds } = pending
    const times = milliseconds !== undefined && isTimed ? { invoked: milliseconds.invoked, at: time } : milliseconds
    // An earlier copy of the list must remain a prefix of the history, so its records must not change.
    if (this.#isShared) this.#operations[index] = new Counted(invocation, outcome, times)
    else {
      pending.outcome = outcome
      if (times !== undefined) pending.milliseconds = times
    }
    const uncopied = pending.uncopied ?? uncopiedIn(result)
    if (uncopied !== undefined) this.#operations[index].uncopied = uncopied
    return index
  }

  /** The snapshot of a value, unless it cannot change. */
  #snapshotOf<A>(value: A): Snapshot<A> | undefined {
    const snapshot = this.#snapshots?.of(value)
    return snapshot?.isConstant ? undefined : snapshot
  }
}

const outcomeOf = <Result>(event: HistoryEvent<unknown, Result>, at: number): OperationOutcome<Result> => {
  if (event._tag === "Ok") return { _tag: "Ok", result: event.result, at }
  return event._tag === "Failed" ? { _tag: "Failed", at } : { _tag: "Unknown" }
}

/**
 * Records the history of a real system, for linearizability checking. An operation without a response is `Unknown`, and
 * after an `Unknown` outcome its process may invoke another.
 *
 * If a recorded value is mutated later, a copy of its earlier contents replaces it. An object that is never mutated
 * keeps its identity.
 *
 * Some values cannot be copied: functions, circular values, instances with `#private` members or of a class that the
 * check cannot compare, and getters or mutable objects in symbol-keyed or non-enumerable fields. The check sees their
 * mutations, and its verdict names them in `uncopied`.
 *
 * @example
 * ```ts
 * import { HistoryRecorder, judge } from "touchstone/oracle"
 * import { register, type RegisterOperation, type RegisterResult } from "touchstone"
 *
 * let stored: unknown = 0
 * const history = new HistoryRecorder<RegisterOperation, RegisterResult>()
 * await history.run("a", { _tag: "Write", value: 1 }, async () => {
 *   stored = 1
 *   return { _tag: "WriteOk" }
 * })
 * await history.run("b", { _tag: "Read" }, async () => ({ _tag: "ReadOk", value: stored }))
 * judge(register(0), history.operations).verdict // => "consistent"
 * ```
 *
 * @category Recording histories
 */
export class HistoryRecorder<Operation = unknown, Result = unknown> {
  readonly #history: HistoryBuilder<Operation, Result>

  /**
   * @param options - `clock`: returns the time in milliseconds, like `() => performance.now()`, for timed objects.
   * Without it, only the order of events is recorded.
   */
  constructor(options: { readonly clock?: () => number } = {}) {
    this.#history = new HistoryBuilder(knownOptions("HistoryRecorder", options, ["clock"]).clock, new Snapshots())
  }

  /** The recorded operations, in invocation order. */
  get operations(): ReadonlyArray<RecordedOperation<Operation, Result>> {
    return this.#history.operations
  }

  /**
   * Records an event. If its operation or result is mutated later, the history has a copy of the earlier contents. If
   * no copy is possible, the record names the value in `uncopied`.
   *
   * @returns the index of its operation in {@link operations}.
   * @throws {@link InvalidHistory} for an outcome without a pending operation, or an invocation while one is pending.
   */
  record(event: HistoryEvent<Operation, Result>): number {
    return this.#history.add(event)
  }

  /**
   * Runs an operation on the real system, and records its invocation and its result. If it throws, its outcome is
   * `Unknown`, because it may still have taken effect.
   *
   * @param perform - performs the operation, and returns the result in the specification's format: directly, as a
   *   promise, or as an Effect, which is run.
   * @throws whatever `perform` throws or fails with.
   */
  async run<Answered extends Result>(
    process: string,
    operation: Operation,
    perform: () => Answered | PromiseLike<Answered> | Effect.Effect<Answered, unknown>,
  ): Promise<Answered> {
    this.record({ process, _tag: "Invoked", operation })
    try {
      const given = await perform()
      const result = Effect.isEffect(given)
        ? await Effect.runPromise(given as Effect.Effect<Answered>)
        : given as Answered
      this.record({ process, _tag: "Ok", result })
      return result
    } catch (error) {
      if (this.#history.isPending(process)) this.record({ process, _tag: "Unknown" })
      throw error
    }
  }
}

/**
 * Pairs invocation and completion events, given in real-time order, into the operations of a history.
 *
 * @throws {@link InvalidHistory} for an outcome without a pending operation, or an invocation while one is pending.
 *
 * @example
 * ```ts
 * import { operationsOf } from "touchstone/oracle"
 *
 * const [write] = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 1 } },
 *   { process: "a", _tag: "Ok", result: { _tag: "WriteOk" } },
 * ])
 * write?.outcome // => { _tag: "Ok", result: { _tag: "WriteOk" }, at: 1 }
 * ```
 *
 * @category Recording histories
 */
export const operationsOf = <const Operation, const Result>(
  events: Iterable<HistoryEvent<Operation, Result>>,
): ReadonlyArray<RecordedOperation<Operation, Result>> => {
  const history = new HistoryBuilder<Operation, Result>()
  for (const event of events) history.add(event)
  return history.operations
}

/** The completion time of an operation; `Infinity` if its outcome is unknown. */
export const completedAt = ({ outcome }: RecordedOperation): number =>
  outcome._tag === "Unknown" ? Infinity : outcome.at

/** The result of an operation, if it completed successfully. */
export const answerOf = ({ outcome }: RecordedOperation): Answer<unknown> => outcome._tag === "Ok" ? outcome : undefined

/** Whether an operation completed successfully. */
export const isCompleted = ({ outcome }: RecordedOperation): boolean => outcome._tag === "Ok"

/** The operations, stably sorted by invocation; the same array if it is already sorted. */
export const inInvocationOrder = <Recorded extends RecordedOperation>(
  operations: ReadonlyArray<Recorded>,
): ReadonlyArray<Recorded> =>
  operations.every(({ invoked }, index) => index === 0 || operations[index - 1].invoked <= invoked)
    ? operations
    : operations.toSorted((one, other) => one.invoked - other.invoked)

const OUTCOMES: ReadonlyArray<string> = ["Ok", "Failed", "Unknown"]

/** @throws {@link InvalidHistory} unless a field of an operation is a number: comparing anything else fails silently. */
export const validateTime = (index: number, process: string, field: string, time: unknown): void => {
  if (typeof time === "number" && !Number.isNaN(time)) return
  const reason = `a timestamp of ${process} is not a number: ${field} is ${show(time)}; ` +
    "give a number, such as Date.parse(text) or Number(nanoseconds - start)"
  throw new InvalidHistory({ what: "operation", index, reason })
}

/** @throws {@link InvalidHistory} if the history is malformed. */
export const validateHistory = (operations: ReadonlyArray<RecordedOperation>): void => {
  const fail = (index: number, reason: string): never => {
    throw new InvalidHistory({ what: "operation", index, reason })
  }
  operations.forEach((operation, index) => {
    const { invoked, outcome, process } = operation
    if (!OUTCOMES.includes(outcome?._tag)) {
      fail(index, `the outcome of ${process} is ${show(outcome)}; its _tag must be one of: ${OUTCOMES.join(", ")}`)
    }
    const completion = completedAt(operation)
    validateTime(index, process, "invoked", invoked)
    // No verdict depends on the time of a failure.
    if (outcome._tag === "Ok" || completion !== undefined) validateTime(index, process, "outcome.at", completion)
    if (completion < invoked) {
      fail(index, `${process} invoked it at ${invoked}, but it completed earlier, at ${completion}`)
    }
  })
  const last = new Map<string, RecordedOperation>()
  for (const operation of inInvocationOrder(operations)) {
    const before = last.get(operation.process)
    const isContinued = operation.isContinued === true && before?.invoked === operation.invoked &&
      completedAt(before) === completedAt(operation)
    // A process may invoke another operation after an indeterminate one.
    if (
      before !== undefined && before.outcome._tag !== "Unknown" && completedAt(before) > operation.invoked &&
      !isContinued
    ) {
      fail(
        // If one record is listed twice, the later is the offender.
        operations.lastIndexOf(operation),
        `${operation.process} invoked it at ${operation.invoked}, while its previous operation was pending ` +
          `(until ${completedAt(before)}); use a separate process for each`,
      )
    }
    last.set(operation.process, operation)
  }
}
