import { readFileSync } from "node:fs"
import { isDeepStrictEqual } from "node:util"
import type { Pool } from "pg"
import { beforeAll, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { usePostgres } from "./database.ts"

/** A schedule that a release ran, with the notes that its scenario logged. */
interface Stored {
  readonly release: string
  readonly scenario: string
  readonly replay: string
  readonly notes: ReadonlyArray<string>
}

const fileOf = (release: string, name: string): URL =>
  new URL(`../../compatibility/${release}/${name}`, import.meta.url)
const stored = ["0.7.0", "0.10.0", "0.17.0", "0.19.0"].flatMap((release) =>
  readFileSync(fileOf(release, "postgres-tokens.jsonl"), "utf8").trim().split("\n")
    .map((line): Stored => ({ ...JSON.parse(line), release }))
)

const newPool = usePostgres(`
  create table account (id int primary key, balance int);
  create table stamp (sent bigint, at timestamptz default now())`)
let pool: Pool
beforeAll(() => void (pool = newPool({ idleTimeoutMillis: 10_000 })))

/** The clock of 0.10.0 started in 2035, and that of a database starts at the present. Only the elapsed seconds remain. */
const timeless = (notes: ReadonlyArray<string>): ReadonlyArray<string> =>
  notes.map((note) =>
    note.replaceAll(
      /"sent":"(\d+)","now":"([\d.]+)","old":\w+/g,
      (_, sent, now) => `${Math.round(now - sent / 1_000)} s`,
    )
  )

it.each(stored)("a token of $release replays: $scenario $replay", async ({ notes, release, replay, scenario }) => {
  const scenarios: { readonly [name: string]: (pool: Pool, note: (text: string) => void) => Scenario } = await import(
    fileOf(release, "postgres-scenarios.mjs").href
  )
  let noted: Array<string> = []
  const isStored = (): boolean => isDeepStrictEqual(timeless(noted), timeless(notes))
  // Only the stored outcome is a violation, so a search in place of the replay must find that one.
  const { verdict, warnings = [] } = await simulate(async (world) => {
    noted = []
    const check = await scenarios[scenario](pool, (text) => void noted.push(text))(world)
    return async () => (await check?.(), !isStored())
  }, { replay, stallSeconds: 100, maxSeconds: Infinity, maxExecutions: 1_000 })
  expect([verdict, timeless(noted)]).toEqual(["violated", timeless(notes)])
  // Only the second search has gained steps.
  expect(release !== "0.17.0" && warnings.some(({ kind }) => kind === "staleToken")).toBe(false)
})
