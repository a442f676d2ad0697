/**
 * `npm run bench -- dead-messages [NAME…]`: compares `reduce: true` with the unreduced search, on the safety properties
 * of large shipped systems.
 *
 * Each check runs in a new process, on one thread. A figure is its CPU time, without loading the modules.
 *
 * @module
 */
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import { check } from "../../model-check/check/check.ts"
import { safetyModel } from "../../model-check/engine/explore/safety-model.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { suites } from "../../model-check/suites/index.ts"

const CONFIGURATIONS = [
  "two-phase-commit/impatient-3",
  "paxos-commit/ballot-given-up-1-F1",
  "paxos-commit/participant-recovers-2-F1",
  "single-decree-paxos/retry-after-crash",
  "multi-paxos/leader-change",
  "multi-paxos/two-entries-crash",
  "redlock/one-down-for-two-3",
  "abd-register/two-readers-3",
  "raft-cluster/crash-two-candidates",
  "raft-reads/lease-read",
  "chain-replication/restarts-read",
  "viewstamped-replication/five-slow",
]

type Measurement = readonly [states: number, seconds: number]

const measure = (target: string, reduce: boolean): Measurement => {
  const [configuration] = suites.flatMap((suite) =>
    suite.configurations.filter(({ name }) => `${suite.name}/${name}`.endsWith(`/${target}`))
  )
  const model = safetyModel(configuration.model(configuration.constants))
  const before = process.cpuUsage()
  const { distinct, verdict } = Effect.runSync(check(model, { reduce }))
  const { system, user } = process.cpuUsage(before)
  if (verdict !== "holds") throw new Error(`${target} is ${verdict}`)
  return [distinct, (system + user) / 1e6]
}

const inNewProcess = (...args: ReadonlyArray<string>): Measurement =>
  JSON.parse(execFileSync(process.execPath, [import.meta.filename, ...args], { encoding: "utf8" })) as Measurement

const geometricMean = (ratios: ReadonlyArray<number>): string =>
  (ratios.reduce((product, ratio) => product * ratio) ** (1 / ratios.length)).toFixed(1)

const given = process.argv.slice(2)
if (given[0] === "--with" || given[0] === "--without") {
  console.log(JSON.stringify(measure(given[1], given[0] === "--with")))
} else {
  const chosen = CONFIGURATIONS.filter((name) => given.length === 0 || given.some((part) => name.includes(part)))
  if (chosen.length === 0) throw new Error(`no configuration matches; they are: ${CONFIGURATIONS.join(", ")}`)
  const results = chosen.map((name) => [name, inNewProcess("--without", name), inNewProcess("--with", name)] as const)
  const rows = results.map(([name, full, reduced]) => [
    name,
    ...[full[0], reduced[0]].map((states) => states.toLocaleString("en")),
    ...[full[1], reduced[1], full[1] / reduced[1]].map((figure) => figure.toFixed(2)),
  ])
  console.log(columns(["configuration", "states", "reduced", "CPU s", "reduced", "speed-up"], rows))
  const [states, time] = [0, 1].map((at) => geometricMean(results.map(([, full, reduced]) => full[at] / reduced[at])))
  console.log(`geometric mean: ${states} times fewer states, ${time} times less CPU time`)
}
