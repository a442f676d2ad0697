/**
 * # Leader election by lease
 *
 * The properties of `src/lock/leader-election.ts` in addition to {@link mutualExclusion}: the record changes only
 * through the candidates' updates, and no candidate stops polling it.
 *
 * @module
 */
import type {
  BagOf,
  CommonVariables,
  Envelope,
  Language,
  Liveness,
  Processes,
  Properties,
  StateOf,
  Step,
} from "../../src/index.ts"
import type { leaderElectionCandidate, leaderElectionStore } from "../../src/lock/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * The variables that the properties read: the states and status of the candidates and the store.
 *
 * @category Leader election
 */
export type ElectionVariables = Pick<CommonVariables<Processes>, "state" | "status">

/**
 * The properties of an election on a network without loss.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `changesNoMore` | the record changes no more often than the candidates may update it | `version[store] ≤ updates` |
 * | `mayChangeSoOften` | in some run, that limit is reached | |
 * | `everybodyStands` | a candidate that does not lead is waiting to lead | `∀ c : phase[c] ∈ {waiting, holding}` |
 * | `nobodyGoesBack` | a candidate never accepts an older version of the record than it has seen | `∀ c : status′[c] = up ⇒ version′[c] ≥ version[c]` |
 *
 * @param language - the property constructors of the system.
 * @param updates - the total number of updates allowed, over all candidates and all their restarts.
 * @category Leader election
 */
export const leaderElectionProperties = (
  { always, reachable, step }: Pick<Language<ElectionVariables>, "always" | "reachable" | "step">,
  candidates: ReadonlyArray<string>,
  updates: number,
): Properties => {
  validateLimits({ updates })
  const version = (state: unknown) =>
    (state as StateOf<ReturnType<typeof leaderElectionCandidate> | ReturnType<typeof leaderElectionStore>>).version
  return {
    changesNoMore: always((s) => version(s.state["store"]) <= updates),
    mayChangeSoOften: reachable((s) => version(s.state["store"]) === updates),
    everybodyStands: always({ c: candidates }, (s, { c }) => {
      const { phase } = s.state[c] as StateOf<ReturnType<typeof leaderElectionCandidate>>
      return phase === "waiting" || phase === "holding"
    }),
    nobodyGoesBack: step(
      { c: candidates },
      (before, after, { c }) => after.status[c] !== "up" || version(after.state[c]) >= version(before.state[c]),
    ),
  }
}

/**
 * Failover: once `gone` has crashed permanently and all its messages have arrived, `next` eventually leads, provided
 * that it has not yet attempted an update. (Its updates are bounded, and earlier conflicts may have used them up.)
 *
 * @category Leader election
 */
export const electsAgain = (
  { leadsTo }: Pick<Language<ElectionVariables & { readonly network: BagOf<Envelope> }>, "leadsTo">,
  gone: string,
  next: string,
): Liveness => {
  const candidate = (state: unknown) => state as StateOf<ReturnType<typeof leaderElectionCandidate>>
  return leadsTo(
    (s) =>
      s.status[gone] === "stopped" && !s.network.some({ _tag: "Envelope", from: gone }) &&
      candidate(s.state[next]).updates === 0,
    (s) => candidate(s.state[next]).phase === "holding",
  )
}

/**
 * A healthy leader does not step down while it has renewals left. This holds if nothing fails and the `renewDeadline`
 * is longer than a renewal takes.
 *
 * @param updates - the maximum number of updates per candidate.
 * @category Leader election
 */
export const leaderKeepsLease = (
  { step }: Pick<Language<ElectionVariables>, "step">,
  candidates: ReadonlyArray<string>,
  updates: number,
): Step => {
  validateLimits({ updates })
  return step({ c: candidates }, (before, after, { c }) => {
    const [previous, current] = [before, after].map((s) =>
      s.state[c] as StateOf<ReturnType<typeof leaderElectionCandidate>>
    )
    return previous?.phase !== "holding" || current?.phase === "holding" || previous.updates === updates
  })
}
