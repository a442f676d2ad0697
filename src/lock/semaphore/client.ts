/**
 * The client of a shared lock: a semaphore or a reader–writer lock.
 *
 * @module
 */
import { Schema } from "effect"
import { validateLimits, wholeNumber } from "../../model/validation/whole-number.ts"
import { withLeases } from "../../system/process/leases.ts"
import { type AnyProcess, ignore } from "../../system/process/process.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { minLease } from "../lease.ts"
import { LockPhase } from "../phase.ts"
import { minLeaseGranted } from "./lease.ts"
import { SharedLockMessage, type SharedLockMode } from "./message.ts"

/**
 * A client of a shared lock. Its inputs are `acquire` and `release`. It stops relying on the lock when its term ends.
 * If a message may have been lost, give it `acquire` again while it waits.
 *
 * @param mode - the mode in which it holds the lock.
 * @param term - how long it relies on the lock, in ticks of its own clock, from receiving the grant.
 * @param requests - the number of its requests. It can repeat each one as often as it has requests left.
 * @throws InvalidDefinition when the term is not a positive integer.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { sharedLockClient } from "touchstone/lock"
 *
 * const client = sharedLockClient("server", "read", 4, 1)
 * const waiting = { phase: "waiting", request: 1 } as const
 * const granted = { _tag: "Message", message: { _tag: "Granted", request: 1 } } as const
 * const reaction = react("c1", client, waiting, granted, { now: 0, from: "server" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "SetTimer", timer: "term", after: 4 }]
 * ```
 */
export const sharedLockClient = (
  server: string,
  mode: SharedLockMode,
  term: number,
  requests: number,
  /** @internal */
  earlierRules: { readonly repeatsRequest?: boolean } = {},
) => {
  wholeNumber("the term of a lease", term, 1)
  validateLimits({ requests })
  const settings = resolveSettings("sharedLockClient", earlierRules)
  const { cancelTimer, due, input, next, process, send, setTimer } = machine({
    durable: {
      /** Its latest request. Durable, so that after a restart it cannot mistake an earlier grant for a new one. */
      request: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** How often it has repeated the request for which it waits. The unused `requests` bound this. */
      repeats: Schema.optionalKey(Schema.Int),
    },
    messages: SharedLockMessage,
    timers: ["term"],
  })
  const rules = process({
    initial: { phase: "idle", request: 0 },
    inputs: {
      /**
       * If idle, increment `request`, send `Acquire` with it and its mode, and wait. If waiting, send the same
       * `Acquire` again, which keeps its place in the queue.
       */
      acquire: input((state) => {
        const { phase, repeats = 0, request } = state
        if (phase === "holding" || request + repeats >= requests) return ignore
        if (phase !== "idle" && !settings.rules.repeatsRequest) return ignore
        const asking = phase === "idle" ? { request: request + 1 } : { request, repeats: repeats + 1 }
        return next({ ...asking, phase: "waiting" }, send(server, { _tag: "Acquire", request: asking.request, mode }))
      }),
      /** If holding, become idle, cancel the timer, and send `Release`. */
      release: due(input((state) =>
        state.phase === "holding"
          ? next(
            { ...state, phase: "idle" },
            cancelTimer("term"),
            send(server, { _tag: "Release", request: state.request }),
          )
          : ignore
      )),
    },
    receive: {
      /** If waiting for this request, hold the lock, and set the timer to `term` ticks. */
      Granted: (state, { request }) =>
        state.phase === "waiting" && request === state.request
          ? next({ request, phase: "holding" }, setTimer("term", term))
          : ignore,
    },
    timers: {
      /** Become idle. The server's lease expires without a message. */
      term: (state) => next({ ...state, phase: "idle" }),
    },
    observed: ["phase"],
  })
  return withSettings(
    withLeases(withSubjects(rules, byTag), {
      terms: [{
        grantors: [server],
        minLease: (clock, delay) => delay === undefined ? minLease(term, clock) : minLeaseGranted(term, clock, delay),
      }],
    }),
    settings,
    (earlier): AnyProcess => sharedLockClient(server, mode, term, requests, earlier),
  )
}
