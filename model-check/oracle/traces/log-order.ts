/**
 * The happens-before order between logs: a message is sent before it is received, and a vector clock orders the events
 * that it covers (Mattern, *Virtual Time and Global States of Distributed Systems*, 1989).
 *
 * Lamport clocks (*Time, Clocks, and the Ordering of Events in a Distributed System*, CACM 21(7), 1978) do not imply an
 * order: a smaller number may belong to a much later event on a less busy machine. So they are only checked against the
 * messages. Wall-clock times are ignored.
 *
 * @module
 */
import { Data } from "effect"
import { show } from "../../../src/model/values/show.ts"
import type { LogicalClock, TraceEvent } from "./trace-event.ts"

/**
 * The logs of a trace contradict each other: no order of their events is possible.
 *
 * @category Errors
 */
export class InvalidOrder extends Data.TaggedError("InvalidOrder")<{
  /** The 0-based indices of the log and the event at which the contradiction shows. */
  readonly log: number
  readonly event: number
  readonly reason: string
}> {
  override get message(): string {
    return this.reason
  }
}

/** The first `count` events of a log. */
interface Prefix {
  readonly log: number
  readonly count: number
}

/** Whether `one ≤ other`, componentwise for vector clocks. */
const isWithin = (one: LogicalClock, other: LogicalClock): boolean =>
  typeof one !== "object" || typeof other !== "object"
    ? one <= other
    : Object.entries(one).every(([process, events]) => events <= (Object.hasOwn(other, process) ? other[process] : 0))

const isBefore = (one: LogicalClock, other: LogicalClock): boolean => isWithin(one, other) && !isWithin(other, one)

type Logs = ReadonlyArray<ReadonlyArray<TraceEvent>>

/**
 * For each event, the prefixes of other logs that its vector clock covers, unless an earlier event already covers them.
 *
 * @throws {@link InvalidOrder}
 */
const clockOrder = (logs: Logs): ReadonlyArray<ReadonlyArray<ReadonlyArray<Prefix>>> => {
  const kinds = new Set<boolean>()
  const clocked = logs.map((events, log) => {
    let last: LogicalClock | undefined
    return events.flatMap(({ clock }, event) => {
      if (clock === undefined) return []
      if (kinds.add(typeof clock === "object").size > 1) {
        const reason = `its clock is ${
          show(clock)
        }, but other events use the other kind; use Lamport clocks or vector clocks throughout`
        throw new InvalidOrder({ log, event, reason })
      }
      if (last !== undefined && !isWithin(last, clock)) {
        const reason = `its clock is ${show(clock)}, but was ${
          show(last)
        } earlier in the same log; a logical clock never decreases`
        throw new InvalidOrder({ log, event, reason })
      }
      last = clock
      return [{ clock, event }]
    })
  })
  return logs.map((events, log) => {
    /** Per log, the number of its timestamped events that precede the events processed so far. */
    const known = logs.map(() => 0)
    return events.map(({ clock }) =>
      typeof clock !== "object" ? [] : clocked.flatMap((others, other) => {
        if (other === log) return []
        const before = known[other]
        let count = before
        while (count < others.length && isBefore(others[count].clock, clock)) count++
        known[other] = count
        return count === before ? [] : [{ log: other, count: (others[count - 1]?.event) + 1 }]
      })
    )
  })
}

/** The highest Lamport timestamp that a machine has observed, with the message and event that brought it. */
interface ObservedClock {
  readonly clock: number | bigint
  readonly message?: string
  readonly event: number
}

/**
 * Creates a validator for events in causal order. It rejects a Lamport timestamp below one that the machine has
 * observed.
 */
const lamportOrder = (logs: Logs) => {
  const observed = logs.map((): ObservedClock => ({ clock: -Infinity, event: 0 }))
  const sent = new Map<string, ObservedClock>()
  return (log: number, event: number): void => {
    const { clock, receives = [], sends = [] } = logs[log][event]
    for (const message of receives) {
      const { clock = -Infinity } = sent.get(message) ?? {}
      if (clock > observed[log].clock) observed[log] = { clock, message, event }
    }
    const last = observed[log]
    if (clock !== undefined && typeof clock !== "object") {
      if (clock < last.clock) {
        throw new InvalidOrder({
          log,
          event: last.event,
          reason: `${last.message} is received before it can have been sent`,
        })
      }
      observed[log] = { clock, event }
    }
    for (const message of sends) sent.set(message, observed[log])
  }
}

/**
 * For each event of each log, the prefixes of the other logs that precede it.
 *
 * @throws {@link InvalidOrder}
 */
export const logOrder = (logs: Logs): ReadonlyArray<ReadonlyArray<ReadonlyArray<Prefix>>> => {
  const sent = new Map<string, Prefix>()
  logs.forEach((events, log) =>
    events.forEach(({ sends = [] }, event) => {
      for (const message of sends) {
        if (sent.has(message)) {
          const reason = `${message} is sent twice; message identifiers must be unique`
          throw new InvalidOrder({ log, event, reason })
        }
        sent.set(message, { log, count: event + 1 })
      }
    })
  )
  const byClock = clockOrder(logs)
  const order = logs.map((events, log) =>
    events.map(({ clock, receives = [] }, event) => [
      ...(byClock[log]?.[event] ?? []),
      ...receives.flatMap((message) => {
        const from = sent.get(message)
        // A message without a logged send comes from a machine whose log is missing.
        if (from === undefined) return []
        const then = logs[from.log]?.[from.count - 1]?.clock
        if (clock !== undefined && then !== undefined && !isBefore(then, clock)) {
          const reason = `${message} is received at the clock ${show(clock)}, which is not after its send at ${
            show(then)
          }`
          throw new InvalidOrder({ log, event, reason })
        }
        return [from]
      }),
    ])
  )
  const done = logs.map(() => 0)
  const isNext = (log: number): boolean =>
    order[log]?.[done[log]]?.every(({ count, log: other }) => done[other] >= count) === true
  const validateClock = lamportOrder(logs)
  for (let log = logs.findIndex((_, log) => isNext(log)); log >= 0; log = logs.findIndex((_, log) => isNext(log))) {
    for (; isNext(log); done[log]++) validateClock(log, done[log])
  }
  // Clocks alone cannot form a cycle, so if the logs are stuck, one of them is waiting for a message.
  for (const [log, events] of logs.entries()) {
    const event = done[log]
    const message = events[event]?.receives?.find((message) => {
      const { count = 0, log = 0 } = sent.get(message) ?? {}
      return done[log] < count
    })
    if (message === undefined) continue
    throw new InvalidOrder({ log, event, reason: `${message} is received before it can have been sent` })
  }
  return order
}
