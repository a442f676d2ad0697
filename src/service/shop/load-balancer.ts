/**
 * A load balancer that routes each request to one of several servers, which respond directly to the client. It can also
 * recover requests that a failed server has abandoned.
 *
 * @module
 */
import { Schema } from "effect"
import { backends, type Balancer } from "../../balance/balancer.ts"
import { countsRequests } from "../../balance/release.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { encode } from "../../model/values/encoding.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { andThen, type AnyProcess } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { KeyedMessage } from "../idempotency-key.ts"

/**
 * The messages between a balancer and its servers. `Routed` is a forwarded request with its original client.
 *
 * @category Shop
 */
export const RoutedMessage = Schema.TaggedUnion({
  /** A client's request, forwarded by the balancer. */
  Routed: { client: Schema.String, key: Schema.String, request: Schema.Json },
  /** A server tells the balancer that it has finished a request. */
  Finished: { client: Schema.String, key: Schema.String },
  /** A server tells the balancer that it has restarted, and has forgotten any request in progress. */
  Restarted: {},
})

/**
 * The recovery of requests that a server has abandoned.
 *
 * @category Shop
 */
export interface OrderRecovery {
  /** How often the balancer sends an unfinished request to the next server. 0 turns recovery off. */
  readonly recoveries?: Budget
  /** The interval between recovery rounds, in ticks. Defaults to 10. A round that comes too early only repeats work. */
  readonly recoverAfter?: number
  /**
   * Whether a bounded number of `recoveries` starts again whenever the balancer or a server restarts. Otherwise the
   * balancer forgets a request after its last recovery, which a crash can undo. In a `shop`, it is on unless
   * `recoveries` is given, or there is only one service and no fault restarts a process.
   */
  readonly renewsRecoveries?: boolean
}

/** A request that no server has reported as finished, and the server that received it last. */
const Unfinished = Schema.Struct({
  client: Schema.String,
  key: Schema.String,
  request: Schema.Json,
  server: Schema.String,
  recoveries: Schema.Int,
})
type Unfinished = typeof Unfinished.Type

/** A request that the balancing algorithm counts as load on a server. */
const Active = Schema.Struct({ client: Schema.String, key: Schema.String, server: Schema.String })

const active = Schema.optionalKey(Schema.Array(Active))
const unfinished = Schema.optionalKey(Schema.Array(Unfinished))

/**
 * A load balancer process. With recovery, it persists each request until a server reports it as `Finished`, and
 * periodically sends it to the next server. Requests must then be idempotent across servers.
 *
 * @param servers - the servers to route to.
 * @param balancer - a deterministic algorithm, such as `roundRobin` or `rendezvous`.
 * @param recovery - off by default.
 * @throws InvalidBudget; InvalidDefinition when `recoverAfter` is not a positive integer.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { roundRobin } from "touchstone/balance"
 * import { loadBalancer } from "touchstone/service"
 *
 * const balancer = loadBalancer(["o1", "o2"], roundRobin)
 * const request = { _tag: "Message", message: { _tag: "KeyedRequest", key: "k", request: "a book" } } as const
 * const first = react("balancer", balancer, balancer.start.state, request, { now: 0, from: "c1" })
 * first._tag === "Next" && first.commands
 * // => [{ _tag: "Send", to: "o1", message: { _tag: "Routed", client: "c1", key: "k", request: "a book" } }]
 * ```
 *
 * @category Shop
 */
