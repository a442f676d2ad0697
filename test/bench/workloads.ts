/**
 * `npm run bench -- workloads [--rounds N] [--release FOLDER] [NAME…]`: the CPU time of the workloads whose names contain
 * a `NAME`, or of all. `FOLDER` is a built checkout of another version; the workload `build` builds it again.
 *
 * Every run has its own process, and the versions take turns. A figure is the median over the rounds. It is the time of
 * the main thread, or for `build` that of all processes.
 *
 * @module
 */
import { parseArgs } from "node:util"
import { median } from "simple-statistics"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts } from "./builds.ts"
import { timed } from "./timed.ts"
import type { Task } from "./workload-task.ts"

const { positionals, values: { release, rounds } } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: "string", default: "3" }, release: { type: "string" } },
})
if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`--rounds must be a positive integer, not ${rounds}`)

/** Measures one run in a checkout. */
type Workload = (folder: string) => number

const task = (name: Task, ...flags: ReadonlyArray<string>): Workload => (folder) =>
  Number(timed(import.meta.dirname, process.execPath, "workload-task.ts", folder, name, ...flags).output)

/** The time of a check, less that of the same check with the exemption that shipped suites have. */
const audits = (name: Task): Workload => (folder) => task(name)(folder) - task(name, "exempt")(folder)

const WORKLOADS: { readonly [name: string]: Workload } = {
  "build, unchanged, s": (folder) => timed(folder, "npm", "run", "--silent", "build").seconds,
  "default fuzzer, a user's unbounded Raft, µs per step": task("defaultFuzzer"),
  "fuzzing with witnesses, raft-cluster/everything-5, µs per step": task("witnesses"),
  "causal consistency, 5,000 operations of 10 replicas, s": task("causal"),
  "audits, a user's job queue, s": audits("queue"),
  "audits, a user's Raft, s": audits("raft"),
}

const number = (value: number): string => value.toLocaleString("en", { maximumSignificantDigits: 3 })

const folders = checkouts(release)
const chosen = Object.entries(WORKLOADS)
  .filter(([name]) => positionals.length === 0 || positionals.some((part) => name.includes(part)))
if (chosen.length === 0) throw new Error(`no such workload; there are:\n${Object.keys(WORKLOADS).join("\n")}`)

const rows = chosen.map(([name, workload]) => {
  console.error(`measuring ${name}`)
  const all = Array.from({ length: Number(rounds) }, () => folders.map((folder) => workload(folder)))
  const [own, ...others] = folders.map((_, index) => median(all.map((round) => round[index])))
  return [name, ...[own, ...others.flatMap((other) => [other, other / own])].map(number)]
})
console.log(columns(["workload", "CPU time", ...release === undefined ? [] : ["release", "speedup"]], rows))
