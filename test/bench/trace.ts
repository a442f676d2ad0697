/**
 * `npm run bench -- trace [--events N] [--megabytes N] [--release FOLDER] [NAME…]`: the CPU time and the memory of validating
 * long traces event by event. `--megabytes` is the memory limit, and `FOLDER` a built checkout to measure instead of this one.
 *
 * @module
 */
import { parseArgs } from "node:util"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, importFrom } from "./builds.ts"

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    events: { type: "string", default: "30000" },
    megabytes: { type: "string", default: "1024" },
    release: { type: "string" },
  },
})
const [events, megabytes] = [Number(values.events), Number(values.megabytes)]
if (!(events >= 100 && megabytes > 0)) throw new Error("--events must be at least 100, and --megabytes positive")

importFrom(checkouts(values.release).at(-1)!)
const { Oracle } = await import("../../model-check/oracle/traces/oracle.ts")
const { longTraces } = await import("./long-traces.ts")

const QUARTERS = [1, 2, 3, 4]

const rows = Object.entries(longTraces)
  .filter(([name]) => positionals.length === 0 || positionals.some((part) => name.includes(part)))
  .map(([name, { eventsOf, model }]) => {
    const oracle = new Oracle(model(), { bytes: megabytes * 2 ** 20 })
    let [recorded, id, verdict, microseconds] = [0, 1, "consistent", 0]
    const heaps = QUARTERS.map((quarter) => {
      const before = process.cpuUsage()
      while (recorded < quarter * events / 4 && verdict === "consistent") {
        for (const event of eventsOf(id++)) [verdict, recorded] = [oracle.record(event).verdict, recorded + 1]
      }
      const { system, user } = process.cpuUsage(before)
      microseconds += system + user
      gc!()
      const { arrayBuffers, heapUsed } = process.memoryUsage()
      return ((heapUsed + arrayBuffers) / 1e6).toFixed(0)
    })
    return [name, verdict, String(recorded), (microseconds / recorded / 1_000).toFixed(2), heaps.join(", ")]
  })
console.log(columns(["trace", "verdict", "events", "CPU ms/event", "live MB after each quarter"], rows))