export const loadBalancer = (
  servers: ReadonlyArray<string>,
  balancer: Balancer<any, null>,
  recovery: OrderRecovery & {
    /**
     * Whether an algorithm that counts active requests, such as bounded-load hashing, releases each one on
     * `Finished`. That is the default with recovery. Without recovery, set it if the servers send `Finished`.
     */
    readonly releasesFinished?: boolean
  } = {},
) => {
  const { recoverAfter = 10, recoveries = 0, releasesFinished = recoveries !== 0, renewsRecoveries = false } =
    knownOptions("loadBalancer", recovery, ["recoveries", "recoverAfter", "renewsRecoveries", "releasesFinished"])
  const maxRecoveries = atMost("recoveries", recoveries)
  wholeNumber("recoverAfter", recoverAfter, 1)
  const renews = renewsRecoveries && maxRecoveries < Infinity
  const persists = maxRecoveries > 0 || renews
  const releases = releasesFinished && countsRequests(balancer)
  // Without recovery the balancer has nothing to persist, so it may restart with an empty disk.
  const router = machine({
    durable: (!persists ? {} : {
      /** With recovery, the requests that no server has reported as finished. */
      unfinished,
    }) as { readonly unfinished: typeof unfinished },
    volatile: {
      /** The state of the balancing algorithm. */
      balancing: balancer.state as Schema.Top,
      ...(releases && {
        /** The requests that the algorithm counts, once for each time that it has routed them. */
        active,
      }) as { readonly active: typeof active },
    },
    messages: Schema.Union([KeyedMessage, RoutedMessage]),
    timers: maxRecoveries === 0 ? [] : ["recover"],
  })
  const { cancelTimer, next, process, send, setTimer } = router
  type State = MachineState<typeof router>
  const candidates = backends(Object.fromEntries(servers.map((name) => [name, 1])))

  const route = (server: string, { client, key, request }: Omit<Unfinished, "server" | "recoveries">) =>
    send(server, { _tag: "Routed", client, key, request })

  const hasRecoveriesLeft = ({ recoveries }: Unfinished): boolean => recoveries < maxRecoveries

  const startRounds = () => maxRecoveries === 0 ? [] : setTimer("recover", recoverAfter)
  const stopRounds = () => maxRecoveries === 0 ? [] : cancelTimer("recover")

  const watch = (state: State) => next(state, state.unfinished?.some(hasRecoveriesLeft) ? startRounds() : stopRounds())

  /** Sends each unfinished request that has recoveries left to the next server, whatever the algorithm would choose. */
  const recover = (state: State) => {
    const { unfinished: before = [] } = state
    const moved = before.filter(hasRecoveriesLeft).map((open) => ({
      ...open,
      server: servers[(servers.indexOf(open.server) + 1) % servers.length],
      recoveries: maxRecoveries === Infinity ? 0 : open.recoveries + 1,
    }))
    const unfinished = renews
      ? [...before.filter((open) => !hasRecoveriesLeft(open)), ...moved]
      : moved.filter(hasRecoveriesLeft)
    return andThen<State>(next({ ...state, unfinished }, moved.map((open) => route(open.server, open))), watch)
  }

  /** Send each unfinished request to its server again, restore its recoveries, and set `recover`. */
  const renew = (state: State) => {
    const unfinished = (state.unfinished ?? []).map((open) => ({ ...open, recoveries: 0 }))
    return andThen<State>(next({ ...state, unfinished }, unfinished.map((open) => route(open.server, open))), watch)
  }

  const release = (state: State, isFinished: (request: typeof Active.Type) => boolean): State => {
    const { active, balancing } = state
    return active === undefined ? state : {
      ...state,
      active: active.filter((request) => !isFinished(request)),
      balancing: active.filter(isFinished).reduce((before, { server }) => balancer.release(before, server), balancing),
    }
  }

  const handlers = process({
    initial: {
      balancing: balancer.start(candidates),
      ...persists && { unfinished: [] },
      ...releases && { active: [] },
    },
    receive: {
      /**
       * Send `Routed` to the server that the algorithm chooses. With recovery, add a new request to `unfinished`, and
       * set `recover` unless it is set.
       */
      KeyedRequest: (state, { key, request }, { from: client }) => {
        const { backend: server, state: balancing } = balancer.choose(state.balancing, { key, candidates }, null)
        if (server === null) return next({ ...state, balancing })
        const routed = route(server, { client, key, request })
        const { active = [], unfinished = [] } = state
        const counted = { ...state, balancing, ...releases && { active: [...active, { client, key, server }] } }
        if (!persists || unfinished.some((open) => open.client === client && open.key === key)) {
          return next(counted, routed)
        }
        return next(
          { ...counted, unfinished: [...unfinished, { client, key, request, server, recoveries: 0 }] },
          routed,
          // A steady stream of new requests must not postpone the recovery of an old one.
          unfinished.some(hasRecoveriesLeft) ? [] : startRounds(),
        )
      },
      ...(persists || releasesFinished) && {
        /** Release the request in the algorithm, and remove it from `unfinished`. After the last one, cancel `recover`. */
        Finished: (state, { client, key }) => {
          const isFinished = (request: typeof Active.Type): boolean => request.client === client && request.key === key
          const released = release(state, isFinished)
          if (!persists) return next(released)
          const unfinished = (state.unfinished ?? []).filter((open) => !isFinished(open))
          return next({ ...released, unfinished }, unfinished.some(hasRecoveriesLeft) ? [] : stopRounds())
        },
      },
      ...renews && { Restarted: renew },
    },
    ...persists && {
      /** Set `recover` if any request is `unfinished`. If recoveries are renewed, first act as on `Restarted`. */
      restart: (state: State) => renews ? renew(state) : watch(state),
    },
    timers: (maxRecoveries === 0 ? {} : { recover }) as { readonly recover: typeof recover },
  })
  // A rule is off only where that matters: for a bounded number of recoveries, or an algorithm that counts requests.
  const isBounded = 0 < maxRecoveries && maxRecoveries < Infinity
  const settings = resolveSettings("loadBalancer", {
    ...isBounded && !renews && { renewsRecoveries },
    ...countsRequests(balancer) && !releases && { releasesFinished },
  })
  return withSettings(
    // Unbounded recovery routes each unfinished request again, so an absent server needs none of the earlier ones.
    withSubjects(handlers, maxRecoveries === Infinity ? byTag : encode),
    settings,
    (earlier): AnyProcess => loadBalancer(servers, balancer, { ...recovery, ...earlier }),
  )
}
