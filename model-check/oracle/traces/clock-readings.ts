/**
 * Checks that the logged clock readings of several processes are consistent with the bounds on drift, skew and message
 * delay.
 *
 * Each event has an unknown real time. Log order, messages and clock readings bound the differences between these
 * times: see `difference-constraints.ts`.
 *
 * A process reacts only to messages and to its own clock. So the model may validate the events in any causal order,
 * whatever their real times.
 *
 * A growing log eliminates its old points in time. With bounded delays, a message may still refer to one of them, so the
 * events are also written to a journal on disk, which restores the points on demand.
 *
 * @module
 */
import type { LoggedClocks } from "../../../src/model/logged-clocks.ts"
import { DifferenceConstraints, type Point } from "./difference-constraints.ts"
import type { Expected } from "./expected-event.ts"
import { Journal } from "./journal.ts"
import { InvalidOrder } from "./log-order.ts"
import { JOURNAL_EVENTS } from "./retention.ts"

/** The epsilon for strict inequalities: an event precedes its clock's next tick. Multiples are exact below 2³³. */
const EPSILON = 2 ** -20

/** The old events are forgotten in this many batches per window. */
const BATCHES = 16

/** The parts of an event that bear on its time. */
type Timing = readonly [
  log: number,
  process: string | null,
  isStart: boolean,
  reading: readonly [process: string, ticks: number] | null,
  receives: ReadonlyArray<string>,
  sends: ReadonlyArray<string>,
  waited: boolean,
]

/** The incarnation of each process: the number of times that it has started. */
type Starts = { readonly [process: string]: number }

/** The causal context of an event. */
interface EventContext {
  /** Its index in its log. */
  readonly event: number
  /** Its process, if the event identifies one. */
  readonly process: string | undefined
  readonly time: Point
  starts: Starts
}

/** A clock reading, and the points in time between which the clock has that value. */
interface ReadingInterval {
  readonly ticks: number
  readonly since: Point
  readonly until: Point
}

const BEGIN = (process: string) => `{"action":"begin","parameters":{"process":${JSON.stringify(process)}},"ticks":…}`

const mergeStarts = (one: Starts, other: Starts): Starts => {
  const more = Object.entries(other).filter(([process, count]) => count > (one[process] ?? 0))
  return more.length === 0 ? one : { ...one, ...Object.fromEntries(more) }
}

/** The clock readings of one trace, added in causal order. */
export class ClockReadings {
  readonly #clocks: LoggedClocks
  #times = new DifferenceConstraints()
  /** Whether the clocks are drift-free, and so equal real time up to their skew. */
  readonly #isDriftFree: boolean
  /** For drift-free clocks, the point in time that corresponds to the first logged reading. */
  #origin = this.#times.add()
  #first: number | undefined
  /** Per log, its last event. */
  readonly #last = new Map<number, EventContext>()
  readonly #sent = new Map<string, EventContext>()
  /** The latest start or restart of each process. */
  readonly #started = new Map<string, EventContext>()
  /** The latest clock reading of each process. */
  readonly #lastReading = new Map<string, ReadingInterval>()
  #isRefuted = false
  /** The time of each event that has not been forgotten. */
  readonly #recent: Array<Point> = []
  /** Whether the sends of some messages have left the window. */
  #hasSlid = false
  /** All events so far. Absent without bounded delays, or once it is full. */
  #journal: Journal<Timing> | undefined
  /** Whether the points have been restored from the journal. They are then kept while it lasts, so that happens once. */
  #isRestored = false
  /** Whether the delay of a message could not be checked, because its send is neither in the window nor in a journal. */
  isUndecided = false

  constructor(clocks: LoggedClocks) {
    this.#clocks = clocks
    this.#isDriftFree = clocks.rate.min === 1 && clocks.rate.max === 1
    this.#journal = clocks.delay && new Journal()
  }

