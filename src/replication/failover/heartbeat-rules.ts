/**
 * The rules of failover that concern only failure detection by heartbeats.
 *
 * @module
 */

/**
 * The rules that keep a failover with heartbeats available on one-way and slow links. Each defaults to true with the
 * profile `full`, and has no effect without heartbeats.
 *
 * @category Failover
 */
export interface FailoverHeartbeatRules {
  /**
   * Whether a server stops sending heartbeats while the manager does not answer its suspicion, so that a server that
   * cannot receive is replaced.
   */
  readonly yieldsWhenUnanswered?: boolean | undefined
  /**
   * Whether a server checks that it can receive. It then exchanges `Ping` and `Pong` with the manager before it acts on
   * a suspicion, and while it joins, it sends heartbeats only as long as it receives the primary's. After an exclusion,
   * it rejoins only when its link to the primary has worked in both directions for a timeout.
   */
  readonly checksReception?: boolean | undefined
  /** Whether a `Copy` or a `Chunk` counts as a heartbeat. On a slow link, the real heartbeats queue behind them. */
  readonly dataCountsAsHeartbeat?: boolean | undefined
}

/** The keys of {@link FailoverHeartbeatRules}. */
export const HEARTBEAT_RULE_KEYS = ["yieldsWhenUnanswered", "checksReception", "dataCountsAsHeartbeat"] as const
