/**
 * # Idempotency key
 *
 * A client that hears nothing cannot know whether its request has had its effect, so it asks again, and a card must not be charged twice for
 * that. It makes up a key before it asks for the first time, and sends it with every attempt; the service does what comes with a new key, and
 * repeats its answer to a key that it knows. After the IETF's draft *The Idempotency-Key HTTP Header Field* (Jena and Dalal), whose status codes are in the
 * table, and Helland, *Life beyond Distributed Transactions* (CIDR 2007) and *Idempotence Is Not a Medical Condition* (CACM 55(5), 2012).
 *
 * | a request comes with a key | the service | in HTTP |
 * |---|---|---|
 * | that is new | does it, and writes the key with the answer in the same transaction | |
 * | of a request that is done | repeats the answer | |
 * | of a request at which it still works | says so, and the client asks again later | 409 |
 * | of *another* request | refuses it | 422 |
 *
 * **It promises** that each request has its effect at most once, however often it is asked for, whatever is lost, late or repeated, and whichever process crashes; and
 * that a client is told only of an effect that its own request has had.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | the service claims the key when it begins, and not when it has done the work | two requests look first, find nothing, and both charge | `sabotage-look-then-charge` |
 * | it writes the key in the transaction of the effect | a crash comes between the two | `sabotage-key-forgotten` |
 * | it compares the request | a client is told that its order is done, and it was that of another | `sabotage-not-compared` |
 * | the claim ends in a crash, like the lock of a session | the key is in use for ever, and nobody works on it | `sabotage-claim-outlives-crash` |
 * | the key lives as long as {@link leastKeyLife} | it is forgotten before the last attempt comes, which has its effect again | `forgotten-too-soon` |
 * | nobody asks again later than that | so does a request that was kept while its client was down | `client-down-too-long` |
 *
 * **In the end** every client is answered that goes on asking, if messages that are sent again and again arrive at some time, and the service does not stop
 * for good.
 *
 * **It assumes** that the effect and the key are written in one transaction, and that all instances of the service look for keys and claims in the same database, in which a claim is
 * a lock or a row that only one can insert. Where the effect is at another service, pass the key on to it: then that
 * one keeps this promise. Where nothing there knows keys, as with a letter, choose between at most once and at least once.
 *
 * **It costs** 2 messages in 2 delays, and one forced write, which the effect needs anyway; and a row for each request as long as its key lives.
 *
 * **It does not offer** an order: a request that is asked for again may come after a later one.
 *
 * @module
 */
import { Data, Schema } from "effect"
import type { SequentialObject } from "../history/sequential-object.ts"
import { names, range } from "../model/domain.ts"
import { encode } from "../model/encoding.ts"
import { groupBy } from "../model/runtime-support.ts"
import { backOff } from "../system/back-off.ts"
import { named } from "../system/blueprint.ts"
import { atMost, type Budget } from "../system/budget.ts"
import { type Clock, clock as clockOf } from "../system/clock.ts"
import type { Faults } from "../system/fault.ts"
import { machine, type MachineState } from "../system/machine.ts"
import type { AnyNetwork } from "../system/network.ts"
import { andThen, type Context, ignore } from "../system/process.ts"
import { system } from "../system/system.ts"
import { type Ticks, wholeTicks } from "../system/ticks.ts"

/** The messages between clients and a service that knows idempotency keys. */
export const KeyedMessage = Schema.TaggedUnion({
  /** A client asks for something. */
  KeyedRequest: { key: Schema.String, request: Schema.Json },
  /** The request has had its effect, now or earlier, and this came of it. */
  Completed: { key: Schema.String, result: Schema.Json },
  /** The request came before, and the service is still at it. */
  InProgress: { key: Schema.String },
  /** Another request came with this key, so the service does nothing for this one. */
  KeyReused: { key: Schema.String },
})
/** The type of {@link KeyedMessage}. */
export type KeyedMessage = typeof KeyedMessage.Type

/** What a service answers to a request with a key. */
export const KeyedAnswer = Schema.Union([
  KeyedMessage.cases.Completed,
  KeyedMessage.cases.InProgress,
  KeyedMessage.cases.KeyReused,
])
/** The type of {@link KeyedAnswer}. */
export type KeyedAnswer = typeof KeyedAnswer.Type

/** A request at which a service works, and who is to be answered. */
const Claim = Schema.Struct({ key: Schema.String, request: Schema.Json, client: Schema.String })

/** What a service remembers of a request that is done, and until when on its clock; for ever, where that is `null`. */
const Done = Schema.Struct({
  key: Schema.String,
  request: Schema.Json,
  result: Schema.Json,
  until: Schema.NullOr(Schema.Int),
})

