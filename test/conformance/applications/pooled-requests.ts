/**
 * Runs a random program on real clients.
 *
 * @module
 */
import { Redis } from "ioredis"
import { Pool } from "pg"
import postgres from "postgres"
import { createClient } from "redis"
import type { World } from "../../../model-check/simulation/index.ts"
import type { PooledProgram } from "../postgres/pooled-program.ts"

type Query = (sql: string, value: number) => Promise<ReadonlyArray<object>>

interface Database {
  readonly query: Query
  /** Runs a function that has a connection to itself. */
  readonly reserve: (use: (query: Query) => Promise<void>) => Promise<void>
}

const parametersOf = (sql: string, value: number): [string, Array<number>] =>
  sql.includes("?") ? [sql.replace("?", "$1"), [value]] : [sql, []]

const databaseOf = ({ driver, max }: PooledProgram, url: string): Database => {
  if (driver === "postgres.js") {
    const pool = postgres(url, { max, onnotice: () => {} })
    const through = (client: Pick<postgres.Sql, "unsafe">): Query => (sql, value) =>
      client.unsafe(...parametersOf(sql, value), { prepare: true })
    const reserve: Database["reserve"] = async (use) => {
      const client = await pool.reserve()
      await use(through(client)).finally(() => client.release())
    }
    return { query: through(pool), reserve }
  }
  const pool = new Pool({ connectionString: url, max })
  if (driver === "flushing") {
    pool.on("connect", ({ connection }: any) => {
      const sync = connection.sync.bind(connection)
      connection.sync = () => (connection.flush(), sync())
    })
  }
  const through = (client: Pick<Pool, "query">): Query => async (sql, value) => {
    const sent = driver === "simple"
      ? client.query(sql.replace("?", `${value}`))
      : client.query(...parametersOf(sql, value))
    const { rowCount, rows } = await sent
    return [...rows, { rowCount }]
  }
  const reserve: Database["reserve"] = async (use) => {
    const client = await pool.connect()
    await use(through(client)).finally(() => client.release())
  }
  return { query: through(pool), reserve }
}

const redisOf = async ({ redis }: PooledProgram, url: string): Promise<(words: Array<string>) => Promise<unknown>> => {
  if (redis === "node-redis") {
    const client = await createClient({ url }).connect()
    return (words) => client.sendCommand(words)
  }
  const client = new Redis(url)
  await client.ping()
  return ([name, ...args]) => client.call(name, ...args)
}

const isCommand = (statement: string): boolean => /^[A-Z@]/.test(statement)

/** Opens the connections that the commands select, and returns the function that sends a command. */
const commandsOf = async (program: PooledProgram, url: string): Promise<(command: string) => Promise<unknown>> => {
  const connectionOf = (statement: string): number => Number(/^@(\d)/.exec(statement)?.[1] ?? 0)
  const last = Math.max(...program.requests.flat().flatMap(({ statements }) => statements.map(connectionOf)))
  const clients = [await redisOf(program, url)]
  while (clients.length <= last) clients.push(await redisOf(program, url))
  return (command) => clients[connectionOf(command)](command.replace(/^@\d /, "").split(" "))
}

/** Whether a program has a command of Redis. */
export const usesRedis = ({ requests }: PooledProgram): boolean =>
  requests.flat().some(({ statements }) => statements.some(isCommand))

/**
 * Starts the requests, and returns the results that each will have seen.
 *
 * @param isShared - whether they share their clients.
 */
export const startRequests = async (
  world: World,
  program: PooledProgram,
  urls: { readonly postgresUrl: string; readonly redisUrl: string },
  isShared: boolean,
): Promise<Array<Array<unknown>>> => {
  const connect = async () => ({
    database: databaseOf(program, urls.postgresUrl),
    command: usesRedis(program) ? await commandsOf(program, urls.redisUrl) : undefined,
  })
  const clients = [await connect()]
  for (const _ of program.requests.slice(1)) clients.push(isShared ? clients[0] : await connect())
  const logs = program.requests.map((): Array<unknown> => [])
  const serve = async (index: number): Promise<void> => {
    const [{ command, database }, log] = [clients[index], logs[index]]
    const run = async (query: Query, statements: ReadonlyArray<string>): Promise<void> => {
      for (const statement of statements) {
        const value = 10 * (index + 1) + log.length
        const result = isCommand(statement)
          ? command!(statement.replace("?", `${value}`))
          : query(statement, value).then((rows) => [...rows])
        log.push(await result.catch((error) => error.code ?? Promise.reject(error)))
      }
    }
    for (const { isConcurrent, level, rollsBack, statements } of program.requests[index]) {
      const transaction = [`begin isolation level ${level}`, ...statements, rollsBack ? "rollback" : "commit"]
      if (level) await database.reserve((query) => run(query, transaction))
      else if (isConcurrent) await Promise.all(statements.map((statement) => run(database.query, [statement])))
      else await run(database.query, statements)
    }
  }
  if (program.hasHandler) {
    world.fetch(async ({ url }) => (await serve(Number(url.at(-1))), new Response()), { stateless: true })
  }
  const { customers, hasHandler } = program
  const request = (index: number): Promise<unknown> =>
    fetch(`http://shop.test/${index}`).catch((error) => {
      if (!program.crash) throw error
      return customers === "retry" && request(index)
    })
  for (const index of program.requests.keys()) {
    if (hasHandler) world.process("abc"[index], () => request(index), { reliable: customers !== "crash" })
    else world.process("abc"[index], () => serve(index), { restart: customers === "retry" })
  }
  return logs
}
