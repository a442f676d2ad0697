/**
 * # Heartbeats
 *
 * How one process finds out that another one has failed: a process that is watched says every `period` that it is there, and a watcher that hears nothing for its
 * `timeout` suspects it. After Chandra and Toueg, *Unreliable failure detectors for reliable distributed systems* (JACM 43(2), 1996): this is how the detectors of a
 * system without a clock are made in one that has one.
 *
 * **It promises** that a process that has stopped is suspected in the end, for ever; that one that comes back is trusted again; and, where messages take no longer than is known and clocks
 * run apart no further, that nobody is suspected who has not failed.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | the time-out is as long as {@link leastTimeout} | a heartbeat comes just too late | `too-short`, `too-short-drifting` |
 * | nobody is paused | who is paused is suspected, and goes on in the belief that it serves | `paused` |
 *
 * **It assumes** nothing for who has stopped. But that nobody is suspected wrongly rests on time: on a real network the bounds hold most of the time. So a service that fails over by
 * heartbeats must be safe without them: {@link primaryBackup} is, by its views.
 *
 * **It costs** a message per `period` and server watched. A failure is noticed after the `timeout` at the latest, counted from the last heartbeat: the shorter it is, the
 * sooner others take over, and the more often they do so for nothing.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { named } from "../system/blueprint.ts"
import { type Clock, clock as clockOf } from "../system/clock.ts"
import type { Faults } from "../system/fault.ts"
import { machine, type MachineState } from "../system/machine.ts"
import type { Network, Order } from "../system/network.ts"
import { system } from "../system/system.ts"
import { type Ticks, wholeTicks } from "../system/ticks.ts"
import { replicaSet } from "./replica-set.ts"

/** The message of who is watched. */
export const HeartbeatMessage = Schema.TaggedUnion({ Heartbeat: {} })

/** How often a heartbeat is sent, and after how long without one its sender is suspected, in ticks of the sender's and of the watcher's clock. */
export interface HeartbeatTiming {
  readonly period: number
  readonly timeout: number
}

/** Somebody is suspected between two heartbeats, although it is up. */
export class TimeoutTooShort extends Data.TaggedError("TimeoutTooShort")<
  HeartbeatTiming & {
    /** The least that the time-out must be. */
    readonly least: number
  }
> {
  override get message(): string {
    return `a heartbeat every ${this.period} ticks may come later than a time-out of ${this.timeout} after the one before it, although its ` +
      `sender is up; give a timeout of ${this.least} or more, or say mayBeWrong if that is what you want`
  }
}

/** Clocks that nobody reads, which may run apart. */
export type HeartbeatClock = Pick<Clock, "late" | "rate">

/**
 * The least time-out with which nobody is suspected who is up: the longest time between two heartbeats at the watcher, on its fastest clock, and one tick more, since
 * what happens in the same tick happens in any order.
 *
 * @param period - how often a heartbeat is sent.
 * @param delay - how long messages take.
 *
 * @example
 * ```ts
 * import { leastTimeout } from "touchstone/replication"
 *
 * leastTimeout(2, {}, { min: 0, max: 1 }) // => 4
 * leastTimeout(2, { rate: { min: 1, max: 2 }, late: 1 }, { min: 0, max: 1 }) // => 9
 * ```
 */
export const leastTimeout = (period: number, clock: HeartbeatClock, delay: Ticks): number => {
  const { late, rate } = clockOf(clock)
  const between = Math.ceil((wholeTicks("the period of heartbeats", period, 1) + late) / rate.min) + delay.max -
    delay.min
  return rate.max * Math.max(between, delay.max) + 1
}

/**
 * Checks the times of heartbeats, and returns them.
 *
 * @throws {@link TimeoutTooShort} when somebody may be suspected who is up, unless the detector `mayBeWrong`; InvalidDefinition when a time is no whole number
 *   of ticks, at least 1.
 *
 * @example
 * ```ts
 * import { heartbeatTiming } from "touchstone/replication"
 *
 * heartbeatTiming({ period: 2, timeout: 4 }, {}, { min: 0, max: 1 }) // => { period: 2, timeout: 4 }
 * ```
 */
