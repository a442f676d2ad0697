/**
 * A session of the real PostgreSQL, which serves one simulated connection. All of this runs outside the simulation.
 *
 * @module
 */
import { outside } from "../actor.ts"
import { type Pool, type PoolClient, poolLike, type QueryConfig, type QueryResult } from "./driver.ts"

/** Whether a backend waits for a lock, and whether it waits, through others, for itself. */
const LOCK_WAIT = `
  with recursive blockers(pid) as (
    select unnest(pg_blocking_pids($1) || pg_safe_snapshot_blocking_pids($1))
    union select unnest(pg_blocking_pids(pid)) from blockers
  )
  select case when bool_or(pid = $1) then 'cycle' when count(*) > 0 then 'blocked' end as wait from blockers`

const QUERY_CANCELED = "57014"
const DEADLOCK_DETECTED = "40P01"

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
    const victim = sessions.findLast((_, index) => waits[index] === "cycle")
    await victim?.cancel()
    return victim === undefined && !this.#sessions.some(({ isResetting }) => isResetting)
  }

  /** Rolls back what the execution left open. */
  async close(): Promise<void> {
    await Promise.all([...this.busy].map((session) => session.cancel()))
    await Promise.all(this.#sessions.map((session) => session.close()))
  }
}

/** Runs one statement at a time. It connects for the first. */
export class Session {
  /** Whether it is releasing its locks. */
  isResetting = false
  readonly #server: Server
  #client: PoolClient | undefined
  #idle: Promise<unknown> = Promise.resolve()
  #closed: Promise<void> | undefined
  #isCancelled = false

  constructor(server: Server) {
    this.#server = server
  }

  get isClosed(): boolean {
    return this.#closed !== undefined
  }

  /** Rejects only if the server cannot be reached. */
  query(config: QueryConfig): Promise<{ readonly error: Error | null; readonly result?: QueryResult }> {
    const { busy, pool } = this.#server
    busy.add(this)
    this.#isCancelled = false
    const outcome = outside(async () => {
      try {
        this.#client ??= await pool.connect()
        return await this.#client.query(config).then((result) => ({ error: null, result }), (error) => ({
          error: this.#isCancelled && error.code === QUERY_CANCELED
            ? Object.assign(error, { code: DEADLOCK_DETECTED, message: "deadlock detected" })
            : error,
        }))
      } finally {
        busy.delete(this)
      }
    })
    this.#idle = outcome.catch(ignore)
    return outcome
  }

  async wait(): Promise<"blocked" | "cycle" | null> {
    return this.#isCancelled ? null : (await this.#inspect(LOCK_WAIT))?.rows[0].wait ?? null
  }

  async cancel(): Promise<void> {
    this.#isCancelled = true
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
