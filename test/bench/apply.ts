/**
 * The CPU time of an operation on a replicated object with 10,000 keys: three servers and a client, in memory.
 *
 * `npm run bench -- apply [--release FOLDER]`. With a built checkout of another version, both run in turn.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { parseArgs } from "node:util"
import { checkouts, importFrom } from "./builds.ts"

const KEYS = 10_000
const ROUNDS = 3

const { values } = parseArgs({ options: { release: { type: "string" }, measure: { type: "string" } } })

type Accounts = { readonly [key: string]: number | { readonly balance: number } }
type Operation = { readonly kind: string; readonly key: string }

const balanceOf = (account: Accounts[string]): number => typeof account === "number" ? account : account.balance

const apply = (accounts: Accounts, { key, kind }: Operation): readonly [Accounts, number] => {
  if (kind === "read") return [accounts, balanceOf(accounts[key])]
  if (kind === "scan") return [accounts, Object.values(accounts).map(balanceOf).reduce((sum, one) => sum + one)]
  const balance = balanceOf(accounts[key]) + 1
  return [{ ...accounts, [key]: typeof accounts[key] === "number" ? balance : { balance } }, balance]
}

/** The CPU milliseconds per operation of each row, with the build of a checkout. */
const measure = async (folder: string): Promise<{ readonly [row: string]: number }> => {
  importFrom(folder)
  const { Effect, Schema } = await import("effect")
  const { TestClock } = await import("effect/testing")
  const { sampled, unordered } = await import("../../src/index.ts")
  const { majority, multiPaxos } = await import("../../src/consensus/index.ts")
  const { raftCluster } = await import("../../src/replication/index.ts")
  const { askOf, inMemoryNetwork, inMemoryStore, serve } = await import("../../src/runtime/index.ts")

  const servers = ["s1", "s2", "s3"]
  const operations = sampled(Schema.Struct({ kind: Schema.String, key: Schema.String }), [{ kind: "read", key: "k0" }])
  const network = unordered({ loss: "unbounded" })
  const rows: { [row: string]: number } = {}
  for (const protocol of ["Raft", "Multi-Paxos"]) {
    for (const shape of ["numbers", "records"]) {
      const entries = Array.from({ length: KEYS }, (_, at) => [`k${at}`, shape === "numbers" ? at : { balance: at }])
      const object = { initial: Object.fromEntries(entries) as Accounts, apply }
      const system: any = protocol === "Raft"
        ? raftCluster({ object, servers, clients: [{ operations, requests: "unbounded" }], seeking: {}, network })
        : multiPaxos({
          object,
          operations,
          quorums: majority(servers),
          rounds: servers.map(() => "unbounded"),
          requests: ["unbounded"],
          network,
        })
      await Effect.gen(function*() {
        for (const [at, name] of servers.entries()) {
          const election = at === 0 ? 1_000 : 600_000
          const milliseconds = { election, heartbeat: 200, ...protocol === "Raft" && { lease: 500 } }
          yield* (yield* serve(system, { name, milliseconds, store: inMemoryStore() })).begin()
        }
        const client = yield* serve(system, { name: "c1", milliseconds: 1_000, store: inMemoryStore() })
        const ask = yield* askOf(client as never, object)
        // The first server wins the election. Then time stands still, so no timer disturbs the measurement.
        const first = yield* Effect.forkChild(ask({ kind: "read", key: "k0" }))
        while (first.pollUnsafe() === undefined) yield* TestClock.adjust(50)
        for (const [kind, count] of [["read", 200], ["write", 8], ["scan", 8]] as const) {
          const run = Effect.forEach(Array.from({ length: count }), (_, at) => ask({ kind, key: `k${at}` }))
          // The first run warms up the compiler.
          yield* run
          const before = process.cpuUsage()
          yield* run
          const { system, user } = process.cpuUsage(before)
          rows[`${protocol} | ${shape} | ${kind}`] = (system + user) / 1e3 / count
        }
      }).pipe(Effect.scoped, Effect.provide([inMemoryNetwork(), TestClock.layer()]), Effect.runPromise)
    }
  }
  return rows
}

if (values.measure !== undefined) console.log(JSON.stringify(await measure(values.measure)))
else {
  const folders = checkouts(values.release)
  const measured = (folder: string) =>
    JSON.parse(execFileSync(process.execPath, [import.meta.filename, "--measure", folder], { encoding: "utf8" }))
  const rounds = Array.from({ length: ROUNDS }, () => folders.map(measured))
  console.log("| protocol | values | operation | ms | release: ms | ratio |\n|---|---|---|--:|--:|--:|")
  for (const row of Object.keys(rounds[0][0])) {
    const [own, release = NaN] = folders.map((_, at) => Math.min(...rounds.map((round) => round[at][row])))
    console.log(`| ${row} | ${[own, release, own / release].map((figure) => figure.toFixed(2)).join(" | ")} |`)
  }
}
