// The scenarios of postgres-tokens.jsonl. Each takes a pool with a table `account`, and a function that logs a note.
import { setTimeout as sleep } from "node:timers/promises"

const add = (client, id) => client.query("update account set balance = balance + 1 where id = $1", [id])

const transaction = async (pool, body) => {
  const client = await pool.connect()
  try {
    await client.query("begin")
    await body(client)
    await client.query("commit")
  } finally {
    client.release(true)
  }
}

const scenario = (bodies, setup) => (pool, note) => async (world) => {
  await world.postgres(pool).query("delete from account; insert into account values (0, 0), (1, 0)")
  setup?.(pool, world)
  for (const [name, body] of Object.entries(bodies)) {
    world.process(name, () =>
      body(pool).then((value) => note(`${name} ${value ?? "ok"}`), ({ code, message }) => note(`${name} ${code ?? message}`)))
  }
  return async () => note((await pool.query("select balance from account order by id")).rows.map((row) => row.balance).join())
}

const crossing = (first) => (pool) => transaction(pool, (client) => add(client, first).then(() => add(client, 1 - first)))
const increment = (pool) => add(pool, 0).then(() => {})

export const deadlock = scenario({ a: crossing(0), b: crossing(1) })

export const retry = scenario({
  a: (pool) => crossing(0)(pool).catch(() => crossing(0)(pool)),
  b: (pool) => increment(pool).then(() => sleep(20_000)).then(() => increment(pool)),
})

export const timeout = scenario({
  a: (pool) => {
    const attempt = () => pool.query({ text: "update account set balance = balance + 1", query_timeout: 1_000 })
    return attempt().catch(attempt).then(() => {})
  },
})

export const realClock = scenario({
  a: async (pool) => {
    const read = async () => (await pool.query("select now()")).rows[0].now
    const start = await read()
    await sleep(86_400_000)
    return await read() - start < 86_400_000
  },
  b: (pool) => pool.connect().then((client) => client.release(true)),
})

export const handler = scenario(
  { a: () => fetch("https://api.example").then(({ status }) => status), b: increment },
  (pool, world) => world.fetch(() => crossing(0)(pool).then(() => new Response())),
)
