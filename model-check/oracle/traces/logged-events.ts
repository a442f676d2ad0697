/**
 * Logged events: those that are still to be explained, of one log or of several.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import type { SymmetricNames } from "../../engine/state/symmetric-names.ts"
import { ofAnybody } from "./anybody.ts"
import { Expected } from "./expected-event.ts"
import type { logOrder } from "./log-order.ts"

/** Per log, how many of its events are explained. */
export type Done = ReadonlyArray<number>

/** An event, and where it stands. */
export interface NextEvent {
  readonly log: number
  readonly expected: Expected
}

/** The events of all logs, from `first` on: those before have but one explanation, and are dropped some time. */
export class LoggedEvents {
  /** Per log, how many events have been dropped. */
  first: Done
  readonly #logs: Array<Array<Expected>>
  readonly #order: ReturnType<typeof logOrder>

  /** @param order - per log and event, what of the other logs comes before it. */
  constructor(logs: ReadonlyArray<ReadonlyArray<Expected>>, order: ReturnType<typeof logOrder> = []) {
    this.#logs = logs.map(() => [])
    this.#order = order
    this.first = logs.map(() => 0)
    logs.forEach((events, log) => events.forEach((event) => this.add(event, log)))
  }

  /** Adds an event to the end of a log. */
  add(event: Expected, log = 0): void {
    this.#logs[log]?.push(event)
  }

  /** The same events of anybody whom they name among these, apart from those who are `told`; nothing if they name none of the others. */
  ofAnybody(model: Model<any>, names: SymmetricNames, told: ReadonlySet<number>): LoggedEvents | undefined {
    let isOther = false
    const open = this.#logs.map((events) =>
      events.map((expected) => {
        // An argument that is no sample must be whole.
        const open = Object.keys(expected.sampled).length > 0 ? undefined : ofAnybody(expected.event, names, told)
        isOther ||= open !== undefined
        return open === undefined ? expected : new Expected(model, open.event, open.actions)
      })
    )
    if (!isOther) return undefined
    const other = new LoggedEvents(open, this.#order)
    other.first = this.first
    return other
  }

  /** Whether there is but one log, to which events may still be added. */
  get isSingle(): boolean {
    return this.#logs.length === 1
  }

  /** The events that are kept, per log. */
  get kept(): ReadonlyArray<ReadonlyArray<Expected>> {
    return this.#logs
  }

  /** Per log, how many of the events that are kept are explained. */
  since(done: Done): Done {
    return done.map((count, log) => count - (this.first[log] as number))
  }

  /** Whether all are explained. */
  isWhole(done: Done): boolean {
    return this.since(done).every((count, log) => count === this.#logs[log]?.length)
  }

  /** The event of a log that comes after so many. */
  after(log: number, count: number): Expected | undefined {
    return this.#logs[log]?.[count - (this.first[log] as number)]
  }

  /** The events that may be next. */
  next(done: Done): ReadonlyArray<NextEvent> {
    return done.flatMap((at, log) => {
      const expected = this.after(log, at)
      const isLate = this.#order[log]?.[at]?.some(({ count, log }) => (done[log] as number) < count) === true
      return expected === undefined || isLate ? [] : [{ log, expected }]
    })
  }

  /** All events, each after those that come before it; of several that may be next, the one whose clock shows least. */
  *inOrder(): Generator<NextEvent> {
    let done = this.first
    for (;;) {
      const [next] = this.next(done).toSorted(({ expected: one }, { expected: other }) =>
        (one.reading?.ticks ?? 0) - (other.reading?.ticks ?? 0)
      )
      if (next === undefined) return
      yield next
      done = done.with(next.log, (done[next.log] as number) + 1)
    }
  }

  /** Of a single log: the events about steps after so many, up to the one after `last`. */
  steps([from = 0]: Done, [last = 0]: Done): ReadonlyArray<Expected> {
    const [first = 0] = this.first
    return (this.#logs[0] ?? []).slice(from - first, last - first + 1).filter(({ isStep }) => isStep)
  }

  /** Drops events that are explained. */
  drop(done: Done): void {
    this.#logs.forEach((events, log) => events.splice(0, (done[log] as number) - (this.first[log] as number)))
    this.first = done
  }

  /** Of a single log: takes away the events after so many that are kept, and gives them. */
  putOff(count: number): ReadonlyArray<Expected> {
    return this.#logs[0]?.splice(count) ?? []
  }
}
