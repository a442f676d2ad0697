/**
 * The option `reset` of one test file also erases what another has seeded before its search. That search may then pass
 * on empty tables, so it must not pass at all. It may start after the first has ended and left the database as it was.
 * Each restoration therefore leaves a record in a temporary folder, where the other programs of the machine look.
 *
 * @module
 */
import { hash, randomUUID } from "node:crypto"
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { outside } from "../base/actor.ts"
import { invalid } from "../base/simulation-error.ts"
import type { Network } from "../remote/connection.ts"
import type { Fixture } from "../scheduling/fixture.ts"

/** A test runner evaluates this module for each file, before that can seed anything, or for files that run in turn. */
const PROGRAM = { id: randomUUID(), start: Date.now() }

/** How long a record is kept, in milliseconds. */
const RETENTION = 3_600_000

const MESSAGE = "Another simulation has reset the database while this test file was running, and has undone anything " +
  "that the file had written by then. Give each test file its own database, or run the tests sequentially."

const folder = (): string => join(tmpdir(), `touchstone-resets-${process.getuid?.() ?? 0}`)

const prefixOf = (database: string): string => hash("sha256", database).slice(0, 16)

const timeOf = (record: string): number => statSync(join(folder(), record), { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Without a usable folder, a search notices only a simulation that is still running. */
const withRecords = <A>(use: (records: ReadonlyArray<string>) => A): A | undefined => {
  try {
    return outside(() => (mkdirSync(folder(), { recursive: true, mode: 0o700 }), use(readdirSync(folder()))))
  } catch {
    return undefined
  }
}

/**
 * Call it after a database was restored, and before another simulation may take its turn.
 *
 * @param database - identifies it, whatever the address of its server, which a later server may reuse.
 */
export const recordReset = (database: string): void =>
  withRecords((records) => {
    const own = `${prefixOf(database)}-${PROGRAM.id}`
    writeFileSync(join(folder(), own), PROGRAM.id)
    for (const record of records.includes(own) ? [] : records) {
      if (timeOf(record) < timeOf(own) - RETENTION) rmSync(join(folder(), record), { force: true })
    }
  })

/** The databases that a search uses, and whether another simulation has reset one. */
export class SharedResets {
  readonly #fixture: Fixture
  readonly #prefixes = new Set<string>()
  #hasMetOther = false

  constructor(fixture: Fixture) {
    this.#fixture = fixture
  }

  /** Notes that the search uses a database. */
  use(database: string): void {
    this.#prefixes.add(prefixOf(database))
    this.#look()
  }

  /** Notes that another simulation resets one of the databases. */
  meetOther(): void {
    this.#hasMetOther = true
    this.#fixture.dataError ??= invalid(MESSAGE)
  }

  /** Call it before each execution. A violation stands, but the missing data may be its cause. */
  review(network: Network): void {
    if (this.#prefixes.size > 0) this.#look()
    if (this.#hasMetOther) network.warn({ kind: "concurrentReset", message: MESSAGE })
  }

  #look(): void {
    const isOfOther = (record: string): boolean =>
      this.#prefixes.has(record.split("-", 1)[0]) && !record.endsWith(PROGRAM.id) && timeOf(record) >= PROGRAM.start
    if (withRecords((records) => records.some(isOfOther))) this.meetOther()
  }
}
