/**
 * The databases that a server had when a search began. A setup may create others, and the sessions that guard a copy
 * would keep the next setup from dropping them. All of this runs outside the simulation.
 *
 * @module
 */
import { type RealPool, rowsOf } from "./driver.ts"

/** The databases of a server that are older than the search. */
export interface OlderDatabases {
  has(name: string): boolean
  /** Whether one has been dropped since, even if a new one has its name. */
  wasDropped(name: string): Promise<boolean>
}

const idsOf = async (pool: RealPool): Promise<ReadonlyMap<string, string>> => {
  const rows = await rowsOf<{ name: string; id: string }>(pool, "select datname as name, oid as id from pg_database")
  return new Map(rows.map(({ id, name }) => [name, id]))
}

/** Notes which databases exist now. */
export const olderDatabases = async (pool: RealPool): Promise<OlderDatabases> => {
  const ids = await idsOf(pool)
  return { has: (name) => ids.has(name), wasDropped: async (name) => (await idsOf(pool)).get(name) !== ids.get(name) }
}
