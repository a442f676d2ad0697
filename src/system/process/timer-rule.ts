/**
 * Timer rules: what a protocol requires of the real durations of its timers. A system without a clock has no durations
 * until it runs, so the runtime checks these rules when a node starts.
 *
 * @module
 */

/** Requires that one timer is shorter than another. */
export interface TimerRule {
  readonly shorter: string
  readonly longer: string
  /**
   * A violated `liveness` rule is a warning. A `safety` rule is enforced, also between processes that both declare it,
   * and its shorter timer fires before any event that follows its deadline.
   */
  readonly protects: "safety" | "liveness"
  /** The consequence of a violation, as a clause. */
  readonly otherwise: string
}

/** The rule of every protocol in which a leader's heartbeats reset the followers' election timers. */
export const HEARTBEAT_RULE: TimerRule = {
  shorter: "heartbeat",
  longer: "election",
  protects: "liveness",
  otherwise: "followers may depose a working leader",
}

/** A process with these rules in place of its own. */
export const withTimerRules = <P extends { readonly timerRules?: ReadonlyArray<TimerRule> }>(
  process: P,
  timerRules: ReadonlyArray<TimerRule>,
): P => ({ ...process, timerRules })
