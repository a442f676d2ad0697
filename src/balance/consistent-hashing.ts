/**
 * # Consistent hashing with bounded loads
 *
 * Consistent hashing places keys and backends on a hash ring, and serves a key from the first backend clockwise from it
 * (Karger et al., *Consistent hashing and random trees*, STOC 1997). With a load bound, a full backend is skipped,
 * following Mirrokni, Thorup and Zadimoghaddam, *Consistent hashing with bounded loads* (2016; SODA 2018).
 *
 * Each backend has several points (virtual nodes) on the ring, so that its successor varies. With `m` active requests
 * including the new one, `n` candidates and a factor `c`, a candidate is full when it has ⌈`c`·`m`/`n`⌉ requests.
 *
 * **Guarantees.** After receiving a request, a backend has at most ⌈`c`·`m`/`n`⌉ of them. Without a bound, removing a
 * candidate moves only its keys, and adding one moves keys only to it. With a bound, keys also move when their backend
 * is full, and a smaller `c` moves more of them.
 *
 * | the papers | result | shown by |
 * |---|---|---|
 * | a key belongs to the first backend clockwise, and only the keys of an added or removed backend move | confirmed, without a bound | `unbounded-3`; otherwise `sabotage-remainder`; with a bound, `full-moves` |
 * | no backend exceeds its bound | none is *assigned* a request beyond it | `bounded-3`, `tight-3`; otherwise `no-bound`; `above-after-release` |
 * |  | a backend that owns keys receives requests infinitely often, if all keys are requested | `all-keys-asked`; otherwise `one-key-asked` |
 *
 * **Assumes** a hash function that behaves like a random one, and that the caller reports every completion.
 *
 * **Does not guarantee** that a backend is *never* above the bound. When requests complete, `m` falls while other
 * backends keep their load. In the paper the bound always holds, because items are moved when it falls; an active
 * request cannot be moved.
 *
 * **Costs** one counter per backend and a sorted list of points. Each request searches the list and walks on from
 * there.
 *
 * **Differences from the paper.** The hash function is ours, and the multiple points per backend come from Karger et
 * al. Non-zero weights are ignored.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import type { Balancer } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { Connections, countJoin, countLeave, countRelease, countRequest, idle } from "./connections.ts"
import { hashOf } from "./hash.ts"

/** A virtual node: a position on the ring, and the backend that owns it. */
const Point = Schema.Struct({ at: Schema.Int, backend: Schema.String })

/**
 * The members, their active requests, and the ring: the points of all members, clockwise.
 *
 * @category Hashing
 */
export const ConsistentHashingState = Schema.Struct({
  /** The backends. */
  members: Schema.Array(Schema.String),
  /** The active requests of each backend. */
  connections: Connections,
  /** The ring: the points of all members, clockwise. */
  circle: Schema.Array(Point),
})

type State = typeof ConsistentHashingState.Type

/**
 * The maximum requests per candidate: ⌈`percent`/100 · `requests`/`candidates`⌉.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { capacity } from "touchstone/balance"
 *
 * capacity(125, 10, 4) // => 4
 * ```
 */
export const capacity = (percent: number, requests: number, candidates: number): number =>
  Math.ceil((percent * requests) / (100 * candidates))

/**
 * Consistent hashing.
 *
 * @throws InvalidDefinition when an option is out of range or not an integer.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { backends, consistentHashing } from "touchstone/balance"
 *
 * const bounded = consistentHashing({ percent: 125 })
 * const request = { key: "k1", candidates: backends({ a: 1, b: 1 }) }
 * const first = bounded.choose(bounded.start(request.candidates), request, null)
 * first.backend // => "a"
 * const second = bounded.choose(first.state, request, null)
 * second.backend // => "a"
 * bounded.choose(second.state, request, null).backend // => "b"
 * ```
 */
export const consistentHashing = (
  options: {
    /** The load bound `c`, as an integer percentage of at least 100. By default, there is no bound. */
    readonly percent?: number
    /** The number of points of each backend on the ring. Defaults to 100. */
    readonly points?: number
  } = {},
): Balancer<State, null> => {
  const { percent, points = 100 } = knownOptions("consistentHashing", options, ["percent", "points"])
  wholeNumber("points", points, 1)
  if (percent !== undefined) wholeNumber("percent", percent, 100)
  // Points at the same position are ordered by name, regardless of the order of joining.
  const ringOf = (members: ReadonlyArray<string>): State["circle"] =>
    members.toSorted().flatMap((backend) =>
      Array.from({ length: points }, (_, index) => ({ at: hashOf(`${backend} ${index}`), backend }))
    ).toSorted((one, other) => one.at - other.at)
  return balancer<State>({
    name: percent === undefined ? "consistent hashing" : "consistent hashing with bounded loads",
    ignoresWeights: true,
    state: ConsistentHashingState,
    /** Hash each member to `points` positions on the ring. */
    start: (members) => ({ ...idle(members), circle: ringOf(members) }),
    /** Add the backend and its points. */
    join: (state, backend) => ({ ...countJoin(state, backend), circle: ringOf([...state.members, backend]) }),
    /** Remove the backend and its points. Its active requests stay counted until they end. */
    leave: (state, backend) => ({
      ...countLeave(state, backend),
      circle: state.circle.filter((point) => point.backend !== backend),
    }),
    /** Decrement the backend's `connections`. */
    release: (state, backend) => ({ ...countRelease(state, backend), circle: state.circle }),
    /**
     * Go clockwise from the key's hash to the first point of a candidate, and count the request there. With bounded
     * loads, skip candidates that have reached `percent` % of the average load, rounded up and including this request.
     */
    choose: (state, { candidates, key }) => {
      const { circle, connections } = state
      const load = (backend: string): number => connections[backend]
      const requests = candidates.reduce((sum, { name }) => sum + load(name), 1)
      const maxLoad = percent === undefined ? Infinity : capacity(percent, requests, candidates.length)
      const hasRoom = new Set(candidates.map(({ name }) => name).filter((name) => load(name) < maxLoad))
      const firstFrom = (position: number) => circle.find(({ at, backend }) => at >= position && hasRoom.has(backend))
      // Wrap around after the last point of the ring.
      const { backend } = (firstFrom(hashOf(key)) ?? firstFrom(0)) as typeof Point.Type
      return { state: { ...countRequest(state, backend), circle }, backend }
    },
  })
}
