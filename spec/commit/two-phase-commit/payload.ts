/**
 * The properties that two-phase commit with a payload adds to atomic commitment.
 *
 * @module
 */
import type { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { encode, type Liveness, type Properties } from "../../../src/index.ts"
import { participantsOf } from "../atomic-commitment.ts"

type PayloadSystem = ReturnType<typeof twoPhaseCommitWithPayload<any>>

interface Observed {
  readonly state: { readonly [process: string]: { readonly work: { readonly payload: unknown } | null } }
}

/** The payload as a text, since it may itself be `null`. */
const payloadOf = ({ state }: Observed, process: string): string | null => {
  const { work } = state[process]
  return work === null ? null : encode(work.payload)
}

/**
 * All participants vote on the coordinator's first payload, and still have it when they apply the outcome.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `samePayload` | a participant has no payload other than the coordinator's | `∀ p : payload[p] ∈ {none, payload[coordinator]}` |
 * | `firstPayloadStays` | the coordinator keeps its first payload | `payload[coordinator] ≠ none ⇒ payload′[coordinator] = payload[coordinator]` |
 * | `votesOnPayload` | an undecided participant that may vote, or has voted yes, has the payload | `∀ p : decision[p] = none ∧ (asked[p] ∨ vote[p] = yes) ⇒ payload[p] ≠ none` |
 * | `payloadOutlastsDecision` | a participant erases its payload only after the step in which it decides | `∀ p : payload[p] ≠ none ∧ payload′[p] = none ⇒ decision[p] ≠ none` |
 * | `mayApply` | in some run, all participants commit and erase the payload | `∀ p : decision[p] = committed ∧ payload[p] = none` |
 */
export const payloadIntegrity = (system: PayloadSystem): Properties => {
  const { always, reachable, step } = system
  const Participant = participantsOf(system) as ReadonlyArray<`p${number}`>
  return {
    samePayload: always(
      { p: Participant },
      (s, { p }) => payloadOf(s, p) === null || payloadOf(s, p) === payloadOf(s, "coordinator"),
    ),
    firstPayloadStays: step((before, after) =>
      payloadOf(before, "coordinator") === null || payloadOf(after, "coordinator") === payloadOf(before, "coordinator")
    ),
    votesOnPayload: always(
      { p: Participant },
      (s, { p }) => s.decision[p] !== "none" || (!s.asked[p] && s.vote[p] !== "yes") || payloadOf(s, p) !== null,
    ),
    payloadOutlastsDecision: step(
      { p: Participant },
      (before, after, { p }) =>
        payloadOf(before, p) === null || payloadOf(after, p) !== null || before.decision[p] !== "none",
    ),
    mayApply: reachable((s) => Participant.every((p) => s.decision[p] === "committed" && payloadOf(s, p) === null)),
  }
}

/**
 * A client that has started a transaction eventually receives its outcome, if the coordinator recovers.
 *
 * | property | formula |
 * |---|---|
 * | `transactionReturns` | `payload[coordinator] ≠ none ↝ replies ≠ ∅` |
 */
export const transactionReturns = ({ leadsTo }: PayloadSystem): Liveness =>
  leadsTo((s) => payloadOf(s, "coordinator") !== null, (s) => s.replies.some({ _tag: "Reply" }))
