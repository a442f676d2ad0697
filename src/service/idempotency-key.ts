/**
 * # Idempotency key
 *
 * A client that times out cannot know whether its request took effect, so it retries, and the retry must not charge a
 * card twice. The client therefore generates a key before the first attempt and sends it with every retry. The service
 * executes a request with a new key, and replays the stored result for a known one. Follows the IETF draft *The
 * Idempotency-Key HTTP Header Field* (Jena and Dalal), whose status codes are in the table, and Helland, *Life beyond
 * Distributed Transactions* (CIDR 2007) and *Idempotence Is Not a Medical Condition* (CACM 55(5), 2012).
 *
 * | the key is | the service | HTTP status |
 * |---|---|---|
 * | new for this client | executes the request, and stores the key and the result in the same transaction | |
 * | that of a completed request | replays the result | |
 * | that of a request in progress | says so, and the client retries later | 409 |
 * | that of a *different* request | rejects the request | 422 |
 *
 * **Guarantees.** Each request takes effect at most once, despite retries, crashes, and lost, delayed or duplicated
 * messages. A client receives only the result of its own request: keys are scoped to the client by default
 * ({@link KeyScope}).
 *
 * | rule | what happens without it | shown by |
 * |---|---|---|
 * | the service claims the key before it starts the work | two requests find no key, and both charge | `sabotage-look-then-charge` |
 * | it stores the key in the same transaction as the effect | a crash between the two repeats the effect | `sabotage-key-forgotten` |
 * | it compares the request with the stored one | a client receives the confirmation of a different order | `sabotage-not-compared` |
 * | keys are scoped to the client | a client receives another client's result | `sabotage-keys-not-scoped` |
 * | a client ignores responses for other keys | after a restart, it takes the result of its previous order | `sabotage-any-key-accepted` |
 * | a new request does not restart the work on an earlier one | under steady load, nothing completes | `sabotage-work-postponed` |
 * | a crash releases the claim, like a session-level lock | the key stays in progress forever | `sabotage-claim-outlives-crash` |
 * | an operation that throws gets a result too, `OperationFailed` | its client retries forever | `sabotage-failure-unanswered` |
 * | a key lives at least {@link minKeyLifetime} | it expires before the last retry, which takes effect again | `forgotten-too-soon` |
 * | no client retries later than that | a retry after a long downtime takes effect again | `client-down-too-long` |
 * | no retry is queued for longer than the bound on message delay | it waits out an outage of the service, and takes effect again | `service-down-too-long` |
 *
 * **Liveness.** Every client that keeps retrying gets a result, if retransmitted messages eventually arrive and the
 * service does not stop permanently.
 *
 * **Assumes** that the effect and the key are written in one transaction, and that all instances of the service share
 * one database, in which a claim is a lock or a uniquely keyed row. If the effect happens in another service, pass the
 * key on to it. If that system has no keys, as with sending a letter, choose between at-most-once and at-least-once.
 *
 * **Costs** 2 messages and 2 delays, one forced write that the effect needs anyway, and one row per request until its
 * key expires.
 *
 * **Not guaranteed.** Requests are not ordered: a retry may arrive after a later request.
 *
 * @module
 */
