/**
 * The circuit breakers that the breaker kit accepts, and the parts of their policy that a test states.
 *
 * @module
 */
import { invalid } from "../../simulation/base/simulation-error.ts"
import { checkAtLeast, checkShape } from "../kit/validation.ts"

/**
 * A circuit breaker for {@link checkBreaker}.
 *
 * @category Circuit breakers
 */
export interface BreakerSubject {
  /**
   * Creates a closed breaker around `service`, and returns a function that makes one call through it. That function may
   * return a promise or an Effect. The kit ignores its result, so a fallback is fine.
   *
   * A closed breaker must call `service` once for each call, without delay. Leave out retries, caches and bulkheads.
   */
  readonly breaker: (service: () => Promise<unknown>) => () => unknown
  /** The milliseconds for which it stays open. With a backoff or jitter, give the minimum, or 1 if there is none. */
  readonly coolDown: number
  /**
   * How many calls may reach the service after a cool-down, if none of them succeeds. The default is 1. With
   * `Infinity`, the kit does not check `limitsProbes`.
   */
  readonly probes?: number
  /**
   * With `false`, the kit does not check `rests`, and no call succeeds during an outage. That suits a breaker which any
   * success closes, even that of a call from before it opened. The default is `true`.
   */
  readonly rests?: boolean
  /**
   * Whether it ignores the success of a call from before it opened, even after the cool-down. By default, it may take
   * such a success for that of a probe.
   */
  readonly ignoresOldCalls?: boolean
  /** Whether it recovers although a probe gets no response, as it does if it has a timeout. The default is `false`. */
  readonly abandonsCalls?: boolean
  /** Returns an error that the breaker does not count as a failure, such as a 404, if there is one. */
  readonly ignoredError?: () => unknown
}

/** A subject with its defaults. */
export interface BreakerPolicy extends Required<Omit<BreakerSubject, "ignoredError">> {
  readonly ignoredError: (() => unknown) | undefined
}

/** @throws {@link SimulationError} if the subject is invalid. */
export const policyOf = (kit: string, subject: BreakerSubject): BreakerPolicy => {
  checkShape(`the subject of ${kit}`, subject?.probes === Infinity ? { ...subject, probes: 1 } : subject, {
    breaker: "function",
    coolDown: "positive",
    probes: "integer?",
    rests: "boolean?",
    ignoresOldCalls: "boolean?",
    abandonsCalls: "boolean?",
    ignoredError: "function?",
  })
  const { abandonsCalls = false, coolDown, ignoredError, ignoresOldCalls = false, probes = 1, rests = true } = subject
  if (probes !== Infinity) checkAtLeast(kit, "probes", probes, 1)
  if (ignoresOldCalls && !rests) {
    throw invalid(`ignoresOldCalls in the subject of ${kit} contradicts rests: false; remove one of them`)
  }
  const breaker: BreakerPolicy["breaker"] = (service) => subject.breaker(service)
  return { breaker, coolDown, probes, rests, ignoresOldCalls, abandonsCalls, ignoredError }
}
