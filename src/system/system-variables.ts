/**
 * The types of the variables of the model that a system compiles into.
 *
 * @module
 */
import type { Schema } from "effect"
import type { History, Recording } from "../history/history.ts"
import type { BagOf, RecordOf, SetOf, StructOf } from "../model/variables/variable.ts"
import type { Named, Processes } from "./blueprint.ts"
import type { Clock, Timer } from "./environment/clock.ts"
import type { Aged, AgedEnvelope, AnyNetwork, Channel, Envelope } from "./environment/network.ts"
import type { Budget } from "./faults/budget.ts"
import type { BudgetName, Fault, Status } from "./faults/fault.ts"
import type { Ghosts } from "./process/ghost.ts"
import type {
  FieldValues,
  MessageOf,
  ObservedOf,
  Reply,
  ReplyOf,
  StateOf,
  TimerOf,
  UnforcedOf,
} from "./process/process.ts"
import type { Unforced } from "./process/unforced.ts"

type ProcessNames<L extends Processes> = L[number]["name"]

type ObservedFields<L extends Processes> = L[number] extends infer E
  ? E extends Named<string, infer P> ? ObservedOf<P> & string : never
  : never

/** The reply types of all processes. */
type Replies<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P> ? [ReplyOf<P>] extends [never] ? never : Reply<N, ReplyOf<P>> : never
  : never

/** The timer types of all processes. */
type Timers<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P> ? [TimerOf<P>] extends [never] ? never : Timer<N, TimerOf<P>> : never
  : never

/** The types of the unforced writes of all processes. */
type Writes<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P>
    ? [keyof UnforcedOf<P>] extends [never] ? never : Unforced<N, FieldValues<UnforcedOf<P>>>
  : never
  : never

/** The name of a channel: see {@link channelName}. */
type ChannelName<L extends Processes> = `${ProcessNames<L>} → ${ProcessNames<L>}`

type Messages<L extends Processes> = MessageOf<L[number]["process"]>

/**
 * The variables that every system has.
 *
 * @category Systems
 */
export type CommonVariables<L extends Processes> = {
  /** The state of each process. */
  readonly state: StructOf<{ readonly [E in L[number] as E["name"]]: Schema.Schema<StateOf<E["process"]>> }>
  readonly status: RecordOf<ProcessNames<L>, typeof Status>
  /** The pending timers. */
  readonly timers: SetOf<Timers<L>>
  /** The replies to the environment so far. */
  readonly replies: SetOf<Replies<L>>
  /** The processes on one side of the current partition, or `null`. */
  readonly cut: Schema.Schema<ReadonlyArray<ProcessNames<L>> | null>
  /** The one-way links that are cut, sorted by name. */
  readonly cutLinks: Schema.Schema<ReadonlyArray<ChannelName<L>>>
  /** The remainder of each budget; 0 if it was not declared. */
  readonly left: RecordOf<BudgetName, Schema.Schema<Budget>>
  /** The remainder of each fault's budget, per process. */
  readonly leftOf: RecordOf<Fault, RecordOf<ProcessNames<L>, Schema.Schema<Budget>>>
}

// These must be type aliases. An interface has no implicit index signature, so `V` could not be inferred for a
// `Model<V>`.

/** The in-flight messages of an unordered network. */
type UnorderedVariables<L extends Processes, N extends AnyNetwork> = {
  readonly network: BagOf<
    [N["delay"]] extends [undefined] ? Envelope<Messages<L>, ProcessNames<L>>
      : AgedEnvelope<Messages<L>, ProcessNames<L>>
  >
}

/** The in-flight messages of an ordered network, by {@link channelName}. */
type FifoVariables<L extends Processes, N extends AnyNetwork> = {
  readonly channels: RecordOf<
    ChannelName<L>,
    Schema.Schema<ReadonlyArray<[N["delay"]] extends [undefined] ? Messages<L> : Aged<Messages<L>>>>
  >
}

