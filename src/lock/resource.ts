/**
 * The resource that a lock protects: a number that its users read and then increment.
 *
 * A resource can check *fencing tokens*, increasing numbers that the lock issues to its holders. It stores the highest
 * token that it has seen, and rejects requests with a lower one. Follows Kleppmann, *How to do distributed locking*
 * (2016). The idea comes from Chubby's *sequencers* (Burrows, *The Chubby lock service for loosely-coupled distributed
 * systems*, OSDI 2006, section 2.4).
 *
 * @module
 */
import { Schema } from "effect"
import { machine } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"

/**
 * The messages between a resource and its users, by tag. Each response carries the token of its request.
 *
 * @category Leases
 */
export const resourceMessages = {
  /** A user reads the number, with its fencing token. */
  Read: { token: Schema.Int },
  /** The number. */
  Value: { token: Schema.Int, value: Schema.Int },
  /** A user writes the number, with its fencing token. */
  Write: { token: Schema.Int, value: Schema.Int },
  /** The write succeeded. */
  Written: { token: Schema.Int },
  /** The request was rejected, because the resource has seen a higher token. */
  Stale: { token: Schema.Int },
} as const

/**
 * The messages between a resource and its users.
 *
 * @category Leases
 */
export const ResourceMessage = Schema.TaggedUnion(resourceMessages)

/**
 * The requests whose tokens a resource checks: none, only writes, or all.
 *
 * @category Leases
 */
export type Fencing = "none" | "writes" | "all"

/**
 * A resource that holds one number, and optionally checks fencing tokens.
 *
 * @param fencing - the requests whose tokens it checks. Only `all` is safe; `writes` and `none` show why.
 * With `"all"`, it rejects every request whose token is lower than the highest that it has seen. With `"writes"`, it
 * ignores the tokens of reads, and so learns of a new holder only at that holder's first write. With `"none"`, it
 * executes every request.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { resource } from "touchstone/lock"
 *
 * const write = { _tag: "Message", message: { _tag: "Write", token: 33, value: 8 } } as const
 * const fenced = react("resource", resource("all"), { value: 7, token: 34 }, write, { now: 0, from: "c1" })
 * fenced._tag === "Next" && fenced.commands // => [{ _tag: "Send", to: "c1", message: { _tag: "Stale", token: 33 } }]
 * const unfenced = react("resource", resource("none"), { value: 7, token: 0 }, write, { now: 0, from: "c1" })
 * unfenced._tag === "Next" && unfenced.state.value // => 8
 * ```
 */
export const resource = (fencing: Fencing) => {
  const { next, process, send } = machine({
    durable: {
      /** The number that the lock protects. */
      value: Schema.Int,
      /** The highest token that it has seen. */
      token: Schema.Int,
    },
    messages: ResourceMessage,
  })
  const rules = process({
    initial: { value: 0, token: 0 },
    receive: {
      /**
       * If the token is lower than the stored `token`, respond `Stale`. Otherwise store it, and respond `Value`. Reads
       * are checked, and their tokens stored, only if `fencing` is `all`.
       */
      Read: (state, { token }, { from }) => {
        if (fencing !== "all") return next(state, send(from, { _tag: "Value", token, value: state.value }))
        return token < state.token
          ? next(state, send(from, { _tag: "Stale", token }))
          : next({ ...state, token }, send(from, { _tag: "Value", token, value: state.value }))
      },
      /**
       * If the token is lower than the stored `token`, respond `Stale`. Otherwise store the token and the value
       * atomically, and respond `Written`. If `fencing` is `none`, always write.
       */
      Write: (state, { token, value }, { from }) => {
        if (fencing === "none") return next({ ...state, value }, send(from, { _tag: "Written", token }))
        return token < state.token
          ? next(state, send(from, { _tag: "Stale", token }))
          : next({ value, token }, send(from, { _tag: "Written", token }))
      },
    },
    observed: ["value", "token"],
  })
  // A client that uses a later token has given up its earlier leases.
  return withSubjects(rules, ({ token }) => ({ name: "response", rank: token, upTo: token - 1 }))
}
