/**
 * The real PostgreSQL behind a pool, during one execution. All of this runs outside the simulation.
 *
 * @module
 */
import { outside } from "../actor.ts"
import type { Network } from "../remote/connection.ts"
import type { TimedQuery } from "./clock.ts"
import { type Pool, type PoolClient, poolLike, type RealPool } from "./driver.ts"
import { Session, type Wait } from "./session.ts"
import { statementsOf, syntaxAt, type Tokens } from "./sql.ts"
import { StoredClock } from "./stored-clock.ts"

const ignore = (): void => {}

const realPools = new WeakMap<Pool, Pool>()

/** Connecting takes longer than most executions, so they share real connections, which close when they are idle. */
export const realPoolOf = (pool: Pool): Pool => {
  if (!realPools.has(pool)) {
    // The user's limits, timeouts and hooks apply to the simulated connections.
    const unset = { connectionTimeoutMillis: 0, query_timeout: 0, onConnect: undefined, verify: undefined }
    const real = poolLike(pool, { ...unset, min: 0, max: Infinity, idleTimeoutMillis: 1_000, allowExitOnIdle: true })
    // The next statement reports a broken connection.
    realPools.set(pool, real.on("error", ignore).on("connect", (client: PoolClient) => client.on("error", ignore)))
  }
  return realPools.get(pool)!
}

/** Opens the sessions of one execution, and watches their waits for locks. */
export class Server {
  readonly pool: RealPool
  readonly isVirtual: boolean
  /** The statements of each query that has arrived. */
  readonly queries = new Map<string, ReadonlyArray<Tokens>>()
  readonly #sessions: Array<Session> = []
  /** The sessions whose statement has no result yet. */
  readonly #busy = new Set<Session>()
  readonly #network: Network
  readonly #stored: StoredClock | undefined
  /** The setup may define things through any client, and a process through its statements. */
  #mayHaveChanged = true
  #needsSettings = false

  constructor(pool: RealPool, login: string, network: Network, isVirtual: boolean) {
    this.pool = pool
    this.isVirtual = isVirtual
    this.#network = network
    this.#stored = isVirtual ? outside(() => StoredClock.of(network, pool, login)) : undefined
  }

  /** Gives the virtual time to the stored SQL that a session's next query may run. */
  async setClock(client: PoolClient, text: string, { redirects, settings }: TimedQuery): Promise<void> {
    const stored = this.#stored
    if (stored === undefined) return
    const statements = this.parse(text)
    // An open transaction may have locked a table, and hides what it has defined.
    if (this.#mayHaveChanged && this.#sessions.every(({ state }) => state.status === "I")) {
      await stored.refresh().catch(ignore)
      this.#mayHaveChanged = !this.#network.isScheduling
    }
    this.#mayHaveChanged ||= statements.some((tokens) => /^(?:create|alter|do|call)$/.test(syntaxAt(tokens, 0)))
    if (redirects) await stored.join()
    const needs = await stored.prepare(text, statements).catch(() => ({ settings: true, readsClock: true }))
    this.#needsSettings ||= redirects || needs.settings
    // This fails in an aborted transaction, where nothing is evaluated.
    if (this.#needsSettings) await client.query(settings(needs.readsClock)).catch(ignore)
  }

  open(): Session {
    const session = new Session(this.pool, this.#busy)
    this.#sessions.push(session)
    return session
  }

  parse(text: string): ReadonlyArray<Tokens> {
    if (!this.queries.has(text)) this.queries.set(text, statementsOf(text))
    return this.queries.get(text)!
  }

  /** Whether all statements in progress wait for locks, and if so, whether any of them is in a cycle of waits. */
  async wait(): Promise<Wait> {
    const sessions = [...this.#busy]
    const isResetting = (): boolean => this.#sessions.some((session) => session.isResetting)
    // A reset that ends during the probe may release a lock that the probe has seen.
    if (isResetting()) return null
    const waits = await Promise.all(sessions.map((session) => session.wait()))
    if (waits.includes(null) || this.#busy.size !== sessions.length || isResetting()) return null
    return waits.includes("cycle") ? "cycle" : "blocked"
  }

  /** Rolls back what the execution left open. */
  async close(): Promise<void> {
    await Promise.all([...this.#busy].map((session) => session.cancel()))
    await Promise.all(this.#sessions.map((session) => session.close()))
  }
}