/** The ends of broken connections that have not noticed yet. `from` is the process at that end. */
type ConnectionVariables<L extends Processes> = {
  readonly broken: SetOf<Channel<ProcessNames<L>>>
}

/** The writes that a crash may lose, if any process has unforced fields. */
type UnforcedVariables<L extends Processes> = {
  readonly unforced: SetOf<Writes<L>>
}

/** The global clock and the offsets of the local clocks, if the clock has a horizon. */
type ClockVariables<L extends Processes> = {
  readonly clock: Schema.Int
  readonly offset: RecordOf<ProcessNames<L>, Schema.Int>
}

type HistoryVariables = {
  readonly history: Schema.Schema<History>
}

/**
 * The variables of the model that a system compiles into. If the network's ordering is not known statically, the type
 * has the variables of every ordering, and reading one that does not exist is an error during the check.
 *
 * | variable | content |
 * |---|---|
 * | `state` | the local state of each process |
 * | each observed field, each ghost | its value, by process |
 * | `status` | `"up"`, `"paused"`, `"down"`, `"wiped"` or `"stopped"`, by process |
 * | `timers` | the set timers, `{ _tag: "Timer", process, timer, at }`. `at` is `null` without a clock, the local due time with a horizon, and otherwise the ticks left, at least `-late` |
 * | `replies` | the set of replies, `{ _tag: "Reply", from, value }`. To count repeated replies, use a `history` |
 * | `cut` | `null`, or the side of the partition without the first process |
 * | `cutLinks` | the failed links, sorted, as `"from → to"` |
 * | `left` | the remaining budget of each fault and of `wrongSuspicions`: a number or `"unbounded"`. A group's `total` is under a key like `"crashStop of s1, s2"` |
 * | `leftOf` | the same by process, for the four process faults |
 * | `network` | on `unordered`: the messages in flight, `{ _tag: "Envelope", from, to, message }`, as a bag, or a set if duplication is unbounded. With a `delay` each has an `age`, at most `max` |
 * | `yet to arrive` | with unbounded duplication on `unordered`: the messages that must still arrive, which is its label in reports. Any other message in `network` may arrive too |
 * | `channels` | on `fifo` and `connections`: the queue of each `"from → to"`. With a `delay` its items are `{ _tag: "Aged", message, age }` |
 * | `broken` | on `connections`: the ends that have not noticed a break, `{ _tag: "Channel", from, to }`, where `from` owns the end |
 * | `unforced` | with unforced fields: the writes that a crash may lose, `{ _tag: "Unforced", process, before }`, for processes that can recover |
 * | `clock`, `offset` | with a horizon: the global clock, and the offset of each local clock |
 * | `history` | with a `recording`. If it records deliveries, bound duplication, or it grows forever |
 *
 * @category Type helpers
 */
export type SystemVariables<
  L extends Processes,
  N extends AnyNetwork = AnyNetwork,
  C extends Clock | undefined = undefined,
  R extends Recording | undefined = undefined,
  G extends Ghosts = {},
> =
  & CommonVariables<L>
  & ("unordered" extends N["order"] ? UnorderedVariables<L, N> : {})
  & ([Extract<N["order"], "fifo" | "connections">] extends [never] ? {} : FifoVariables<L, N>)
  & ("connections" extends N["order"] ? ConnectionVariables<L> : {})
  & ([Writes<L>] extends [never] ? {} : UnforcedVariables<L>)
  & ("horizon" extends keyof C ? ClockVariables<L> : {})
  & ([R] extends [undefined] ? {} : HistoryVariables)
  & {
    readonly [F in ObservedFields<L>]: StructOf<
      {
        readonly [E in L[number] as F extends ObservedOf<E["process"]> ? E["name"] : never]: Schema.Schema<
          StateOf<E["process"]>[F]
        >
      }
    >
  }
  & { readonly [F in keyof G & string]: RecordOf<G[F]["of"][number], G[F]["schema"]> }
