/**
 * The client of the lease with a fencing token.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { withLeases } from "../../system/process/leases.ts"
import { ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { minLease } from "../lease.ts"
import { LockPhase } from "../phase.ts"
import { FencedLeaseMessage } from "./message.ts"

/**
 * A client of the lease with a fencing token. On the input `acquire` it requests the lock. It then reads the resource,
 * writes the value plus one, and releases the lock, sending its token with each request. It gives up when its term
 * ends, or when the resource rejects its token as stale.
 *
 * @param term - how long it relies on the lease, in ticks of its own clock, from sending the request.
 * @param requests - the maximum number of lock requests. Default: unbounded.
 * @throws InvalidDefinition when the term is not a positive integer, and InvalidBudget when `requests` is not a valid
 *   budget.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { fencedLeaseClient } from "touchstone/lock"
 *
 * const client = fencedLeaseClient({ server: "server", resource: "resource" }, 2)
 * const granted = { _tag: "Message", message: { _tag: "Granted", request: 1, token: 34 } } as const
 * const waiting = { requests: 1, phase: "waiting", token: 0 } as const
 * const reaction = react("c1", client, waiting, granted, { now: 0, from: "server" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "resource", message: { _tag: "Read", token: 34 } }]
 * ```
 */
export const fencedLeaseClient = (
  names: {
    /** The name of the lock server. */
    readonly server: string
    /** The name of the protected resource. */
    readonly resource: string
  },
  term: number,
  requests: Budget = "unbounded",
) => {
  const { resource, server } = knownOptions("fencedLeaseClient", names, ["server", "resource"])
  wholeNumber("the term of a lease", term, 1)
  const maxRequests = atMost("requests", requests)
  const client = machine({
    durable: {
      /** The number of its lock requests so far. */
      requests: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** Its token, or 0 if it has none. */
      token: Schema.Int,
    },
    messages: FencedLeaseMessage,
    timers: ["end"],
  })
  const { cancelTimer, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const idle = (state: State): State => ({ ...state, phase: "idle", token: 0 })
  const rules = process({
    initial: { requests: 0, phase: "idle", token: 0 },
    inputs: {
      /**
       * If idle, increment `requests`, send `Acquire` with that number, and wait. Set `end` to `term` ticks now, since
       * the server's lease may start at any moment.
       */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.requests >= maxRequests) return ignore
        const request = state.requests + 1
        return next(
          { ...state, requests: request, phase: "waiting" },
          send(server, { _tag: "Acquire", request }),
          setTimer("end", term),
        )
      }),
    },
    receive: {
      /** If waiting for this request, hold the lock, store `token`, and send `Read` with it to the resource. */
      Granted: (state, { request, token }) =>
        state.phase === "waiting" && request === state.requests
          ? next({ ...state, phase: "holding", token }, send(resource, { _tag: "Read", token }))
          : ignore,
      /** If waiting for this request, become idle and cancel `end`. */
      Refused: (state, { request }) =>
        state.phase === "waiting" && request === state.requests ? next(idle(state), cancelTimer("end")) : ignore,
      /** If the token is its own, send `Write` with that token and `value + 1` to the resource. */
      Value: (state, { token, value }) =>
        token === state.token ? next(state, send(resource, { _tag: "Write", token, value: value + 1 })) : ignore,
      /** If the token is its own, send `Release` to the server, drop the token, become idle, and cancel `end`. */
      Written: (state, { token }) =>
        token === state.token
          ? next(idle(state), cancelTimer("end"), send(server, { _tag: "Release", token }))
          : ignore,
      /** If the token is its own, the lock has a later holder: drop the token, become idle, and cancel `end`. */
      Stale: (state, { token }) => token === state.token ? next(idle(state), cancelTimer("end")) : ignore,
      /** Do nothing. */
      Released: () => ignore,
    },
    timers: {
      /** Drop the token and become idle. The server's lease expires without a message. */
      end: (state) => next(idle(state)),
    },
    observed: ["phase"],
  })
  return withLeases(withSubjects(rules, byTag), {
    terms: [{ grantors: [names.server], minLease: (clock) => minLease(term, clock) }],
  })
}
