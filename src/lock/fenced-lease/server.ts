/**
 * The server of the lease with a fencing token.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { withLeases } from "../../system/process/leases.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { FencedLeaseMessage } from "./message.ts"

/**
 * The server of the lease with a fencing token. The token counts the grants, and is forced to disk before each
 * response, because a token that is issued twice fences nothing.
 *
 * @param lease - the duration of the lease, in ticks of its own clock.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { fencedLeaseServer } from "touchstone/lock"
 *
 * const acquire = { _tag: "Message", message: { _tag: "Acquire", request: 1 } } as const
 * const reaction = react("server", fencedLeaseServer(3), { owner: null, token: 33 }, acquire, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.state // => { owner: "c2", token: 34 }
 * ```
 */
export const fencedLeaseServer = (lease: number) => {
  wholeNumber("a lease", lease, 1)
  const { cancelTimer, next, process, send, setTimer } = machine({
    durable: {
      /** The client that holds the lease. */
      owner: Schema.NullOr(Schema.String),
      /** The last token that was issued. */
      token: Schema.Int,
    },
    messages: FencedLeaseMessage,
    timers: ["expire"],
  })
  const rules = process({
    initial: { owner: null, token: 0 },
    receive: {
      /**
       * If there is an `owner`, respond `Refused`. Otherwise make the sender the owner, increment `token`, respond
       * `Granted` with it, and set `expire` to `lease` ticks.
       */
      Acquire: (state, { request }, { from }) => {
        if (state.owner !== null) return next(state, send(from, { _tag: "Refused", request }))
        const token = state.token + 1
        return next({ owner: from, token }, send(from, { _tag: "Granted", request, token }), setTimer("expire", lease))
      },
      /**
       * If both the sender and the token are the current ones, clear `owner` and cancel `expire`. In any case, respond
       * `Released`, saying whether they were.
       */
      Release: (state, { token }, { from }) =>
        state.owner === from && state.token === token
          ? next({ ...state, owner: null }, send(from, { _tag: "Released", wasOwner: true }), cancelTimer("expire"))
          : next(state, send(from, { _tag: "Released", wasOwner: false })),
    },
    timers: {
      /** Clear `owner`, and keep `token`. */
      expire: (state) => next({ ...state, owner: null }),
    },
    /** If there is an `owner`, set `expire` to a whole `lease`, since the elapsed time is unknown. */
    restart: (state) => state.owner === null ? next(state) : next(state, setTimer("expire", lease)),
    observed: ["owner", "token"],
  })
  return withLeases(withSubjects(rules, byTag), { granted: lease })
}
