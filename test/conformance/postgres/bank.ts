/**
 * The transfer of `docs/runtime.md`, as three processes on two PostgreSQL servers. Only its ports and imports are replaced.
 *
 * @module
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { Client } from "pg"
import { freePorts } from "../../src/runtime/free-ports.ts"
import { postgresServer } from "../servers/postgres.ts"

const guide = readFileSync(new URL("../../../docs/runtime.md", import.meta.url), "utf8")

/** The processes. */
export const NAMES = ["p1", "p2", "coordinator"] as const
/** The initial balance of each account. */
export const BALANCE = 1_000_000

type Name = typeof NAMES[number]

/** A line of the coordinator's input. `from` is an account of the first server, and `to` one of the second. */
export interface Transfer {
  readonly id: string
  readonly from: number
  readonly to: number
  readonly amount: number
}

const writeProgram = async (folder: string): Promise<void> => {
  const ports = [...await freePorts(NAMES.length)]
  const located = (name: string) => import.meta.resolve(name.replace(/^touchstone(.*)/, "../../../src$1/index.ts"))
  for (const [, file, code] of guide.matchAll(/^```ts (\S+)\n([^]*?)^```/gm)) {
    const source = code.replaceAll(/(?<= from ")\w[^"]*/g, located)
    writeFileSync(join(folder, file), source.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, () => String(ports.pop())))
  }
}

/** Starts the servers and the processes, with accounts that are numbered from 0. */
export const startBank = async (accounts: number, fsync: "on" | "off") => {
  await using resources = new AsyncDisposableStack()
  const cwd = resources.adopt(mkdtempSync(join(tmpdir(), "touchstone-bank-")), (it) => rmSync(it, { recursive: true }))
  const startDatabase = async () => {
    const { port } = resources.use(await postgresServer({ settings: { max_prepared_transactions: 100, fsync } }))
    const url = `postgres://postgres@127.0.0.1:${port}/postgres`
    const client = resources.adopt(new Client(url), (it) => it.end())
    await client.connect()
    await client.query(`create table ${/`(accounts \(.*?)`/.exec(guide)![1]}`)
    await client.query(`insert into accounts select generate_series(0, ${accounts - 1}), ${BALANCE}`)
    return { url, column: async (text: string) => (await client.query({ text, rowMode: "array" })).rows.flat() }
  }
  const databases = { p1: await startDatabase(), p2: await startDatabase() }
  await writeProgram(cwd)

  const children = new Map<
    Name,
    { readonly child: ChildProcessWithoutNullStreams; readonly closed: Promise<unknown> }
  >()
  const pending = new Map<string, { readonly transfer: Transfer; readonly resolve: (outcome: string) => void }>()
  const failure = Promise.withResolvers<never>()
  const submit = (transfer: Transfer) => children.get("coordinator")!.child.stdin.write(`${JSON.stringify(transfer)}\n`)

  /** Starts a process. A new coordinator is given the transfers that have no outcome yet. */
  const start = (name: Name): void => {
    const args = name === "coordinator" ? ["transfer.mts"] : ["branch.mts", name, databases[name].url]
    const child = spawn(process.execPath, args, { cwd })
    children.set(name, { child, closed: once(child, "close") })
    let errors = ""
    child.stderr.on("data", (data) => errors += data)
    child.on("close", () => child.killed || failure.reject(new Error(`${name} has exited: ${errors}`)))
    // A killed process reads no input.
    child.stdin.on("error", () => {})
    createInterface(child.stdout).on("line", (line) => {
      const [, id = "", outcome = ""] = /^(.*) (committed|aborted)$/.exec(line) ?? []
      pending.get(id)?.resolve(outcome)
      pending.delete(id)
    })
    if (name === "coordinator") pending.forEach(({ transfer }) => submit(transfer))
  }
  const kill = async (name: Name): Promise<void> => {
    const { child, closed } = children.get(name)!
    child.kill("SIGKILL")
    await closed
  }
  const transact = (transfer: Transfer): Promise<string> => {
    const outcome = new Promise<string>((resolve) => pending.set(transfer.id, { transfer, resolve }))
    submit(transfer)
    return Promise.race([outcome, failure.promise])
  }
  /** The number of transactions that are prepared on either server. */
  const prepared = async (): Promise<number> =>
    (await Promise.all(Object.values(databases).map(({ column }) => column("select gid from pg_prepared_xacts"))))
      .flat().length

  for (const name of NAMES) {
    start(name)
    resources.defer(() => kill(name))
  }
  // A commit shows that all processes are up.
  let attempts = 0
  while (await transact({ id: `start ${attempts}`, from: 0, to: 0, amount: 0 }) !== "committed") {
    if (++attempts === 100) throw new Error("no transfer commits")
  }
  return Object.assign(resources.move(), { databases, kill, prepared, start, transact })
}
