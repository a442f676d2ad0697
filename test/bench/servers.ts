/**
 * `npm run bench -- servers`: the CPU time of Node per execution under `world.server`, beside `world.postgres` and
 * `world.redis`. Two clients send four requests each. It needs the servers and packages of the conformance tests.
 *
 * @module
 */
import { createRequire } from "node:module"
import { Client, Pool } from "pg"
import { median } from "simple-statistics"
import { simulate, type World } from "../../model-check/simulation/index.ts"
import { postgresServer } from "../conformance/servers/postgres.ts"
import { redisServer } from "../conformance/servers/redis.ts"

const { Redis } = createRequire(new URL("../conformance/packages/", import.meta.url))("ioredis")
const ROUNDS = 5

/** Prints the medians of alternating searches, after one of each to warm up. */
const compare = async <Db>(
  name: string,
  reset: () => Promise<unknown>,
  request: (db: Db) => Promise<unknown>,
  clients: ReadonlyArray<(world: World) => Db>,
): Promise<void> => {
  const times = clients.map((): Array<number> => [])
  for (let round = 0; round <= ROUNDS; round++) {
    for (const [index, open] of clients.entries()) {
      const start = process.cpuUsage()
      const { executions, report, verdict } = await simulate(async (world) => {
        await reset()
        for (const client of "ab") {
          const db = open(world)
          world.process(client, async () => {
            for (let sent = 0; sent < 4; sent++) await request(db)
          })
        }
      }, { isolated: true })
      if (verdict !== "holds") throw new Error(report)
      const { system, user } = process.cpuUsage(start)
      if (round > 0) times[index].push((system + user) / executions / 1_000)
    }
  }
  const [adapter, server] = times.map(median)
  console.log(`| ${name} | ${adapter.toFixed(1)} ms | ${server.toFixed(1)} ms | ${(server / adapter).toFixed(1)} |`)
}

await using used = new AsyncDisposableStack()
console.log("| client | `world.postgres`, `world.redis` | `world.server` | ratio |\n|---|---|---|---|")

const connectionString = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
const [admin, pool] = [used.adopt(new Client(connectionString), (own) => own.end()), new Pool({ connectionString })]
await admin.connect()
await admin.query("create table counter as select 0 as n")
await compare<Pool>(
  "pg",
  () => admin.query("update counter set n = 0"),
  (db) => db.query("update counter set n = n + $1 returning n", [1]),
  [(world) => world.postgres(pool), (world) => (world.server(connectionString), new Pool({ connectionString }))],
)

const url = `redis://127.0.0.1:${used.use(await redisServer()).port}`
const redis = used.adopt(new Redis(url), (own) => own.disconnect())
await redis.ping()
await compare<any>(
  "ioredis",
  () => redis.del("n"),
  (db) => db.incr("n"),
  [(world) => world.redis(redis), (world) => (world.server(url), new Redis(url))],
)
