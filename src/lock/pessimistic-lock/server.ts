/**
 * The server of the pessimistic lock.
 *
 * @module
 */
import { Schema } from "effect"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { wholeTicks } from "../../system/process/ticks.ts"
import { PessimisticLockMessage } from "./message.ts"

/**
 * The server of the pessimistic lock. It grants a free lock to the first requester, and frees it when the lease
 * expires. It answers a request with any other owner token with `NotOwner`, and changes nothing.
 *
 * It persists the owner but not the start of the lease, so a restart grants a full new lease.
 *
 * @param lease - the duration of the lease, in ticks of its own clock.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pessimisticLockServer } from "touchstone/lock"
 *
 * const release = { _tag: "Message", message: { _tag: "Release", request: 1 } } as const
 * const owned = { owner: "c1", request: 2 }
 * const reaction = react("server", pessimisticLockServer(3), owned, release, { now: 0, from: "c1" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "c1", message: { _tag: "NotOwner", request: 1 } }]
 * ```
 */
export const pessimisticLockServer = (lease: number) => {
  wholeTicks("a lease", lease, 1)
  const { cancelTimer, next, process, send, setTimer } = machine({
    durable: {
      /** The client that holds the lease. */
      owner: Schema.NullOr(Schema.String),
      /** The owner's request number, which completes the owner token. */
      request: Schema.Int,
    },
    messages: PessimisticLockMessage,
    timers: ["expire"],
  })
  const free = { owner: null, request: 0 }
  const rules = process({
    initial: free,
    receive: {
      /**
       * If the lock is free, store the sender and its request, respond `Granted`, and set `expire` to `lease` ticks.
       * Otherwise respond `Granted` to a duplicate of the owner's request, without restarting `expire`, and `Refused`
       * to any other.
       */
      Acquire: (state, { request }, { from }) => {
        if (state.owner === null) {
          return next({ owner: from, request }, send(from, { _tag: "Granted", request }), setTimer("expire", lease))
        }
        // A duplicated request gets the same response, and does not restart the lease.
        const isOwner = state.owner === from && state.request === request
        return next(state, send(from, { _tag: isOwner ? "Granted" : "Refused", request }))
      },
      /** If the sender and request are the owner's, restart `expire` and respond `Extended`; otherwise `NotOwner`. */
      Extend: (state, { extension, request }, { from }) =>
        state.owner === from && state.request === request
          ? next(state, send(from, { _tag: "Extended", request, extension }), setTimer("expire", lease))
          : next(state, send(from, { _tag: "NotOwner", request })),
      /**
       * If the sender and request are the owner's, free the lock, cancel `expire`, and respond `Released`; otherwise
       * `NotOwner`.
       */
      Release: (state, { request }, { from }) =>
        state.owner === from && state.request === request
          ? next(free, send(from, { _tag: "Released", request }), cancelTimer("expire"))
          : next(state, send(from, { _tag: "NotOwner", request })),
    },
    timers: {
      /** Free the lock: set `owner` to null, and `request` to 0. */
      expire: () => next(free),
    },
    /** If there is an `owner`, set `expire` to a whole `lease`, since the elapsed time is unknown. */
    restart: (state) => state.owner === null ? next(state) : next(state, setTimer("expire", lease)),
    observed: ["owner"],
  })
  return withSubjects(rules, byTag)
}
