/**
 * A load balancer that routes each request to one of several servers, which respond directly to the client. It can also
 * recover requests that a failed server has abandoned.
 *
 * @module
 */
import { Schema } from "effect"
import { backends, type Balancer } from "../../balance/balancer.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeTicks } from "../../system/environment/ticks.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { andThen } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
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
  recovery: OrderRecovery = {},
) => {
  const { recoverAfter = 10, recoveries = 0 } = knownOptions("loadBalancer", recovery, ["recoveries", "recoverAfter"])
  const maxRecoveries = atMost("recoveries", recoveries)
  wholeTicks("recoverAfter", recoverAfter, 1)
  // Without recovery the balancer has nothing to persist, so it may restart with an empty disk.
  const router = machine({
    durable: (maxRecoveries === 0 ? {} : {
      /** With recovery, the requests that no server has reported as finished. */
      unfinished,
    }) as { readonly unfinished: typeof unfinished },
    volatile: {
      /** The state of the balancing algorithm. */
      balancing: balancer.state as Schema.Schema<any> as Schema.Top,
    },
    messages: Schema.Union([KeyedMessage, RoutedMessage]),
    timers: maxRecoveries === 0 ? [] : ["recover"],
  })
  const { cancelTimer, next, process, send, setTimer } = router
  type State = MachineState<typeof router>
  const candidates = backends(Object.fromEntries(servers.map((name) => [name, 1])))

  const route = (server: string, { client, key, request }: Omit<Unfinished, "server" | "recoveries">) =>
    send(server, { _tag: "Routed", client, key, request })

  const watch = (state: State) =>
    next(state, state.unfinished?.length ? setTimer("recover", recoverAfter) : cancelTimer("recover"))

  /** Sends each unfinished request to the next server, whatever the balancing algorithm would choose. */
  const recover = (state: State) => {
    const moved = (state.unfinished ?? []).map((open) => ({
      ...open,
      server: servers[(servers.indexOf(open.server) + 1) % servers.length]!,
      recoveries: maxRecoveries === Infinity ? 0 : open.recoveries + 1,
    }))
    const unfinished = moved.filter(({ recoveries }) => recoveries < maxRecoveries)
    return andThen<State>(next({ ...state, unfinished }, moved.map((open) => route(open.server, open))), watch)
  }

  return process({
    initial: { balancing: balancer.start(candidates), ...maxRecoveries > 0 && { unfinished: [] } },
    receive: {
      /**
       * Send `Routed` to the server that the algorithm chooses. With recovery, add a new request to `unfinished`, and
       * set `recover` if it is the only one.
       */
      KeyedRequest: (state, { key, request }, { from: client }) => {
        const { backend: server, state: balancing } = balancer.choose(state.balancing, { key, candidates }, null)
        if (server === null) return next({ ...state, balancing })
        const routed = route(server, { client, key, request })
        const { unfinished = [] } = state
        if (maxRecoveries === 0 || unfinished.some((open) => open.client === client && open.key === key)) {
          return next({ ...state, balancing }, routed)
        }
        return next(
          { balancing, unfinished: [...unfinished, { client, key, request, server, recoveries: 0 }] },
          routed,
          // A steady stream of new requests must not postpone the recovery of an old one.
          unfinished.length === 0 ? setTimer("recover", recoverAfter) : [],
        )
      },
      ...maxRecoveries > 0 && {
        /** Remove the request from `unfinished`. After the last one, cancel `recover`. */
        Finished: (state, { client, key }) => {
          const unfinished = (state.unfinished ?? []).filter((open) => open.client !== client || open.key !== key)
          return next({ ...state, unfinished }, unfinished.length === 0 ? cancelTimer("recover") : [])
        },
      },
    },
    ...maxRecoveries > 0 && {
      /** Set `recover` if any request is `unfinished`. */
      restart: watch,
    },
    timers: (maxRecoveries === 0 ? {} : { recover }) as { readonly recover: typeof recover },
  })
}
