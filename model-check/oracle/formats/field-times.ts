/**
 * Compares the two orders in which a file may give its events: that of its lines, and that of the times in one field.
 *
 * A process may be delayed between reading the clock and writing its line, so times need not increase. But it writes an
 * invocation before it sends the request, so the response is later than every event above that invocation. Otherwise
 * several logs were joined, or their clocks differ, and only the user knows which order is real.
 *
 * If a response has no time, the next invocation of its process stands in for it. A process with only one
 * invocation has no such time, so nothing tells a delay from a joined log if that invocation is out of order.
 *
 * @module
 */
import type { HistoryEvent } from "../histories/recorded-operation.ts"
import { UnreadableHistory } from "./unreadable-history.ts"
import { type ExactTime, TimeSpan } from "./written-time.ts"

/** The values of the option `order`. */
export const ORDERS = ["time", "lines"] as const

/** The order that the user has chosen, if any. */
export type Order = typeof ORDERS[number] | undefined

/** The parts of an event that its time is checked against. */
export type TimedEvent = Pick<HistoryEvent, "_tag" | "process">

const CHOOSE_ORDER = "pass --order time; if the lines are in real-time order, pass --order lines. " +
  `In code, pass { order: "time" } or { order: "lines" }`

/** `--stale-time` implies the order `time`, so a user who never chose it can get the errors of that order. */
export const STALENESS_IN_EVENTS = "If you use --stale-time and want to measure it in events, pass --order lines"

interface Stamp {
  readonly time: ExactTime
  readonly written: unknown
  readonly line: number
}

/** The times in one field of a file's events. */
export class FieldTimes {
  readonly field: string
  /** The first event that lacks a time that is needed, or contradicts the lines. */
  error: UnreadableHistory | undefined
  /** The line of the first invocation that is timed before a response above it, unless the user has chosen an order. */
  lateInvocation: number | undefined
  /** Whether some event has a value in this field that is no time. */
  hasOtherValues = false
  /** Whether some response has a time. */
  hasResponses = false
  /** The number of events that have a time. */
  count = 0
  readonly span = new TimeSpan()
  /** By event, if the order is `time`. */
  readonly times: Array<ExactTime> = []
  readonly #parse: (written: unknown) => ExactTime | undefined
  readonly #order: Order
  #hasInvocations = false
  /** By process: its last time, as long as only invocations or only responses have this field. */
  readonly #last = new Map<string, ExactTime>()
  #decreases = false
  #responded: ExactTime = -Infinity
  #latest: Stamp | undefined
  /** By process: the latest event above its pending invocation. */
  readonly #before = new Map<string, Stamp | undefined>()
  /** The latest event above the last response that has no time. */
  #beforeUntimed: Stamp | undefined
  /** By process: the error for its first invocation, unless a second one shows that it was merely delayed. */
  readonly #unconfirmed = new Map<string, () => void>()

  /** @param parse - accepts one notation only, since another may have a different unit. */
  constructor(field: string, parse: (written: unknown) => ExactTime | undefined, order: Order) {
    this.field = field
    this.#parse = parse
    this.#order = order
  }

  /**
   * Whether only invocations or only responses have this field, and it decreases within a process. Joining logs never
   * causes that, so it holds something else, such as a deadline or a duration.
   */
  get isNoClock(): boolean {
    return this.#decreases && this.#isOneSided
  }

  get #isOneSided(): boolean {
    return !this.#hasInvocations || !this.hasResponses
  }

  /** Adds the next event, with the value that it has in this field. */
  add({ _tag, process }: TimedEvent, written: unknown, line: number): void {
    const time = written === undefined ? undefined : this.#parse(written)
    if (time !== undefined) {
      this.span.add(time)
      this.count++
      this.hasResponses ||= _tag === "Ok" || _tag === "Failed"
      this.#hasInvocations ||= _tag === "Invoked"
      if (this.#order === undefined && this.#isOneSided) {
        this.#decreases ||= time < (this.#last.get(process) ?? time)
        this.#last.set(process, time)
      }
    } else if (written !== undefined && written !== null) this.hasOtherValues = true
    if (this.#order === "lines" || this.error !== undefined) return
    if (this.#order === "time") {
      if (time !== undefined || _tag === "Unknown") return void this.times.push(time ?? 0)
      return this.#fail(
        line,
        `to be ordered by time, each event needs a number or a date in the field ${this.field}. ${STALENESS_IN_EVENTS}`,
      )
    }
    if (_tag === "Invoked") {
      if (time !== undefined) this.#checkInvocation(process, { time, written, line })
      this.#before.set(process, this.#latest)
    } else if (_tag === "Ok" && time === undefined) this.#beforeUntimed = this.#latest
    // An unknown outcome is no response, and orders nothing.
    if (time === undefined || _tag === "Unknown") return
    const before = _tag === "Invoked" ? undefined : this.#before.get(process)
    if (before !== undefined && time < before.time) {
      return this.#fail(
        line,
        `this response has the time ${written} in the field ${this.field}, but line ${before.line}, above its ` +
          `invocation, has the later time ${before.written}. If you joined logs that share a clock, ${CHOOSE_ORDER}`,
      )
    }
    if (_tag === "Invoked" && time < this.#responded) this.lateInvocation ??= line
    if (_tag === "Ok" && time > this.#responded) this.#responded = time
    if (this.#latest === undefined || time > this.#latest.time) this.#latest = { time, written, line }
  }

  /** Ends the input, which may set {@link error}. */
  end(): void {
    if (this.error === undefined && !this.hasResponses) this.#unconfirmed.values().next().value?.()
  }

  #checkInvocation(process: string, { line, time, written }: Stamp): void {
    if (this.#beforeUntimed === undefined) return
    if (time < this.#beforeUntimed.time) this.lateInvocation ??= line
    const isFirst = !this.#before.has(process)
    const before = isFirst ? this.#beforeUntimed : this.#before.get(process)
    if (before === undefined || time >= before.time) return void this.#unconfirmed.delete(process)
    const fail = (): void =>
      this.#fail(
        line,
        `this invocation has the time ${written} in the field ${this.field}, but line ${before.line} has the later ` +
          `time ${before.written}. If you joined logs that share a clock, give each response its time in that ` +
          `field too, and ${CHOOSE_ORDER}`,
      )
    if (isFirst) this.#unconfirmed.set(process, fail)
    else fail()
  }

  #fail(line: number, reason: string): void {
    this.error = new UnreadableHistory({ line, column: 1, reason })
  }
}
