/**
 * `npm run bench -- reach [sizes | overhead | peers] [NAME…]`: measures `reduceAll`.
 *
 * - `sizes`: the largest systems that it decides.
 * - `overhead`: its time beside that of `reduce` with `symmetry`, also on systems that gain nothing from it.
 * - `peers`: the same Paxos in SPIN and TLC, if they are installed (see `tlc.ts`). The *exact* models have our states.
 *   The *pruned* ones keep messages in a set, restart in the step that crashes, and drop dead responses by hand.
 *
 * Each check runs in a new process, on one thread. Our figures are CPU times, without loading the modules.
 *
 * @module
 */
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { check, type CheckOptions } from "../../model-check/check/check.ts"
import { columns } from "../../model-check/report/text/table.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { type AnyModel, names } from "../../src/index.ts"
import { commit, election, gossip, lease, paxos, tryLock } from "./reach-systems.ts"
import { spin } from "./spin.ts"
import type { Run } from "./timed.ts"
import { tlc } from "./tlc.ts"

type Systems = { readonly [name: string]: () => AnyModel | Promise<AnyModel> }

/** Shipped configurations, with all their properties. */
const shipped = (...targets: ReadonlyArray<string>): Systems =>
  Object.fromEntries(targets.map((target) => [target, async () => {
    const [family, suite, name] = target.split("/")
    const exported = Object.values<Partial<Suite>>(await import(`../../model-check/suites/${family}/${suite}.ts`))
    const { constants, model } = exported.flatMap((one) => one.configurations ?? []).find((one) => one.name === name)!
    return model(constants)
  }]))

const SIZES: Systems = {
  "Paxos, 3": () => paxos(3),
  "Paxos, 5": () => paxos(5),
  "two-phase commit, 4": () => commit(4),
  "two-phase commit, 5": () => commit(5),
}

const OVERHEAD: Systems = {
  election: () => election(4),
  "election that forgets": () => election(3, true),
  gossip: () => gossip(9),
  "gossip on FIFO channels": () => gossip(6, true),
  "try-lock on connections": () => tryLock(5),
  "lease with a clock": () => lease(4),
  ...shipped(
    "commit/two-phase-commit/impatient-3",
    "commit/paxos-commit/ballot-given-up-1-F1",
    "consensus/single-decree-paxos/retry-after-crash",
    "consensus/single-decree-paxos/sabotage-promise-volatile",
    "consensus/multi-paxos/leader-change",
    "consensus/multi-paxos/sabotage-gaps-skipped",
    "lock/pessimistic-lock/clocks-run-apart-2",
    "replication/abd-register/two-readers-3",
  ),
}

interface Measurement extends Run {
  readonly verdict: string
}

const measure = (model: AnyModel, options: CheckOptions): Measurement => {
  const before = process.cpuUsage()
  const { distinct, verdict } = Effect.runSync(check(model, options))
  const { system, user } = process.cpuUsage(before)
  return { distinct, seconds: (system + user) / 1e6, verdict }
}

const inNewProcess = (name: string, options: CheckOptions): Measurement =>
  JSON.parse(
    execFileSync(process.execPath, [import.meta.filename, "--run", name, JSON.stringify(options)], {
      encoding: "utf8",
    }),
  ) as Measurement

const cellsOf = (run: Run | undefined): ReadonlyArray<string> =>
  run === undefined ? ["not installed", ""] : [run.distinct.toLocaleString("en"), run.seconds.toFixed(1)]

const [part, ...given] = process.argv.slice(2)
const chosen = (all: object) =>
  Object.keys(all).filter((name) => given.length === 0 || given.some((word) => name.includes(word)))

const sizes = (): string =>
  columns(
    ["system", "verdict", "states", "CPU s"],
    chosen(SIZES).map((name) => {
      const run = inNewProcess(name, { reduceAll: true })
      return [name, run.verdict, ...cellsOf(run)]
    }),
  )

const overhead = (): string =>
  columns(
    ["system", "verdict", "states", "CPU s", "reduceAll", "CPU s", "ratio"],
    chosen(OVERHEAD).map((name) => {
      const some = inNewProcess(name, { reduce: true, symmetry: true })
      const all = inNewProcess(name, { reduceAll: true })
      if (all.verdict !== some.verdict) throw new Error(`${name} is ${all.verdict}, and not ${some.verdict}`)
      return [name, all.verdict, ...cellsOf(some), ...cellsOf(all), (all.seconds / some.seconds).toFixed(2)]
    }),
  )

const peers = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-reach-"))
  const bySpin = (acceptors: number, ...switches: ReadonlyArray<string>) => {
    const defines = [`N ${acceptors}`, "SORT", ...switches].map((one) => `#define ${one}\n`).join("")
    const model = readFileSync(join(import.meta.dirname, "peers/paxos-processes.pml"), "utf8")
    // All steps share variables, so partial-order reduction would only cost time.
    return spin(folder, defines + model, 2 ** 24, "-DNOREDUCE -DNOCOMP")?.()
  }
  const byTlc = (acceptors: number, switches: string) =>
    tlc(folder, {
      module: join(import.meta.dirname, "peers/PaxosProcesses"),
      configuration: `CONSTANTS Acceptor = {${names("a", acceptors).join()}} ${switches} Forgets = FALSE ` +
        "INIT Init NEXT Next INVARIANT Agreement SYMMETRY Permuted",
    })?.()
  const runs: { readonly [name: string]: () => Run | undefined } = {
    "TLC, exact, 2": () => byTlc(2, "Bag = TRUE Split = TRUE Tidy = FALSE"),
    "TLC, pruned, 3": () => byTlc(3, "Bag = FALSE Split = FALSE Tidy = TRUE"),
    "SPIN, exact, 3": () => bySpin(3, "BAG", "SPLIT"),
    "SPIN, pruned, 5": () => bySpin(5, "TIDY"),
  }
  try {
    return columns(
      ["Paxos, with symmetry", "states", "CPU s"],
      chosen(runs).map((name) => [name, ...cellsOf(runs[name]())]),
    )
  } finally {
    rmSync(folder, { recursive: true })
  }
}

if (part === "--run") {
  const model = await { ...SIZES, ...OVERHEAD }[given[0]]()
  console.log(JSON.stringify(measure(model, JSON.parse(given[1]) as CheckOptions)))
} else {
  const tables = [sizes, overhead, peers].filter(({ name }) => part === undefined || name === part)
  if (tables.length === 0) throw new Error(`${part} is none of sizes, overhead and peers`)
  for (const table of tables) console.log(`${table()}\n`)
}
