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
    /** The maximum number of its requests. */
    readonly requests: Budget
    /** The maximum number of extensions per request. */
    readonly extensions: Budget
    /** The maximum number of retransmissions per request. Defaults to `extensions`. */
    readonly retransmissions?: Budget
    /** Whether the input `extend` retransmits an unconfirmed extension. Defaults to true. */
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
  /** *Become idle*, and send nothing. If the term of an unconfirmed extension has ended, so has the current one. */
  const onTermEnd = (state: State) => next(idle(state), cancelTimers)
  const rules = process({
    initial: { requests: 0, phase: "idle", extension: 0, asked: 0 },
    inputs: {
      /**
       * If idle, increment `requests`, enter `waiting`, send `Acquire` with that number, and set `even` to `term`
       * ticks.
       *
       * @term even, odd - Each timer measures one term, from the moment at which it was requested. The original lease
       *   and extensions 2, 4, … use `even`; extensions 1, 3, … use `odd`. Two are needed because the current term
       *   keeps running while the next is unconfirmed. A term has *ended* if its timer is due, even if it has not fired
       *   yet.
       * @term become idle - Enter `idle`, set `extension` and `asked` to 0, clear `resent`, and cancel both timers.
       */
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
       * If holding and `asked = extension`, increment `asked`, send `Extend` for it, and set that extension's timer to
       * `term` ticks. If holding and `asked > extension`, increment `resent` and send the same `Extend` again, without
       * touching a timer.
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
      /** If holding, *become idle*, and send `Release` with the number in `requests`. */
      release: due(input((state) => state.phase === "holding" ? releaseLock(state) : ignore)),
    },
    receive: {
      /**
       * If waiting and `request = requests`, enter `holding`. If the term has already ended, act as on `release`
       * instead.
       */
      Granted: (state, { request }, { isDue }) => {
        if (state.phase !== "waiting" || request !== state.requests) return ignore
        return isDue?.("even") ? releaseLock(state) : next({ ...state, phase: "holding" })
      },
      /** If waiting and `request = requests`, *become idle*. */
      Refused: (state, { request }) =>
        state.phase === "waiting" && request === state.requests ? next(idle(state), cancelTimers) : ignore,
      /**
       * If holding, `request = requests`, and `extension` is above its own, cancel the timer of its own, and adopt the
       * new one. If the new term has already ended, act as on `release` instead.
       */
      Extended: (state, { extension, request }, { isDue }) => {
        if (state.phase !== "holding" || request !== state.requests || extension <= state.extension) return ignore
        return isDue?.(timerOf(extension))
          ? releaseLock(state)
          : next({ ...state, extension }, cancelTimer(timerOf(state.extension)))
      },
      /** If holding and `request = requests`, *become idle*. */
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
