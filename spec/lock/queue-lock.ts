/**
 * # The queue of a lock
 *
 * The properties of `src/lock/queue-lock.ts` in addition to {@link mutualExclusion}: the lock is held in queue order,
 * and each handover notifies at most one client. Follows Hunt, Konar, Junqueira and Reed, *ZooKeeper: wait-free
 * coordination for internet-scale systems* (2010), section 2.4.
 *
 * @module
 */
import { Schema } from "effect"
import { type GhostStep, implies, type Network, type Properties } from "../../src/index.ts"
import type { queueLock } from "../../src/lock/index.ts"
import { withGhost } from "../with-ghost.ts"
import { lockClientsOf } from "./mutual-exclusion.ts"

type QueueLock = ReturnType<typeof queueLock<Network<"connections">>>
type DepartingQueue = ReturnType<
  typeof withDepartures<QueueLock["definition"]["processes"], Network<"connections">, undefined, {}>
>

/**
 * The properties of the queue.
 *
 * | property | formula |
 * |---|---|
 * | `lowestHolds` | `∀ c : phase[c] = holding ∧ status[c] = up ∧ c ∉ expired ⇒ session(lowest(nodes)) = c` |
 * | `oneNodeEach` | `∀ m, n ∈ nodes : session(m) = session(n) ⇒ m = n` |
 * | `noHerd` | `∀ v, w ∈ watches : number(v) = number(w) ⇒ v = w` |
 * | `certain` | a client holds the lock after its session has expired only while the notification is in flight or its connection is broken |
 * | `suspends` | a client stops holding the lock when it notices that its connection is broken |
 * | `mayWatch` | `watches ≠ ∅` in some run |
 *
 * If two clients believe that they hold the lock because one's session has expired, the other therefore has the higher
 * number.
 *
 * @category Queue lock
 */
export const queueOrder = (system: QueueLock): Properties => {
  const { always, reachable, step } = system
  const Client = lockClientsOf(system) as ReadonlyArray<`c${number}`>
  const areDistinct = (all: ReadonlyArray<unknown>): boolean => new Set(all).size === all.length
  return {
    lowestHolds: always(
      { c: Client },
      implies(
        (s, { c }) => s.phase[c] === "holding" && s.status[c] === "up" && !s.state.ensemble.expired.includes(c),
        (s, { c }) => s.state.ensemble.nodes[0]?.session === c,
      ),
    ),
    oneNodeEach: always((s) => areDistinct(s.state.ensemble.nodes.map(({ session }) => session))),
    noHerd: always((s) => areDistinct(s.state.ensemble.watches.map(({ number }) => number))),
    certain: always(
      { c: Client },
      (s, { c }) =>
        s.phase[c] !== "holding" || s.status[c] !== "up" || !s.state.ensemble.expired.includes(c) ||
        s.broken.some({ _tag: "Channel", from: c, to: "ensemble" }) ||
        s.channels[`ensemble → ${c}`].some(({ _tag }) => _tag === "Expired"),
    ),
    suspends: step({ c: Client }, (before, after, { c }) => {
      const hasNoticed = before.broken.some({ _tag: "Channel", from: c, to: "ensemble" }) &&
        !after.broken.some({ _tag: "Channel", from: c, to: "ensemble" })
      return !hasNoticed || after.status[c] !== "up" || after.phase[c] !== "holding"
    }),
    mayWatch: reachable((s) => s.state.ensemble.watches.length > 0),
  }
}

/** Whether a client has left the queue, or has crashed and restarted, since its latest request. */
const hasLeftAfter = (hasLeft: boolean, { event }: GhostStep<unknown>): boolean =>
  event._tag === "Input" ? event.input === "leave" : hasLeft || event._tag === "Restart"

/**
 * Adds the ghost variable that {@link queueDepartures} needs: whether each client has given up its latest request.
 *
 * @category Queue lock
 */
export const withDepartures = withGhost("hasLeft", lockClientsOf, {
  schema: Schema.Boolean,
  initial: false,
  next: hasLeftAfter,
})

/**
 * The properties of a queue whose waiting clients give up or crash. Nothing obliges a client to give up, so
 * `nobodyStarves` is also violated by one that could only escape that way.
 *
 * | property | meaning |
 * |---|---|
 * | `leaverNeverHolds` | a client that has left the queue does not hold the lock, until it requests it again |
 * | `watchesPredecessor` | each watch is on the node just before the watcher's own |
 * | `nobodyStarves` | a waiting client eventually holds the lock, unless it leaves or fails first |
 *
 * @category Queue lock
 */
export const queueDepartures = (system: DepartingQueue): Properties => {
  const { always, leadsTo } = system
  const Client = lockClientsOf(system) as ReadonlyArray<`c${number}`>
  return {
    leaverNeverHolds: always(
      { c: Client },
      implies((s, { c }) => s.hasLeft[c], (s, { c }) => s.phase[c] !== "holding"),
    ),
    watchesPredecessor: always((s) => {
      const { nodes, watches } = s.state.ensemble
      return watches.every(({ number, watcher }) =>
        nodes.some((node, index) => node.number === number && nodes[index + 1]?.session === watcher)
      )
    }),
    nobodyStarves: leadsTo(
      { c: Client },
      (s, { c }) => s.phase[c] === "waiting",
      (s, { c }) => s.phase[c] === "holding" || s.hasLeft[c] || s.status[c] !== "up",
    ),
  }
}
