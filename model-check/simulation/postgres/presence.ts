/**
 * Keeps simulations apart that use the same tables, as the test files do that a runner starts in parallel. They run
 * concurrently until one of them fails, since they may use different rows. That one then searches again, alone.
 *
 * An idle session stands for a simulation in `pg_stat_activity`: its `application_name` has the state, and its last
 * query lists the tables. A lock would show in a scenario's own check for leaked locks. All of this runs outside the
 * simulation.
 *
 * @module
 */
import { randomInt, randomUUID } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { mixText } from "../base/hash.ts"
import { invalid, SimulationError } from "../base/simulation-error.ts"
import type { Timeline } from "../scheduling/timeline.ts"
import { type PoolClient, type RealPool, rowsOf } from "./driver.ts"
import { discard, NO_TIMEOUTS } from "./guardian.ts"

/**
 * - `runs`: others may run too;
 * - `claims`: it runs alone, or will once those that run have ended;
 * - `resets`: it has all tables until it has restored them;
 * - `waits`: it sends nothing until no other claims or resets its tables.
 */
type State = "runs" | "claims" | "resets" | "waits"

/** Another simulation that may use the same tables. */
interface Rival {
  readonly id: string
  readonly state: State
}

/** How long a simulation waits for another, in real milliseconds. */
export const PATIENCE = 600_000

/** How long after its setup has written a simulation may still be unannounced, in real milliseconds. */
const ARRIVAL = 250

/** How often the idle session looks for a statement that it holds up, in real milliseconds. */
const POLL = 500

/** A setup may create a database in each execution. Nobody shares those, and the server has few connections. */
const MAX_PRESENCES = 8

/** Dropping, renaming or copying a database fails unless all of its sessions end within five seconds. */
const HELD_UP = `select from pg_locks join pg_database on (classid, objid) = (pg_database.tableoid, pg_database.oid)
  where datname = current_database() and mode in ('ShareLock', 'AccessExclusiveLock')`

const OTHERS = `select application_name as name, query from pg_stat_activity
  where datname = current_database() and application_name ~ '^touchstone \\S+ (runs|claims|resets|waits)$'`

/** The server cuts a long query off, and hides that of another role. Either then stands for all tables. */
const TABLES = /^select '\[(.*)\]'/

const ignore = (): void => {}

const ids = new WeakMap<Timeline, string>()

const idOf = (timeline: Timeline): string =>
  getOrInsert(ids, timeline, () => `${process.pid}-${randomUUID().slice(0, 8)}`)

/** The `application_name` of a session of a simulation. */
export const sessionName = (timeline: Timeline, state: State): string => `touchstone ${idOf(timeline)} ${state}`

const excludes = ({ state }: Rival): boolean => state === "claims" || state === "resets"

/** The simulations that have found another one resetting their database. */
export const metReset: WeakSet<Timeline> = new WeakSet()

/** The presences of each simulation's current search. */
const joined = new WeakMap<Timeline, Set<Presence>>()

/** The part of one simulation in the use of a database. */
export class Presence {
  readonly #pool: RealPool
  readonly #timeline: Timeline
  /** Hashes of the tables. Until they are known, it may use any. */
  #tables: Set<string> | undefined
  #state: State = "runs"
  #client: Promise<PoolClient> | undefined
  /** Settles when the session is idle again. */
  #idle: Promise<void> = Promise.resolve()
  #joining: Promise<void> | undefined
  /** The rivals that were waiting when the search began, and so cannot have disturbed it. */
  #waiting: ReadonlySet<string> = new Set()
  #hasMetRival = false

  constructor(pool: RealPool, timeline: Timeline) {
    this.#pool = pool
    this.#timeline = timeline
  }

