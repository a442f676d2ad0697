/**
 * `npm run bench -- reach [sizes | overhead | peers] [NAME…]`: measures `reduceAll`.
 *
 * - `sizes`: the largest systems that it decides, and twelve systems with three nodes and a liveness property.
 * - `overhead`: its time beside that of `reduce` with `symmetry`, also on systems that gain nothing from it. Those two
 *   options do not reduce the search for liveness.
 * - `peers`: the same Paxos and two-phase commit in SPIN and TLC, if they are installed (see `tlc.ts`). The *exact* models
 *   have our states. The *pruned* ones keep messages in a set, restart in the step that crashes, and drop dead messages
 *   themselves. Paxos is checked for agreement, with symmetry; two-phase commit for termination, without it.
 *
 * Each check runs in a new process, on one thread. Our figures are CPU times, without loading the modules.
 *
 * @module
 */
import { Effect, Record } from "effect"
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { check, type CheckOptions } from "../../model-check/check/check.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { configurationsAt } from "../../model-check/suite-definition/sizing.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { sizings } from "../../model-check/suites/sizings.ts"
import { type AnyModel, names } from "../../src/index.ts"
import * as live from "./reach-progress.ts"
import { commit, election, gossip, lease, paxos, tryLock } from "./reach-systems.ts"
import { spin, spinLiveness } from "./spin.ts"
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

/** The search that `touchstone check --size` calls `safety`. */
const safetyAt = async (suite: string, size: number): Promise<AnyModel> => {
  const { suites } = await import("../../model-check/suites/index.ts")
  const rows = configurationsAt(suites.find(({ name }) => name === suite)!, sizings[suite]!, size)
  const { constants, model } = rows.find(({ name }) => name === "safety")!
  return model(constants)
}

/** Prefixes the names, so that one word selects all these systems. */
const grouped = (group: string, systems: Systems): Systems => Record.mapKeys(systems, (name) => `${group}: ${name}`)

/** The time limit for the systems with three nodes, which is about as long as a user would wait. */
const THREE_NODES_SECONDS = 30

const SIZES: Systems = {
  "Paxos, 3": () => paxos(3),
  "Paxos, 5": () => paxos(5),
  "Paxos, 7": () => paxos(7),
  "two-phase commit, 4": () => commit(4),
  "two-phase commit, 5": () => commit(5),
  ...grouped("safety", {
    "Paxos with its refinement, 5": () => safetyAt("consensus/single-decree-paxos", 5),
    "Paxos with its refinement, 7": () => safetyAt("consensus/single-decree-paxos", 7),
    "two-phase commit, 5": () => safetyAt("commit/two-phase-commit", 5),
    "two-phase commit, 7": () => safetyAt("commit/two-phase-commit", 7),
  }),
  "two-phase commit with retries terminates, 3": () => live.commitWithRetries(3),
  "two-phase commit with retries terminates, 4": () => live.commitWithRetries(4),
  "Paxos decides, 3": () => live.decidingPaxos(3, 1, 2),
  ...shipped("consensus/single-decree-paxos/refines-5"),
  ...grouped("three nodes", {
    saga: () => live.saga(3),
    "ring election": () => live.ringElection(3),
    "queued lock": () => live.queuedLock(3),
    replication: () => live.replication(3, 2),
    "periodic gossip": () => live.periodicGossip(3),
    heartbeat: () => live.heartbeat(3),
    "work queue": () => live.workQueue(3, 2),
    "reliable broadcast": () => live.reliableBroadcast(3),
    "pessimistic lock": () => live.freedLock(3),
    "token lock": () => live.fencedLock(3),
    "two-phase commit": () => live.commitAskingOnce(3),
    "Paxos with one proposer": () => live.decidingPaxos(3, 2),
  }),
}

