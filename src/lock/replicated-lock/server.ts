/**
 * The servers of a lock with a replica.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { withProbes } from "../../system/process/probes.ts"
import { type AnyProcess, defer, ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { ReplicatedLockMessage } from "./message.ts"

/**
 * When a primary grants the lock to a client: immediately, or after the replica has acknowledged the grant.
 *
 * @category Replicated locks
 */
export type ReplicatedLockAnswers = "atOnce" | "afterCopy"

/**
 * A server of a lock with a replica. The primary serves clients and replicates each change. The replica defers client
 * requests until it suspects the primary, and from then on serves them alone and ignores replication. Neither server
 * serves again after a crash.
 *
 * @param role - its initial role.
 * @param other - the name of the other server.
 * @param answers - when the primary responds.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { replicatedLockServer } from "touchstone/lock"
 *
 * const acquire = { _tag: "Message", message: { _tag: "Acquire", request: 1 } } as const
 * const tags = (answers: "atOnce" | "afterCopy") => {
 *   const server = replicatedLockServer("primary", "replica", answers)
 *   const reaction = react("primary", server, server.start.state, acquire, { now: 0, from: "c1" })
 *   return reaction._tag === "Next" && reaction.commands.map((command) => command._tag === "Send" && command.message._tag)
 * }
 * tags("atOnce") // => ["Copy", "Granted"]
 * tags("afterCopy") // => ["Copy"]
 * ```
 */
export const replicatedLockServer = (
  role: "primary" | "replica",
  other: string,
  answers: ReplicatedLockAnswers,
  options: {
    /**
     * Whether a restarted replica ignores replication. Defaults to true. Without it, a primary with `afterCopy` can
     * still grant the lock, even if the replica had granted it to another client.
     */
    readonly retiresAfterRestart?: boolean | undefined
  } = {},
) => {
  knownOptions("replicatedLockServer", options, ["retiresAfterRestart"])
  const settings = resolveSettings("replicatedLockServer", options)
  const isPrimary = role === "primary"
  const server = machine({
    volatile: {
      /** The owner of the lock. */
      owner: Schema.NullOr(Schema.String),
      /** Whether it serves clients. */
      serves: Schema.Boolean,
      /** Present at a replica that has restarted. */
      isRetired: Schema.optionalKey(Schema.Literal(true)),
    },
    messages: ReplicatedLockMessage,
    timers: isPrimary ? [] : [other],
  })
  type State = MachineState<typeof server>

  const { cancelTimer, next, process, send, setTimer } = server
  const copy = (owner: string | null) => isPrimary ? [send(other, { _tag: "Copy", owner })] : []
  const waits = isPrimary && answers === "afterCopy"
  const retires = !isPrimary && settings.rules.retiresAfterRestart
  type Copied = Pick<State, "owner">
  const primary = {
    /** At the primary, with `afterCopy`: send `Granted` to the owner that the replica has stored. */
    Copied: (state: State, { owner }: Copied) =>
      waits && owner !== null ? next(state, send(owner, { _tag: "Granted" })) : ignore,
  }
  const replica = {
    /**
     * At the replica, unless it `serves` or `isRetired`: store the owner, and respond `Copied`. But if another client
     * still owns the lock, keep that owner and start serving.
     */
    Copy: (state: State, { owner }: Copied) => {
      if (state.serves || state.isRetired) return ignore
      // A release is copied before the next grant, so this primary has lost its memory without knowing it.
      const isGrantedTwice = state.owner !== null && owner !== null && owner !== state.owner
      return isGrantedTwice
        ? next({ ...state, serves: true }, cancelTimer(other))
        : next({ ...state, owner }, send(other, { _tag: "Copied", owner }))
    },
  }
  const rules = process({
    initial: { owner: null, serves: isPrimary },
    /** The replica sets the timer that suspects the primary. */
    start: (state) => next(state, isPrimary ? [] : setTimer(other)),
    /**
     * Neither serve nor take over, since the crash lost the owner of the lock. The replica also sets `isRetired`: it may
     * have taken over and granted the lock, so it must not acknowledge a grant of the primary.
     */
    restart: (state) => next({ ...state, serves: false, ...retires && { isRetired: true } }),
    receive: {
      /**
       * Wait until it `serves`. If another client is the `owner`, respond `Refused`. Otherwise make the sender the
       * owner, and respond `Granted`. The primary also sends `Copy`, and with `afterCopy` leaves the response to
       * `Copied`.
       */
      Acquire: (state, _, { from }) => {
        if (!state.serves) return defer
        // The requester may already be the owner: the primary may have replicated the grant, and then failed before
        // notifying the client or before replicating its release.
        return state.owner === null || state.owner === from
          ? next({ ...state, owner: from }, copy(from), waits ? [] : send(from, { _tag: "Granted" }))
          : next(state, send(from, { _tag: "Refused" }))
      },
      /** Wait until it `serves`. If the sender is the `owner`, free the lock; the primary also sends `Copy`. */
      Release: (state, _, { from }) => {
        if (!state.serves) return defer
        return state.owner === from ? next({ ...state, owner: null }, copy(null)) : next(state)
      },
      ...(isPrimary ? primary : replica),
    },
    timers: isPrimary ? {} : {
      /** The replica suspects the primary, and starts serving. */
      [other]: (state) => next({ ...state, serves: true }),
    },
  })
  return withSettings(
    withProbes(rules, "crashStop"),
    settings,
    (earlier): AnyProcess => replicatedLockServer(role, other, answers, { ...options, ...earlier }),
  )
}
