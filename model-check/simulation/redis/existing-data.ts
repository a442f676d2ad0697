/**
 * Finds out whether Redis has data that needs the real date, such as a job that was queued before the test.
 *
 * @module
 */
import { readDeadlines } from "./deadlines.ts"
import type { Wire } from "./driver.ts"
import { isSeed } from "./seeded-keys.ts"

/** In real milliseconds. A client may wait forever for a server that is down. */
const TIMEOUT = 5_000

interface Database {
  readonly wire: Wire
  /** Whether the option `reset` empties it before each setup. */
  readonly startsEmpty?: boolean
}

const isEmpty = (wire: Wire): Promise<boolean> =>
  wire.send([{ args: ["DBSIZE"] }]).then(([size]) => String(size) === "0", () => false)

/** Watches the databases during one setup. Once a database has been empty, all its keys are from that setup. */
export class ExistingData {
  /** Each lists the databases that the setup has declared so far on one server. */
  readonly servers: Array<() => ReadonlyArray<Database>> = []
  readonly #emptied = new Set<Wire>()

  /** Is called before each request of the setup. Returns whether every database has been empty. */
  async observe(): Promise<boolean> {
    const databases = this.servers.flatMap((list) => list())
    for (const { startsEmpty, wire } of databases) {
      if (startsEmpty || this.#emptied.has(wire) || await isEmpty(wire)) this.#emptied.add(wire)
    }
    return databases.every(({ wire }) => this.#emptied.has(wire))
  }

  /** Is called after the setup. A server that does not respond may have data. */
  isFound(): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const timer = setTimeout(resolve, TIMEOUT, true)
    this.#find().then(resolve, () => resolve(true))
    return promise.finally(() => clearTimeout(timer))
  }

  async #find(): Promise<boolean> {
    if (!await this.observe()) return true
    // The test's own client may have set an absolute expiry, which an earlier date would put in the server's past.
    const deadlines = await Promise.all(this.#emptied.values().map((wire) => readDeadlines(wire, [])))
    return deadlines.flat().some(isSeed)
  }
}
