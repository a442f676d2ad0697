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
import { outside } from "../base/actor.ts"
import { mixText } from "../base/hash.ts"
import { invalid } from "../base/simulation-error.ts"
import { SharedResets } from "../control/shared-resets.ts"
import type { Knowledge } from "../scheduling/facts.ts"
import type { Fixture } from "../scheduling/fixture.ts"
import { discard, ignore, type PoolClient, type RealPool, rowsOf } from "./driver.ts"
import { NO_TIMEOUTS } from "./guardian.ts"
import { identityOf } from "./mark.ts"
import { retireName, sessionsNamed, takeName } from "./presence.ts"

/**
 * - `runs`: others may run too;
 * - `claims`: it runs alone, or will once those that run have ended;
 * - `resets`: it has all tables until it has restored them;
 * - `waits`: it sends nothing until no other claims or resets its tables.
 */
type State = "runs" | "claims" | "resets" | "waits"

/** Another simulation that may use the same tables. */
interface OtherSimulation {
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
const MAX_REGISTRATIONS = 8

/** Dropping, renaming or copying a database fails unless all of its sessions end within five seconds. */
const HELD_UP = `select from pg_locks join pg_database on (classid, objid) = (pg_database.tableoid, pg_database.oid)
  where datname = current_database() and mode in ('ShareLock', 'AccessExclusiveLock')`

const NAMES = "touchstone \\S+ (runs|claims|resets|waits)"

/** The server cuts a long query off, and hides that of another role. Either then stands for all tables. */
const TABLES = /^select '\[(.*)\]'/

const excludes = ({ state }: OtherSimulation): boolean => state === "claims" || state === "resets"

/** The registrations of one simulation. */
export class Registrations {
  /** In an actor, the id would be repeatable, and would shift the random numbers of the first setup. */
  readonly id: string = `${process.pid}-${outside(() => randomUUID()).slice(0, 8)}`
  /** The registrations of the current search. */
  readonly joined = new Set<Registration>()

  /** The `application_name` of a session of the simulation. */
  sessionName(state: State): string {
    return `touchstone ${this.id} ${state}`
  }

  /** Ends them all. The next statement registers again. */
  async leave(): Promise<void> {
    for (const registration of this.joined) await registration.leave()
  }

  /** Is called at the end of a search. */
  async end(): Promise<void> {
    await this.leave()
    this.joined.clear()
  }

  /** After a failure while another simulation used the same tables, the search runs again without that one. */
  async restartIfDisturbed(knowledge: Knowledge, isError: boolean): Promise<void> {
    const registrations = [...this.joined]
    // A single write causes an error. It cannot cause a violation, which has been repeated.
    if (isError && registrations.length > 0) await sleep(ARRIVAL)
    const disturbed = await Promise.all(registrations.map((registration) => registration.wasDisturbed()))
    const registration = registrations.find((_, index) => disturbed[index])
    if (registration) knowledge.restart("otherSimulation", {}, () => registration.waitUntil("claims"))
  }
}

/** The part of one simulation in the use of a database. */
export class Registration {
  readonly #pool: RealPool
  readonly #fixture: Fixture
  readonly #all: Registrations
  /** Hashes of the tables. Until they are known, it may use any. */
  #tables: Set<string> | undefined
  #state: State = "runs"
  #client: Promise<PoolClient> | undefined
  /** Settles when the session is idle again. */
  #idle: Promise<void> = Promise.resolve()
  #joining: Promise<void> | undefined
  /** The simulations that were waiting when the search began, and so cannot have disturbed it. */
  #waiting: ReadonlySet<string> = new Set()
  #hasMetOther = false

  constructor(pool: RealPool, fixture: Fixture) {
    this.#pool = pool
    this.#fixture = fixture
    this.#all = fixture.part(Registrations)
  }

  /** Is called before a statement is sent. A server without a spare connection must not fail the simulation. */
  join(): Promise<void> {
    const registrations = this.#all.joined
    if (registrations.size < MAX_REGISTRATIONS) registrations.add(this)
    if (registrations.has(this) && this.#joining === undefined) {
      this.#joining = this.#announce("runs").then(() => this.#identify()).catch(ignore)
      void this.#leaveIfInTheWay()
    }
    return this.#joining ?? Promise.resolve()
  }

