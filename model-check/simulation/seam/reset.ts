/**
 * The option `reset` of `world.server`. The copy must precede the first write of the setup, through any client, but
 * `world.server` cannot wait. So its first call ends the execution, and the search starts again after the copy.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { invalid } from "../base/simulation-error.ts"
import { addressOf } from "../control/addresses.ts"
import { type Snapshot, snapshotOfPostgres } from "../postgres/snapshot.ts"
import type { Timeline } from "../scheduling/timeline.ts"
import { message } from "./postgres-messages.ts"
import { WirePool } from "./postgres-wire.ts"
import { credentialsOf } from "./real-connection.ts"
import { snapshotOfRedis } from "./redis-snapshot.ts"

/** A scenario that names a new database in each execution would otherwise restart forever. */
const MAX_DATABASES = 16

const PROTOCOL_VERSION = 196_608

interface Database {
  readonly copy: () => Promise<Snapshot>
  /** Present while the simulation has the database to itself. */
  snapshot?: Snapshot | undefined
}

/** The databases of each simulation. */
const known = new WeakMap<Timeline, Map<string, Database>>()

const release = async (database: Database): Promise<void> => {
  const { snapshot } = database
  database.snapshot = undefined
  await snapshot?.finish()
}

/** A copy waits for other simulations. All take their databases in one order, so that none waits in a cycle. */
const copyInOrder = async (databases: ReadonlyMap<string, Database>): Promise<void> => {
  const ordered = [...databases.keys()].toSorted().map((key) => databases.get(key)!)
  const first = ordered.findIndex(({ snapshot }) => snapshot === undefined)
  const rest = first < 0 ? [] : ordered.slice(first)
  for (const database of rest) await release(database)
  for (const database of rest) database.snapshot = await database.copy()
}

/**
 * Restores a database before each execution, and when the simulation ends.
 *
 * @param key - identifies it, with its server.
 */
const resetEachTime = (timeline: Timeline, key: string, copy: Database["copy"]): void => {
  const databases = getOrInsert(known, timeline, () => new Map<string, Database>())
  if (databases.get(key)?.snapshot !== undefined) return
  if (!databases.has(key)) {
    if (databases.size >= MAX_DATABASES) {
      throw invalid(
        `{ reset: true } was given for over ${MAX_DATABASES} databases; use the same URL in every execution`,
      )
    }
    const database: Database = { copy }
    databases.set(key, database)
    timeline.resets.push(async () => database.snapshot?.restore())
    timeline.cleanups.push(() => release(database).catch((error: Error) => process.emitWarning(error.message)))
  }
  timeline.restartAfter(() => copyInOrder(databases))
  throw invalid("the search starts again once the database is copied; do not catch this error")
}

// oxlint-disable-next-line no-restricted-properties -- It names a database, not a file.
const databaseOf = (url: URL): string => decodeURI(url.pathname.slice(1))

/** Resets the database of a `postgres://` URL. */
export const resetPostgres = (timeline: Timeline, url: URL): void => {
  const database = databaseOf(url)
  // A client may take its database from elsewhere, and a guess would undo the changes to another one.
  if (database === "") throw invalid("with { reset: true }, name the database in the URL of world.server")
  const { PGUSER, USER, USERNAME } = process.env
  const user = credentialsOf(url).user || PGUSER || USER || USERNAME || ""
  resetEachTime(timeline, `postgres://${addressOf(url.hostname, url.port)}/${database}`, () => {
    const startup = message("", PROTOCOL_VERSION, "user", user, "database", database, "client_encoding", "UTF8", "")
    return snapshotOfPostgres(new WirePool(url, startup), timeline)
  })
}

/** Resets the database of a `redis://` URL. */
export const resetRedis = (timeline: Timeline, url: URL): void => {
  const database = databaseOf(url) || url.searchParams.get("db") || "0"
  resetEachTime(
    timeline,
    `redis://${addressOf(url.hostname, url.port)}/${database}`,
    () => snapshotOfRedis(url, database, timeline),
  )
}
