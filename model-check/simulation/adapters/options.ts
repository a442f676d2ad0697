/**
 * The options of `world.postgres` and `world.redis`. They stand apart, so that the published types reach no adapter.
 *
 * @module
 */

/**
 * How the statements of a pool appear in a simulation.
 *
 * @category Scenarios
 */
export interface PostgresOptions {
  /** The name of the server in reports. The default is `"postgres"`. */
  readonly name?: string
  /**
   * Allows parameters and rows to differ between executions, as the values of a sequence that is not reset do.
   * Timestamps and UUIDs always may. Control flow must not depend on the difference.
   */
  readonly volatile?: boolean
  /**
   * Whether `now()`, `CURRENT_TIMESTAMP` and the like follow the simulation's clock. The default is `true`, which
   * may change defaults, functions and views in the database until the simulation ends.
   */
  readonly virtualTime?: boolean
  /**
   * Makes all processes and handlers share the pool's connections, as the requests of one program do. By default each
   * has its own. A crash closes the connections that the crashed process used last. It excludes `isolated`.
   *
   * If you omit it, and the pool has no more connections than users, a short further search shares the pool. If that
   * search fails, the verdict is `incomplete`.
   */
  readonly shared?: boolean
}

/**
 * How the commands of a Redis client appear in a simulation.
 *
 * @category Scenarios
 */
export interface RedisOptions {
  /** The name of the server in reports. The default is `"redis"`. */
  readonly name?: string
  /**
   * Allows arguments and replies to differ between executions, as the values of a counter that is not reset do. Control
   * flow must not depend on the difference.
   */
  readonly volatile?: boolean
  /**
   * All processes use one connection, as concurrent requests in one program do, and so share one WATCH. If you omit it,
   * a short further search tries that. If that search fails, the verdict is `incomplete`.
   */
  readonly shared?: boolean
  /**
   * After a lost message, ioredis sends the command again if its options say so. Otherwise the command fails. If you omit
   * it, the search tries both, as for `shared`.
   */
  readonly resend?: boolean
}
