/**
 * # HAProxy's round robin
 *
 * Weighted round robin that tracks *when* each backend is due, instead of its credit: a backend with a third of the
 * total weight is due every third request. Each request takes the backend that is due first, however many backends
 * there are. Follows HAProxy (Willy Tarreau, *Fast Weighted Round Robin*, 2007–2009, `src/lb_fwrr.c`), where it is the
 * default, `balance roundrobin`.
 *
 * Time is counted in requests. A *round* has 16 requests per unit of weight. In each round, a backend first waits until
 * no other is due, heaviest first. It is then due every `W/w` requests, for its weight `w` and the total weight `W`,
 * with rounding errors carried over. A backend that would be due after the end of the round waits for the next round.
 *
 * **Guarantees.** While the candidates and their weights are stable, each receives its share of the requests, or for
 * some weights a few percent more or less.
 *
 * | HAProxy's manual | result | shown by |
 * |---|---|---|
 * | each server is used in turns, according to its weight | for most weights, it is as close to its share as with {@link smoothWeightedRoundRobin} | `stable-5-1-1`, `stable-3-2`; otherwise `sabotage-rounded-off`, `sabotage-unweighted` |
 * | the smoothest and fairest of its algorithms | less fair for some weights: with 3, 3 and 2, the last backend gets 31 of 128 requests in every round, instead of 32 | `short-3-3-2` |
 * |  | each backend receives requests infinitely often, even if others leave and rejoin | `others-rejoin-1-1-1`; otherwise `sabotage-stands-still` |
 *
 * **Assumes** that one HAProxy process handles all requests, and that no server has reached its `maxconn`, has a
 * `slowstart`, or is a `backup`. Membership changes are detected at the next request, so at most one server may join or
 * leave between two requests.
 *
 * **Does not guarantee** the shares across a change of candidates. A returning backend is due within one of its turns,
 * and is not compensated for missed turns.
 *
 * **Costs** two numbers per backend. HAProxy orders them in a tree, so it finds the next backend without a scan.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../model/validation/whole-number.ts"
import type { Backend, Balancer, RoutedRequest } from "./balancer.ts"
import { balancer } from "./built-in.ts"

/**
 * The members, their due times, and the position in the round.
 *
 * @category Round robin
 */
export const HaproxyRoundRobinState = Schema.Struct({
  /** The backends. */
  members: Schema.Array(Schema.String),
  /** The number of requests per unit of weight in a round. */
  scale: Schema.Int,
  /** The requests so far in this round. */
  now: Schema.Int,
  /** The number of requests in this round. */
  length: Schema.Int,
  /** The backends that have had no request in this round, heaviest first. */
  waiting: Schema.Array(Schema.String),
  /** The backends that have had one, with their next due time. */
  due: Schema.Array(Schema.Struct({ name: Schema.String, at: Schema.Int })),
  /** The backends that are next due in the following round. */
  over: Schema.Array(Schema.String),
  /** The rounding remainder of each backend's last due time, in fractions of its weight. */
  rest: Schema.Record(Schema.String, Schema.Int),
})

type State = typeof HaproxyRoundRobinState.Type

const totalOf = (candidates: ReadonlyArray<Backend>): number => candidates.reduce((sum, { weight }) => sum + weight, 0)

/**
 * Schedules a backend for time `at`, after those that are due earlier, or at the same time with at least as much weight
 * left. A time beyond this round defers it to the next round.
 */
const dueAt = (state: State, { candidates }: RoutedRequest, { name }: Backend, at: number): State => {
  if (at >= Math.min(state.length, state.scale * totalOf(candidates))) return { ...state, over: [...state.over, name] }
  const left = (of: string): number => (candidates.find(({ name }) => name === of) as Backend).weight - state.rest[of]
  const predecessor = state.due.findLastIndex((other) =>
    other.at < at || (other.at === at && left(other.name) >= left(name))
  )
  return { ...state, due: state.due.toSpliced(predecessor + 1, 0, { name, at }) }
}

