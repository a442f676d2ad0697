/**
 * A node of Redlock: an independent Redis server.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { recoveringWithin } from "../../system/process/data-loss.ts"
import { withLeases } from "../../system/process/leases.ts"
import { ignore } from "../../system/process/process.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { RedlockMessage } from "./message.ts"

/**
 * How a node handles crashes. With `disk` it forces each write to disk. With `delayedRestart` it keeps the key in
 * memory, and ignores requests for one lease after a restart. With `memory` it keeps the key in memory, and serves
 * immediately after a restart.
 *
 * A deployed node cannot tell its first start from a restart in a new folder, so with `delayedRestart` it stays out
 * after every start, unless it records a trace.
 *
 * @category Replicated locks
 */
export type RedlockPersistence = "disk" | "delayedRestart" | "memory"

/**
 * A node of Redlock.
 *
 * @param lease - the key's time to live, in ticks of the node's clock.
 * @param persistence - how it handles crashes.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { redlockNode } from "touchstone/lock"
 *
 * const set = { _tag: "Message", message: { _tag: "Set", request: 1 } } as const
 * const taken = { owner: "c1", request: 1, silent: false }
 * const reaction = react("n1", redlockNode(3, "memory"), taken, set, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "c2", message: { _tag: "Nil", request: 1 } }]
 * ```
 */
export const redlockNode = (lease: number, persistence: RedlockPersistence) => {
  wholeNumber("a lease", lease, 1)
  const key = {
    /** The client that set the key. The key is durable only if `persistence` is `disk`. */
    owner: Schema.NullOr(Schema.String),
    /** The owner's request number, which completes the key's value. */
    request: Schema.Int,
  }
  const { cancelTimer, next, process, send, setTimer } = machine({
    durable: persistence === "disk" ? key : {} as typeof key,
    volatile: {
      ...(persistence === "disk" ? {} as typeof key : key),
      /** Whether it is still ignoring requests after a restart. */
      silent: Schema.Boolean,
    },
    messages: RedlockMessage,
    timers: ["expire", "rejoin"],
  })
  const free = { owner: null, request: 0 }
  const node = process({
    initial: { ...free, silent: false },
    receive: {
      /**
       * Ignore the request while `silent`. If the key is free, store the sender and its request, respond `Ok`, and set
       * `expire` to `lease` ticks. Otherwise respond `Nil`.
       */
      Set: (state, { request }, { from }) => {
        if (state.silent) return ignore
        return state.owner === null
          ? next({ ...state, owner: from, request }, send(from, { _tag: "Ok", request }), setTimer("expire", lease))
          : next(state, send(from, { _tag: "Nil", request }))
      },
      /** If the sender and request are the owner's, delete the key and cancel `expire`. */
      Del: (state, { request }, { from }) =>
        state.owner === from && state.request === request
          ? next({ ...state, ...free }, cancelTimer("expire"))
          : ignore,
    },
    timers: {
      /** Delete the key. */
      expire: (state) => next({ ...state, ...free }),
      /** Clear `silent`. */
      rejoin: (state) => next({ ...state, silent: false }),
    },
    /** With `delayedRestart`, stay `silent` for one `lease`. If the key survived on disk, give it a whole lease. */
    restart: (state) => {
      if (persistence === "delayedRestart") return next({ ...state, silent: true }, setTimer("rejoin", lease))
      return state.owner === null ? next(state) : next(state, setTimer("expire", lease))
    },
    observed: ["owner"],
  })
  return withLeases(withSubjects(persistence === "delayedRestart" ? recoveringWithin(node, lease) : node, byTag), {
    granted: lease,
  })
}
