/**
 * # Deadlines
 *
 * The property of deadline propagation: no service works on a call after its caller has given up.
 *
 * @module
 */
import type { Schema } from "effect"
import type { Language, Properties, RecordOf, StateOf } from "../../src/index.ts"
import { callTimer, type impatientCaller, type TimedServiceState } from "../../src/service/index.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"

/**
 * The variables that these properties read: the caller's outcome, and each service's outstanding calls.
 *
 * @category Deadlines
 */
export type DeadlineVariables = {
  readonly outcome: RecordOf<"c1", Schema.Schema<StateOf<ReturnType<typeof impatientCaller>>["outcome"]>>
  readonly underWay: RecordOf<string, Schema.Schema<TimedServiceState["underWay"]>>
}

/**
 * Every outstanding call is awaited: by the caller at the first service, and by the previous service at the others.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `notInVain` | no service works for a caller that has timed out | `∀ s : underWay[s] ≠ ∅ ⇒ waiting(previous(s))` |
 *
 * @category Deadlines
 */
export const noOrphanedCalls = (
  { always }: Pick<Language<DeadlineVariables>, "always">,
  services: ReadonlyArray<string>,
) =>
  always({ service: services }, ({ outcome, underWay }, { service }) => {
    const before = services[services.indexOf(service) - 1]
    const isWaitedFor = before === undefined ? outcome.c1 === "waits" : underWay[before]?.["c1"]?.isPassedOn === true
    return underWay[service]?.["c1"] === undefined || isWaitedFor
  })

/**
 * A process has a timer exactly while it waits for a response or works on a call.
 *
 * @category Deadlines
 */
export const deadlineTimers = (language: TimerLanguage, services: ReadonlyArray<string>): Properties => ({
  callerWaits: waits(
    language,
    ["c1"],
    ({ outcome }: StateOf<ReturnType<typeof impatientCaller>>) => outcome === "waits" ? ["timeout"] : [],
  ),
  servicesWait: waits(
    language,
    services,
    ({ underWay }: TimedServiceState) => Object.keys(underWay).map(callTimer),
  ),
})

/**
 * Witnesses that a call can succeed, fail, or time out.
 *
 * @category Deadlines
 */
export const mayEnd = ({ reachable }: Pick<Language<DeadlineVariables>, "reachable">): Properties => ({
  answered: reachable(({ outcome }) => outcome.c1 === "answered"),
  failed: reachable(({ outcome }) => outcome.c1 === "failed"),
  gone: reachable(({ outcome }) => outcome.c1 === "gone"),
})
