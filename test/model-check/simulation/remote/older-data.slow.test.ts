import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { get } from "node:http"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { populate } from "../control/file-functions.ts"
import { bodyOf, listening } from "../loopback.ts"
import { DESTRUCTIVE, HARMLESS, UNDATED } from "./older-files.ts"

const MINUTE = 60_000

describe("a file that is older than the test, at a future date", () => {
  let root: string
  let outcomes: Record<string, string>

  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), "older-"))
    for (const name of [...Object.keys({ ...DESTRUCTIVE, ...HARMLESS }), UNDATED]) {
      populate(join(root, name))
      const db = new DatabaseSync(join(root, name, "notes.db"))
      db.exec(`pragma synchronous = off; create table notes as select ${Date.now()} as at`)
      db.close()
    }
    const program = join(import.meta.dirname, "older-files.ts")
    outcomes = JSON.parse(execFileSync(process.execPath, ["--no-warnings", program, root], { encoding: "utf8" }))
  })
  afterAll(() => rmSync(root, { recursive: true }))

  const contentsOf = (name: string): [string, number] => {
    const db = new DatabaseSync(join(root, name, "notes.db"))
    const notes = db.prepare("select * from notes").all()
    db.close()
    return [readFileSync(join(root, name, "data"), "utf8"), notes.length]
  }

  it.each(Object.keys(DESTRUCTIVE))("survives %s, which ends the simulation", (name) => {
    expect(outcomes[name]).toMatch(/^escaped: the code .*older.* at a future date.*; (give it|open it read-only)/)
    expect(contentsOf(name)).toEqual(["precious", 1])
  })

  it(`survives ${UNDATED}`, () => {
    expect(outcomes[UNDATED]).toMatch(/^escaped: the code changes data.*that date is the replay token's/)
    expect(contentsOf(UNDATED)).toEqual(["precious", 1])
  })

  it.each(Object.keys(HARMLESS))("allows %s", (name) => {
    expect(outcomes[name]).toBe("holds")
  })

  it("gets what is appended to it, and keeps its fresh rows", () => {
    expect(contentsOf("fs.appendFileSync")[0]).toMatch(/^precious(new)+$/)
    expect(contentsOf("a sweep of SQLite at the present")[1]).toBe(1)
  })
})

describe("an undeclared server behind a remote", () => {
  const reaching = (origin: string, time: number, by: string, readsDate = true): Scenario => (world) => {
    const store = world.remote("store", () => bodyOf(get(origin, { agent: false })))
    const fake = world.remote("fake", async () => "")
    world.process("ann", async () => {
      await sleep(time)
      if (readsDate) Date.now()
      await (by === "a process" ? store() : fake())
    })
    if (by === "the teardown") world.teardown(() => store())
    return async () => void (by === "the final check" && await store())
  }

  const refusal = (port: number): object => ({
    reason: "escaped",
    message: expect.stringMatching(`reaches 127.0.0.1:${port} at a future date.*fake.*maxDelay`),
  })

  it.each(["a process", "the final check"])("gets no request of %s after more than a minute", async (by) => {
    await using server = await listening()
    await expect(simulate(reaching(server.origin, MINUTE + 1, by))).rejects.toMatchObject(refusal(server.port))
    expect(server.seen).toEqual({ connections: 0, requests: 0 })
    expect((await simulate(reaching(server.origin, MINUTE, by))).verdict).toBe("holds")
    expect(server.seen.requests).toBeGreaterThan(0)
  })

  it("gets no request after a default pause, but after one of half a minute", async () => {
    await using server = await listening()
    const scenario: Scenario = (world) => {
      const sweep = world.remote("store", (now: number) => bodyOf(get(`${server.origin}/${now}`, { agent: false })))
      world.process("ann", () => sweep(Date.now()).then(() => sweep(Date.now())))
    }
    await expect(simulate(scenario, { faults: { pause: 1 } })).rejects.toMatchObject(refusal(server.port))
    expect((await simulate(scenario, { faults: { pause: 1, maxDelay: MINUTE / 2 } })).verdict).toBe("holds")
  })

  it("gets no request with a past date while a violation is tried at other times of day", async () => {
    await using server = await listening()
    const started = Date.now()
    const dates: Array<number> = []
    const { verdict } = await simulate((world) => {
      const report = world.remote("store", (now: number) => {
        dates.push(now)
        return bodyOf(get(server.origin, { agent: false }))
      })
      world.process("ann", () => report(Date.now()))
      return () => false
    })
    expect(verdict).toBe("violated")
    expect(dates.filter((date) => date < started)).toEqual([])
  })

  it.each(["the teardown", "the remote"])("gets no sweep at shutdown by a date that %s reads", async (reader) => {
    await using server = await listening()
    const scenario: Scenario = (world) => {
      const sweep = world.remote(
        "store",
        (now = Date.now()) => bodyOf(get(`${server.origin}/${now}`, { agent: false })),
      )
      world.process("ann", () => sleep(1_440 * MINUTE))
      world.teardown(() => reader === "the remote" ? sweep() : sweep(Date.now()))
    }
    await expect(simulate(scenario)).rejects.toMatchObject(refusal(server.port))
    expect(server.seen.requests).toBe(0)
  })

  it.each([["code that never reads the date", "a process", false], ["the teardown", "the teardown", true]])(
    "gets the requests of %s",
    async (_, by, readsDate) => {
      await using server = await listening()
      expect((await simulate(reaching(server.origin, 1_440 * MINUTE, by, readsDate))).verdict).toBe("holds")
      expect(server.seen.requests).toBeGreaterThan(0)
    },
  )
})
