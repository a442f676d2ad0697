/**
 * What a finished transaction leaves behind: a coordinator and two participants in one program, with acknowledgements,
 * `instances: 1000`, TCP on loopback and logs on the disk. Every node ends each transaction.
 *
 * `npm run bench -- transact [count]`. The figures are those of the three nodes together. They are measured from the end
 * of the first row, which also compiles the code and fills the caches.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { twoPhaseCommitWithPayload } from "../../src/commit/index.ts"
import { sampled, unordered } from "../../src/index.ts"
import { participant, serve, sqliteStore, tcpTransport, transact } from "../../src/runtime/index.ts"
import { freePorts } from "../src/runtime/free-ports.ts"

const [count = "300000"] = process.argv.slice(2)
const [ROWS, CLIENTS] = [10, 100]
const perRow = Number(count) / ROWS
if (!Number.isInteger(perRow) || perRow < 1) throw new Error(`give a multiple of ${ROWS} transactions`)

const system = twoPhaseCommitWithPayload({
  payloads: sampled(Schema.Int, [1]),
  participants: 2,
  maxDecisionRequests: "unbounded",
  network: unordered({ loss: "unbounded" }),
  acknowledgements: true,
})
const ports = await freePorts(3)
const peers = Object.fromEntries(system.definition.processes.map(({ name }, at) => [name, `127.0.0.1:${ports[at]}`]))
const directory = mkdtempSync(join(tmpdir(), "touchstone-transact-"))
const options = (name: string) => ({
  milliseconds: 30_000,
  instances: 1_000,
  trace: false,
  store: sqliteStore(join(directory, `${name}.sqlite`)),
})

/** One transaction in ten aborts. */
const commits = (number: number): boolean => number % 10 !== 0

const usage = () => {
  globalThis.gc?.()
  const logs = readdirSync(directory).filter((file) => file.endsWith(".sqlite"))
  return [process.memoryUsage().heapUsed, logs.reduce((sum, file) => sum + statSync(join(directory, file)).size, 0)]
}

await Effect.gen(function*() {
  let [started, applied] = [0, 0]
  const apply = () => Effect.sync(() => applied++)
  for (const name of ["p1", "p2"] as const) {
    const prepare = (_: string, number: number) => Effect.succeed(name === "p1" || commits(number))
    const resource = { prepare, commit: apply, rollback: apply, concurrency: "unbounded" } as const
    yield* participant(system, { name, ...options(name), ...resource, endFinished: true })
  }
  const coordinator = yield* serve(system, { name: "coordinator", ...options("coordinator") })
  const client = Effect.fnUntraced(function*(until: number) {
    while (started < until) {
      const number = ++started
      const outcome = yield* transact(coordinator, `t${number}`, number, { until: "applied" })
      if ((outcome === "committed") !== commits(number)) throw new Error(`t${number} is ${outcome}`)
      yield* coordinator.end(`t${number}`)
    }
  })

  console.log("| transactions | per second | heap, MiB | heap, bytes each | log, bytes each |\n|--:|--:|--:|--:|--:|")
  let first: ReadonlyArray<number> | undefined
  for (let row = 1; row <= ROWS; row++) {
    const before = performance.now()
    yield* Effect.all(Array.from({ length: CLIENTS }, () => client(row * perRow)), { concurrency: "unbounded" })
    const rate = Math.round(perRow / (performance.now() - before) * 1_000)
    if (applied !== 2 * started) throw new Error(`${applied} outcomes of ${started} transactions are applied`)
    const now = usage()
    const each = now.map((bytes, at) => first === undefined ? "" : Math.round((bytes - first[at]) / (started - perRow)))
    first ??= now
    console.log(`| ${[started, rate, (now[0] / 2 ** 20).toFixed(1), ...each].join(" | ")} |`)
  }
}).pipe(Effect.scoped, Effect.provide(tcpTransport({ system: system.definition.name, peers })), Effect.runPromise)
rmSync(directory, { recursive: true })
