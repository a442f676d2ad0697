/**
 * Finds out whether Redis has data that needs the real date, such as a job that was queued before the test.
 *
 * @module
 */
import { readDeadlines } from "./deadlines.ts"
import type { Wire } from "./driver.ts"
import { isSeed } from "./seeded-keys.ts"

interface Database {
  readonly wire: Wire
  /** Whether the option `reset` empties it before each setup. */
  readonly startsEmpty?: boolean
}

/** Watches the databases during one setup. Once a database has been empty, all its keys are from that setup. */
export class ExistingData {
  /** Each lists the databases that the setup has declared so far on one server. */
  readonly servers: Array<() => ReadonlyArray<Database>> = []
  /** Absent until the setup has ended. */
  isFound: boolean | undefined
  readonly #emptied = new Set<Wire>()

  /** Is called before each request. A server that does not respond may have data. */
  async inspect(hasSetUp: boolean): Promise<void> {
    if (this.isFound !== undefined) return
    let isFound = false
    for (const database of this.servers.flatMap((databases) => databases())) {
      if (await this.#hasData(database, hasSetUp).catch(() => true)) isFound = true
    }
    if (hasSetUp) this.isFound = isFound
  }

  async #hasData({ startsEmpty, wire }: Database, hasSetUp: boolean): Promise<boolean> {
    const wasEmpty = startsEmpty || this.#emptied.has(wire) || String(await wire.send([{ args: ["DBSIZE"] }])) === "0"
    if (!wasEmpty) return true
    this.#emptied.add(wire)
    // The test's own client may have set an absolute expiry, which an earlier date would put in the server's past.
    return hasSetUp && (await readDeadlines(wire, [])).some(isSeed)
  }
}
