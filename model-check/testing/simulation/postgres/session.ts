/**
 * A session of the real PostgreSQL, which serves one simulated connection. All of this runs outside the simulation.
 *
 * @module
 */
import { outside } from "../actor.ts"
import { type Pool, type PoolClient, poolLike, type QueryConfig, type QueryResult } from "./driver.ts"
import { type Cancellation, type Timeout, Timeouts } from "./timeouts.ts"

/** Whether a backend waits for a lock, and whether it waits, through others, for itself. */
const LOCK_WAIT = `
  with recursive blockers(pid) as (
    select unnest(pg_blocking_pids($1) || pg_safe_snapshot_blocking_pids($1))
    union select unnest(pg_blocking_pids(pid)) from blockers
  )
  select case when bool_or(pid = $1) then 'cycle' when count(*) > 0 then 'blocked' end as wait from blockers`

/** The default of `deadlock_timeout`. A shorter timeout ends a cycle of waits first. */
const DEADLOCK_TIMEOUT = 1_000

const QUERY_CANCELED = "57014"
const DEADLOCK: Cancellation = { code: "40P01", message: "deadlock detected" }

const ignore = (): void => {}

const realPools = new WeakMap<Pool, Pool>()

/** Connecting takes longer than most executions, so they share real connections, which close when they are idle. */
const realPoolOf = (pool: Pool): Pool => {
  if (!realPools.has(pool)) {
    // The user's limits, timeouts and hooks apply to the simulated connections.
    const unset = { connectionTimeoutMillis: 0, query_timeout: 0, onConnect: undefined, verify: undefined }
    const real = poolLike(pool, { ...unset, min: 0, max: Infinity, idleTimeoutMillis: 1_000, allowExitOnIdle: true })
    // The next statement reports a broken connection.
    realPools.set(pool, real.on("error", ignore).on("connect", (client: PoolClient) => client.on("error", ignore)))
  }
  return realPools.get(pool)!
}

/** The server of one execution. */
export class Server {
  readonly pool: Pool
  /** The sessions whose statement has no result yet, in the order of arrival. */
  readonly busy = new Set<Session>()
  readonly #sessions: Array<Session> = []

  constructor(pool: Pool) {
    this.pool = outside(() => realPoolOf(pool))
  }

  open(): Session {
    const session = new Session(this)
    this.#sessions.push(session)
    return session
  }

  /**
   * Whether all statements in progress wait for locks. PostgreSQL breaks a cycle of waits after a timeout, with a victim
   * that depends on timing. Here it is the statement that arrived last, and the search tries each order of arrival.
   */
  async isBlocked(): Promise<boolean> {
    const sessions = [...this.busy]
    const waits = await Promise.all(sessions.map((session) => session.wait()))
    if (waits.includes(null) || this.busy.size !== sessions.length) return false
    const cycle = sessions.filter((_, index) => waits[index] === "cycle")
    const victim = cycle.some(({ timeout }) => timeout && timeout.delay < DEADLOCK_TIMEOUT) ? undefined : cycle.at(-1)
    await victim?.cancel()
    return victim === undefined && !this.#sessions.some(({ isResetting }) => isResetting)
  }

  /** Rolls back what the execution left open. */
  async close(): Promise<void> {
    await Promise.all([...this.busy].map((session) => session.cancel()))
    await Promise.all(this.#sessions.map((session) => session.close()))
  }
}

/** Runs one statement at a time. It connects lazily. */
export class Session {
  /** Whether it is releasing its locks. */
  isResetting = false
  /** The timeout of its latest statement. */
  timeout: Timeout | undefined
  readonly #server: Server
  readonly #timeouts = new Timeouts()
  #client: PoolClient | undefined
  #idle: Promise<unknown> = Promise.resolve()
  #closed: Promise<void> | undefined
  #cancellation: Cancellation | undefined

  constructor(server: Server) {
    this.#server = server
  }

  get isClosed(): boolean {
    return this.#closed !== undefined
  }

  /**
   * Rejects only if the server cannot be reached.
   *
   * @param startTimer - is called before the statement is sent, if it has a timeout.
   */
  query(
    config: QueryConfig,
    startTimer?: (timeout: Timeout) => void,
  ): Promise<{ readonly error: Error | null; readonly result?: QueryResult }> {
    const { busy, pool } = this.#server
    busy.add(this)
    this.#cancellation = undefined
    const outcome = outside(async () => {
      try {
        const client = this.#client ??= await pool.connect()
        const timeout = this.timeout = await this.#timeouts.before(client, config)
        if (timeout !== undefined) startTimer?.(timeout)
        return await client.query(config).then((result) => ({ error: null, result }), async (error) => {
          // The server sends an error before it releases the transaction's locks.
          await client.query("").catch(ignore)
          return { error: error.code === QUERY_CANCELED ? Object.assign(error, this.#cancellation) : error }
        })
      } finally {
        busy.delete(this)
      }
    })
    this.#idle = outcome.catch(ignore)
    return outcome
  }

  async wait(): Promise<"blocked" | "cycle" | null> {
    return this.#cancellation ? null : (await this.#inspect(LOCK_WAIT))?.rows[0].wait ?? null
  }

  async cancel(error: Cancellation = DEADLOCK): Promise<void> {
    this.#cancellation = error
    await this.#inspect("select pg_cancel_backend($1)")
  }

  /** As when a socket closes: the current statement finishes, and then the transaction and all locks are gone. */
  close(): Promise<void> {
    return this.#closed ??= outside(async () => {
      await this.#idle
      const client = this.#client
      this.isResetting = true
      await client?.query("rollback").then(() => client.query("discard all"))
        .then(() => client.release(), () => client.release(true))
      this.isResetting = false
    })
  }

  #inspect(text: string): Promise<QueryResult> | undefined {
    const client = this.#client
    return client && outside(() => this.#server.pool.query({ text, values: [client.processID] }))
  }
}
