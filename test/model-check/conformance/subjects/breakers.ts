/**
 * Circuit breakers with the usual policies.
 *
 * @module
 */
import { type BreakerSubject, checkBreaker } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

const NOT_FOUND = new Error("not found")

/** When a breaker opens and closes. */
export interface Policy {
  /** The window's minimum number of calls. If at least half of its calls have failed, the breaker opens. */
  readonly volume: number
  /** The milliseconds that the window covers. Without it, the window has the last `volume` calls. */
  readonly window?: number
  /** The milliseconds after its creation in which it never opens. */
  readonly warmUp?: number
  readonly coolDown: number
  /** The factor by which each failed round of probes lengthens the cool-down. */
  readonly backoff?: number
  /** The number of probes that may be in flight. */
  readonly probes?: number
  /** The number of successful probes that closes it. */
  readonly successes?: number
  /** The milliseconds after which a call has failed. */
  readonly timeout?: number
}

const BUGS = {
  "counts an ignored error": "forwards",
  "forgets its failures before they reach the volume": "opens",
  "closes after the success of an old call": "rests",
  "takes its cool-down for tenths of a second": "rests",
  "admits one probe too many": "limitsProbes",
  "takes the success of an old call for that of a probe": "limitsProbes",
  "keeps the first deadline after a failed probe": "limitsProbes",
  "keeps the slot of a probe with an ignored error": "recovers",
  "keeps the slot of a probe that times out": "recovers",
  "stays open after the failure of an old call": "recovers",
  "restarts its cool-down whenever it holds a call back": "recovers",
  "never ends the calls that it holds back": "progress",
}

const withTimeout = (call: Promise<unknown>, timeout: number | undefined): Promise<unknown> =>
  timeout === undefined ? call : new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new DOMException("too slow", "TimeoutError")), timeout)
    call.then(resolve, reject).finally(() => clearTimeout(timer))
  })

/** A breaker that reads the clock, and counts only the calls of its current state. */
export const windowed = (policy: Policy, bug?: keyof typeof BUGS): BreakerSubject => {
  const { backoff = 1, coolDown, probes = 1, successes = 1, timeout, volume, warmUp = 0, window } = policy
  const slots = probes + Number(bug === "admits one probe too many")
  const stateOf = (name: "closed" | "open" | "half-open") => ({
    name,
    inFlight: 0,
    succeeded: 0,
    calls: [] as Array<{ readonly time: number; readonly hasFailed: boolean }>,
  })
  return {
    coolDown,
    probes,
    ignoresOldCalls: true,
    abandonsCalls: timeout !== undefined,
    ignoredError: () => NOT_FOUND,
    breaker: (service) => {
      const created = Date.now()
      let state = stateOf("closed")
      let rest = 0
      let openUntil = 0

      const open = (): void => {
        const isFirst = state.name === "closed"
        rest = isFirst ? coolDown / (bug === "takes its cool-down for tenths of a second" ? 10 : 1) : rest * backoff
        if (isFirst || bug !== "keeps the first deadline after a failed probe") openUntil = Date.now() + rest
        state = stateOf("open")
      }
      const record = (hasFailed: boolean): void => {
        const { calls } = state
        const time = Date.now()
        calls.push({ time, hasFailed })
        const length = bug === "forgets its failures before they reach the volume" ? volume - 1 : volume
        while (window === undefined ? calls.length > length : calls[0].time <= time - window) calls.shift()
        if (calls.length < volume || time < created + warmUp) return
        if (2 * calls.filter((call) => call.hasFailed).length >= calls.length) open()
      }
      const endOld = (error: unknown): void => {
        const closes = state.name === "open"
          ? bug === "closes after the success of an old call"
          : bug === "takes the success of an old call for that of a probe"
        if (error === undefined && closes) state = stateOf("closed")
        if (error !== undefined && bug === "stays open after the failure of an old call") openUntil = Infinity
      }
      const endProbe = (error: unknown): void => {
        if (error === NOT_FOUND && bug === "keeps the slot of a probe with an ignored error") return
        if (error instanceof DOMException && bug === "keeps the slot of a probe that times out") return
        state.inFlight--
        if (error === undefined && ++state.succeeded >= successes) state = stateOf("closed")
        else if (error !== undefined && error !== NOT_FOUND) open()
      }

      return async () => {
        if (state.name === "open" && Date.now() >= openUntil) state = stateOf("half-open")
        if (state.name === "open" || state.inFlight >= slots) {
          if (bug === "restarts its cool-down whenever it holds a call back") openUntil = Date.now() + rest
          if (bug === "never ends the calls that it holds back") await new Promise(() => {})
          throw new Error("the breaker is open")
        }
        const own = state
        if (own.name === "half-open") own.inFlight++
        const error = await withTimeout(service(), timeout).then(() => undefined, (error: unknown) => error)
        if (own !== state) endOld(error)
        else if (own.name === "half-open") endProbe(error)
        else if (error !== NOT_FOUND || bug === "counts an ignored error") record(error !== undefined)
        if (error !== undefined) throw error
      }
    },
  }
}

/** The breaker of most tutorials. Any success closes it, and it admits every call after its cool-down. */
export const tutorial = (staysHalfOpen = false): BreakerSubject => ({
  coolDown: 5_000,
  probes: Infinity,
  breaker: (service) => {
    let failures = 0
    let nextAttempt = 0
    return async () => {
      if (failures >= 3 && Date.now() < nextAttempt) throw new Error("the breaker is open")
      try {
        await service()
        failures = 0
      } catch (error) {
        failures++
        if (staysHalfOpen ? failures === 3 : failures >= 3) nextAttempt = Date.now() + 5_000
        throw error
      }
    }
  },
})

export const breakers = [
  family(
    "a breaker with a window of calls",
    BUGS,
    (bug, options) => checkBreaker(windowed({ volume: 4, coolDown: 1_000, timeout: 3_000 }, bug), options),
  ),
]
