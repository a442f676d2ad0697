import { setTimeout as sleep } from "node:timers/promises"
import postgres from "postgres"
import { expect, it } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { postgresServer } from "../servers/postgres.ts"

it("gives virtual time to the test's postgres.js in the final check, with pipelines and cursors", async () => {
  await using server = await postgresServer()
  const url = `postgres://postgres@127.0.0.1:${server.port}/postgres`
  const admin = postgres(url)
  await admin`create table sessions (until timestamptz)`
  const expired = () => admin`select 1 from sessions where until < now() limit ${10}`
  await expired()
  const { report } = await simulate(async (world) => {
    await admin`delete from sessions`
    world.server(url)
    const logIn = () => postgres(url)`insert into sessions values (now() + interval '1 hour')`
    for (const name of "ab") world.process(name, () => logIn().then(() => sleep(7_200_000)))
    return async () => {
      expect((await Promise.all([expired(), expired(), expired()])).flat()).toHaveLength(6)
      expect(await Array.fromAsync(expired().cursor())).toHaveLength(2)
    }
  }, { ...LIMITS, isolated: true }).finally(() => admin.end({ timeout: 0 }))
  expect(report).toMatch(/^holds/)
})
