/**
 * What was recorded of a real system: operations, when they were invoked, and what came of them.
 *
 * @module
 */
import { Data, Effect } from "effect"

/**
 * What came of an operation:
 *
 * - `Ok`: it was answered at this time, and took effect before;
 * - `Failed`: it did not take effect, and never will;
 * - `Unknown`: that is not known. The answer was lost, the time was over, the connection broke: it may have taken effect, may do so at any
 *   later time, or never.
 */
export type OperationOutcome<Result> =
  | { readonly _tag: "Ok"; readonly result: Result; readonly at: number }
  | { readonly _tag: "Failed"; readonly at: number }
  | { readonly _tag: "Unknown" }

/**
 * An operation of a process, which does one after the other. Times are numbers of any unit, from one clock; an operation that was answered
 * at the same time at which another was invoked may come after it.
 */
export interface RecordedOperation<Operation = unknown, Result = unknown> {
  readonly process: string
  readonly operation: Operation
  readonly invoked: number
  readonly outcome: OperationOutcome<Result>
  /**
   * Whether the process did it right after the operation that is before it in the list, both between the same two times: so does a process
   * that empties a queue, and hears only in the end what was in it.
   */
  readonly isContinued?: boolean
  /**
   * When it was invoked, and when it was over, by a clock, in milliseconds. Only an object for which durations matter asks for it, such as a
   * {@link leased} lock: the other times may be of any unit, or say only what came first.
   */
  readonly milliseconds?: { readonly invoked: number; readonly at?: number }
}

/**
 * Something that was recorded: a process invoked an operation, or heard what has come of the one that it had invoked. The `milliseconds` say when
 * that was, by one clock for all, where durations matter.
 */
export type HistoryEvent<Operation = unknown, Result = unknown> =
  & { readonly process: string; readonly milliseconds?: number }
  & (
    | { readonly _tag: "Invoked"; readonly operation: Operation }
    | { readonly _tag: "Ok"; readonly result: Result }
    | { readonly _tag: "Failed" }
    | { readonly _tag: "Unknown" }
  )

/** A history that cannot have been: an answer without an operation, two operations of one process at once, times that go backwards. */
export class InvalidHistory extends Data.TaggedError("InvalidHistory")<{
  /** What is wrong: an event, or an operation. */
  readonly what: "event" | "operation"
  /** The number of it, the first being 0. */
  readonly index: number
  readonly reason: string
}> {
  override get message(): string {
    return `${this.what} ${this.index}: ${this.reason}`
  }
}

/** What each process waits for, as events are recorded in the order in which they happen. */
export class OpenOperations<Open> {
  readonly #open = new Map<string, Open>()
  #at = 0

  /** How many events there have been. */
  get at(): number {
    return this.#at
  }

  has(process: string): boolean {
    return this.#open.has(process)
  }

  /** @throws {@link InvalidHistory} when the process still waits for another operation. */
  invoked(process: string, operation: Open): void {
    if (this.#open.has(process)) {
      this.#refuse(`${process} invokes an operation and still waits for another; give each its own process`)
    }
    this.#open.set(process, operation)
    this.#at++
  }

