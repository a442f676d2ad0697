/**
 * The option `reset` of one test file also erases what another has seeded before its search. That search may then pass
 * on empty tables, so it must not pass at all. It may start after the first has ended and left the database as it was.
 * Each restoration therefore leaves a record in a temporary folder, where the other programs of the machine look.
 * Searches that take turns, and seed only in their setups, lose nothing.
 *
 * @module
 */
import { hash, randomUUID } from "node:crypto"
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { runInNewContext } from "node:vm"
import { outside } from "../base/actor.ts"
import { invalid } from "../base/simulation-error.ts"
import type { Network } from "../remote/connection.ts"
import type { Fixture } from "../scheduling/fixture.ts"

/**
 * A test runner evaluates this module for each file, before that can seed anything, or for files that run in turn. Only
 * a new context is sure to have the real date: with an earlier one, the records of past runs would count.
 */
const PROGRAM: { id: string; start: number } = { id: randomUUID(), start: runInNewContext("Date.now()") }

/** Whether the program may have written to a database outside its simulations. `seam/seeds.ts` finds that out. */
export const seeds = { mayExist: true }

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
  /** By the prefix of each database, whether the search waits for its turn on it. */
  readonly #takesTurns = new Map<string, boolean>()
  #hasMetOther = false

  constructor(fixture: Fixture) {
    this.#fixture = fixture
    fixture.cleanups.push(async () => this.#look())
  }

  /** Notes that the search uses a database, and does so only while no other resets it. */
  use(database: string): void {
    this.#takesTurns.set(prefixOf(database), true)
    this.#look()
  }

  /** Notes that the search uses a database. Unless it also takes turns, a reset may hit any execution. */
  expose(database: string): void {
    this.#takesTurns.getOrInsert(prefixOf(database), false)
  }

  /** Notes that another simulation resets one of the databases. */
  meetOther(isExposed = false): void {
    this.#hasMetOther = true
    if (isExposed || seeds.mayExist) this.#fixture.dataError ??= invalid(MESSAGE)
  }

  /** Call it before each execution. A violation stands, but the missing data may be its cause. */
  review(network: Network): void {
    this.#look()
    if (this.#hasMetOther) network.warn({ kind: "concurrentReset", message: MESSAGE })
  }

  #look(): void {
    if (this.#takesTurns.size === 0) return
    withRecords((records) => {
      for (const record of records) {
        const takesTurns = this.#takesTurns.get(record.split("-", 1)[0])
        const isOfOther = takesTurns !== undefined && !record.endsWith(PROGRAM.id) && timeOf(record) >= PROGRAM.start
        if (isOfOther) this.meetOther(!takesTurns)
      }
    })
  }
}
