import { Effect } from "effect"
import { appendFileSync, copyFileSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { afterAll, describe, expect, it } from "vitest"
import { sqliteStore, Store, type StoreFailed } from "../../../src/runtime/index.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-store-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const using = <A>(file: string, use: (store: Store["Service"]) => Effect.Effect<A, StoreFailed>): A =>
  Effect.runSync(Effect.provide(Store.use(use), sqliteStore(file)))

const openError = (file: string): string =>
  Effect.runSync(Effect.flip(Effect.provide(Store.use(({ read }) => read("")), sqliteStore(file)))).message

describe("a store in SQLite", () => {
  it("reads the keys with a prefix in order, without deleted ones", () => {
    const file = join(folder, "read.sqlite")
    using(
      file,
      ({ write }) => write(new Map([["b/2", "y"], ["b/1", "x"], ["a", "z"], ["b", "w"], ["b/3", "v"]]), false),
    )
    using(file, ({ write }) => write(new Map([["b/3", null], ["b/2", "ü"]]), true))
    expect(using(file, ({ read }) => read("b/"))).toEqual([["b/1", "x"], ["b/2", "ü"]])
  })

  it("rolls back a torn write completely", () => {
    const [file, after] = [join(folder, "torn.sqlite"), join(folder, "after.sqlite")]
    // Simulate a power failure: copy the open files, and replace the end of the last write with garbage.
    using(file, ({ write }) =>
      Effect.gen(function*() {
        yield* write(new Map([["a", "1"], ["b", "1"]]), true)
        yield* write(new Map([["a", "2"], ["b", "2"]]), true)
        copyFileSync(file, after)
        copyFileSync(`${file}-wal`, `${after}-wal`)
      }))
    truncateSync(`${after}-wal`, statSync(`${after}-wal`).size - 100)
    appendFileSync(`${after}-wal`, "x".repeat(50))
    expect(using(after, ({ read }) => read(""))).toEqual([["a", "1"], ["b", "1"]])
  })

  it("is opened by one process at a time", () => {
    const file = join(folder, "used.sqlite")
    expect(using(file, () => Effect.sync(() => openError(file)))).toBe(
      `the store failed to open: ${file} is used by another process`,
    )
  })

  it("rejects a file that is not a database, is foreign, or has a later version", () => {
    const [text, foreign, later] = ["text", "foreign", "later"].map((name) => join(folder, `${name}.sqlite`)) as [
      string,
      string,
      string,
    ]
    writeFileSync(text, "This is no database, but a text that somebody has written.".repeat(20))
    expect(openError(text)).toContain(`the store failed to open: ${text} is damaged: file is not a database`)
    const other = new DatabaseSync(foreign)
    other.exec("CREATE TABLE users (name TEXT)")
    other.close()
    expect(openError(foreign)).toBe(`the store failed to open: ${foreign} belongs to another program`)
    using(later, ({ write }) => write(new Map([["a", "1"]]), true))
    const next = new DatabaseSync(later)
    next.exec("PRAGMA user_version = 2")
    next.close()
    expect(openError(later)).toBe(`the store failed to open: ${later} has version 2, and this program reads version 1`)
  })
})