/** Removes the backends that are no longer candidates, and schedules each new candidate within one of its turns. */
const withCandidates = (state: State, request: RoutedRequest): State => {
  const stays = (name: string): boolean => request.candidates.some((candidate) => candidate.name === name)
  const left = {
    ...state,
    waiting: state.waiting.filter(stays),
    due: state.due.filter(({ name }) => stays(name)),
    over: state.over.filter(stays),
  }
  const known = new Set([...left.waiting, ...left.due.map(({ name }) => name), ...left.over])
  return request.candidates.filter(({ name }) => !known.has(name)).reduce<State>((state, added) => {
    const turn = (state.scale * totalOf(request.candidates) - state.now) / (state.scale * added.weight)
    return dueAt(state, request, added, state.now + Math.floor(turn))
  }, left)
}

/** Starts the next round if this one has no backend left. */
const withRound = (state: State, { candidates }: RoutedRequest): State =>
  state.waiting.length + state.due.length > 0 ? state : {
    ...state,
    now: 0,
    length: state.scale * totalOf(candidates),
    waiting: candidates.filter(({ name }) => state.over.includes(name))
      .toSorted((one, other) =>
        other.weight - one.weight || state.over.indexOf(one.name) - state.over.indexOf(other.name)
      )
      .map(({ name }) => name),
    over: [],
  }

/**
 * HAProxy's round robin with a custom round length.
 *
 * @param scale - the number of requests per unit of weight in a round.
 *
 * @category Round robin
 * @example
 * ```ts
 * import { backends, haproxyRounds } from "touchstone/balance"
 *
 * const one = haproxyRounds(1)
 * const request = { key: "k", candidates: backends({ a: 2, b: 1 }) }
 * one.choose(one.start(request.candidates), request, null).state.length // => 3
 * ```
 */
export const haproxyRounds = (scale: number): Balancer<State, null> => {
  wholeNumber("scale", scale, 1)
  return balancer<State>({
    name: "HAProxy's round robin",
    state: HaproxyRoundRobinState,
    /** Put all members in `over`, so that the first request starts a round. */
    start: (members) => ({
      members,
      scale,
      now: 0,
      length: 0,
      waiting: [],
      due: [],
      over: members,
      rest: Object.fromEntries(members.map((member) => [member, 0])),
    }),
    /** Add the backend. It is scheduled when it first is a candidate. */
    join: (state, backend) => ({
      ...state,
      members: [...state.members, backend],
      rest: { ...state.rest, [backend]: 0 },
    }),
    /** Remove the backend from the members and the schedule. */
    leave: (state, backend) => {
      const { [backend]: _, ...rest } = state.rest
      const others = (names: ReadonlyArray<string>) => names.filter((name) => name !== backend)
      return {
        ...state,
        members: others(state.members),
        waiting: others(state.waiting),
        due: state.due.filter(({ name }) => name !== backend),
        over: others(state.over),
        rest,
      }
    },
    /**
     * Schedule new candidates, and start a round if no backend is `waiting` or `due`. Take the first `due` backend if
     * its time has come or none is `waiting`, and otherwise the heaviest waiting one. It is due again after the total
     * weight divided by its own, carrying the remainder in `rest`; past the round's end, it moves to `over`.
     */
    choose: (before, request) => {
      const state = withRound(withCandidates(before, request), request)
      const { due: [first, ...due], now, rest, waiting: [heaviest, ...waiting] } = state
      const isDue = first !== undefined && (first.at <= now || heaviest === undefined)
      const turn = isDue
        ? { ...first, rest: rest[first.name] }
        : { name: heaviest, at: now, rest: 0 }
      const backend = request.candidates.find(({ name }) => name === turn.name) as Backend
      const parts = totalOf(request.candidates) + turn.rest
      const next = {
        ...state,
        now: now + 1,
        rest: { ...rest, [backend.name]: parts % backend.weight },
        ...(isDue ? { due } : { waiting }),
      }
      return {
        state: dueAt(next, request, backend, turn.at + Math.floor(parts / backend.weight)),
        backend: backend.name,
      }
    },
  })
}

/**
 * HAProxy's round robin.
 *
 * @category Round robin
 * @example
 * ```ts
 * import { backends, haproxyRoundRobin as inTurn } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 2, b: 1 }) }
 * const first = inTurn.choose(inTurn.start(request.candidates), request, null)
 * first.backend // => "a"
 * const second = inTurn.choose(first.state, request, null)
 * second.backend // => "a"
 * inTurn.choose(second.state, request, null).backend // => "b"
 * ```
 */
export const haproxyRoundRobin: Balancer<State, null> = haproxyRounds(16)
