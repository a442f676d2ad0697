/**
 * The step rules that tie the inputs of a commit protocol to its log. Every other property starts from the log, and so
 * would hold for a process that logs something other than what it was given.
 *
 * @module
 */
import type { Vote } from "../../src/commit/decision.ts"
import type { ProofLanguage } from "../../src/system/proof/language.ts"
import { hasHeld, ruleClaim } from "../rule-claims.ts"
import { argumentsOf, receivedIn, type Rules } from "../step-rules.ts"

/** For the participants of two-phase, three-phase and Paxos Commit. Presumed abort's ghost `vote` is the argument. */
export const voteRules: Rules<{ readonly vote?: Vote }> = {
  voteIsGiven: (step) => {
    const given = argumentsOf(step, "vote")
    const { before, reaction: { state } } = step
    return state.vote === (given === undefined ? before.vote : given["yes"] ? "yes" : "no")
  },
}

/** The ghost that {@link voteClaims} reads. */
export const voteGhosts = (participants: ReadonlyArray<string>) => ({
  voteIsGiven: hasHeld(participants, voteRules["voteIsGiven"]),
})

/** {@link voteRules} as claims. */
export const voteClaims = (language: ProofLanguage<any, any>, participants: ReadonlyArray<string>) => ({
  voteIsGiven: ruleClaim(language, participants, "voteIsGiven", "A participant logs only the vote that it is given."),
})

/** For the coordinator and the participants of two-phase commit with a payload. */
export const payloadRules: Rules<{ readonly work: { readonly payload: unknown } | null }> = {
  payloadIsGiven: (step) => {
    const message = receivedIn<{ readonly _tag: string; readonly payload: unknown }>(step)
    const given = message?._tag === "Prepare" ? message : argumentsOf(step, "transact")
    const { before, reaction: { state: { work } } } = step
    return given === undefined ? work === null || before.work !== null : work !== null && work.payload === given.payload
  },
  onlyAppliedErases: (step) =>
    step.before.work === null || step.reaction.state.work !== null || argumentsOf(step, "applied") !== undefined,
}

/** The ghosts that {@link payloadClaims} reads. */
export const payloadGhosts = (participants: ReadonlyArray<string>) => ({
  ...voteGhosts(participants),
  payloadIsGiven: hasHeld(["coordinator", ...participants], payloadRules["payloadIsGiven"]),
  onlyAppliedErases: hasHeld(["coordinator", ...participants], payloadRules["onlyAppliedErases"]),
})

/** {@link voteRules} and {@link payloadRules} as claims. */
export const payloadClaims = (language: ProofLanguage<any, any>, participants: ReadonlyArray<string>) => ({
  ...voteClaims(language, participants),
  payloadIsGiven: ruleClaim(
    language,
    ["coordinator", ...participants],
    "payloadIsGiven",
    "The coordinator logs the argument of transact, and a participant the payload of Prepare.",
  ),
  onlyAppliedErases: ruleClaim(
    language,
    ["coordinator", ...participants],
    "onlyAppliedErases",
    "Only the input applied erases a payload.",
  ),
})
