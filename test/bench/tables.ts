/**
 * `npm run bench -- tables [--release FOLDER] [NAME…]`: the CPU time of `check` on designs in the style of application
 * code, beside that of a plain breadth-first search, and of another built checkout. Each figure is from a new process,
 * and leaves out the loading of modules. All three must find the same number of states.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { parseArgs } from "node:util"
import { checkouts, importFrom } from "./builds.ts"
import { type Design, plainSearch } from "./plain-search.ts"

/** The sizes of the designs that count for the geometric means. */
const LARGE = { seats: 5, saga: 6, orderTable: 6, subscriptions: 7, pipeline: 7, webhooks: 5, reviews: 5, warehouse: 7 }
/** The sizes of the designs that are small, or keep their state in Sets or classes. */
const OTHERS = { parcelMap: 4, payments: 5, leastLoaded: 5, cachedRows: 5, jobQueue: 8 }
const SIZES: { readonly [design: string]: number } = { ...LARGE, ...OTHERS }

const { positionals, values: { release, run } } = parseArgs({
  options: { release: { type: "string" }, run: { type: "string" } },
  allowPositionals: true,
})

interface Measurement {
  readonly name: string
  readonly states: number
  readonly seconds: number
}

const measure = async (name: string): Promise<Measurement> => {
  if (run === "release") importFrom(release!)
  const { modelOf, ...designs } = {
    ...await import("./application-designs.ts"),
    ...await import("./table-designs.ts"),
    ...await import("./later-table-designs.ts"),
  }
  const design: Design = designs[name as keyof typeof designs](SIZES[name])
  const checker = run === "plain" ? undefined : await import("../../model-check/check/check.ts")
  const start = process.cpuUsage()
  const report = await checker?.check(modelOf(design))
  if (report !== undefined && report.verdict !== "holds") throw new Error(`${name} is ${report.verdict}`)
  const states = report?.distinct ?? plainSearch(design)
  const { system, user } = process.cpuUsage(start)
  return { name: design.name, states, seconds: (system + user) / 1e6 }
}

const inNewProcess = (search: string, name: string): Measurement => {
  const args = [import.meta.filename, name, "--run", search, ...release === undefined ? [] : ["--release", release]]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }))
}

if (run !== undefined) console.log(JSON.stringify(await measure(positionals[0])))
else {
  const others = checkouts(release).length > 1 ? ["release", "plain"] : ["plain"]
  const columns = ["states", "check", ...others, ...others.map((other) => `${other} ÷ check`)]
  console.log(`| design | ${columns.join(" | ")} |\n|---|${"--:|".repeat(columns.length)}`)
  const large: Array<ReadonlyArray<number>> = []
  for (const name of positionals.length > 0 ? positionals : Object.keys(SIZES)) {
    const [own, ...rest] = ["check", ...others].map((search) => inNewProcess(search, name))
    if (rest.some(({ states }) => states !== own.states)) {
      throw new Error(`the searches of ${name} find different states`)
    }
    const ratios = rest.map(({ seconds }) => seconds / own.seconds)
    if (name in LARGE) large.push(ratios)
    const cells = [...[own, ...rest].map(({ seconds }) => seconds.toFixed(1)), ...ratios.map((one) => one.toFixed(2))]
    console.log(`| ${own.name} | ${own.states.toLocaleString("en-US")} | ${cells.join(" | ")} |`)
  }
  for (const [index, other] of large.length > 0 ? others.entries() : []) {
    const mean = large.reduce((product, ratios) => product * ratios[index], 1) ** (1 / large.length)
    console.log(`\n${other} ÷ check, as a geometric mean of the large designs: ${mean.toFixed(2)}`)
  }
}