import { Data, Predicate, Schema } from "effect"
import { tryApply } from "../history/failed-operation.ts"
import type { SequentialObject } from "../history/sequential-object.ts"
import { knownOptions } from "../model/validation/options.ts"
import { withCurrentNames } from "../model/validation/renamed-options.ts"
import { groupBy } from "../model/validation/runtime-support.ts"
import { encode, isSameValue } from "../model/values/encoding.ts"
import { names, range } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import { type Clock, clock as clockOf } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import { atMost, type Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { backOff } from "../system/process/back-off.ts"
import { andThen, type Context, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"
import { type Ticks, wholeTicks } from "../system/process/ticks.ts"
import { withSettings } from "../system/process/with-settings.ts"
import { resolveSettings } from "../system/rules/settings.ts"
import { system } from "../system/system.ts"
import { isPerClient, type KeyScope } from "./key-scope.ts"

export type { KeyScope } from "./key-scope.ts"

/**
 * The messages between clients and a service that supports idempotency keys.
 *
 * @category Idempotency keys
 */
export const KeyedMessage = Schema.TaggedUnion({
  /** A request with its idempotency key. */
  KeyedRequest: { key: Schema.String, request: Schema.Json },
  /** The request has taken effect, now or earlier, with this result. */
  Completed: { key: Schema.String, result: Schema.Json },
  /** The service is still executing an earlier attempt. */
  InProgress: { key: Schema.String },
  /** The key belongs to a different request, so this one is rejected. */
  KeyReused: { key: Schema.String },
})
/**
 * The type of {@link KeyedMessage}.
 *
 * @category Idempotency keys
 */
export type KeyedMessage = typeof KeyedMessage.Type

/**
 * A service's response to a request with a key.
 *
 * @category Idempotency keys
 */
export const KeyedAnswer = Schema.Union([
  KeyedMessage.cases.Completed,
  KeyedMessage.cases.InProgress,
  KeyedMessage.cases.KeyReused,
])
/**
 * The type of {@link KeyedAnswer}.
 *
 * @category Idempotency keys
 */
export type KeyedAnswer = typeof KeyedAnswer.Type

/** A request in progress, and the client to respond to. */
const Claim = Schema.Struct({ key: Schema.String, request: Schema.Json, client: Schema.String })

/** A completed request. It expires at `until` on the service's clock, or never if that is `null`. */
const Done = Schema.Struct({
  /**
   * Absent if the key is valid for all clients, as with the `global` scope.
   *
   * @remarks It is also absent in logs of release 0.3.0.
   */
  client: Schema.optionalKey(Schema.String),
  key: Schema.String,
  request: Schema.Json,
  result: Schema.Json,
  until: Schema.NullOr(Schema.Int),
})

/**
 * A service that executes each request at most once per key. The effect is an operation on an object, such as charging
 * an account or appending to a log.
 *
 * @throws InvalidDefinition when the life is not a positive integer, or the scope is unknown.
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
 *
 * @category Idempotency keys
 */
export const keyedService = (
  definition: {
    /** The object that the requests change. Its state must be JSON. An operation that throws has no effect. */
    readonly object: SequentialObject<any, any, any>
    /** The ticks for which a key is stored after its request completes. By default, it never expires. */
    readonly life?: number
    /**
     * Executes a request in the step in which it arrives. By default, the service claims the key first and works later,
     * so other requests can arrive in between.
     */
    readonly immediate?: boolean
    /**
     * Whether an operation that throws has the result `{ _tag: "OperationFailed", error }`, which retries receive too.
     * Otherwise the service does not respond, and executes the next retry, as a consumer of events must. Defaults to
     * true, unless the service is `immediate`.
     */
    readonly storesFailures?: boolean
    /** @deprecated Use `immediate`. */
    readonly atOnce?: boolean
    /** The scope in which a key is unique. Defaults to `"client"`. */
    readonly keyScope?: KeyScope
  },
) => {
  const { immediate = false, keyScope = "client", life, object, storesFailures = !immediate } = knownOptions(
    "keyedService",
    withCurrentNames("keyedService", definition, { atOnce: "immediate" }),
    [
      "object",
      "life",
      "immediate",
      "storesFailures",
      "keyScope",
    ],
  )
  if (life !== undefined) wholeTicks("the life of a key", life, 1)
  const isScoped = isPerClient(keyScope)
  const service = machine({
    durable: {
      /** The application's data. */
      object: Schema.Json,
      /** The completed requests, with their keys and results. */
      done: Schema.Array(Done),
    },
    volatile: {
      /** The requests in progress, oldest first. Each has claimed its key. */
      working: Schema.Array(Claim),
    },
    messages: KeyedMessage,
    timers: ["work"],
  })
  const { next, process, send, setTimer } = service
  type State = MachineState<typeof service>

  /** The completed requests whose keys have not expired. */
  const unexpired = ({ done }: State, context: Context) =>
    done.filter(({ until }) => until === null || context.now < until)

  /** The effect and its key are written in one step: one transaction. */
  const perform = (state: State, { client, key, request }: typeof Claim.Type, context: Context) => {
    const [after, result] = tryApply(object, state.object, request)
    // Reporting a failure without storing it would be wrong, since a duplicate of the request could still succeed.
    if (!storesFailures && after === state.object && Predicate.isTagged(result, "OperationFailed")) return next(state)
    const until = life === undefined ? null : context.now + life
    return next(
      {
        ...state,
        object: after,
        done: [...unexpired(state, context), { ...isScoped && { client }, key, request, result, until }],
      },
      send(client, { _tag: "Completed", key, result }),
    )
  }

  const handlers = process({
    initial: { object: object.initial, done: [], working: [] },
    receive: {
      /**
       * Look the key up in `working` and the unexpired part of `done`, by default per client. If it is new, append a
       * claim to `working`, and set `work` if it is the only one; with `immediate`, execute it now instead. If it
       * belongs to another request, respond `KeyReused`. Otherwise respond `Completed` with the stored result, or
       * `InProgress` if it is in `working`.
       */
      KeyedRequest: (state, { key, request }, context) => {
        const { from } = context
        const known = [...unexpired(state, context), ...state.working].find(({ client = from, key: own }) =>
          own === key && (!isScoped || client === from)
        )
        if (known === undefined) {
          const claim = { key, request, client: from }
          return immediate
            ? perform(state, claim, context)
            : next({ ...state, working: [...state.working, claim] }, state.working.length === 0 ? setTimer("work") : [])
        }
        if (!isSameValue(known.request, request)) return next(state, send(from, { _tag: "KeyReused", key }))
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
      /**
       * Remove the oldest claim, and execute it. Atomically store the new `object`, drop the expired part of `done`,
       * and append the request and its result, with `until = now + life`. Respond `Completed`, and set the timer again
       * if more claims wait.
       */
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
  const responding = withSubjects(handlers, ({ _tag, key }) => `${_tag} ${key}`)
  return immediate ? responding : withSettings(responding, resolveSettings("keyedService"))
}

const client = machine({
  volatile: {
    /** The number of attempts since the client started. */
    attempts: Schema.Int,
    /** The latest response. */
    answer: Schema.NullOr(KeyedAnswer),
  },
  messages: KeyedMessage,
  timers: ["retry"],
})

/**
 * A client's retry policy: the maximum number of attempts between two restarts, and the
 * {@link touchstone!backOff | backoff} between them.
 *
 * @category Idempotency keys
 */
export interface Attempts {
  /** The maximum number of attempts between two restarts. Unbounded by default. */
  readonly attempts?: Budget
  /** The first wait (`min`) and the longest (`max`), in ticks. Both default to 1. */
  readonly backOff?: Ticks
}

const maxAttemptsOf = ({ attempts = "unbounded" }: Attempts): number => atMost("attempts", attempts)

const waitOf = ({ backOff: bounds }: Attempts) => backOff("a client", bounds)

/**
 * A client with a single request. It sends the request at the start, after each crash, and whenever the timer `retry`
 * fires, always with the same key, until the request is completed or rejected.
 *
 * @throws InvalidBudget; InvalidDefinition when the backoff bounds are not positive integers with `min` ≤ `max`.
 *
 * @example
 * ```ts
 * import { keyedClient } from "touchstone/service"
 *
 * const client = keyedClient({ service: "payments", key: "order 7", request: { charge: 25 } })
 * client.start.commands[0]
 * // => { _tag: "Send", to: "payments", message: { _tag: "KeyedRequest", key: "order 7", request: { charge: 25 } } }
 * ```
 *
 * @category Idempotency keys
 */
export const keyedClient = (
  definition: Attempts & {
    /** The name of the service that it calls. */
    readonly service: string
    /** The idempotency key of all its attempts. */
    readonly key: string
    /** The request that it sends. */
    readonly request: Schema.Json
  },
) => {
  const { key, request, service, ...attempts } = knownOptions("keyedClient", definition, [
    "attempts",
    "backOff",
    "service",
    "key",
    "request",
  ])
  const maxAttempts = maxAttemptsOf(attempts)
  const wait = waitOf(attempts)
  const { cancelTimer, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const isAnswered = ({ answer }: State) => answer !== null && answer._tag !== "InProgress"
  /**
   * Unless out of attempts, increment `attempts`, and send `KeyedRequest`, always with the same key. If more are left,
   * set `retry` to `min × 2^(attempts − 1)` ticks of `backOff`, at most `max`.
   */
  const sendRequest = (state: State) => {
    if (state.attempts >= maxAttempts) return next(state)
    const attempt = state.attempts + 1
    return next(
      { ...state, attempts: attempt },
      send(service, { _tag: "KeyedRequest", key, request }),
      attempt < maxAttempts ? setTimer("retry", wait(attempt)) : [],
    )
  }
  /** Store a response for its key, unless it has a final one. Any but `InProgress` is final, and cancels `retry`. */
  const onResponse = (state: State, answer: KeyedAnswer) => {
    if (isAnswered(state) || answer.key !== key) return ignore
    const updated = { ...state, answer }
    return next(updated, isAnswered(updated) ? cancelTimer("retry") : [])
  }
  const handlers = process({
    initial: { attempts: 0, answer: null },
    start: sendRequest,
    receive: { Completed: onResponse, InProgress: onResponse, KeyReused: onResponse },
    timers: { retry: sendRequest },
    exhausted: (state) => !isAnswered(state) && state.attempts >= maxAttempts,
    observed: ["answer"],
  })
  return withSettings(withSubjects(handlers, () => key), resolveSettings("keyedClient"))
}

/**
 * Monotonic clocks that may drift.
 *
 * @category Idempotency keys
 */
export type KeyClock = Pick<Clock, "horizon" | "late" | "rate">

/**
 * The minimum lifetime of a key that outlasts every retry: the time from the first attempt to the last, plus the
 * variation in message delay, plus one tick. Returns `Infinity` if the attempts or the delay are unbounded. Every
 * rounding is upwards, so the result is also safe in continuous time.
 *
 * This assumes that the client does not crash: a restarted client retries however late it is. If requests are queued
 * while the service is down, add the longest outage to the maximum delay.
 *
 * @param attempts - the client's retry policy.
 * @param delay - the bounds on message delay.
 *
 * @example
 * ```ts
 * import { minKeyLifetime } from "touchstone/service"
 *
 * // It sends attempts after 0, 10 and 30 seconds, and a message may take 5.
 * minKeyLifetime({ attempts: 3, backOff: { min: 10, max: 60 } }, {}, { min: 0, max: 5 }) // => 36
 * minKeyLifetime({}, {}, { min: 0, max: 5 }) // => Infinity
 * ```
 *
 * @category Idempotency keys
 */
export const minKeyLifetime = (attempts: Attempts, clock: KeyClock, delay: Ticks | undefined): number => {
  const { late, rate } = clockOf(clock)
  const maxAttempts = maxAttemptsOf(attempts)
  if (!Number.isFinite(maxAttempts) || delay === undefined) return Infinity
  const wait = waitOf(attempts)
  const waits = range(1, maxAttempts - 1).map((attempt) => Math.ceil((wait(attempt) + late) / rate.min))
  return rate.max * (waits.reduce((sum, ticks) => sum + ticks, 0) + delay.max - delay.min) + 1
}

/**
 * A key can expire while its client is still retrying.
 *
 * @category Errors
 */
export class KeyLifeTooShort extends Data.TaggedError("KeyLifeTooShort")<{
  readonly life: number
  /** The minimum safe lifetime, or `Infinity` if there is none. */
  readonly least: number
}> {
  override get message(): string {
    const remedy = this.least === Infinity
      ? "bound the attempts of the client and the delay of the network"
      : `give a life of ${this.least} or more`
    return `a key that lives for ${this.life} ticks can expire before the last retry, which would take effect ` +
      `again; ${remedy}, or set allowEarlyExpiry to accept that`
  }
}

/** The processes of `idempotencyKey`. Its proof uses the same function, with an unknown number of names. */
export const idempotencyKeyProcesses = <N extends string>(
  clients: ReadonlyArray<N>,
  requestOf: (client: N, index: number) => { readonly key: string; readonly request: Schema.Json },
  attempts: Attempts,
  service: Parameters<typeof keyedService>[0],
) =>
  [
    named("service", keyedService(service)),
    ...clients.map((name, index) =>
      named(name, keyedClient({ service: "service", ...requestOf(name, index), ...attempts }))
    ),
  ] as const

/**
 * A system of a `service` with idempotency keys, and clients `c1`, `c2`, … with one request each.
 *
 * @throws {@link KeyLifeTooShort}; InvalidBudget; InvalidDefinition when a time is not a positive integer.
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
 *
 * @category Idempotency keys
 */
export const idempotencyKey = <N extends AnyNetwork>(
  definition:
    & Attempts
    & {
      /** The object that the requests change. */
      readonly object: SequentialObject<any, any, any>
      /** For each client, its request and key. */
      readonly requests: ReadonlyArray<{ readonly key: string; readonly request: Schema.Json }>
      /** The ticks for which a key is stored after its request completes. By default, it never expires. */
      readonly life?: number
      /** Permits a `life` that is too short. */
      readonly allowEarlyExpiry?: boolean
      /** @deprecated Use `allowEarlyExpiry`. */
      readonly mayBeForgotten?: boolean
      /** The scope in which a key is unique. Defaults to `"client"`. */
      readonly keyScope?: KeyScope
      /** The network between the processes. */
      readonly network: N
      /** The processes' clocks. */
      readonly clock?: KeyClock
      /** The faults that may happen. Defaults to none. */
      readonly faults?: Faults
    },
) => {
  const {
    clock,
    faults = {},
    keyScope = "client",
    life,
    allowEarlyExpiry = false,
    network,
    object,
    requests,
    ...attempts
  } = knownOptions(
    "idempotencyKey",
    withCurrentNames("idempotencyKey", definition, { mayBeForgotten: "allowEarlyExpiry" }),
    ["attempts", "backOff", "object", "requests", "life", "allowEarlyExpiry", "keyScope", "network", "clock", "faults"],
  )
  if (life !== undefined && !allowEarlyExpiry) {
    const least = minKeyLifetime(attempts, clock ?? {}, network.delay)
    if (life < least) throw new KeyLifeTooShort({ life, least })
  }
  const clients = names("c", requests.length)
  return system({
    options: definition,
    name: "idempotency key",
    processes: idempotencyKeyProcesses(clients, (_, index) => requests[index], attempts, {
      object,
      keyScope,
      ...life !== undefined && { life },
    }),
    network,
    ...clock !== undefined && { clock },
    faults,
    symmetric: [...groupBy(clients, (_, index) => encode(requests[index])).values()],
  })
}
