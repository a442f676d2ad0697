/**
 * Network models: ordering, loss, duplication, partitions and delay. Messages may take arbitrarily long unless the
 * delay is bounded.
 *
 * | network | ordering | models |
 * |---|---|---|
 * | {@link unordered} | none | datagrams, or a pool that opens a connection per request |
 * | {@link fifo} | per sender and receiver | a queue between two processes that survives their crashes |
 * | {@link connections} | per sender and receiver | TCP (RFC 9293): in order until the connection breaks, which drops everything in flight |
 *
 * {@link NetworkFaults}, {@link ConnectionFaults} and {@link Delay} describe the options.
 *
 * @module
 */
import { Schema } from "effect"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { isView } from "../../model/values/collection-view.ts"
import { show } from "../../model/values/show.ts"
import { type Budget, budget } from "../faults/budget.ts"
import type { Tagged } from "../process/process.ts"
import { type Ticks, ticks } from "../process/ticks.ts"
import { absenceTest } from "./absence-tests.ts"
import { type Breakable, type LinkBudget, linkBudget } from "./breakable.ts"

/**
 * The budgets for network partitions. Each is 0 by default.
 *
 * @category Networks
 */
export interface ConnectivityFaults {
  /** How often the network may split in two. It may heal at any time, and messages across the partition wait. */
  readonly partitions?: Budget
  /**
   * How often a one-way link between two processes may be cut, and optionally which links. It may heal at any time, and
   * messages on it wait.
   */
  readonly links?: Budget | LinkBudget
}

/**
 * The budgets for message loss, duplication and partitions. Each is 0 by default.
 *
 * @category Networks
 */
export interface NetworkFaults extends ConnectivityFaults {
  /** How many messages may be lost, in addition to those that a crashed process had not yet sent. */
  readonly loss?: Budget
  /** How many extra deliveries may occur. If unbounded, a sent message can be delivered again forever. */
  readonly duplication?: Budget
}

/**
 * The budgets for broken connections and partitions. Each is 0 by default.
 *
 * @category Networks
 */
export interface ConnectionFaults extends ConnectivityFaults {
  /** How often a connection may break while both ends are up, and optionally which connections. */
  readonly disconnects?: Budget | LinkBudget
}

/**
 * The handling of a message that its receiver ignores: it is `dropped`, or `kept` in flight as if it were deferred.
 *
 * @category Networks
 */
export type IgnoredMessages = "dropped" | "kept"

/**
 * The ordering guarantee of a network.
 *
 * @category Networks
 */
export type Order = "unordered" | "fifo" | "connections"

/**
 * The message delay of a network, in a system with a clock.
 *
 * @category Networks
 */
export interface Delay<D extends Ticks | undefined> {
  /** The minimum and maximum ticks of the global clock in flight, unless delivery is blocked. Unbounded by default. */
  readonly delay?: D
}

/**
 * A network model. Created by {@link unordered}, {@link fifo} or {@link connections}.
 *
 * @category Networks
 */
export interface Network<O extends Order = Order, D extends Ticks | undefined = undefined>
  extends Required<NetworkFaults & ConnectionFaults>
{
  readonly order: O
  readonly links: Budget
  readonly disconnects: Budget
  /** The pairs of processes to which `links` and `disconnects` are restricted, if they are. */
  readonly breakable?: Breakable
  readonly ignored: IgnoredMessages
  readonly delay: D
}

/**
 * Any network, with or without a bounded delay.
 *
 * @category Type helpers
 */
export type AnyNetwork = Network<Order, Ticks | undefined>

type Options = NetworkFaults & ConnectionFaults & Delay<Ticks | undefined>

