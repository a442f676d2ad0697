/**
 * # Permissions of a request set
 *
 * The properties of `src/lock/maekawa.ts` in addition to {@link mutualExclusion}: the lock holder has the permission of
 * its whole request set. Follows Maekawa, *A √N algorithm for mutual exclusion in decentralized systems* (1985).
 *
 * @module
 */
import { implies, type Network, type Properties, type Reachable } from "../../src/index.ts"
import type { maekawa } from "../../src/lock/index.ts"

type Maekawa = ReturnType<typeof maekawa<Network<"fifo">>>

/**
 * The properties of the permissions that members of request sets grant.
 *
 * | property | formula |
 * |---|---|
 * | `leaveOfAll` | `∀ p : phase[p] = holding ⇒ ∀ m ∈ requestSet[p] : lockedFor[m] = p` |
 * | `heard` | `∀ p, r ∈ queue[p] ∪ {lockedFor[p]} : number(r) ≤ highest[p]` |
 * | `nextNumber` | `∀ p : phase[p] = idle ∧ phase′[p] = waiting ⇒ highest′[p] = highest[p] + 1` |
 *
 * @param requestSets - the request set of each node, as passed to the system.
 * @category Locks without a server
 */
export const requestSetPermissions = (
  { always, definition, step }: Maekawa,
  requestSets: ReadonlyArray<ReadonlyArray<string>>,
): Properties => {
  const Node = definition.processes.map(({ name }) => name)
  return {
    leaveOfAll: always(
      { p: Node },
      implies(
        (s, { p }) => s.phase[p] === "holding",
        (s, { p }) =>
          Node.every((member) => !requestSets[Node.indexOf(p)]?.includes(member) || s.lockedFor[member]?.from === p),
      ),
    ),
    heard: always({ p: Node }, (s, { p }) => {
      const { highest, lockedFor, queue } = s.state[p]
      return [...queue, ...lockedFor === null ? [] : [lockedFor]].every(({ number }) => number <= highest)
    }),
    nextNumber: step(
      { p: Node },
      implies(
        (before, after, { p }) => before.phase[p] === "idle" && after.phase[p] === "waiting",
        (before, after, { p }) => after.state[p].highest === before.state[p].highest + 1,
      ),
    ),
  }
}

/**
 * A witness that a permission can be returned: in some run, a `Relinquish` is in flight. This never happens between two
 * nodes whose request sets share a single member, and such a system cannot deadlock.
 *
 * @category Locks without a server
 */
export const mayRelinquish = ({ definition, reachable }: Maekawa): Reachable => {
  const Node = definition.processes.map(({ name }) => name)
  return reachable(
    { p: Node, q: Node },
    (s, { p, q }) => s.channels[`${p} → ${q}`].some(({ _tag }) => _tag === "Relinquish"),
  )
}
