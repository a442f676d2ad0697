/**
 * Runs the examples of `docs/simulating-databases.md`, before and after their repairs.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { Client } from "pg"
import { beforeAll, expect, it } from "vitest"
import { agrees, patched } from "../../../docs/transcript.ts"
import { all } from "../../../support/replay.ts"
import { outputOf } from "../guide-examples.ts"
import { useServers } from "./servers.ts"

const { real } = useServers()

const urlOf = (database: string): string => real.postgresUrl.replace(/\w+$/, database)

beforeAll(async () => {
  for (const database of ["shop", "depot"]) {
    await real.sql.query(`create database ${database}`)
    const client = new Client(urlOf(database))
    await client.connect()
    await client.query(`comment on database ${database} is 'disposable'; create table stock (item int);
      create table decisions (id int primary key, outcome text)`).finally(() => client.end())
  }
})

const guide = readFileSync(new URL("../../../../docs/simulating-databases.md", import.meta.url), "utf8")

/** The code of a file, and the two blocks that follow it: its output, and the diff that repairs it. */
const example = (file: string) => {
  const blocks = Array.from(guide.matchAll(/^```(.*)\n([^]*?)^```/gm))
  const start = blocks.findIndex(([, info]) => info === `js ${file}`)
  const [code, shown, repair] = blocks.slice(start, start + 3).map(([, , text]) => text)
  return { code, shown: shown.trimEnd(), repaired: patched(code, repair.trimEnd()) }
}

const run = (code: string) =>
  outputOf(unlimited(code), {
    TEST_REDIS_URL: real.redisUrl,
    TEST_DATABASE_URL: real.postgresUrl,
    SHOP_URL: urlOf("shop"),
    DEPOT_URL: urlOf("depot"),
  })

/** A kit's pass uses up its budget, so only the nightly run gives it the default one. */
const brief = (code: string, effort = 1): string =>
  all ? code : code.replace(/store, client \}(?:, \{(.*)\})?\)/, `store, client }, { effort: ${effort},$1})`)

/** The default limit of a simulation would make its verdict depend on the machine. */
const unlimited = (code: string): string => code.replace("}, { faults:", "}, { maxSeconds: Infinity, faults:")

it.each<[file: string, pass: RegExp, effort?: number]>([
  ["restock.mjs", /^holds/],
  ["failover.mjs", /^checkLock passed/, 0.05],
  ["clocks.mjs", /^checkLock passed/, 0.2],
])("%s fails as the guide shows, until it is repaired", async (file, pass, effort) => {
  const { code, repaired, shown } = example(file)
  // A script that is passed with -e has no source lines to report.
  const lines = shown.replaceAll(/\w+\.mjs:\d+/g, "").split("\n")
  expect(await run(code)).toSatisfy((output: string) => agrees(lines, output))
  expect(await run(brief(repaired, effort))).toMatch(pass)
})

it("failover.mjs still fails with WAIT alone", async () => {
  const waiting = example("failover.mjs").repaired.replace(` && await redis.get("job") === owner`, "")
  expect(await run(waiting)).toMatch(/mutualExclusion is violated[^]*fails over[^]*WAIT/)
})
