import { readFileSync } from "node:fs"
import type { Pool } from "pg"
import { beforeAll, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/testing/simulation/index.ts"
import { usePostgres } from "./database.ts"

/** A schedule that 0.7.0 ran, with the notes that its scenario logged. */
interface Stored {
  readonly scenario: string
  readonly replay: string
  readonly notes: ReadonlyArray<string>
}

const FOLDER = new URL("../../compatibility/0.7.0/", import.meta.url)
const stored = readFileSync(new URL("postgres-tokens.jsonl", FOLDER), "utf8").trim().split("\n")
  .map((line): Stored => JSON.parse(line))

const newPool = usePostgres("create table account (id int primary key, balance int)")
let pool: Pool
beforeAll(() => void (pool = newPool({ idleTimeoutMillis: 10_000 })))

it.each(stored)("a token of 0.7.0 replays its schedule: $scenario $replay", async ({ notes, replay, scenario }) => {
  const scenarios: { readonly [name: string]: (pool: Pool, note: (text: string) => void) => Scenario } = await import(
    new URL("postgres-scenarios.mjs", FOLDER).href
  )
  let noted: Array<string> = []
  const { verdict } = await simulate((world) => {
    noted = []
    return scenarios[scenario](pool, (text) => void noted.push(text))(world)
  }, { replay, stallSeconds: 100 })
  expect(verdict).not.toBe("violated")
  expect(noted).toEqual(notes)
})