  /** Is called before a statement is sent. A server without a spare connection must not fail the simulation. */
  join(): Promise<void> {
    const presences = getOrInsert(joined, this.#timeline, () => new Set())
    if (presences.size < MAX_PRESENCES) presences.add(this)
    if (presences.has(this) && this.#joining === undefined) {
      this.#joining = this.#announce("runs").catch(ignore)
      void this.#leaveIfInTheWay()
    }
    return this.#joining ?? Promise.resolve()
  }

  /** Announces the tables of an execution. If another simulation has claimed one, the search restarts after that. */
  async use(tables: ReadonlyArray<string>): Promise<void> {
    const hashes = tables.map((table) => (mixText(0, table) >>> 8).toString(36))
    if (this.#joining === undefined || (this.#tables && hashes.every((hash) => this.#tables!.has(hash)))) return
    this.#tables = new Set([...this.#tables ?? [], ...hashes])
    const rivals = await this.#announce(this.#state).then(() => this.#rivals(), () => [])
    this.#hasMetRival ||= rivals.some(({ state }) => state === "runs")
    if (rivals.some(excludes)) this.#timeline.restartAfter(() => this.waitUntil(this.#state))
  }

  /** Whether another simulation may have changed the data during the search. */
  async wasDisturbed(): Promise<boolean> {
    if (this.#joining === undefined) return false
    const rivals = await this.#rivals().catch(() => [])
    return this.#hasMetRival || rivals.some(({ id, state }) => state !== "waits" || !this.#waiting.has(id))
  }

  /**
   * Announces a state before it looks, so of two that claim together at least one sees the other, and backs off. All
   * presences of a search change together: one that kept its state could hold up the rival for which another waits.
   */
  async waitUntil(state: State): Promise<void> {
    const deadline = Date.now() + PATIENCE
    const siblings = joined.get(this.#timeline)
    const presences = siblings?.has(this) ? [...siblings].filter((one) => one.#joining !== undefined) : [this]
    const announce = (next: State) => Promise.all(presences.map((one) => one.#announce(next)))
    const rivalsOfAll = async () => (await Promise.all(presences.map((one) => one.#rivals()))).flat()
    const waitFor = async (isInTheWay: (rival: Rival) => boolean): Promise<ReadonlyArray<Rival>> => {
      for (;; await sleep(randomInt(10, 50))) {
        const rivals = await rivalsOfAll()
        const rival = rivals.find(isInTheWay)
        if (rival === undefined) return rivals
        if (Date.now() < deadline) continue
        throw invalid(
          `another simulation ("touchstone ${rival.id}" in pg_stat_activity) has used the same tables for ten minutes; ` +
            "give each test file its own database",
        )
      }
    }
    for (await announce(state); (await rivalsOfAll()).some(excludes); await announce(state)) {
      await announce("waits")
      await sleep(randomInt(50))
      await waitFor(excludes)
    }
    const rivals = await waitFor((rival) => state === "claims" && rival.state === "runs")
    for (const one of presences) {
      one.#waiting = new Set(rivals.filter((rival) => rival.state === "waits").map(({ id }) => id))
      one.#hasMetRival = false
    }
  }

  async leave(): Promise<void> {
    const client = this.#client
    this.#client = this.#joining = this.#tables = undefined
    this.#hasMetRival = false
    await this.#idle
    await client?.then(discard, ignore)
  }

  /** Gives the session up if it is broken, or if a setup waits to drop the database. The next statement joins again. */
  async #leaveIfInTheWay(): Promise<void> {
    const client = this.#client
    for (let isInTheWay = false; this.#client === client;) {
      if (isInTheWay) return this.leave()
      await sleep(POLL, undefined, { ref: false })
      if (this.#client === client) isInTheWay = await this.#send(HELD_UP).then((rows) => rows.length > 0, () => true)
    }
  }

  async #announce(state: State): Promise<void> {
    this.#state = state
    await this.#send(`set application_name = '${sessionName(this.#timeline, state)}'; ${NO_TIMEOUTS}`)
  }

  /** Every query of the session starts with the tables. */
  #send(text: string): Promise<ReadonlyArray<unknown>> {
    const tables = this.#tables ? `select '[${[...this.#tables].join(" ")}]';` : ""
    const rows = Promise.all([this.#client ??= this.#pool.connect(), this.#idle])
      .then(([client]) => rowsOf(client, `${tables} ${text}`))
    this.#idle = rows.then(ignore, ignore)
    return rows
  }

  async #rivals(): Promise<ReadonlyArray<Rival>> {
    const own = this.#tables
    return (await rowsOf<{ name: string; query: string }>(this.#pool, OTHERS)).flatMap(({ name, query }) => {
      const [, id, state] = name.split(" ")
      const overlaps = own === undefined || (TABLES.exec(query)?.[1].split(" ").some((hash) => own.has(hash)) ?? true)
      if (!overlaps || id === idOf(this.#timeline)) return []
      if (state === "resets") metReset.add(this.#timeline)
      return [{ id, state: state as State }]
    })
  }
}

/** Ends the presences of a simulation's current search. Its next statement joins again. */
export const leaveAll = async (timeline: Timeline): Promise<void> => {
  for (const presence of joined.get(timeline) ?? []) await presence.leave()
}

/** A mistake in the use of the API does not depend on the data. */
const mayDependOnData = (error: unknown): boolean =>
  !(error instanceof SimulationError) || error.reason === "unrepeatable" || error.reason === "stalled"

/** Repeats a search that has failed while another simulation used the same tables, without that one. */
export const undisturbed = async <A>(
  timeline: Timeline,
  search: () => Promise<A>,
  hasFailed: (result: A) => boolean,
): Promise<A> => {
  try {
    for (;;) {
      const outcome = search()
      const failure = await outcome.then((result) => hasFailed(result), (error) => mayDependOnData(error) && "error")
      const presences = failure ? [...joined.get(timeline) ?? []] : []
      // A single write causes an error. It cannot cause a violation, which has been repeated.
      if (failure === "error" && presences.length > 0) await sleep(ARRIVAL)
      const disturbed = await Promise.all(presences.map((presence) => presence.wasDisturbed()))
      if (!disturbed.includes(true)) return await outcome
      await presences[disturbed.indexOf(true)].waitUntil("claims")
    }
  } finally {
    await leaveAll(timeline)
    joined.delete(timeline)
  }
}
