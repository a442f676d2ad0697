/**
 * How many walks the fuzzer needs to find what is wrong with each sabotaged variant: `npm run fuzz-report` measures it for hours, and writes it
 * to `measured/fuzzing.md`. With names of configurations, or of suites (`npm run fuzz-report -- lock/redlock/paused`), only those are
 * measured, and nothing is written.
 *
 * @module
 */
import { writeMeasured } from "../mutation/measured.ts"
import { find, type Sabotage, sabotages } from "./runs-to-find.ts"

/** The seeds are 1 to this. */
const SEEDS = 20
/** With each seed, no more walks are made than this. */
const BOUND = 50_000
/** Shrinking takes longer than finding: it is done with so many of the seeds. */
const SHRUNK = 5

const HEAD = `| configuration | walks, median | most | found with | steps, shrunk | shortest |
|---|---:|---:|---:|---:|---:|`

const medianOf = (numbers: ReadonlyArray<number>): number | undefined =>
  numbers.toSorted((one, other) => one - other)[numbers.length >> 1]

const walks = (number = Infinity): string =>
  Number.isFinite(number) ? number.toLocaleString("en") : `more than ${BOUND.toLocaleString("en")}`

/** The row of one sabotaged variant. */
const measure = ({ model, name, shortest }: Sabotage): string => {
  const all = Array.from({ length: SEEDS }, (_, index) => find(model, index + 1, BOUND, index < SHRUNK))
  const runs = all.map((found) => found?.runs ?? Infinity)
  const shrunk = medianOf(all.flatMap((found) => found?.steps ?? []))
  const found = runs.filter(Number.isFinite).length
  return `| \`${name}\` | ${walks(medianOf(runs))} | ${walks(Math.max(...runs))} | ${found} of ${SEEDS} | ${
    shrunk ?? ""
  } | ${shortest ?? ""} |`
}

const named = process.argv.slice(2)
const all = sabotages()
const isMeant = (one: string) => ({ name }: Sabotage): boolean => name === one || name.startsWith(`${one}/`)
const unknown = named.find((one) => !all.some(isMeant(one)))
if (unknown !== undefined) {
  console.error(`there is no sabotaged variant ${unknown}; name a configuration that must be violated, or its suite`)
  process.exitCode = 2
} else {
  const chosen = named.length === 0 ? all : all.filter((sabotage) => named.some((one) => isMeant(one)(sabotage)))
  console.log(HEAD)
  const rows = chosen.map((sabotage) => {
    const row = measure(sabotage)
    console.log(row)
    return row
  })
  if (named.length === 0) {
    writeMeasured("fuzzing.md", ["# Walks that find what is wrong", "", HEAD, ...rows, ""].join("\n"))
  }
}
