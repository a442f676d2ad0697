/**
 * Checks one model of the corpus, and prints a {@link Measurement} as JSON: `node test/bench/measure.ts PACKAGE NAME`.
 * `PACKAGE` is the folder of a built version of Touchstone, or `twin` for the naive twin.
 *
 * @module
 */
import { importFrom } from "./builds.ts"

/** The result of one check. */
export interface Measurement {
  /** Without the states outside the constraint, as TLC counts. */
  readonly distinct: number
  /** CPU seconds of building and checking the model, without loading modules. */
  readonly searchSeconds: number
  /** The peak resident memory beyond that of the loaded modules. */
  readonly bytes: number
  readonly userCalls: number
}

const [by, name] = process.argv.slice(2) as [string, string]

if (by !== "twin") importFrom(by)

const [{ Effect }, { check }, { corpus }] = await Promise.all([
  import("effect"),
  import("../../model-check/touchstone.ts"),
  import("./corpus.ts"),
])
const { load, symmetry = false } = corpus.find((entry) => entry.name === name)!
const build = await load()

const explore = async (): Promise<Pick<Measurement, "distinct" | "userCalls">> => {
  if (by === "twin") {
    return { distinct: (await import("../support/naive-twin.ts")).naiveTwin(build()).distinct, userCalls: 0 }
  }
  const { distinct, outside = 0, userCalls, verdict } = await Effect.runPromise(check(build(), { symmetry }))
  if (verdict !== "holds") throw new Error(`${name} is ${verdict}`)
  return { distinct: distinct - outside, userCalls }
}

const [cpu, loaded] = [process.cpuUsage(), process.memoryUsage.rss()]
const explored = await explore()
const { system, user } = process.cpuUsage(cpu)
const measurement: Measurement = {
  ...explored,
  searchSeconds: (user + system) / 1e6,
  bytes: process.resourceUsage().maxRSS * 1024 - loaded,
}
console.log(JSON.stringify(measurement))
