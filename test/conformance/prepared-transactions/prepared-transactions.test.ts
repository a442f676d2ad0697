import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Client } from "pg"
import { expect, test } from "vitest"
import type { TransactionOutcome } from "../../../src/commit/index.ts"
import { freePorts } from "../../src/runtime/free-ports.ts"
import { postgresServer } from "../servers/postgres.ts"
import type { News, NodeSettings, Order } from "./node.ts"

/** A node's process, which is restarted after each crash until the test ends. */
class Program implements AsyncDisposable {
  deaths = 0
  /** All the outcomes that it has reported, by transaction. */
  readonly outcomes = new Map<string, Set<TransactionOutcome>>()
  readonly #settings: NodeSettings
  readonly #tell: () => void
  #child: ChildProcess
  #transaction: string | undefined
  #isOver = false

  constructor(settings: NodeSettings, tell: () => void) {
    this.#settings = settings
    this.#tell = tell
    this.#child = this.#start()
  }

  #start(): ChildProcess {
    const child = fork(join(import.meta.dirname, "node.ts"), [JSON.stringify(this.#settings)])
    child.on("message", (news: News) => {
      if (news._tag === "Decided") {
        this.outcomes.set(news.transaction, (this.outcomes.get(news.transaction) ?? new Set()).add(news.outcome))
      } else if (this.deaths > 0 && this.#transaction !== undefined) {
        // It may have crashed before starting the transaction. `Begin` is idempotent, so resend it.
        this.#send({ _tag: "Begin", transaction: this.#transaction })
      }
      this.#tell()
    })
    child.on("exit", (_, signal) => {
      if (this.#isOver) return
      if (signal !== "SIGKILL") throw new Error(`${this.#settings.name} has ended by itself`)
      this.deaths++
      this.#child = this.#start()
    })
    return child
  }

  #send(order: Order): void {
    if (this.#child.connected) this.#child.send(order, () => {})
  }

  begin(transaction: string, death?: number): void {
    this.#transaction = transaction
    this.#send({ _tag: "Begin", transaction, ...(death !== undefined && { death }) })
  }

  end(transaction: string): void {
    this.#transaction = undefined
    this.#send({ _tag: "End", transaction })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true
    this.#child.kill("SIGKILL")
    if (this.#child.exitCode === null && this.#child.signalCode === null) await once(this.#child, "exit")
  }
}

test("two databases agree on every transfer, at every crash point of the coordinator or a participant", async () => {
  await using stack = new AsyncDisposableStack()
  const directory = stack.adopt(
    mkdtempSync(join(tmpdir(), "touchstone-prepared-")),
    (path) => rmSync(path, { recursive: true }),
  )
  const databases = await Promise.all([100, 0].map(async (balance) => {
    const { port } = stack.use(await postgresServer({ settings: { max_prepared_transactions: 10 } }))
    const client = stack.adopt(new Client({ host: "127.0.0.1", port, user: "postgres" }), (client) => client.end())
    await client.connect()
    await client.query(`
      CREATE TABLE transfers (transaction text PRIMARY KEY);
      CREATE TABLE account (balance integer NOT NULL CHECK (balance >= 0));
      INSERT INTO account VALUES (${balance})`)
    return { port, client }
  }))

  const names = ["coordinator", "p1", "p2"] as const
  const ports = await freePorts(names.length)
  const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  let news = Promise.withResolvers<void>()
  const tell = (): void => {
    news.resolve()
    news = Promise.withResolvers()
  }
  const [coordinator, p1, p2] = names.map((name, index) => {
    const database = databases[index - 1]
    const settings = { name, directory, peers }
    return stack.use(
      new Program(
        database === undefined
          ? settings
          : { ...settings, database: { port: database.port, amount: index === 1 ? -1 : 1 } },
        tell,
      ),
    )
  }) as [Program, Program, Program]
  const programs = [coordinator, p1, p2]

  const transactions: Array<string> = []
  for (const victim of [coordinator, p1]) {
    for (let death = 0, deaths = -1; deaths < victim.deaths; death++) {
      deaths = victim.deaths
      const transaction = `t${transactions.length}`
      transactions.push(transaction)
      for (const program of programs) program.begin(transaction, program === victim ? death : undefined)
      while (programs.some(({ outcomes }) => !outcomes.has(transaction))) await news.promise
      for (const program of programs) program.end(transaction)
    }
    expect(victim.deaths).toBeGreaterThan(4)
  }

  for (const transaction of transactions) {
    const outcomes = new Set(programs.flatMap(({ outcomes }) => [...outcomes.get(transaction) ?? []]))
    expect([transaction, outcomes.size]).toEqual([transaction, 1])
  }
  const committed = transactions.filter((transaction) => coordinator.outcomes.get(transaction)?.has("committed"))
  const found = await Promise.all(databases.map(async ({ client }) => {
    const transfers = await client.query("SELECT transaction FROM transfers")
    const { rows: [account] } = await client.query("SELECT balance FROM account")
    const prepared = await client.query("SELECT gid FROM pg_prepared_xacts")
    return {
      transfers: transfers.rows.map(({ transaction }) => transaction).toSorted(),
      balance: account.balance,
      prepared: prepared.rows,
    }
  }))
  const transfers = committed.toSorted()
  expect(found).toEqual([
    { transfers, balance: 100 - committed.length, prepared: [] },
    { transfers, balance: committed.length, prepared: [] },
  ])
})
