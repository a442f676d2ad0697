/**
 * The client of Redlock.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { andThen, type AnyProcess, ignore } from "../../system/process/process.ts"
import { anyOf, withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { minLease } from "../lease.ts"
import { LockPhase } from "../phase.ts"
import { RedlockMessage } from "./message.ts"

/**
 * A client of Redlock. Its inputs are `acquire` and `release`. It contacts the nodes sequentially, and moves on when
 * one rejects it or times out. With a quorum it checks its clock, and holds the lock if its term, counted from the
 * first request, has not ended. If a quorum becomes impossible or the term ends, it releases the key on every node that
 * it contacted, including those that did not respond.
 *
 * @param quorum - the number of nodes that it needs.
 * @param term - the *validity time*: how long it relies on the lock, in ticks of its own clock.
 * @param requests - the maximum number of lock requests. Default: unbounded.
 * @param timeout - how long it waits for each node, in ticks of its own clock. The sum over all nodes should be less
 *   than the term. Default: a node's share of half the term, rounded down. With 0 it waits for less than a tick: on the
 *   runtime, for that share, but at most half a tick.
 * @throws InvalidDefinition when a time is not an integer or the term is less than 1, and InvalidBudget when `requests`
 *   is not a valid budget.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { redlockClient } from "touchstone/lock"
 *
 * const client = redlockClient(["n1", "n2", "n3"], 2, 1)
 * const waiting = { requests: 1, phase: "waiting", asked: 3, granted: 1 } as const
 * const ok = { _tag: "Message", message: { _tag: "Ok", request: 1 } } as const
 * const inTime = react("c1", client, waiting, ok, { now: 0, from: "n3" })
 * inTime._tag === "Next" && inTime.state.phase // => "holding"
 * const tooLate = react("c1", client, waiting, ok, { now: 0, from: "n3", isDue: () => true })
 * tooLate._tag === "Next" && tooLate.state.phase // => "idle"
 * ```
 */
export const redlockClient = (
  nodes: ReadonlyArray<string>,
  quorum: number,
  term: number,
  requests: Budget = "unbounded",
  timeout?: number,
  /** @internal */
  earlierRules: { readonly derivesTimeout?: boolean } = {},
) => {
  wholeNumber("quorum", quorum)
  wholeNumber("the term of a lease", term, 1)
  const share = term / (2 * Math.max(1, nodes.length))
  const settings = resolveSettings("redlockClient", earlierRules)
  const wait = timeout ?? (settings.rules.derivesTimeout ? Math.floor(share) : 0)
  wholeNumber("the timeout of a node", wait, 0)
  const maxRequests = atMost("requests", requests)
  const client = machine({
    durable: {
      /** The number of its lock requests so far. */
      requests: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** The number of nodes that it has contacted. */
      asked: Schema.Int,
      /** The number of nodes that granted the key. */
      granted: Schema.Int,
    },
    messages: RedlockMessage,
    timers: ["end", "next"],
  })
  const { broadcast, cancelTimer, due, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const idle = (state: State): State => ({ ...state, phase: "idle", asked: 0, granted: 0 })
  const releaseKeys = (state: State) =>
    next(
      idle(state),
      cancelTimer("end"),
      cancelTimer("next"),
      broadcast(nodes.slice(0, state.asked), { _tag: "Del", request: state.requests }),
    )
  const tryNextNode = (state: State) =>
    next(
      { ...state, asked: state.asked + 1 },
      send(nodes[state.asked], { _tag: "Set", request: state.requests }),
      setTimer("next", wait),
    )
  /** The last node rejected the request or timed out. Tries the next one if a quorum is still possible. */
  const skipNode = (state: State) =>
    nodes.length - (state.asked - state.granted) < quorum ? releaseKeys(state) : tryNextNode(state)
  /** Whether a response belongs to the current request, and comes from the node contacted last. */
  const isAwaited = (state: State, request: number, from: string) =>
    state.phase === "waiting" && request === state.requests && from === nodes[state.asked - 1]
  const rules = process({
    initial: { requests: 0, phase: "idle", asked: 0, granted: 0 },
    inputs: {
      /** If idle, increment `requests`, and set `end` to `term` ticks. Send `Set` to the first node, and set `next`. */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.requests >= maxRequests) return ignore
        const asking = tryNextNode({ ...state, requests: state.requests + 1, phase: "waiting" })
        return andThen(asking, (after) => next(after, setTimer("end", term)))
      }),
      /** If holding, send `Del` to every node that it contacted, cancel the timers, and become idle. */
      release: due(input((state) => state.phase === "holding" ? releaseKeys(state) : ignore)),
    },
    receive: {
      /**
       * If this is the awaited response, increment `granted`. Below the quorum, try the next node. At the quorum, hold
       * the lock, unless the term has already ended: then release the keys.
       */
      Ok: (state, { request }, { from, isDue }) => {
        if (!isAwaited(state, request, from)) return ignore
        const after = { ...state, granted: state.granted + 1 }
        if (after.granted < quorum) return tryNextNode(after)
        // After a pause, the response can arrive before an overdue timer fires.
        return isDue?.("end") ? releaseKeys(after) : next({ ...after, phase: "holding" }, cancelTimer("next"))
      },
      /** If this is the awaited response, try the next node, or release the keys if no quorum is possible any more. */
      Nil: (state, { request }, { from }) => isAwaited(state, request, from) ? skipNode(state) : ignore,
    },
    // The keys of a client that has held the lock expire automatically.
    timers: {
      /** Become idle. If it was still waiting, release the keys. */
      end: (state) => state.phase === "waiting" ? releaseKeys(state) : next(idle(state)),
      /** Treat the silent node as if it had responded `Nil`. */
      next: skipNode,
    },
    observed: ["phase"],
  })
  // The key of a superseded `Del` expires.
  const timed: typeof rules = {
    ...withSafetyParameters(withSubjects(rules, byTag), () => ({ quorums: anyOf(quorum, nodes) })),
    leases: { terms: [{ grantors: nodes, minLease: (clock) => minLease(term, clock) }] },
    minTicks: { next: Math.min(share, 0.5) },
    hasQuorumWithout: ({ size }) => nodes.length - size >= quorum,
  }
  // The rule changes only a default of a tick or more.
  if (timeout !== undefined || share < 1) return timed
  return withSettings(
    timed,
    settings,
    (earlier): AnyProcess => redlockClient(nodes, quorum, term, requests, timeout, earlier),
  )
}
