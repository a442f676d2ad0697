/**
 * The client of the pessimistic lock.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { type AnyProcess, ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { wholeTicks } from "../../system/process/ticks.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { LockPhase } from "../phase.ts"
import { PessimisticLockMessage } from "./message.ts"

/**
 * A client of the pessimistic lock. Its inputs are `acquire`, `extend` and `release`.
 *
 * It waits for a response, and relies on the lease, for one term from sending the request. After that it no longer
 * believes that it holds the lock. A response can be stale, so it checks its clock before accepting one. The old term
 * keeps running while an extension is pending, so it measures two terms with two alternating timers.
 *
 * @param term - how long it relies on a lease, in ticks of its own clock.
 * @param limits - the maximum number of `requests`, and of `extensions` per request. With `resendsExtend` (the
 *   default), `extend` retransmits an unconfirmed extension, up to `retransmissions` times per request (default:
 *   `extensions`).
 * @throws InvalidDefinition when the term is not a positive integer, and InvalidBudget when a limit is not a valid
 *   budget.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pessimisticLockClient } from "touchstone/lock"
 *
 * const client = pessimisticLockClient("server", 2, { requests: 1, extensions: 0 })
 * const acquire = { _tag: "Input", input: "acquire", args: {} } as const
 * const reaction = react("c1", client, client.start.state, acquire, { now: 0 })
 * reaction._tag === "Next" && reaction.commands[0] // => { _tag: "Send", to: "server", message: { _tag: "Acquire", request: 1 } }
 * reaction._tag === "Next" && reaction.commands[1] // => { _tag: "SetTimer", timer: "even", after: 2 }
 * ```
 */
export const pessimisticLockClient = (
  server: string,
  term: number,
  limits: {
    readonly requests: Budget
    readonly extensions: Budget
    readonly retransmissions?: Budget
    readonly resendsExtend?: boolean | undefined
  } = {
    requests: "unbounded",
    extensions: "unbounded",
  },
) => {
  knownOptions("pessimisticLockClient", limits, ["requests", "extensions", "retransmissions", "resendsExtend"])
  const settings = resolveSettings("pessimisticLockClient", limits)
  wholeTicks("the term of a lease", term, 1)
  const requests = atMost("requests", limits.requests)
  const extensions = atMost("extensions", limits.extensions)
  const maxResent = settings.rules.resendsExtend
    ? atMost("retransmissions", limits.retransmissions ?? limits.extensions)
    : 0
  const client = machine({
    durable: {
      /** The number of its requests so far. It is durable, so that no number is reused after a crash. */
      requests: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** The extension that its current lease comes from, or 0 for the original lease. */
      extension: Schema.Int,
      /** The last extension that it has requested. */
      asked: Schema.Int,
      /** The number of its retransmissions of `Extend` under this request, if there were any. */
      resent: Schema.optionalKey(Schema.Int),
    },
    messages: PessimisticLockMessage,
    timers: ["even", "odd"],
  })
  const { cancelTimer, due, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const timerOf = (extension: number) => extension % 2 === 0 ? "even" : "odd"
  const cancelTimers = [cancelTimer("even"), cancelTimer("odd")]
  const idle = (state: State): State => ({ requests: state.requests, phase: "idle", extension: 0, asked: 0 })
  /**
   * Releases the lock. Also used if a grant arrives after its term has ended, which happens when a paused client
   * receives it before its timers fire.
   */
  const releaseLock = (state: State) =>
    next(idle(state), cancelTimers, send(server, { _tag: "Release", request: state.requests }))
  /** Become idle and cancel both timers. If the term of an unconfirmed extension has ended, so has the current one. */
  const onTermEnd = (state: State) => next(idle(state), cancelTimers)
  const rules = process({
    initial: { requests: 0, phase: "idle", extension: 0, asked: 0 },
    inputs: {
      /** If idle, increment `requests`, send `Acquire` with that number, and set `even` to `term` ticks. */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.requests >= requests) return ignore
        const request = state.requests + 1
        return next(
          { ...state, requests: request, phase: "waiting" },
          send(server, { _tag: "Acquire", request }),
          setTimer("even", term),
        )
      }),
      /**
       * If holding with no extension pending, increment `asked`, send `Extend`, and set the other timer to `term`. If
       * one is pending, send its `Extend` again.
       */
      extend: input((state) => {
        const { asked, extension, phase, requests: request } = state
        if (phase !== "holding") return ignore
        if (asked > extension) {
          const resent = state.resent ?? 0
          // The response may be to the first copy, so the term still counts from that one.
          return resent < maxResent
            ? next({ ...state, resent: resent + 1 }, send(server, { _tag: "Extend", request, extension: asked }))
            : ignore
        }
        if (asked >= extensions) return ignore
        return next(
          { ...state, asked: asked + 1 },
          send(server, { _tag: "Extend", request, extension: asked + 1 }),
          setTimer(timerOf(asked + 1), term),
        )
      }),
      /** If holding, become idle, cancel both timers, and send `Release`. */
      release: due(input((state) => state.phase === "holding" ? releaseLock(state) : ignore)),
    },
    receive: {
      /** If waiting for this request, hold the lock. If the term has already ended, release it instead. */
      Granted: (state, { request }, { isDue }) => {
        if (state.phase !== "waiting" || request !== state.requests) return ignore
        return isDue?.("even") ? releaseLock(state) : next({ ...state, phase: "holding" })
      },
      /** If waiting for this request, become idle and cancel both timers. */
      Refused: (state, { request }) =>
        state.phase === "waiting" && request === state.requests ? next(idle(state), cancelTimers) : ignore,
      /**
       * If holding under this request and the extension is new, adopt it and cancel the previous term's timer. If the
       * new term has already ended, release the lock instead.
       */
      Extended: (state, { extension, request }, { isDue }) => {
        if (state.phase !== "holding" || request !== state.requests || extension <= state.extension) return ignore
        return isDue?.(timerOf(extension))
          ? releaseLock(state)
          : next({ ...state, extension }, cancelTimer(timerOf(state.extension)))
      },
      /** If holding under this request, become idle and cancel both timers. */
      NotOwner: (state, { request }) =>
        state.phase === "holding" && request === state.requests ? next(idle(state), cancelTimers) : ignore,
      /** Do nothing. */
      Released: () => ignore,
    },
    timers: { even: onTermEnd, odd: onTermEnd },
    observed: ["phase"],
  })
  return withSettings(
    withSubjects(rules, byTag),
    settings,
    (earlier): AnyProcess => pessimisticLockClient(server, term, { ...limits, ...earlier }),
  )
}
