/**
 * The lease with a fencing token, for an application's own resource. The client of `fencedLease` reads and writes a
 * model of a resource. This one leaves the work to the application, and has the same server.
 *
 * Every request eventually ends, granted or not, and so does its lease. `requests-end-7` checks that exhaustively for
 * seven clients with one request each, with a crash and a lost message.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import { atMost, type Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { withLeases } from "../system/process/leases.ts"
import { ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../system/process/subjects.ts"
import { system } from "../system/system.ts"
import { FencedLeaseMessage } from "./fenced-lease/message.ts"
import { fencedLeaseServer } from "./fenced-lease/server.ts"
import { type Lease, LEASE_KEYS, minLease, validateLease } from "./lease.ts"
import { LockPhase } from "./phase.ts"

/** A client that holds the lock until its application releases it, or until its term ends. */
const tokenLockClient = (server: string, term: number, requests: Budget) => {
  wholeNumber("the term of a lease", term, 1)
  const maxRequests = atMost("requests", requests)
  const client = machine({
    durable: {
      /** The number of its requests so far. It is durable, so that no number is reused after a crash. */
      requests: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** Its fencing token while it holds the lock, and otherwise 0. */
      token: Schema.Int,
    },
    messages: FencedLeaseMessage,
    timers: ["end"],
  })
  const { cancelTimer, due, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const idle = (state: State): State => ({ ...state, phase: "idle", token: 0 })
  const giveBack = (state: State, token: number) =>
    next(idle(state), cancelTimer("end"), send(server, { _tag: "Release", token }))
  const isAwaited = (state: State, request: number) => state.phase === "waiting" && request === state.requests
  const rules = process({
    initial: { requests: 0, phase: "idle", token: 0 },
    inputs: {
      /** If idle, increment `requests`, enter `waiting`, send `Acquire` with that number, and set `end` to `term`. */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.requests >= maxRequests) return ignore
        const request = state.requests + 1
        return next(
          { ...state, requests: request, phase: "waiting" },
          send(server, { _tag: "Acquire", request }),
          setTimer("end", term),
        )
      }),
      /** If holding, become idle, and send `Release` with the token. */
      release: due(input((state) => state.phase === "holding" ? giveBack(state, state.token) : ignore)),
    },
    receive: {
      /** If waiting for this request, hold the lock with its token. If the term has already ended, release it instead. */
      Granted: (state, { request, token }, { isDue }) => {
        if (!isAwaited(state, request)) return ignore
        return isDue?.("end") ? giveBack(state, token) : next({ ...state, phase: "holding", token })
      },
      /** If waiting for this request, become idle. */
      Refused: (state, { request }) => isAwaited(state, request) ? next(idle(state), cancelTimer("end")) : ignore,
      /** Do nothing. */
      Released: () => ignore,
    },
    timers: {
      /** Become idle. The server's lease expires without a message. */
      end: (state) => next(idle(state)),
    },
    observed: ["phase"],
  })
  return withLeases(withSubjects(rules, byTag), {
    terms: [{ grantors: [server], minLease: (clock) => minLease(term, clock) }],
  })
}

/**
 * A lock whose holder gets a fencing token: the `server` of a {@link fencedLease}, and clients `c1`, `c2`, … with the
 * inputs `acquire` and `release`. While a client is `holding`, its state has the `token`. A lease cannot be extended.
 *
 * Send the token with every read and write. Your resource must store the highest token that it has seen, and reject a
 * request with a lower one. Each instance of the lock counts its tokens from 1, and the server must keep its log.
 *
 * @throws LeaseTooShort when, with these clocks, the lease can expire at the server while a client still relies on it.
 *
 * @category Leases
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { tokenLock } from "touchstone/lock"
 *
 * const lock = tokenLock({ clients: 2, lease: { term: 2, lease: 3 }, requests: 1, network: unordered(), clock: {} })
 * lock.definition.processes.map(({ name }) => name) // => ["server", "c1", "c2"]
 * ```
 */
export const tokenLock = <N extends AnyNetwork>(
  definition: {
    /** The number of clients. */
    readonly clients: number
    /** The lease, with the `term` for which a client relies on it. */
    readonly lease: Lease
    /** The maximum number of requests of each client. */
    readonly requests: Budget
    /** The network between the processes. */
    readonly network: N
    /** The processes' clocks. */
    readonly clock: Clock
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { clients, clock, faults = {}, lease, network, requests } = knownOptions(
    "tokenLock",
    definition,
    ["clients", "lease", "requests", "network", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  const checked = validateLease(lease, clock)
  const all = names("c", clients)
  return system({
    options: definition,
    name: "token lock",
    processes: [
      named("server", fencedLeaseServer(checked.lease)),
      ...all.map((name) => named(name, tokenLockClient("server", checked.term, requests))),
    ],
    network,
    clock,
    faults,
    symmetric: [all],
  })
}
