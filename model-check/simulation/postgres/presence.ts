/**
 * Shows a simulation to the others on its database, which test runners start in parallel. An idle session stands for it
 * in `pg_stat_activity`: the `application_name` has its state, and the last query lists its tables. A lock would show in
 * a scenario's own check for leaked locks. All of this runs outside the simulation.
 *
 * @module
 */
import { randomInt, randomUUID } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { invalid } from "../simulation-error.ts"
import type { Timeline } from "../timeline.ts"
import { type PoolClient, type RealPool, rowsOf } from "./driver.ts"
import { discard, NO_TIMEOUTS } from "./guardian.ts"

/** A simulation `runs` until it `waits` for the others. One that `resets` the database keeps it until it is restored. */
type State = "runs" | "waits" | "resets"

/** How long a simulation waits for another, in real milliseconds. */
export const PATIENCE = 600_000

const ids = new WeakMap<Timeline, string>()

/** The `application_name` of a session of a simulation. */
export const sessionName = (timeline: Timeline, state: State): string =>
  `touchstone ${getOrInsert(ids, timeline, () => `${process.pid}-${randomUUID().slice(0, 8)}`)} ${state}`

const OTHERS = `select application_name as name, query from pg_stat_activity
  where datname = current_database() and application_name ~ '^touchstone \\S+ (runs|resets)$'`

/** The part of one simulation in the use of a database. */
export class Presence {
  readonly #pool: RealPool
  readonly #timeline: Timeline
  #client: PoolClient | undefined

  constructor(pool: RealPool, timeline: Timeline) {
    this.#pool = pool
    this.#timeline = timeline
  }

  /** Announces itself before it looks, so of two that start together at least one sees the other, and backs off. */
  async waitUntilAlone(): Promise<void> {
    for (const deadline = Date.now() + PATIENCE;; await sleep(randomInt(20, 100))) {
      await this.#announce("runs")
      let [rival] = await this.#rivals()
      if (rival === undefined) return
      await this.#announce("waits")
      while (rival !== undefined) {
        if (Date.now() > deadline) {
          throw invalid(
            `another simulation, "${rival}" in pg_stat_activity, has used the database for ten minutes; ` +
              "give each test file its own database",
          )
        }
        await sleep(50)
        rival = (await this.#rivals())[0]
      }
    }
  }

  async leave(): Promise<void> {
    const client = this.#client
    this.#client = undefined
    if (client !== undefined) await discard(client)
  }

  async #announce(state: State): Promise<void> {
    if (this.#client === undefined) await (this.#client = await this.#pool.connect()).query(NO_TIMEOUTS)
    await this.#client.query(`set application_name = '${sessionName(this.#timeline, state)}'`)
  }

  async #rivals(): Promise<ReadonlyArray<string>> {
    const own = new Set([sessionName(this.#timeline, "runs"), sessionName(this.#timeline, "resets")])
    const others = await rowsOf<{ name: string; query: string }>(this.#pool, OTHERS)
    return others.map(({ name }) => name).filter((name) => !own.has(name))
  }
}