const network = <O extends Order, D extends Ticks | undefined>(
  order: O,
  options: (NetworkFaults | ConnectionFaults) & Delay<D>,
  known: ReadonlyArray<keyof Options>,
  ignored: IgnoredMessages,
): Network<O, D> => {
  withKnownKeys<Options>("a network", options, [...known, "delay"])
  const { delay, disconnects = 0, duplication = 0, links = 0, loss = 0, partitions = 0 }: Options = options
  if (delay !== undefined && duplication === "unbounded") {
    throw invalid(
      "with unbounded duplication a message stays in flight forever, so it cannot have a delay; bound the duplication, or omit the delay",
    )
  }
  const [cuts, breaks] = [linkBudget("links", links), linkBudget("disconnects", disconnects)]
  const breakable = { ...cuts.breakable, ...breaks.breakable }
  return {
    order,
    delay: (delay && ticks("the delay of messages", delay, { min: 0, max: 1 })) as D,
    loss: budget("loss", loss),
    duplication: budget("duplication", duplication),
    disconnects: breaks.total,
    partitions: budget("partitions", partitions),
    links: cuts.total,
    ...(Object.keys(breakable).length > 0 && { breakable }),
    ignored,
  }
}

const MESSAGE_FAULTS = ["loss", "duplication", "partitions", "links"] as const

/**
 * Creates a network that may reorder messages, like UDP. Options add message loss, duplication and partitions.
 *
 * @param options - the fault budgets, the delay, and the handling of `ignored` messages. They are dropped by default.
 *   With `"kept"`, a message waits until its receiver no longer ignores it. That gives fewer states, but hides bugs
 *   that need a dropped message, such as a lost wake-up.
 * @throws {@link InvalidBudget} for an invalid budget, and {@link InvalidDefinition} for an unknown key or an invalid
 *   delay.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 *
 * unordered({ loss: 2 }).ignored // => "dropped"
 * ```
 *
 * @category Networks
 */
export const unordered = <const D extends Ticks | undefined = undefined>(
  { ignored = "dropped", ...faults }: NetworkFaults & Delay<D> & { readonly ignored?: IgnoredMessages } = {},
): Network<"unordered", D> => {
  if (ignored !== "dropped" && ignored !== "kept") {
    throw invalid(`the option ignored is ${show(ignored)}; expected "dropped" or "kept"`)
  }
  return network("unordered", faults, MESSAGE_FAULTS, ignored)
}

/**
 * Creates a network of FIFO channels: messages from one process to another are delivered in the order sent. Options add
 * message loss, duplication and partitions.
 *
 * @throws {@link InvalidBudget} for an invalid budget, and {@link InvalidDefinition} for an unknown key or an invalid
 *   delay.
 *
 * @example
 * ```ts
 * import { fifo } from "touchstone"
 *
 * fifo().order // => "fifo"
 * ```
 *
 * @category Networks
 */
export const fifo = <const D extends Ticks | undefined = undefined>(
  faults: NetworkFaults & Delay<D> = {},
): Network<"fifo", D> => network("fifo", faults, MESSAGE_FAULTS, "dropped")

/**
 * Creates a network of TCP-like connections, one per pair of processes. A connection is ordered and reliable until it
 * breaks, which happens when an end crashes, or through the fault `disconnects`. All messages in flight in both
 * directions are then lost, and the next connection starts empty.
 *
 * A surviving end *may* notice the break at any time, through its `closed` handler. Until then, its messages are lost
 * too, and it receives nothing over the next connection. A message to a process that is down is lost, and the sender
 * may notice that in the same way.
 *
 * @throws {@link InvalidBudget} for an invalid budget, and {@link InvalidDefinition} for an unknown key, including
 *   `loss` and `duplication`: a connection does not lose or duplicate single messages.
 *
 * @example
 * ```ts
 * import { connections } from "touchstone"
 *
 * connections({ disconnects: 1 }).order // => "connections"
 *
 * // Only the connections between a client and the database may break.
 * connections({ disconnects: { total: 2, of: [[["c1", "c2"], "db"]] } }).disconnects // => 2
 * ```
 *
 * @category Networks
 */
export const connections = <const D extends Ticks | undefined = undefined>(
  faults: ConnectionFaults & Delay<D> = {},
): Network<"connections", D> => network("connections", faults, ["disconnects", "partitions", "links"], "dropped")

/**
 * A message in flight, with its sender and receiver.
 *
 * @category Networks
 */
export interface Envelope<M extends Tagged = Tagged, N extends string = string> {
  readonly _tag: "Envelope"
  readonly from: N
  readonly to: N
  readonly message: M
}

/**
 * A message in flight in a network with a bounded delay. Its `age` is in ticks of the global clock, and is capped at
 * the delay's `max`.
 *
 * @category Networks
 */
