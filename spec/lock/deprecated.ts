/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `leaderElectionProperties`. */
  leaderElectionProperties as electionGoesOn,
  /** @deprecated Use `leaderKeepsLease`. */
  leaderKeepsLease as leadsOn,
} from "./leader-election.ts"
export {
  /** @deprecated Use `requestSetPermissions`. */
  requestSetPermissions as requestSetLeave,
} from "./maekawa.ts"
export {
  /** @deprecated Use `failedAttemptsReleaseKeys`. */
  failedAttemptsReleaseKeys as failuresGiveBack,
} from "./redlock.ts"
export {
  /** @deprecated Use `waitersHaveMessageInFlight`. */
  waitersHaveMessageInFlight as answersAreDue,
} from "./timer-discipline.ts"