/**
 * A service that has each effect once. What an effect is, says an object: a bank whose accounts are charged, a log to which letters are appended.
 *
 * @param definition - the `object`, to which requests are applied, and whose state must be JSON; the `life` of a key, in ticks from when the
 *   request is done: for ever, unless given; and whether a request is done `atOnce`, in the step in which it comes. Unless it is, the service claims the key and
 *   works, so others may come meanwhile.
 * @throws InvalidDefinition when the life is not a whole number of ticks, at least 1.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { appendLog } from "touchstone/oracle"
 * import { keyedService } from "touchstone/service"
 *
 * const service = keyedService({ object: appendLog() })
 * const charge = { _tag: "Append", value: "charge Ann" }
 * const again = { _tag: "Message", message: { _tag: "KeyedRequest", key: "k1", request: charge } } as const
 * const done = { key: "k1", request: charge, result: { _tag: "AppendOk", offset: 0 }, until: null }
 * const state = { ...service.start.state, object: ["charge Ann"], done: [done] }
 * const reaction = react("service", service, state, again, { now: 0, from: "ann" })
 * reaction._tag === "Next" && reaction.state.object // => ["charge Ann"]
 * ```
 */
export const keyedService = (
  { atOnce = false, life, object }: {
    readonly object: SequentialObject<any, any, any>
    readonly life?: number
    readonly atOnce?: boolean
  },
) => {
  if (life !== undefined) wholeTicks("the life of a key", life, 1)
  const service = machine({
    durable: {
      object: Schema.Json,
      done: Schema.Array(Done),
    },
    volatile: {
      /** The requests at which it works, the first one first. Who is here has claimed its key. */
      working: Schema.Array(Claim),
    },
    messages: KeyedMessage,
    timers: ["work"],
  })
  const { next, process, send, setTimer } = service
  type State = MachineState<typeof service>

  /** What is not yet forgotten. */
  const remembered = ({ done }: State, context: Context) =>
    done.filter(({ until }) => until === null || context.now < until)

  /** The effect and its key are written in one step: one transaction. */
  const perform = (state: State, { client, key, request }: typeof Claim.Type, context: Context) => {
    const [after, result] = object.apply(state.object, request)
    const until = life === undefined ? null : context.now + life
    return next(
      { ...state, object: after, done: [...remembered(state, context), { key, request, result, until }] },
      send(client, { _tag: "Completed", key, result }),
    )
  }

  return process({
    initial: { object: object.initial, done: [], working: [] },
    receive: {
      KeyedRequest: (state, { key, request }, context) => {
        const { from } = context
        const known = [...remembered(state, context), ...state.working].find((known) => known.key === key)
        if (known === undefined) {
          const claim = { key, request, client: from }
          return atOnce
            ? perform(state, claim, context)
            : next({ ...state, working: [...state.working, claim] }, setTimer("work"))
        }
        if (encode(known.request) !== encode(request)) return next(state, send(from, { _tag: "KeyReused", key }))
        return next(
          state,
          send(
            from,
            "result" in known ? { _tag: "Completed", key, result: known.result } : { _tag: "InProgress", key },
          ),
        )
      },
    },
    timers: {
      work: (state, context) => {
        const [first, ...working] = state.working
        if (first === undefined) return ignore
        return andThen(
          perform({ ...state, working }, first, context),
          (after) => next(after, working.length > 0 ? setTimer("work") : []),
        )
      },
    },
    observed: ["object"],
  })
}

const client = machine({
  volatile: {
    /** How often it has asked since it is up. */
    attempts: Schema.Int,
    /** What it was answered last. */
    answer: Schema.NullOr(KeyedAnswer),
  },
  messages: KeyedMessage,
  timers: ["retry"],
})

/** How often a client asks at most while it is up, and how long it waits before it asks again: see {@link touchstone!backOff | backOff}. */
export interface Attempts {
  /** Any number of times unless given. */
  readonly attempts?: Budget
  /** A tick each time unless given. */
  readonly backOff?: Ticks
}

const mostOf = ({ attempts = "unbounded" }: Attempts): number => atMost("attempts", attempts)

const waitOf = ({ backOff: bounds }: Attempts) => backOff("a client", bounds)

/**
 * A client with one request. It asks at once, and again after a crash and whenever the timer `retry` fires, with the same key, until it hears that the
 * request is done or refused.
 *
 * @param definition - the `service`; the `key` and the `request`; the `attempts` that it makes, and its `backOff`.
 * @throws InvalidBudget, and InvalidDefinition when the bounds of the back-off are no whole numbers of ticks, at least 1, or the wrong way round.
 *
 * @example
 * ```ts
 * import { keyedClient } from "touchstone/service"
 *
 * const client = keyedClient({ service: "payments", key: "order 7", request: { charge: 25 } })
 * client.start.commands[0]
 * // => { _tag: "Send", to: "payments", message: { _tag: "KeyedRequest", key: "order 7", request: { charge: 25 } } }
 * ```
 */