export interface AgedEnvelope<M extends Tagged = Tagged, N extends string = string> extends Envelope<M, N> {
  readonly age: number
}

/**
 * A message in a channel of a network with a bounded delay, with its age in ticks.
 *
 * @category Networks
 */
export interface Aged<M extends Tagged = Tagged> {
  readonly _tag: "Aged"
  readonly message: M
  readonly age: number
}

/**
 * Builds the Schema of an {@link Envelope} from the Schema of its message.
 *
 * @example
 * ```ts
 * import { envelopeOf } from "touchstone"
 * import { Schema } from "effect"
 *
 * const Ping = Schema.TaggedStruct("Ping", {})
 * Schema.is(envelopeOf(Ping))({ _tag: "Envelope", from: "a", to: "b", message: { _tag: "Ping" } }) // => true
 * ```
 *
 * @category Networks
 */
export const envelopeOf = (message: Schema.Top): Schema.Schema<Envelope> =>
  Schema.TaggedStruct("Envelope", { from: Schema.String, to: Schema.String, message }) as Schema.Schema<any>

/**
 * The variables that hold a system's messages in flight. Which of them exist depends on the network's ordering.
 *
 * @category Networks
 */
export interface Traffic {
  readonly network?: Iterable<unknown>
  readonly channels?: { readonly [channel: string]: ReadonlyArray<unknown> }
  readonly broken?: Iterable<unknown>
}

/** Iterating over a set or a bag of a state reads all its members, while `some` stops at the first. */
const isEmpty = (all: Iterable<unknown> = []): boolean =>
  isView(all) ? !(all as Iterable<unknown> & Searchable).some({}) : all[Symbol.iterator]().next().done === true

interface Searchable {
  readonly some: (pattern: object) => boolean
}

/** `Object.values` would read every channel first. */
const areEmpty = (channels: Traffic["channels"] = {}): boolean =>
  Object.keys(channels).every((name) => channels[name].length === 0)

/**
 * Tests whether the network is quiescent: no message is in flight, and every broken connection has been noticed. It
 * works with every kind of network. In an `unordered` network with unbounded duplication, a sent message stays in
 * flight forever.
 *
 * It reads the state only up to the first message that it finds. So in a guard it is much faster than
 * `s.network.size === 0`, which the checker must evaluate for every combination of messages.
 *
 * @param state - the state of a system, in a property or a trace.
 *
 * @example
 * ```ts
 * import { isQuiet, machine, named, system, unordered } from "touchstone"
 * import { Schema } from "effect"
 *
 * const Hello = Schema.TaggedStruct("Hello", {})
 * const { next, process, send } = machine({ messages: Hello })
 * const a = process({ initial: {}, start: (state) => next(state, send("b", Hello.make({}))) })
 * const b = process({ initial: {}, receive: { Hello: (state) => next(state) } })
 * const { model, reachable } = system({ name: "hello", processes: [named("a", a), named("b", b)], network: unordered() })
 * Object.keys(model({ heard: reachable(isQuiet) }).properties) // => ["heard"]
 *
 * isQuiet({ channels: { "a → b": [], "b → a": [Hello.make({})] }, broken: [] }) // => false
 * ```
 *
 * @category Networks
 */
export const isQuiet = (state: Traffic): boolean =>
  absenceTest("quiet", state, () =>
    (!("network" in state) || isEmpty(state.network)) &&
    (!("channels" in state) || areEmpty(state.channels)) &&
    (!("broken" in state) || isEmpty(state.broken)))

/**
 * The Schema of a channel: the one-way link from one process to another.
 *
 * @category Networks
 */
export const Channel = Schema.TaggedStruct("Channel", { from: Schema.String, to: Schema.String })
/**
 * The type of {@link Channel}.
 *
 * @category Networks
 */
export interface Channel<N extends string = string> {
  readonly _tag: "Channel"
  readonly from: N
  readonly to: N
}

/**
 * Returns the name of a channel or link, which is its key in the variable `channels`.
 *
 * @example
 * ```ts
 * import { channelName } from "touchstone"
 *
 * channelName({ from: "tm", to: "rm1" }) // => "tm → rm1"
 * ```
 *
 * @category Networks
 */
export const channelName = ({ from, to }: { readonly from: string; readonly to: string }): string => `${from} → ${to}`
