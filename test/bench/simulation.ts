/**
 * `npm run bench -- simulation`: executions per second, and executions until a bug is found, beside `fc.scheduler`.
 *
 * Both tools run the same code against the same fakes. `fc.scheduler` schedules the start of each process and the
 * request and reply of each call, so it has the same scheduling points. It has no virtual time and no faults, so only
 * races that need neither are compared.
 *
 * @module
 */
import * as fc from "fast-check"
import { median } from "simple-statistics"
import { simulate, type SimulationOptions } from "../../model-check/simulation/index.ts"
import { runDetails } from "../support/run-details.ts"

/** The part of a `World` that both tools provide. */
interface Stage {
  readonly process: (name: string, body: () => Promise<unknown>) => void
  readonly remote: <Target extends Record<string, (...args: Array<any>) => Promise<unknown>>>(
    name: string,
    target: Target,
  ) => Target
}
type Race = (stage: Stage) => () => boolean

const store = (stage: Stage, rows: Record<string, number>) =>
  stage.remote("db", {
    get: async (key: string) => rows[key] ?? 0,
    set: async (key: string, value: number) => void (rows[key] = value),
  })

const counter = (isRight: (count: number) => boolean): Race => (stage) => {
  const rows = { count: 0 }
  const db = store(stage, rows)
  for (const name of "ab") stage.process(name, async () => db.set("count", await db.get("count") + 1))
  return () => isRight(rows.count)
}

const races: Record<string, Race> = {
  "lost update": counter((count) => count === 2),
  "stale cache fill": (stage) => {
    const rows = { row: 1, cache: 0 }
    const db = store(stage, rows)
    stage.process("reader", async () => await db.get("cache") || db.set("cache", await db.get("row")))
    stage.process("writer", () => db.set("row", 2).then(() => db.set("cache", 0)))
    return () => rows.cache !== 1
  },
  "one call overtaken by ten": (stage) => {
    const db = store(stage, {})
    let seen = 0
    stage.process("reader", async () => seen = await db.get("version"))
    stage.process("writer", async () => {
      for (let version = 1; version <= 12; version++) await db.set("version", version)
    })
    return () => seen !== 10
  },
  "three reads between particular writes": (stage) => {
    const db = store(stage, {})
    let seen: ReadonlyArray<number> = []
    stage.process("reader", async () => seen = [await db.get("n"), await db.get("n"), await db.get("n")])
    stage.process("writer", async () => {
      for (let n = 1; n <= 4; n++) await db.set("n", n)
    })
    return () => seen.join() !== "1,2,3"
  },
}

const LIMIT = 10_000
const SEEDS = Array.from({ length: 11 }, (_, index) => index + 1)

const withScheduler = async (race: Race, seed: number, numRuns = LIMIT): Promise<number> => {
  const property = fc.property(fc.scheduler(), async (scheduler) => {
    const point = (): Promise<unknown> => scheduler.schedule(Promise.resolve())
    const processes: Array<Promise<unknown>> = []
    const check = race({
      process: (_, body) => void processes.push(point().then(body)),
      remote: (_, target) =>
        Object.fromEntries(
          Object.entries(target).map(([key, method]) => [
            key,
            (...args: Array<unknown>) => point().then(() => scheduler.schedule(method(...args))),
          ]),
        ) as never,
    })
    await scheduler.waitFor(Promise.all(processes))
    return check()
  })
  const details = await runDetails(property, { seed, numRuns, endOnFailure: true })
  return details.failed ? details.numRuns : Infinity
}

const withSimulation = async (race: Race, options: SimulationOptions): Promise<number> => {
  const { executions, verdict } = await simulate(race, { ...options, maxExecutions: LIMIT })
  return verdict === "violated" ? executions : Infinity
}

/** Executions per CPU second: the median of five rounds, after one to warm up. */
const rate = async (round: () => Promise<number>): Promise<string> => {
  const rates: Array<number> = []
  for (let index = 0; index <= 5; index++) {
    const start = process.cpuUsage()
    const executions = await round()
    const { system, user } = process.cpuUsage(start)
    rates.push(executions / (system + user) * 1e6)
  }
  return Math.round(median(rates.slice(1))).toLocaleString("en-US")
}

const unchecked = counter(() => true)
const simulated = await rate(async () => {
  let executions = 0
  while (executions < LIMIT) executions += (await simulate(unchecked)).executions
  return executions
})
const scheduled = await rate(() => withScheduler(unchecked, 1, 2_000).then(() => 2_000))
console.log(`Executions per CPU second on the counter: simulate ${simulated}, fc.scheduler ${scheduled}\n`)

const overSeeds = async (count: (seed: number) => Promise<number>): Promise<string> => {
  const counts = (await Array.fromAsync(SEEDS, count)).toSorted((one, other) => one - other || 0)
  const middle = counts[SEEDS.length >> 1]
  return middle === Infinity ? `over ${LIMIT.toLocaleString("en-US")}` : String(middle)
}

console.log(`Executions until the bug (random searches: median of ${SEEDS.length} seeds)`)
console.log("| race | exhaustive | random | `fc.scheduler` |\n|---|---|---|---|")
for (const [name, race] of Object.entries(races)) {
  const columns = [
    await withSimulation(race, {}),
    await overSeeds((seed) => withSimulation(race, { search: "random", seed })),
    await overSeeds((seed) => withScheduler(race, seed)),
  ]
  console.log(`| ${name} | ${columns.join(" | ")} |`)
}
