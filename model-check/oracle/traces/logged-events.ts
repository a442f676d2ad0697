/**
 * The events of one or more logs that remain to be explained.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { SymmetricNames } from "../../engine/state/symmetric-names.ts"
import { Expected } from "./expected-event.ts"
import type { logOrder } from "./log-order.ts"
import { withWildcards } from "./wildcards.ts"

/** Per log, how many of its events are explained. */
export type Done = ReadonlyArray<number>

/** An event, and the index of its log. */
export interface NextEvent {
  readonly log: number
  readonly expected: Expected
}

/** The events of all logs from `first` on. Earlier ones have a unique explanation, and are eventually dropped. */
export class LoggedEvents {
  /** Per log, how many events have been dropped. */
  first: Done
  readonly #logs: Array<Array<Expected>>
  readonly #order: ReturnType<typeof logOrder>

  /** @param order - for each event of each log, the prefixes of the other logs that precede it. */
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

  /** The same events with wildcards for all symmetric names except `fixed`; undefined if that changes nothing. */
  withWildcards(model: AnyModel, names: SymmetricNames, fixed: ReadonlySet<number>): LoggedEvents | undefined {
    let isOther = false
    const open = this.#logs.map((events) =>
      events.map((expected) => {
        // An argument of a `sampled` parameter must be complete, so it cannot have wildcards.
        const open = Object.keys(expected.sampled).length > 0 ? undefined : withWildcards(expected.event, names, fixed)
        isOther ||= open !== undefined
        if (open === undefined) return expected
        return Object.assign(new Expected(model, open.event, open.actions), { isRepeated: expected.isRepeated })
      })
    )
    if (!isOther) return undefined
    const other = new LoggedEvents(open, this.#order)
    other.first = this.first
    return other
  }

  /** Whether there is a single log, which may still grow. */
  get isSingle(): boolean {
    return this.#logs.length === 1
  }

  /** The retained events of each log. */
  get retained(): ReadonlyArray<ReadonlyArray<Expected>> {
    return this.#logs
  }

  /** Per log, how many of the retained events are explained. */
  since(done: Done): Done {
    return done.map((count, log) => count - this.first[log])
  }

  /** Whether all are explained. */
  isComplete(done: Done): boolean {
    return this.since(done).every((count, log) => count === this.#logs[log]?.length)
  }

  /** The event of a log at this index. */
  after(log: number, count: number): Expected | undefined {
    return this.#logs[log]?.[count - this.first[log]]
  }

  /** The events that may be next. */
  next(done: Done): ReadonlyArray<NextEvent> {
    return done.flatMap((at, log) => {
      const expected = this.after(log, at)
      const isLate = this.#order[log]?.[at]?.some(({ count, log }) => done[log] < count) === true
      return expected === undefined || isLate ? [] : [{ log, expected }]
    })
  }

  /** All events in a causal order, with ties broken by the lowest clock reading. */
  *inOrder(): Generator<NextEvent> {
    let done = this.first
    for (;;) {
      const [next] = this.next(done).toSorted(({ expected: one }, { expected: other }) =>
        (one.reading?.ticks ?? 0) - (other.reading?.ticks ?? 0)
      )
      if (next === undefined) return
      yield next
      done = done.with(next.log, done[next.log] + 1)
    }
  }

  /** For a single log: the step events from the first index to `last`, inclusive. */
  steps([from = 0]: Done, [last = 0]: Done): ReadonlyArray<Expected> {
    const [first = 0] = this.first
    return (this.#logs[0] ?? []).slice(from - first, last - first + 1).filter(({ isStep }) => isStep)
  }

  /** Drops events that are explained. */
  drop(done: Done): void {
    this.#logs.forEach((events, log) => events.splice(0, done[log] - this.first[log]))
    this.first = done
  }

  /** For a single log: removes and returns the retained events after the first `count`. */
  defer(count: number): ReadonlyArray<Expected> {
    return this.#logs[0]?.splice(count) ?? []
  }
}