  /**
   * Adds the next event. The first contradiction is recorded on its event, and later events are ignored.
   *
   * @throws {@link InvalidOrder} if its process has not started.
   */
  add(log: number, expected: Expected): void {
    if (this.#isRefuted) return
    const { event: { action, parameters = {}, receives = [], sends = [], waited = false }, reading } = expected
    const process = typeof action === "string" ? this.#clocks.processOf(action, parameters) : undefined
    const isStart = process !== undefined && this.#clocks.isStart(action!)
    const read = reading === undefined ? null : [reading.process, reading.ticks] as const
    const timing: Timing = [log, process ?? null, isStart, read, receives, sends, waited]
    const mayLackSend = this.#hasSlid && receives.some((message) => !this.#sent.has(message))
    if (mayLackSend && this.#mayBeBounded(waited)) this.#restore()
    const contradiction = this.#contradiction(timing)
    if (contradiction === undefined) return this.#write(timing)
    expected.contradiction = contradiction
    this.#isRefuted = true
  }

  #write(timing: Timing): void {
    if (this.#journal?.length === JOURNAL_EVENTS) this.closeJournal()
    this.#journal?.append(timing)
  }

  /** Discards the journal, and releases its file. */
  closeJournal(): void {
    this.#journal?.close()
    this.#journal = undefined
  }

  /** Adds all events again, so that the eliminated sends are known. */
  #restore(): void {
    if (this.#journal === undefined) {
      this.isUndecided = true
      return
    }
    this.#times = new DifferenceConstraints()
    this.#origin = this.#times.add()
    this.#recent.length = 0
    for (const known of [this.#last, this.#sent, this.#started, this.#lastReading]) known.clear()
    for (const timing of this.#journal) this.#contradiction(timing)
    this.#hasSlid = false
    this.#isRestored = true
  }

  /** Forgets the events of a growing log before the last `window`, but not what they imply about later times. */
  slide(window: number): void {
    if (this.#isRestored && this.#journal !== undefined) return
    // Without a bound on delays, a message says nothing that the order of a single log does not.
    const needsSends = this.#clocks.delay !== undefined || this.#last.size > 1
    const kept = needsSends ? Math.max(1, window) : 1
    // Forget in batches, because each takes time linear in the size of the window.
    if (this.#isRefuted || this.#recent.length <= kept + window / BATCHES) return
    // Only a trace that outgrows its window gets a file, which an abandoned validator holds until it is collected.
    this.#journal?.spill()
    this.#recent.splice(0, this.#recent.length - kept)
    const [{ number: oldest }] = this.#recent
    for (const [message, { time }] of this.#sent) {
      if (time.number >= oldest) continue
      this.#sent.delete(message)
      this.#hasSlid ||= needsSends
    }
    const needed = new Set([
      this.#origin,
      ...[...this.#last.values(), ...this.#started.values()].map(({ time }) => time),
      ...this.#lastReading.values().flatMap(({ since, until }) => [since, until]),
    ])
    this.#times.eliminate((point) => point.number < oldest && !needed.has(point))
  }

  /** Whether the delay of a message from an unknown sender may be bounded. */
  #mayBeBounded(waited: boolean): boolean {
    const { delay, isTimely, mayHoldUp } = this.#clocks
    return delay !== undefined && (delay.min > 0 || (!waited && (!mayHoldUp || isTimely !== undefined)))
  }

  #contradiction([log, named, isStart, reading, receives, sends, waited]: Timing): string | undefined {
    const process = named ?? undefined
    const senders = receives.flatMap((message) => this.#sent.get(message) ?? [])
    const context = this.#follows(this.#last.get(log), senders, process)
    if (process !== undefined && isStart) {
      context.starts = { ...context.starts, [process]: (this.#started.get(process)?.starts[process] ?? 0) + 1 }
      this.#started.set(process, context)
    }
    this.#last.set(log, context)
    for (const message of sends) this.#sent.set(message, context)
    if (process !== undefined && !this.#started.has(process)) {
      const reason = `the start of ${process} is not logged; log it first: ${BEGIN(process)}`
      throw new InvalidOrder({ log, event: context.event, reason })
    }
    if (reading !== null && !this.#canRead(...reading, context.time)) {
      return `the clock of ${reading[0]} cannot read ${reading[1]} here, given the earlier readings: ${this.#rules}`
    }
    return process === undefined || waited || senders.every((sender) => this.#isInTime(process, sender, context))
      ? undefined
      : `a message to ${process} exceeded the maximum delay: ${this.#rules}`
  }

  /** Orders an event after its predecessor in the log and after the sends of its messages, and returns its context. */
  #follows(
    before: EventContext | undefined,
    senders: ReadonlyArray<EventContext>,
    process: string | undefined,
  ): EventContext {
    const time = this.#times.add()
    this.#recent.push(time)
    if (before !== undefined) this.#times.constrain(before.time, time, 0)
    for (const sender of senders) {
      this.#times.constrain(sender.time, time, this.#ticks(this.#clocks.delay?.min ?? 0, -1))
    }
    return {
      event: before === undefined ? 0 : before.event + 1,
      process,
      time,
      starts: senders.reduce((starts, sender) => mergeStarts(starts, sender.starts), before?.starts ?? {}),
    }
  }

  /**
   * Converts ticks to a duration. With drifting clocks the tick boundaries are unknown, so it allows one tick of slack.
   */
  #ticks(count: number, rounding: -1 | 1): number {
    const { rate } = this.#clocks
    return this.#isDriftFree ? count : Math.max(0, count + rounding) * rate.min * rate.max
  }

  /**
   * Whether a message meets the maximum delay. One sent before the receiver started is exempt, because it is
   * retransmitted.
   */
  #isInTime(process: string, sender: EventContext, receiver: EventContext): boolean {
    const { delay, isTimely, mayHoldUp, skew } = this.#clocks
    if (delay === undefined) return true
    if (mayHoldUp && (sender.process === undefined || isTimely?.(sender.process, process) !== true)) return true
    const start = this.#started.get(process) as EventContext
    const wasRunning = sender.starts[process] === start.starts[process] ||
      (this.#isDriftFree && skew === 0 && start.time.earliest <= sender.time.earliest)
    return !wasRunning || this.#times.constrain(receiver.time, sender.time, -this.#ticks(delay.max, 1))
  }

  /** Whether a process's clock can read `ticks` at a point in time. */
  #canRead(process: string, ticks: number, time: Point): boolean {
    const { skew } = this.#clocks
    if (!this.#isDriftFree) {
      const interval = this.#advance(process, ticks)
      return interval !== undefined && this.#times.constrain(interval.since, time, 0) &&
        this.#times.constrain(time, interval.until, EPSILON)
    }
    const at = ticks - (this.#first ??= ticks)
    return this.#times.constrain(this.#origin, time, at - skew) && this.#times.constrain(time, this.#origin, -at - skew)
  }

  /** The interval in which a clock reads `ticks`; undefined if it would have to run backwards or too fast. */
  #advance(process: string, ticks: number): ReadingInterval | undefined {
    const { rate } = this.#clocks
    const last = this.#lastReading.get(process)
    if (last?.ticks === ticks) return last
    const passes = (from: Point, to: Point, ticks: number): boolean =>
      this.#times.constrain(from, to, ticks * rate.min) && this.#times.constrain(to, from, -ticks * rate.max)
    const interval = { ticks, since: this.#times.add(), until: this.#times.add() }
    this.#lastReading.set(process, interval)
    const follows = last === undefined ||
      (last.ticks < ticks && passes(last.until, interval.since, ticks - last.ticks - 1))
    return follows && passes(interval.since, interval.until, 1) ? interval : undefined
  }

  get #rules(): string {
    const { delay, rate, skew } = this.#clocks
    const skewed = skew === 0 ? "all clocks are equal" : `the clock skew is at most ${skew}`
    const clocks = this.#isDriftFree
      ? skewed
      : `a clock advances by ${rate.min} to ${rate.max} ticks per tick of real time`
    return delay === undefined ? clocks : `${clocks}, and a message takes ${delay.min} to ${delay.max} ticks`
  }
}
