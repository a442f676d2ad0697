/**
 * `npm run bench -- symmetry [NAME…]`: checks the rule for symmetry reduction. A search with it must be faster whenever it
 * saves 3 times the states, and never cost more than 1.3 times.
 *
 * Each search runs in a new process, since much of a short one is spent before its code is compiled. Both kinds run in
 * turns, `ROUNDS` times (3 by default). A figure is the least CPU time of the search, without loading the modules.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { columns } from "../../model-check/report/text/table.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { type AnyModel, names } from "../../src/index.ts"
import { jobQueue, renewedLease } from "./symmetric-models.ts"

const [SAVED, MAX_COST] = [3, 1.3]

/** A shipped configuration. Only its own suite is loaded. */
const shipped = (suite: string, exported: string, name: string) => ({
  [`${suite}/${name}`]: async (): Promise<AnyModel> => {
    const module = await import(`../../model-check/suites/${suite}.ts`) as { readonly [name: string]: Suite }
    const { constants, model } = module[exported].configurations.find((one) => one.name === name)!
    return model(constants)
  },
})

const MODELS: { readonly [name: string]: () => AnyModel | Promise<AnyModel> } = {
  "renewed lease, 3 clients": () => renewedLease(4),
  "queue of 7 jobs, array": () => jobQueue({ workers: 4, jobs: 7, kind: "array" }),
  "queue of 7 jobs, list": () => jobQueue({ workers: 4, jobs: 7, kind: "list" }),
  "Paxos, 3 ballots": async () => {
    const { Paxos } = await import("../../spec/tla/index.ts")
    return { ...Paxos({ acceptors: 3, values: 2, ballots: 3 }), symmetric: [names("a", 3), names("v", 2)] }
  },
  ...shipped("commit/paxos-commit", "paxosCommitProcessesSuite", "nothing-fails-3-F1"),
  ...shipped("commit/two-phase-commit", "twoPhaseCommitSuite", "all-recover-3"),
  ...shipped("commit/two-phase-commit", "twoPhaseCommitSuite", "two-crashes-2"),
  ...shipped("consensus/single-decree-paxos", "singleDecreePaxosSuite", "five-acceptors"),
  ...shipped("lock/queue-lock", "queueLockSuite", "one-stops-3"),
  ...shipped("lock/redlock", "redlockSuite", "on-disk-3"),
}

interface Measurement {
  readonly distinct: number
  readonly calls: number
  readonly bytes: number
  readonly seconds: number
}

const measure = (model: AnyModel, symmetry: boolean): Measurement => {
  const before = process.cpuUsage()
  const search = new ExplicitSearch(model, { symmetry })
  while (!search.run(Infinity));
  const { distinct, peakMemoryBytes: bytes, userCalls: calls, verdict } = search.report()
  const { system, user } = process.cpuUsage(before)
  if (verdict !== "holds") throw new Error(`${model.name} is ${verdict}`)
  return { distinct, calls, bytes, seconds: (system + user) / 1e6 }
}

const compare = (name: string): ReadonlyArray<string> => {
  const run = (how: string) =>
    JSON.parse(execFileSync(process.execPath, [import.meta.filename, how, name], { encoding: "utf8" })) as Measurement
  const rounds = Array.from({ length: Number(process.env["ROUNDS"] ?? 3) }, () => [run("--without"), run("--with")])
  const [whole, reduced] = [0, 1].map((at) =>
    rounds.map((round) => round[at]).reduce((one, other) => other.seconds < one.seconds ? other : one)
  ) as [Measurement, Measurement]
  const cost = reduced.seconds / whole.seconds
  const meetsRule = whole.distinct >= SAVED * reduced.distinct ? cost < 1 : cost <= MAX_COST
  if (!meetsRule) process.exitCode = 1
  const both = (show: (one: Measurement) => string) => [show(whole), show(reduced)]
  return [
    name,
    ...both(({ distinct }) => distinct.toLocaleString("en")),
    ...both(({ calls }) => calls.toLocaleString("en")),
    ...both(({ bytes }) => (bytes / 2 ** 20).toFixed(0)),
    ...both(({ seconds }) => seconds.toFixed(2)),
    cost.toFixed(2),
    meetsRule ? "kept" : "MISSED",
  ]
}

const given = process.argv.slice(2)
if (given[0] === "--with" || given[0] === "--without") {
  console.log(JSON.stringify(measure(await MODELS[given[1]](), given[0] === "--with")))
} else {
  const all = Object.keys(MODELS)
  const chosen = all.filter((name) => given.length === 0 || given.some((part) => name.includes(part)))
  if (chosen.length === 0) throw new Error(`no model matches; the models are: ${all.join("; ")}`)
  const head = ["model", ...["states", "calls", "MiB", "CPU s"].flatMap((what) => [what, "reduced"]), "cost", "rule"]
  console.log(columns(head, chosen.map(compare)))
}
