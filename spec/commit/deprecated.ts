/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `onlyParticipantsVote`. */
  onlyParticipantsVote as nobodyElseVotes,
} from "./atomic-commitment.ts"
export {
  /** @deprecated Use `InFlightVariables`. */
  type InFlightVariables as TransitVariables,
  /** @deprecated Use `isInFlight`. */
  isInFlight as isOnItsWay,
} from "./fail-stop.ts"
export {
  /** @deprecated Use `refinesPaxosCommit`. */
  refinesPaxosCommit as asSpecified,
  /** @deprecated Use `sentMessageHistory`. */
  sentMessageHistory as messagesSaid,
  /** @deprecated Use `SentMessageVariables`. */
  type SentMessageVariables as SaidVariables,
} from "./paxos-commit-refinement.ts"
export {
  /** @deprecated Use `allLiveProcessesDecide`. */
  allLiveProcessesDecide as everybodyDecides,
} from "./paxos-commit.ts"
export {
  /** @deprecated Use `PresumedAbortWithDecisions`. */
  type PresumedAbortWithDecisions as RememberedPresumedAbort,
  /** @deprecated Use `retriesUntilForgotten`. */
  retriesUntilForgotten as nobodyGivesUp,
} from "./presumed-abort.ts"
export {
  /** @deprecated Use `allDecideAfterRecovery`. */
  allDecideAfterRecovery as allDecideOnceBack,
  /** @deprecated Use `clientIsNotified`. */
  clientIsNotified as clientIsTold,
} from "./three-phase-commit.ts"
export {
  /** @deprecated Use `boundedDecisionRequests`. */
  boundedDecisionRequests as asksSoOften,
  /** @deprecated Use `threePhaseCommitTimers`. */
  threePhaseCommitTimers as lineWaits,
} from "./timer-discipline.ts"
export {
  /** @deprecated Use `decisionAnnounced`. */
  decisionAnnounced as everybodyIsTold,
} from "./two-phase-commit.ts"
