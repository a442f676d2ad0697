/**
 * The rules that the servers of several replicated services share.
 *
 * @module
 */
import { PROFILE_KEYS, type Profiled } from "../system/rules/profile.ts"

/**
 * The rules of a server that keeps client sessions.
 *
 * @category Sessions
 */
export interface SessionRules extends Profiled {
  /**
   * Whether `SessionExpired` carries the highest sequence number in use, which protects a client's first request from
   * expiring. Default: true.
   */
  readonly reportsHighestSequence?: boolean | undefined
}

/**
 * The rules of a server that transfers its whole state to another.
 *
 * @category Sessions
 */
export interface ReplicaRules extends SessionRules {
  /** Whether a large state is transferred in chunks, instead of in one message. Default: true. */
  readonly chunkedTransfer?: boolean | undefined
}

/** The keys of {@link ReplicaRules}. */
export const REPLICA_RULE_KEYS = [...PROFILE_KEYS, "reportsHighestSequence", "chunkedTransfer"] as const

/** The option keys of a server whose views a view service decides. */
export const VIEW_SERVER_KEYS = ["maxSessions", ...REPLICA_RULE_KEYS, "self", "views", "view", "object"] as const
