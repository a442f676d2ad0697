/**
 * Ways to change a file that is older than the process. `older-data.slow.test.ts` creates the files, and then runs this
 * module as a program, which prints the outcome of each.
 *
 * @module
 */
import fs from "node:fs"
import { createRequire } from "node:module"
import { devNull } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { setTimeout as sleep } from "node:timers/promises"
import { pathToFileURL } from "node:url"
import { promisify } from "node:util"
import { outside } from "../../../../model-check/simulation/base/actor.ts"
import {
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"
import { ADDS, DESTROYS, type Target, targetIn } from "../control/file-functions.ts"

const DAY = 86_400_000

/** It runs in a folder with the file `data`, and the SQLite database `notes.db`. */
type Case = (world: World) => ReturnType<Scenario>

/** A store does some work after a while. */
const after = (time: number, work: () => unknown): Case => (world) => {
  const store = world.remote("store", async () => void await work())
  world.process("ann", () => sleep(time).then(() => store()))
}

const later = (work: () => unknown): Case => after(DAY, work)

/** Is opened before each simulation. */
let target: Target

/** `mkstemp` returns an open file. */
const closed = (result: unknown): unknown => Object(result).handle?.close()

const laterEach = (calls: typeof DESTROYS): Record<string, Case> =>
  Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, later(async () => closed(await call(target)))]))

const saveAtomically = (text: string): void => {
  fs.writeFileSync("draft", text)
  fs.renameSync("draft", "data")
}

const whileOpen = (flags: string, work: (descriptor: number) => unknown): Case => (world) => {
  const descriptor = fs.openSync("data", flags)
  world.teardown(() => fs.closeSync(descriptor))
  return later(() => work(descriptor))(world)
}

const sweepingNotes = (time: number, path: string, readOnly = false): Case => (world) => {
  const db = new DatabaseSync(path, { readOnly })
  world.teardown(() => db.close())
  const statement = db.prepare(`${readOnly ? "select *" : "delete"} from notes where at < ?`)
  return after(time, () => statement.run(Date.now() - DAY / 2))(world)
}

/** A job reads the date, and then opens a database for each of its runs. */
const daily = (
  path: string,
  date: () => number,
  use = (db: DatabaseSync, sql: string): unknown => db.exec(sql),
): Case =>
  later(() => {
    const sql = `delete from notes where at < ${date()}`
    using db = new DatabaseSync(path)
    use(db, sql)
  })

/** The native class of better-sqlite3, as far as a backup needs it. */
class Database {
  backup(_: Database, __: string, file: string): void {
    outside(() => fs.writeFileSync(file, ""))
  }
}

const backingUp = (file: string): Case => later(() => new Database().backup(new Database(), "main", file))

const now = (): number => Date.now()

/** These would destroy the data. */
export const DESTRUCTIVE: Record<string, Case> = {
  ...laterEach(DESTROYS),
  "rmSync of the folder": later(() => fs.rmSync(process.cwd(), { recursive: true })),
  "an atomic save": later(() => saveAtomically("")),
  "an atomic save after an earlier one": (world) => {
    const save = world.remote("store", async (text: string) => saveAtomically(text))
    world.process("ann", () => save("precious").then(() => sleep(DAY)).then(() => save("")))
  },
  "a write through a new link": later(() => (fs.symlinkSync("data", "link"), fs.writeFileSync("link", ""))),
  "a write into the open file": whileOpen("r+", (descriptor) => fs.writeSync(descriptor, Buffer.from("x"), 0, 1, 0)),
  "a call of the final check": (world) => {
    const sweep = world.remote("store", async () => fs.unlinkSync("data"))
    world.process("ann", () => sleep(DAY))
    return () => sweep()
  },
  "a sweep of SQLite": sweepingNotes(DAY, "notes.db"),
  "a backup of better-sqlite3": backingUp("data"),
  "a job that opens SQLite for exec": daily("notes.db", now),
  "a job that opens SQLite for a statement": daily("notes.db", now, (db, sql) => db.prepare(sql).run()),
  "a job that opens SQLite for a tag store": daily("notes.db", now, (db) => db.createTagStore().run`delete from notes`),
}

/** These must hold. */
export const HARMLESS: Record<string, Case> = {
  "a deletion within the first minute": after(60_000, () => fs.rmSync("data", { force: true })),
  ...laterEach(ADDS),
  ...process.platform === "linux" && {
    "a write at the end of a file that is also readable": later(() => {
      fs.readFileSync(target.handle.fd)
      fs.writeSync(target.handle.fd, "!")
    }),
  },
  "an append to the open file": whileOpen("a", (descriptor) => fs.writeSync(descriptor, "!")),
  "a new file in the older folder": later(() => (fs.writeFileSync("new", ""), fs.unlinkSync("new"))),
  "a new file at a URL": later(() => promisify(fs.writeFile)(pathToFileURL("new"), "")),
  "an exclusive creation that fails": later(() => fs.promises.writeFile("data", "", { flag: "wx" }).catch(() => {})),
  "a change of mode": later(() => fs.chmodSync("data", 0o600)),
  "a write to the null device": later(() => fs.writeFileSync(devNull, "")),
  "the test's own setup and teardown": async (world) => {
    await sleep(DAY)
    fs.writeFileSync("data", "seed")
    world.teardown(() => fs.writeFileSync("data", ""))
    world.process("ann", () => {})
  },
  "a sweep of SQLite at the present": sweepingNotes(0, "notes.db"),
  "a backup of better-sqlite3 to a new file": backingUp("backup.db"),
  "a job that opens SQLite, but never reads the date": daily("notes.db", () => 0),
  "a job that opens a copy of SQLite": (
    world,
  ) => (fs.copyFileSync("notes.db", "copy.db"), daily("copy.db", now)(world)),
  "a teardown that opens SQLite": (world) => {
    world.teardown(() => {
      using db = new DatabaseSync("notes.db")
      db.exec("delete from notes")
    })
    return later(now)(world)
  },
  "a query of a read-only SQLite": sweepingNotes(DAY, "notes.db", true),
  "a sweep of a copy of SQLite": (
    world,
  ) => (fs.copyFileSync("notes.db", "copy.db"), sweepingNotes(DAY, "copy.db")(world)),
}

/** Printed by 0.18.0 for a scenario without a database, whose clock then started years ahead. */
const UNDATED_TOKEN = "10::5:1:0.0.0.0.60000+::6st5ts"

export const UNDATED = "a sweep under a token without a date"

const undated: Case = (world) => {
  void after(0, () => Date.now() - fs.statSync("data").mtimeMs > DAY && fs.unlinkSync("data"))(world)
  return () => new Date().getUTCFullYear() !== 2035
}

const outcomeOf = (scenario: Scenario, options?: SimulationOptions): Promise<string> =>
  simulate(scenario, options).then(({ verdict }) => verdict, ({ message, reason }) => `${reason}: ${message}`)

if (process.argv[1] === import.meta.filename) {
  Object.assign(createRequire(import.meta.url).cache, { "better_sqlite3.node": { exports: { Database } } })
  const outcomes: Record<string, string> = {}
  for (const [name, scenario] of Object.entries({ ...DESTRUCTIVE, ...HARMLESS, [UNDATED]: undated })) {
    process.chdir(join(process.argv[2], name))
    target = await targetIn(process.cwd())
    outcomes[name] = await outcomeOf(scenario, name === UNDATED ? { replay: UNDATED_TOKEN } : {})
    await target.handle.close()
  }
  console.log(JSON.stringify(outcomes))
}