export const keyedClient = (
  { key, request, service, ...attempts }: Attempts & {
    readonly service: string
    readonly key: string
    readonly request: Schema.Json
  },
) => {
  const most = mostOf(attempts)
  const wait = waitOf(attempts)
  const { cancelTimer, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const isAnswered = ({ answer }: State) => answer !== null && answer._tag !== "InProgress"
  const ask = (state: State) => {
    if (state.attempts >= most) return next(state)
    const attempt = state.attempts + 1
    return next(
      { ...state, attempts: attempt },
      send(service, { _tag: "KeyedRequest", key, request }),
      attempt < most ? setTimer("retry", wait(attempt)) : [],
    )
  }
  const hear = (state: State, answer: KeyedAnswer) => {
    if (isAnswered(state)) return ignore
    const heard = { ...state, answer }
    return next(heard, isAnswered(heard) ? cancelTimer("retry") : [])
  }
  return process({
    initial: { attempts: 0, answer: null },
    start: ask,
    receive: { Completed: hear, InProgress: hear, KeyReused: hear },
    timers: { retry: ask },
    exhausted: (state) => !isAnswered(state) && state.attempts >= most,
    observed: ["answer"],
  })
}

/** Clocks that may run apart, and never go back. */
export type KeyClock = Pick<Clock, "horizon" | "late" | "rate">

/**
 * The least life of a key with which no attempt comes after it is forgotten: from the first attempt to the last one, as long as that is on its way,
 * and one tick more. `Infinity` where the client never stops to ask, or nobody knows how long
 * messages take.
 *
 * That is for clients that do not crash: one that was down asks again when it is up, however late that is.
 *
 * @param attempts - how often the client asks, and how long it waits in between.
 * @param delay - how long messages take.
 *
 * @example
 * ```ts
 * import { leastKeyLife } from "touchstone/service"
 *
 * // It asks after 0, 10 and 30 seconds, and a message may take 5.
 * leastKeyLife({ attempts: 3, backOff: { min: 10, max: 60 } }, {}, { min: 0, max: 5 }) // => 36
 * leastKeyLife({}, {}, { min: 0, max: 5 }) // => Infinity
 * ```
 */
export const leastKeyLife = (attempts: Attempts, clock: KeyClock, delay: Ticks | undefined): number => {
  const { late, rate } = clockOf(clock)
  const most = mostOf(attempts)
  if (!Number.isFinite(most) || delay === undefined) return Infinity
  const wait = waitOf(attempts)
  const waits = range(1, most - 1).map((attempt) => Math.ceil((wait(attempt) + late) / rate.min))
  return rate.max * (waits.reduce((sum, ticks) => sum + ticks, 0) + delay.max - delay.min) + 1
}

/** A key may be forgotten while its client still asks. */
export class KeyLifeTooShort extends Data.TaggedError("KeyLifeTooShort")<{
  readonly life: number
  /** The least that it must be; `Infinity` where none is long enough. */
  readonly least: number
}> {
  override get message(): string {
    const remedy = this.least === Infinity
      ? "bound the attempts of the client and the delay of the network"
      : `give a life of ${this.least} or more`
    return `a key that lives for ${this.life} ticks may be forgotten before the last attempt of its client comes, whose request has its effect ` +
      `again then; ${remedy}, or say mayBeForgotten if that is what you want`
  }
}

/**
 * A `service` that knows idempotency keys, and clients `c1`, `c2`, … with one request each.
 *
 * @param definition - the `object` that requests change; the `requests` of the clients with their keys; their `attempts` and `backOff`; the `life` of a key, for
 *   ever unless given, and `mayBeForgotten`, which permits one that is too short; the `network`, the `clock`, and the `faults`, which are none unless given.
 * @throws {@link KeyLifeTooShort}, InvalidBudget, and InvalidDefinition when a time is no whole number of ticks, at least 1.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { appendLog } from "touchstone/oracle"
 * import { idempotencyKey } from "touchstone/service"
 *
 * const charge = { key: "order 7", request: { _tag: "Append", value: "charge Ann" } }
 * const { definition } = idempotencyKey({ object: appendLog(), requests: [charge, charge], network: unordered({ loss: 1 }) })
 * definition.processes.map(({ name }) => name) // => ["service", "c1", "c2"]
 * ```
 */
export const idempotencyKey = <N extends AnyNetwork>(
  { clock, faults = {}, life, mayBeForgotten = false, network, object, requests, ...attempts }: Attempts & {
    readonly object: SequentialObject<any, any, any>
    readonly requests: ReadonlyArray<{ readonly key: string; readonly request: Schema.Json }>
    readonly life?: number
    readonly mayBeForgotten?: boolean
    readonly network: N
    readonly clock?: KeyClock
    readonly faults?: Faults
  },
) => {
  if (life !== undefined && !mayBeForgotten) {
    const least = leastKeyLife(attempts, clock ?? {}, network.delay)
    if (life < least) throw new KeyLifeTooShort({ life, least })
  }
  const clients = names("c", requests.length)
  return system({
    name: "idempotency key",
    processes: [
      named("service", keyedService({ object, ...life !== undefined && { life } })),
      ...clients.map((name, index) =>
        named(name, keyedClient({ service: "service", ...requests[index]!, ...attempts }))
      ),
    ],
    network,
    ...clock !== undefined && { clock },
    faults,
    alike: [...groupBy(clients, (_, index) => encode(requests[index])).values()],
  })
}
