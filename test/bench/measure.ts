/**
 * One measurement, in a process of its own: `node test/bench/measure.ts (engine|twin|nothing) (invariants|all) NAME`.
 *
 * Prints what {@link Measurement} says, as JSON. With `nothing` the modules are loaded and nothing is checked: the memory
 * that such a process takes is not the checker's.
 *
 * @module
 */
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { naiveTwin } from "../naive-twin.ts"
import { type Checked, measured, withProperties } from "./models.ts"

/** What a process found out. */
export interface Measurement {
  readonly distinct: number
  readonly generated: number
  /** Wall-clock time of the exploration, loading not counted. */
  readonly seconds: number
  /** Processor time of the same, which other programs on the machine disturb less; it includes helper threads. */
  readonly cpuSeconds: number
  readonly userCalls: number
  /** The most memory that the process had at any time, in bytes. */
  readonly peakBytes: number
  /** The most memory that the engine says it held; of the twin it is not known. */
  readonly engineBytes: number
}

const [by, checked, name] = process.argv.slice(2) as ["engine" | "twin" | "nothing", Checked, string]

const explore = (): Pick<Measurement, "distinct" | "generated" | "userCalls" | "engineBytes"> => {
  const found = measured.find((measured) => measured.name === name)
  if (by === "nothing" || found === undefined) return { distinct: 0, generated: 0, userCalls: 0, engineBytes: 0 }
  const model = withProperties(found.model(), checked)
  if (by === "twin") return { ...naiveTwin(model), userCalls: 0, engineBytes: 0 }
  const search = new ExplicitSearch(model)
  while (!search.run(Infinity));
  const { distinct, generated, peakMemoryBytes: engineBytes, userCalls } = search.report()
  return { distinct, generated, userCalls, engineBytes }
}

const cpu = process.cpuUsage()
const began = performance.now()
const explored = explore()
const { system, user } = process.cpuUsage(cpu)
const measurement: Measurement = {
  ...explored,
  seconds: (performance.now() - began) / 1000,
  cpuSeconds: (user + system) / 1e6,
  peakBytes: process.resourceUsage().maxRSS * 1024,
}
console.log(JSON.stringify(measurement))
