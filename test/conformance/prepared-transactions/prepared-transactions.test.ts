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
import type { Command, NodeEvent, NodeSettings } from "./node.ts"

/** A node's process, which is restarted after each crash until the test ends. */
class Program implements AsyncDisposable {
  crashes = 0
  /** All the outcomes that it has reported, by transaction. */
  readonly outcomes = new Map<string, Set<TransactionOutcome>>()
  readonly #settings: NodeSettings
  readonly #notify: () => void
  #child: ChildProcess
  #transaction: string | undefined
  #isDisposed = false

  constructor(settings: NodeSettings, notify: () => void) {
    this.#settings = settings
    this.#notify = notify
    this.#child = this.#start()
  }

  #start(): ChildProcess {
    const child = fork(join(import.meta.dirname, "node.ts"), [JSON.stringify(this.#settings)])
    child.on("message", (event: NodeEvent) => {
      if (event._tag === "Decided") {
        this.outcomes.set(event.transaction, (this.outcomes.get(event.transaction) ?? new Set()).add(event.outcome))
      } else if (this.crashes > 0 && this.#transaction !== undefined) {
        // It may have crashed before starting the transaction. `Begin` is idempotent, so resend it.
        this.#send({ _tag: "Begin", transaction: this.#transaction })
      }
      this.#notify()
    })
    child.on("exit", (_, signal) => {
      if (this.#isDisposed) return
      if (signal !== "SIGKILL") throw new Error(`${this.#settings.name} exited unexpectedly`)
      this.crashes++
      this.#child = this.#start()
    })
    return child
  }

  #send(command: Command): void {
    if (this.#child.connected) this.#child.send(command, () => {})
  }

  begin(transaction: string, crashPoint?: number): void {
    this.#transaction = transaction
    this.#send({ _tag: "Begin", transaction, ...(crashPoint !== undefined && { death: crashPoint }) })
  }

  end(transaction: string): void {
    this.#transaction = undefined
    this.#send({ _tag: "End", transaction })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true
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
  let event = Promise.withResolvers<void>()
  const notify = (): void => {
    event.resolve()
    event = Promise.withResolvers()
  }
  const [coordinator, p1, p2] = names.map((name, index) => {
    const database = databases[index - 1]
    const settings = { name, directory, peers }
    return stack.use(
      new Program(
        database === undefined
          ? settings
          : { ...settings, database: { port: database.port, amount: index === 1 ? -1 : 1 } },
        notify,
      ),
    )
  }) as [Program, Program, Program]
  const programs = [coordinator, p1, p2]

  const transactions: Array<string> = []
  for (const victim of [coordinator, p1]) {
    for (let crashPoint = 0, crashes = -1; crashes < victim.crashes; crashPoint++) {
      crashes = victim.crashes
      const transaction = `t${transactions.length}`
      transactions.push(transaction)
      for (const program of programs) program.begin(transaction, program === victim ? crashPoint : undefined)
      while (programs.some(({ outcomes }) => !outcomes.has(transaction))) await event.promise
      for (const program of programs) program.end(transaction)
    }
    expect(victim.crashes).toBeGreaterThan(4)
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