const OVERHEAD: Systems = {
  election: () => election(4),
  "election that forgets": () => election(3, true),
  gossip: () => gossip(9),
  "gossip on FIFO channels": () => gossip(6, true),
  "try-lock on connections": () => tryLock(5),
  "lease with a clock": () => lease(4),
  "saga with four orders": () => safetyAt("service/saga", 4),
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
  ...grouped("liveness", {
    "saga, 4": () => live.saga(4),
    "ring election, 6": () => live.ringElection(6),
    "queued lock, 2": () => live.queuedLock(2),
    "replication, 3": () => live.replication(3, 1),
    "replication without retries, 4": () => live.replication(4, 2, false),
    "heartbeat, 6": () => live.heartbeat(6),
    "work queue, 2": () => live.workQueue(2, 2),
    "reliable broadcast, 4": () => live.reliableBroadcast(4),
    "two-phase commit with retries, 2": () => live.commitWithRetries(2),
    ...shipped(
      "replication/abd-register/replica-crashes",
      // The reductions apply to these, but remove no state.
      "lock/leader-election/sabotage-never-over",
      "lock/queue-lock/client-restarts-2",
      // No reduction applies to these.
      "consensus/multi-paxos/outbid-forever",
      "tla/huang/4-processes",
    ),
  }),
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
  run === undefined
    ? ["not installed", ""]
    : [run.distinct.toLocaleString("en"), `${run.isUnfinished ? "over " : ""}${run.seconds.toFixed(1)}`]

const [part, ...given] = process.argv.slice(2)
const chosen = (all: object) =>
  Object.keys(all).filter((name) => given.length === 0 || given.some((word) => name.includes(word)))

const sizes = (): string =>
  columns(
    ["system", "verdict", "states", "CPU s"],
    chosen(SIZES).map((name) => {
      const limit = name.startsWith("three nodes") && { maxSeconds: THREE_NODES_SECONDS }
      const run = inNewProcess(name, { reduceAll: true, ...limit })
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
  const terminatesInSpin = (participants: number, isExact: boolean) => {
    const defines = `#define N ${participants}\n${isExact ? "#define EXACT\n" : ""}`
    const model = readFileSync(join(import.meta.dirname, "peers/two-phase-liveness.pml"), "utf8")
    return spinLiveness(folder, defines + model, isExact)?.()
  }
  const terminatesInTlc = (participants: number, isExact: boolean) =>
    tlc(folder, {
      module: join(import.meta.dirname, "peers/TwoPhaseLiveness"),
      configuration: `CONSTANTS N = ${participants} Exact = ${isExact ? "TRUE" : "FALSE"} Silent = FALSE ` +
        `SPECIFICATION ${isExact ? "SpecWithCycles" : "Spec"} PROPERTY Terminates`,
      hasLiveness: true,
    })?.()
  const runs: { readonly [name: string]: () => Run | undefined } = {
    "Paxos: TLC, exact, 2": () => byTlc(2, "Bag = TRUE Split = TRUE Tidy = FALSE"),
    "Paxos: TLC, pruned, 3": () => byTlc(3, "Bag = FALSE Split = FALSE Tidy = TRUE"),
    "Paxos: SPIN, exact, 3": () => bySpin(3, "BAG", "SPLIT"),
    "Paxos: SPIN, pruned, 5": () => bySpin(5, "TIDY"),
    "Paxos: SPIN, pruned, 7": () => bySpin(7, "TIDY"),
    "two-phase commit: TLC, exact, 2": () => terminatesInTlc(2, true),
    "two-phase commit: TLC, exact, 3": () => terminatesInTlc(3, true),
    "two-phase commit: TLC, pruned, 3": () => terminatesInTlc(3, false),
    "two-phase commit: SPIN, exact, 2": () => terminatesInSpin(2, true),
    "two-phase commit: SPIN, exact, 3": () => terminatesInSpin(3, true),
    "two-phase commit: SPIN, pruned, 3": () => terminatesInSpin(3, false),
    "two-phase commit: SPIN, pruned, 4": () => terminatesInSpin(4, false),
  }
  try {
    return columns(
      ["model", "states", "CPU s"],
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
