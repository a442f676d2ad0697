/**
 * Prints the number of function calls that one check makes: `node --no-opt --no-maglev count-calls.ts NAME`. Optimised
 * code does not count its calls.
 *
 * V8's precise coverage counts the calls in the project and its packages. It sees neither loops, nor built-in functions,
 * nor the WebAssembly kernel, so it detects added work, and is no measure of speed.
 *
 * @module
 */
import { Session } from "node:inspector/promises"
import type { AnyModel } from "../../src/index.ts"

const MODELS: { readonly [name: string]: () => Promise<AnyModel> } = {
  Sets: async () => (await import("./user-models.ts")).workQueue(5),
  Maps: () => import("./application-designs.ts").then(({ cachedRows, modelOf }) => modelOf(cachedRows(3))),
  classes: () => import("./application-designs.ts").then(({ modelOf, parcelMap }) => modelOf(parcelMap(2))),
  processes: async () =>
    (await import("./user-models.ts")).wholeLogRaft({ servers: 3, candidates: 1, terms: 2, entries: 1 }),
  clock: async () => (await import("./user-models.ts")).keyRotation(10),
  "step properties": async () => (await import("./hard-models.ts")).CoffeeCan(100),
  "message set": async () => (await import("../../spec/tla/index.ts")).Paxos({ acceptors: 3, values: 2, ballots: 2 }),
}

// Work is repeated where a time slice ends, so the clock must be the same in every run.
let readings = 0
performance.now = () => ++readings / 100

const session = new Session()
session.connect()
await session.post("Profiler.enable")
await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false })
const Effect = await import("effect/Effect")
const { check } = await import("../../model-check/check/check.ts")
const model = await MODELS[process.argv[2]]()
// Taking the counts resets them, so loading is left out.
await session.post("Profiler.takePreciseCoverage")
const { verdict } = await Effect.runPromise(check(model, { memory: 2 ** 31 }))
if (verdict !== "holds") throw new Error(`${model.name} is ${verdict}`)
const { result } = await session.post("Profiler.takePreciseCoverage")
const functions = result.filter(({ url }) => !url.startsWith("node:")).flatMap(({ functions }) => functions)
console.log(String(functions.reduce((sum, { ranges }) => sum + ranges[0].count, 0)))
