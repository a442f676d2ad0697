/**
 * `npm run bench -- NAME [ARGUMENT…]`: runs one benchmark. The comment at the top of its file lists the arguments.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { join } from "node:path"

const BENCHMARKS = [
  "application",
  "apply",
  "checker",
  "commit",
  "conformance",
  "dead-messages",
  "fuzzer",
  "growth",
  "hit-rate",
  "kernel",
  "liveness",
  "oracle",
  "program",
  "proposals",
  "quorums",
  "reach",
  "real-clusters",
  "scaling",
  "servers",
  "simulation",
  "start",
  "store",
  "symbolic",
  "symmetry",
  "tables",
  "threads",
  "trace",
  "transact",
  "transactions",
  "transfer",
  "workers",
  "workloads",
]

const [name = "", ...args] = process.argv.slice(2)
if (BENCHMARKS.includes(name)) {
  const file = join(import.meta.dirname, `${name}.ts`)
  const flags = ["commit", "trace", "transact"].includes(name) ? ["--expose-gc"] : []
  process.exitCode = spawnSync(process.execPath, [...flags, file, ...args], { stdio: "inherit" }).status ?? 1
} else {
  console.error(`name a benchmark: npm run bench -- ${BENCHMARKS.join(" | ")}`)
  process.exitCode = 2
}
