/**
 * # Round robin
 *
 * Sends requests to each backend in turn. It is the oldest load balancing algorithm, and the default of most proxies.
 * The name comes from time-sharing (Kleinrock, *Analysis of a time-shared processor*, 1964).
 * `docs/protocols/round-robin.md` draws its runs, and explains why it works.
 *
 * **Guarantees.** In every window of consecutive requests, the counts of two backends that are candidates throughout
 * differ by at most 1. A membership change does not restart the rotation: the backend that was next stays next.
 *
 * | common claim | result | shown by |
 * |---|---|---|
 * | each backend gets its turn | confirmed: the counts of two stable backends differ by at most 1 in every window | `stable`, `sick`, `dying`; otherwise `sabotage-first-healthy` |
 * | changing the list is harmless | only if the position of the next backend is adjusted | `changing`; otherwise `restarts`, `sabotage-leaves-gap` |
 * | each backend receives requests infinitely often | confirmed when others become unhealthy or die. A rejoining backend is appended, which puts it just before the first, so two that rejoin repeatedly can starve a third | `sick`, `dying`; `others-rejoin` |
 *
 * **Assumes** that requests cost about the same, and that backends are equally fast.
 *
 * **Does not guarantee** anything about load: a slow backend receives as many requests as a fast one, and they queue up
 * there. Separate balancers do not coordinate, and the bound does not apply to a backend that is a candidate for only a
 * part of the window.
 *
 * **Costs** one index as state, and a step per skipped backend. Non-zero weights are ignored.
 *
 * @module
 */
import { Schema } from "effect"
import type { RoutedRequest } from "./balancer.ts"
import { balancer } from "./built-in.ts"

/**
 * The members in order, and the index of the next one.
 *
 * @category Round robin
 */
export const RoundRobinState = Schema.Struct({
  /** The backends, in the order of the rotation. */
  members: Schema.Array(Schema.String),
  /** The index of the member whose turn it is. */
  next: Schema.Int,
})

type State = typeof RoundRobinState.Type

const isCandidate = ({ candidates }: RoutedRequest, member: string): boolean =>
  candidates.some(({ name }) => name === member)

/**
 * The round-robin balancer, which selects the candidates in turn.
 *
 * @category Round robin
 * @example
 * ```ts
 * import { backends, roundRobin } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 1, b: 1 }) }
 * const first = roundRobin.choose(roundRobin.start(request.candidates), request, null)
 * first.backend // => "a"
 * const second = roundRobin.choose(first.state, request, null)
 * second.backend // => "b"
 * roundRobin.choose(second.state, request, null).backend // => "a"
 * ```
 */
export const roundRobin = balancer<State>({
  name: "round robin",
  ignoresWeights: true,
  state: RoundRobinState,
  /** Start at the first member. */
  start: (members) => ({ members, next: 0 }),
  /**
   * Remove the backend. If it came before `next`, decrement `next`, so that no backend loses its turn. If `next` is now
   * past the end, set it to 0.
   */
  leave: ({ members, next }, backend) => {
    const index = members.indexOf(backend)
    const left = members.toSpliced(index, 1)
    const moved = index < next ? next - 1 : next
    return { members: left, next: moved === left.length ? 0 : moved }
  },
  /**
   * Take the first member at or after `next` that is a candidate, wrapping around. Set `next` to the following index,
   * or to 0 after the last member.
   */
  choose: ({ members, next }, request) => {
    const ahead = members.findIndex((member, index) => index >= next && isCandidate(request, member))
    const turn = ahead === -1 ? members.findIndex((member) => isCandidate(request, member)) : ahead
    return { state: { members, next: (turn + 1) % members.length }, backend: members[turn] }
  },
})
