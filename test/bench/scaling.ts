/**
 * `npm run bench -- scaling [NAME…]`: the CPU time of a search at its usual and at tenfold size, per dimension.
 *
 * A ratio well above 10 is a cliff. Fixed costs make most ratios smaller.
 *
 * @module
 */
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { type Dimension, dimensions } from "./scaling-models.ts"

/** A search is stopped after this many CPU seconds. */
const LIMIT = Number(process.env["TOUCHSTONE_BENCH_SECONDS"] ?? 30)

const cpuSeconds = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1e6
}

/** Builds, compiles and searches a model, and writes its report. */
const measure = ({ model }: Dimension, size: number) => {
  const start = cpuSeconds()
  const search = new ExplicitSearch(model(size))
  let isOver = false
  while (!isOver && cpuSeconds() - start < LIMIT) isOver = search.run(100)
  const { userCalls } = search.report()
  return { isOver, seconds: cpuSeconds() - start, userCalls }
}

const row = (dimension: Dimension): ReadonlyArray<string> => {
  // Otherwise the small search would pay for the JIT compiler, which would hide a cliff.
  measure(dimension, dimension.size)
  const small = measure(dimension, dimension.size)
  const large = measure(dimension, 10 * dimension.size)
  const over = large.isOver ? "" : "> "
  return [
    dimension.name,
    dimension.size.toLocaleString("en"),
    small.seconds.toFixed(2),
    over + large.seconds.toFixed(2),
    over + (large.seconds / small.seconds).toFixed(1),
    over + (large.userCalls / small.userCalls).toFixed(1),
  ]
}

const wanted = process.argv.slice(2)
const chosen = dimensions.filter(({ name }) => wanted.length === 0 || wanted.some((part) => name.includes(part)))
if (chosen.length === 0) {
  console.error(`No dimension matches; expected part of: ${dimensions.map(({ name }) => name).join(", ")}`)
  process.exitCode = 1
} else {
  console.log(columns(["dimension", "size", "CPU s", "at 10 times", "ratio of time", "of calls"], chosen.map(row)))
}
