/**
 * The client of a lock with a replica.
 *
 * @module
 */
import { Schema } from "effect"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { withLockAfterCrash } from "../../system/process/lock-after-crash.ts"
import { withProbes } from "../../system/process/probes.ts"
import { ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { LockPhase } from "../phase.ts"
import { ReplicatedLockMessage } from "./message.ts"

/**
 * A client of a lock with a replica. Its inputs are `acquire` and `release`. It uses the primary until it suspects it,
 * and then the replica. After a crash it releases any lock that it may own, and makes no further request.
 *
 * @param requests - the maximum number of lock requests.
 * @throws InvalidBudget when `requests` is not a valid budget.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { replicatedLockClient } from "touchstone/lock"
 *
 * const client = replicatedLockClient("primary", "replica", 1)
 * const waiting = { phase: "waiting", requests: 1, failedOver: false } as const
 * const reaction = react("c1", client, waiting, { _tag: "Timer", timer: "primary" }, { now: 0 })
 * // It repeats its request to the replica.
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "replica", message: { _tag: "Acquire" } }]
 * ```
 */
export const replicatedLockClient = (primary: string, replica: string, requests: Budget) => {
  const maxRequests = atMost("requests", requests)
  const client = machine({
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** The number of its requests so far. */
      requests: Schema.Int,
      /** Whether it suspects the primary. */
      failedOver: Schema.Boolean,
    },
    messages: ReplicatedLockMessage,
    timers: [primary],
  })
  const { due, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const serverOf = ({ failedOver }: State) => failedOver ? replica : primary
  /**
   * Whether this is the awaited response. After failing over, the client ignores the primary, since both may respond.
   */
  const isAwaited = (state: State, from: string) => state.phase === "waiting" && from === serverOf(state)
  const rules = process({
    initial: { phase: "idle", requests: 0, failedOver: false },
    /** Set the timer that suspects the primary. */
    start: (state) => next(state, setTimer(primary)),
    /**
     * Send `Release` to the primary and time it, since the client may still own the lock. Make no further request,
     * because a response from before the crash could be mistaken for a new one.
     */
    restart: (state) => next({ ...state, phase: "releasing" }, setTimer(primary), send(primary, { _tag: "Release" })),
    inputs: {
      /** If idle, send `Acquire` to its current server, and wait. */
      acquire: input((state) =>
        state.phase === "idle" && state.requests < maxRequests
          ? next(
            { ...state, phase: "waiting", requests: state.requests + 1 },
            send(serverOf(state), { _tag: "Acquire" }),
          )
          : ignore
      ),
      /** If holding, send `Release` to its current server, and become idle. */
      release: due(input((state) =>
        state.phase === "holding"
          ? next({ ...state, phase: "idle" }, send(serverOf(state), { _tag: "Release" }))
          : ignore
      )),
    },
    receive: {
      /** If waiting and the sender is its current server, hold the lock. */
      Granted: (state, _, { from }) => isAwaited(state, from) ? next({ ...state, phase: "holding" }) : ignore,
      /** If waiting and the sender is its current server, become idle. */
      Refused: (state, _, { from }) => isAwaited(state, from) ? next({ ...state, phase: "idle" }) : ignore,
    },
    timers: {
      /** Suspect the primary, and use the replica. Send it `Acquire` if waiting, nothing if holding, else `Release`. */
      [primary]: (state) => {
        const failedOver = { ...state, failedOver: true }
        if (state.phase === "holding") return next(failedOver)
        // The last request may have been lost with the primary, so repeat it to the replica.
        return next(failedOver, send(replica, { _tag: state.phase === "waiting" ? "Acquire" : "Release" }))
      },
    },
    observed: ["phase"],
  })
  return withLockAfterCrash(withProbes(rules, "crashStop"), "retired")
}