export const heartbeatTiming = (
  { mayBeWrong = false, period, timeout }: HeartbeatTiming & { readonly mayBeWrong?: boolean },
  clock: HeartbeatClock,
  delay: Ticks,
): HeartbeatTiming => {
  const least = leastTimeout(period, clock, delay)
  wholeTicks("the timeout of heartbeats", timeout, 1)
  if (timeout < least && !mayBeWrong) throw new TimeoutTooShort({ period, timeout, least })
  return { period, timeout }
}

const sender = machine({ messages: HeartbeatMessage, timers: ["beat"] })

/**
 * A process that says every `period` that it is there.
 *
 * @example
 * ```ts
 * import { heartbeatSender } from "touchstone/replication"
 *
 * heartbeatSender("watcher", 2).start.commands.map(({ _tag }) => _tag) // => ["Send", "SetTimer"]
 * ```
 */
export const heartbeatSender = (watcher: string, period: number) => {
  const { next, process, send, setTimer } = sender
  const beat = (state: MachineState<typeof sender>) =>
    next(state, send(watcher, { _tag: "Heartbeat" }), setTimer("beat", period))
  return process({ initial: {}, start: beat, timers: { beat } })
}

/**
 * A process that suspects whoever it has not heard of for its `timeout`, until it hears of it again.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { heartbeatWatcher } from "touchstone/replication"
 *
 * const watcher = heartbeatWatcher(["s1", "s2"], 4)
 * const reaction = react("watcher", watcher, watcher.start.state, { _tag: "Timer", timer: "s2" }, { now: 0 })
 * reaction._tag === "Next" && reaction.state // => { suspected: ["s2"] }
 * ```
 */
export const heartbeatWatcher = (servers: ReadonlyArray<string>, timeout: number) => {
  const watcher = machine({
    volatile: { suspected: Schema.Array(Schema.String) },
    messages: HeartbeatMessage,
    timers: servers,
  })
  const { next, process, setTimer } = watcher
  type State = MachineState<typeof watcher>
  return process({
    initial: { suspected: [] },
    start: (state) => next(state, servers.map((server) => setTimer(server, timeout))),
    receive: {
      Heartbeat: ({ suspected }, _, { from }) =>
        next({ suspected: suspected.filter((server) => server !== from) }, setTimer(from, timeout)),
    },
    timers: Object.fromEntries(
      servers.map((server) => [
        server,
        ({ suspected }: State) => next({ suspected: [...suspected, server].toSorted() }),
      ]),
    ),
    observed: ["suspected"],
  })
}

/**
 * Servers that are watched by their heartbeats: a `watcher`, and the `servers`.
 *
 * @param definition - the `servers`; the `period` of their heartbeats, and the `timeout` of the watcher; `mayBeWrong`, which permits one that is too short; the
 *   `network`, whose delay must be known; the `clock`; and the `faults`, which are none unless given.
 * @throws {@link TimeoutTooShort}; InvalidReplicaSet when a server is named twice, or there is none.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { heartbeats } from "touchstone/replication"
 *
 * const { definition } = heartbeats({
 *   servers: ["s1", "s2"],
 *   period: 2,
 *   timeout: 4,
 *   network: unordered({ delay: { min: 0, max: 1 } }),
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["watcher", "s1", "s2"]
 * ```
 */
export const heartbeats = <O extends Order>(
  { clock, faults = {}, mayBeWrong = false, network, period, servers, timeout }: HeartbeatTiming & {
    readonly servers: ReadonlyArray<string>
    readonly mayBeWrong?: boolean
    readonly network: Network<O, Ticks>
    readonly clock: HeartbeatClock
    readonly faults?: Faults
  },
) => {
  replicaSet(servers, servers)
  heartbeatTiming({ period, timeout, mayBeWrong }, clock, network.delay)
  return system({
    name: "heartbeats",
    processes: [
      named("watcher", heartbeatWatcher(servers, timeout)),
      ...servers.map((name) => named(name, heartbeatSender("watcher", period))),
    ],
    network,
    clock,
    faults,
    alike: [servers],
  })
}
