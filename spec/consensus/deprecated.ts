/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `allClientsGetResponses`. */
  allClientsGetResponses as everybodyIsAnswered,
  /** @deprecated Use `boundedServerState`. */
  boundedServerState as keptOnce,
  /** @deprecated Use `ClientReplyVariables`. */
  type ClientReplyVariables as ToldVariables,
  /** @deprecated Use `LeaderProgressVariables`. */
  type LeaderProgressVariables as LedVariables,
  /** @deprecated Use `LocalStateVariables`. */
  type LocalStateVariables as KeptVariables,
  /** @deprecated Use `progressWithLeader`. */
  progressWithLeader as whileLed,
  /** @deprecated Use `retriesReturnSameResult`. */
  retriesReturnSameResult as toldAlike,
} from "./multi-paxos.ts"
export {
  /** @deprecated Use `highestNackBallot`. */
  highestNackBallot as ballotTold,
  /** @deprecated Use `multiPaxosNacks`. */
  multiPaxosNacks as logAnswers,
  /** @deprecated Use `MultiPaxosNackVariables`. */
  type MultiPaxosNackVariables as LogAnswerVariables,
  /** @deprecated Use `nacks`. */
  nacks as negativeAnswers,
  /** @deprecated Use `NackVariables`. */
  type NackVariables as NegativeAnswerVariables,
} from "./nack.ts"
export {
  /** @deprecated Use `clientHistoryRecording`. */
  clientHistoryRecording as askedAndReplied,
} from "./replicated-log.ts"
export {
  /** @deprecated Use `promiseSets`. */
  promiseSets as audiences,
} from "./single-decree-paxos.ts"
