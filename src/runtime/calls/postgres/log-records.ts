/**
 * The records with which a participant's log finds its prepared transactions again: their prefix, and their server.
 *
 * @module
 */
import { Effect } from "effect"
import { randomBytes } from "node:crypto"
import { Store, type StoreFailed } from "../../ports.ts"
import { storedInstances } from "../../storage/journal.ts"
import { type StoredEntries, StoreMismatch } from "../../storage/log.ts"

const PREFIX = "postgres-prefix"

/** Releases up to 0.18.0 neither write nor read it, so a log without it adopts the server of its next start. */
const SERVER = "postgres-server"

const hasWork = (entries: StoredEntries): boolean => (entries.get("work") ?? "null") !== "null"

/** Fails if the log has a transaction whose outcome is not applied. */
const rejectUnfinished = (reason: string): Effect.Effect<void, StoreFailed | StoreMismatch, Store> =>
  Effect.flatMap(storedInstances, (all) => {
    const [instance] = all.entries().find(([, entries]) => hasWork(entries)) ?? []
    return instance === undefined ? Effect.void : new StoreMismatch({ instance, reason })
  })

/**
 * All databases of a server share the names of prepared transactions, and two applications may have equal systems,
 * participants and IDs. So each log has a random prefix, which no change of configuration can separate from its votes.
 */
export const prefixOfLog: Effect.Effect<string, StoreFailed | StoreMismatch, Store> = Effect.gen(function*() {
  const store = yield* Store
  const [[, stored] = []] = yield* store.read(PREFIX)
  if (stored !== undefined) return stored
  // Another resource has named its work differently, so a commit would not find it.
  yield* rejectUnfinished("another resource has not finished; finish all transactions with that one, and then switch")
  const prefix = `touchstone-${randomBytes(8).toString("hex")}`
  yield* store.write(new Map([[PREFIX, prefix]]), true)
  return prefix
})

/** Records the system identifier of the server, unless a transaction is unfinished on another. */
export const recordServer = Effect.fnUntraced(function*(
  server: string,
  acceptsLoss: boolean,
): Effect.fn.Return<void, StoreFailed | StoreMismatch, Store> {
  const store = yield* Store
  const [[, stored] = []] = yield* store.read(SERVER)
  if (stored === server) return
  if (stored !== undefined && !acceptsLoss) {
    yield* rejectUnfinished(
      `is unfinished on another PostgreSQL server, whose system identifier is ${stored}, not ${server}; connect to ` +
        "that server, or to a promoted standby of it, until all transactions are finished. If both are lost, start " +
        "once with acceptDataLoss, which gives up their prepared work",
    )
  }
  yield* store.write(new Map([[SERVER, server]]), true)
})
