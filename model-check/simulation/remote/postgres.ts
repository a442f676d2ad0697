/**
 * Detects that a call of a real PostgreSQL waits for a lock.
 *
 * @module
 */
import { invalid } from "../base/simulation-error.ts"

/** The part of a client of `pg` that is needed. */
interface PostgresClient {
  readonly query: (text: string, values: Array<any>) => PromiseLike<{ readonly rows: ReadonlyArray<any> }>
}

/**
 * The `blocked` option for a connected `Client` of the package `pg`. While its statement waits for a lock, the
 * simulation runs the other processes.
 *
 * @param monitor - another connection, which no process uses.
 *
 * @example
 * ```ts
 * import { waitsForLock, type World } from "touchstone/simulation"
 *
 * type Client = Parameters<typeof waitsForLock>[0]
 *
 * const connect = (world: World, client: Client, monitor: Client) =>
 *   world.remote("db", client, { methods: ["query"], blocked: waitsForLock(client, monitor) })
 * typeof connect // => "function"
 * ```
 *
 * @category Scenarios
 */
export const waitsForLock = (client: PostgresClient, monitor: PostgresClient): () => Promise<boolean> => {
  const { processID } = client as { readonly processID?: unknown }
  if (typeof processID !== "number") throw invalid("waitsForLock needs a connected Client of pg, not a Pool")
  if (client === monitor) throw invalid("waitsForLock needs a second connection as its monitor")
  return async () => {
    const { rows } = await monitor.query("select cardinality(pg_blocking_pids($1)) > 0 as blocked", [processID])
    return rows[0].blocked === true
  }
}
