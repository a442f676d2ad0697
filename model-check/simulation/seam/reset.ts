/**
 * The option `reset` of `world.server`. The copy must precede the first write of the setup, through any client, but
 * `world.server` cannot wait. So its first call ends the execution, and the search starts again after the copy.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { addressOf } from "../control/addresses.ts"
import { type Snapshot, snapshotOfPostgres } from "../postgres/snapshot.ts"
import { invalid } from "../simulation-error.ts"
import type { Timeline } from "../timeline.ts"
import { message } from "./postgres-messages.ts"
import { WirePool } from "./postgres-wire.ts"
import { credentialsOf } from "./real-connection.ts"
import { snapshotOfRedis } from "./redis-snapshot.ts"

/** A scenario that names a new database in each execution would otherwise restart forever. */
const MAX_DATABASES = 16

const PROTOCOL_VERSION = 196_608

/** For each database of a simulation, whether it has been copied. */
const known = new WeakMap<Timeline, Map<string, boolean>>()

/**
 * Restores a database before each execution, and when the simulation ends.
 *
 * @param database - identifies it, with its server.
 */
const resetEachTime = (timeline: Timeline, database: string, copy: () => Promise<Snapshot>): void => {
  const databases = getOrInsert(known, timeline, () => new Map<string, boolean>())
  if (databases.get(database)) return
  if (databases.size > MAX_DATABASES) {
    throw invalid(`{ reset: true } was given for over ${MAX_DATABASES} databases; use the same URL in every execution`)
  }
  databases.set(database, false)
  timeline.restartAfter(async () => {
    if (databases.get(database)) return
    const snapshot = await copy()
    databases.set(database, true)
    timeline.resets.push(() => snapshot.restore())
    timeline.cleanups.push(() => snapshot.finish().catch((error: Error) => process.emitWarning(error.message)))
  })
  throw invalid("the search starts again once the database is copied; do not catch this error")
}

// oxlint-disable-next-line no-restricted-properties -- It names a database, not a file.
const databaseOf = (url: URL): string => decodeURI(url.pathname.slice(1))

/** Resets the database of a `postgres://` URL. */
export const resetPostgres = (timeline: Timeline, url: URL): void => {
  const { user } = credentialsOf(url)
  const database = databaseOf(url) || user
  resetEachTime(timeline, `${addressOf(url.hostname, url.port)}/${database}`, () => {
    const startup = message("", PROTOCOL_VERSION, "user", user, "database", database, "client_encoding", "UTF8", "")
    return snapshotOfPostgres(new WirePool(url, startup), timeline)
  })
}

/** Resets the database of a `redis://` URL. */
export const resetRedis = (timeline: Timeline, url: URL): void => {
  const database = databaseOf(url) || url.searchParams.get("db") || "0"
  resetEachTime(
    timeline,
    `${addressOf(url.hostname, url.port)}/${database}`,
    () => snapshotOfRedis(url, database, timeline),
  )
}