  /**
   * @returns the operation that the process has waited for.
   * @throws {@link InvalidHistory} when there is none.
   */
  told(process: string, told: string): Open {
    if (!this.#open.has(process)) this.#refuse(`${process} gets the answer ${told} and waits for none`)
    const operation = this.#open.get(process) as Open
    this.#open.delete(process)
    this.#at++
    return operation
  }

  #refuse(reason: string): never {
    throw new InvalidHistory({ what: "event", index: this.#at, reason })
  }
}

/** Operations whose times only count events. */
const counted = new WeakSet<RecordedOperation>()

/** Whether the times of an operation say only what came first: they are the numbers of events, and not those of a clock. */
export const isCounted = (recorded: RecordedOperation): boolean => counted.has(recorded)

/**
 * Records what happens, in the order in which it happens. What was never answered is `Unknown`. After an operation with an unknown outcome,
 * its process may invoke another one.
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
 */
export class HistoryRecorder<Operation = unknown, Result = unknown> {
  readonly #clock: (() => number) | undefined
  readonly #operations: Array<RecordedOperation<Operation, Result>> = []
  /** For each process, the place of the operation. */
  readonly #open = new OpenOperations<number>()

  /**
   * @param options - `clock`: tells the time in milliseconds, as `() => performance.now()` does, where durations matter. Without it, only the order
   *   of events is recorded.
   */
  constructor({ clock }: { readonly clock?: () => number } = {}) {
    this.#clock = clock
  }

  /** What was recorded, in the order of invocation. */
  get operations(): ReadonlyArray<RecordedOperation<Operation, Result>> {
    return this.#operations
  }

  /**
   * Records an event.
   *
   * @returns the place of its operation among {@link operations}.
   * @throws {@link InvalidHistory} when a process gets an answer although it waits for none, or invokes an operation although it waits.
   */
  record(event: HistoryEvent<Operation, Result>): number {
    const { process } = event
    const { at } = this.#open
    const time = event.milliseconds ?? this.#clock?.()
    // Others may have noted anything under this name.
    const isTimed = typeof time === "number"
    if (event._tag === "Invoked") {
      const place = this.#operations.length
      this.#open.invoked(process, place)
      this.#keep(place, {
        process,
        operation: event.operation,
        invoked: at,
        outcome: { _tag: "Unknown" },
        ...(isTimed && { milliseconds: { invoked: time } }),
      })
      return place
    }
    const place = this.#open.told(process, event._tag)
    const outcome: OperationOutcome<Result> = event._tag === "Ok"
      ? { _tag: "Ok", result: event.result, at }
      : event._tag === "Failed"
      ? { _tag: "Failed", at }
      : { _tag: "Unknown" }
    const invoked = this.#operations[place] as RecordedOperation<Operation, Result>
    const { milliseconds } = invoked
    this.#keep(place, {
      ...invoked,
      outcome,
      ...(milliseconds !== undefined && isTimed && { milliseconds: { ...milliseconds, at: time } }),
    })
    return place
  }

  #keep(place: number, recorded: RecordedOperation<Operation, Result>): void {
    counted.add(recorded)
    this.#operations[place] = recorded
  }

  /**
   * Does an operation on the real system, and records when it was invoked and what it was answered. Where it throws, its outcome is
   * `Unknown`: it is not known whether it took effect.
   *
   * @param perform - does it, and gives the answer in the words of the object by which the history will be judged:
   *   directly, as a promise, or as an Effect, which is run.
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
      if (this.#open.has(process)) this.record({ process, _tag: "Unknown" })
      throw error
    }
  }
}

/**
 * The operations of events that were recorded in the order in which they happened, as by a {@link HistoryRecorder}.
 *
 * @throws {@link InvalidHistory} when a process gets an answer although it waits for none, or invokes an operation although it waits.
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
 */
export const operationsOf = <const Operation, const Result>(
  events: Iterable<HistoryEvent<Operation, Result>>,
): ReadonlyArray<RecordedOperation<Operation, Result>> => {
  const recorder = new HistoryRecorder<Operation, Result>()
  for (const event of events) recorder.record(event)
  return recorder.operations
}

/** When an operation was over for its process: never, if that is not known. */
export const overAt = ({ outcome }: RecordedOperation): number => outcome._tag === "Unknown" ? Infinity : outcome.at

/** Whether somebody was told what came of an operation, besides that it failed. */
export const isAnswered = ({ outcome }: RecordedOperation): boolean => outcome._tag === "Ok"

/** @throws {@link InvalidHistory} when what was recorded cannot have been. */
export const validateHistory = (operations: ReadonlyArray<RecordedOperation>): void => {
  const refuse = (index: number, reason: string): never => {
    throw new InvalidHistory({ what: "operation", index, reason })
  }
  operations.forEach((operation, index) => {
    const { invoked, process } = operation
    const over = overAt(operation)
    if (Number.isNaN(invoked) || Number.isNaN(over)) refuse(index, `a time of ${process} is no number`)
    if (over < invoked) {
      refuse(index, `${process} invoked it at ${invoked}, and it was over at ${over}, which is earlier`)
    }
  })
  const last = new Map<string, RecordedOperation>()
  const inOrder = operations.map((operation, index) => ({ operation, index }))
    .toSorted((one, other) => one.operation.invoked - other.operation.invoked || one.index - other.index)
  for (const { index, operation } of inOrder) {
    const before = last.get(operation.process)
    const isContinued = operation.isContinued === true && before?.invoked === operation.invoked &&
      overAt(before) === overAt(operation)
    // Of what is unknown its process may have known that it is over.
    if (
      before !== undefined && before.outcome._tag !== "Unknown" && overAt(before) > operation.invoked && !isContinued
    ) {
      refuse(
        index,
        `${operation.process} invoked it at ${operation.invoked}, when another one was not yet over ` +
          `(it was at ${overAt(before)}); give each its own process`,
      )
    }
    last.set(operation.process, operation)
  }
}