  /** Announces the tables of an execution. If another simulation has claimed one, the search restarts after that. */
  async use(tables: ReadonlyArray<string>): Promise<void> {
    const hashes = tables.map((table) => (mixText(0, table) >>> 8).toString(36))
    if (this.#joining === undefined || (this.#tables && hashes.every((hash) => this.#tables!.has(hash)))) return
    this.#tables = new Set([...this.#tables ?? [], ...hashes])
    const others = await this.#announce(this.#state).then(() => this.#others(), () => [])
    this.#hasMetOther ||= others.some(({ state }) => state === "runs")
    if (!others.some(excludes)) return
    this.#fixture.knowledge.restart("otherSimulation", {}, () => this.waitUntil(this.#state))
  }

  /** Whether another simulation may have changed the data during the search. */
  async wasDisturbed(): Promise<boolean> {
    if (this.#joining === undefined) return false
    const others = await this.#others().catch(() => [])
    return this.#hasMetOther || others.some(({ id, state }) => state !== "waits" || !this.#waiting.has(id))
  }

  /**
   * Announces a state before it looks, so of two that claim together at least one sees the other, and backs off. All
   * registrations of a search change together: one that kept its state could hold up the simulation for which another waits.
   */
  async waitUntil(state: State): Promise<void> {
    const deadline = Date.now() + PATIENCE
    const siblings = this.#all.joined
    const registrations = siblings.has(this) ? [...siblings].filter((one) => one.#joining !== undefined) : [this]
    const announce = (next: State) => Promise.all(registrations.map((one) => one.#announce(next)))
    const othersOfAll = async () => (await Promise.all(registrations.map((one) => one.#others()))).flat()
    const waitFor = async (
      isInTheWay: (other: OtherSimulation) => boolean,
    ): Promise<ReadonlyArray<OtherSimulation>> => {
      for (;; await sleep(randomInt(10, 50))) {
        const others = await othersOfAll()
        const other = others.find(isInTheWay)
        if (other === undefined) return others
        if (Date.now() < deadline) continue
        throw invalid(
          `another simulation ("touchstone ${other.id}" in pg_stat_activity) has used the same tables for ten minutes; ` +
            "give each test file its own database",
        )
      }
    }
    for (await announce(state); (await othersOfAll()).some(excludes); await announce(state)) {
      await announce("waits")
      await sleep(randomInt(50))
      await waitFor(excludes)
    }
    const others = await waitFor((other) => state === "claims" && other.state === "runs")
    for (const one of registrations) {
      one.#waiting = new Set(others.filter((other) => other.state === "waits").map(({ id }) => id))
      one.#hasMetOther = false
    }
  }

  async leave(): Promise<void> {
    const client = this.#client
    this.#client = this.#joining = this.#tables = undefined
    this.#hasMetOther = false
    await this.#idle
    await client?.then((own) => (retireName(own), discard(own)), ignore)
  }

  /** Gives the session up if it is broken, or if a setup waits to drop the database. The next statement joins again. */
  async #leaveIfInTheWay(): Promise<void> {
    const client = this.#client
    for (let isInTheWay = false; this.#client === client;) {
      if (isInTheWay) return this.leave()
      await sleep(POLL, undefined, { ref: false })
      if (this.#client !== client) return
      isInTheWay = await this.#send(() => HELD_UP).then((rows) => rows.length > 0, () => true)
    }
  }

  async #identify(): Promise<void> {
    this.#fixture.part(SharedResets).use(await identityOf(this.#pool))
  }

  async #announce(state: State): Promise<void> {
    this.#state = state
    const renew = (): unknown => this.#client && this.#send(() => "select").catch(ignore)
    await this.#send((client) => `${takeName(client, this.#all.sessionName(state), renew)}; ${NO_TIMEOUTS}`)
  }

  /** Every query of the session starts with the tables. */
  #send(textFor: (client: PoolClient) => string): Promise<ReadonlyArray<unknown>> {
    const tables = this.#tables ? `select '[${[...this.#tables].join(" ")}]';` : ""
    const rows = Promise.all([this.#client ??= this.#pool.connect(), this.#idle])
      .then(([client]) => rowsOf(client, `${tables} ${textFor(client)}`))
    this.#idle = rows.then(ignore, ignore)
    return rows
  }

  async #others(): Promise<ReadonlyArray<OtherSimulation>> {
    const own = this.#tables
    return (await sessionsNamed(this.#pool, NAMES)).flatMap(({ name, query }) => {
      const [, id, state] = name.split(" ")
      const overlaps = own === undefined || (TABLES.exec(query)?.[1].split(" ").some((hash) => own.has(hash)) ?? true)
      if (!overlaps || id === this.#all.id) return []
      if (state === "resets") this.#fixture.part(SharedResets).meetOther()
      return [{ id, state: state as State }]
    })
  }
}
