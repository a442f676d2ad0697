/**
 * The store of leader election by lease.
 *
 * @module
 */
import { Schema } from "effect"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { LeaderElectionMessage } from "./message.ts"

/**
 * The store that holds the record: the Kubernetes API server, or any store with compare-and-set. It has no notion of
 * leases, and no timer.
 *
 * @category Leader election
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { leaderElectionStore } from "touchstone/lock"
 *
 * const update = { _tag: "Message", message: { _tag: "Update", version: 3, stamp: 0 } } as const
 * const reaction = react("store", leaderElectionStore(), { owner: "c1", version: 4, stamp: 0 }, update, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "c2", message: { _tag: "Conflict" } }]
 * ```
 */
export const leaderElectionStore = () => {
  const { next, process, send } = machine({
    durable: {
      /** The candidate that updated the record last. */
      owner: Schema.NullOr(Schema.String),
      /** The number of updates. */
      version: Schema.Int,
      /** The owner's clock reading at its update. */
      stamp: Schema.Int,
    },
    messages: LeaderElectionMessage,
  })
  const rules = process({
    initial: { owner: null, version: 0, stamp: 0 },
    receive: {
      /** Respond with the `Record`. */
      Get: (state, _, { from }) =>
        next(state, send(from, { _tag: "Record", leader: state.owner, version: state.version, stamp: state.stamp })),
      /**
       * If `version` is current, make the sender the `owner`, store `stamp`, increment `version`, and respond
       * `Updated`. Otherwise respond `Conflict`.
       */
      Update: (state, { stamp, version }, { from }) =>
        version === state.version
          ? next({ owner: from, version: version + 1, stamp }, send(from, { _tag: "Updated", version: version + 1 }))
          : next(state, send(from, { _tag: "Conflict" })),
    },
  })
  return withSubjects(rules, byTag)
}
