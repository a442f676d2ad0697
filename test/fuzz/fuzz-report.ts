/**
 * `npm run fuzz-report` measures how many walks the fuzzer needs for each seeded bug, and writes `measured/fuzzing.md`.
 * That takes hours. Given names of suites or configurations (`npm run fuzz-report -- lock/redlock/paused`), it measures
 * only these, and only prints.
 *
 * @module
 */
import { writeMeasured } from "../mutation/measured.ts"
import { find, type SeededBug, seededBugs } from "./runs-to-find.ts"

/** The number of seeds, counted from 1. */
const SEEDS = 20
/** The maximum number of walks per seed. */
const BOUND = 50_000
/** The number of seeds whose counterexample is shrunk, which takes longer than finding it. */
const SHRUNK = 5

const HEAD = `| configuration | walks, median | most | found with | steps, shrunk | shortest |
|---|---:|---:|---:|---:|---:|`

const medianOf = (numbers: ReadonlyArray<number>): number | undefined =>
  numbers.toSorted((one, other) => one - other)[numbers.length >> 1]

const walks = (number = Infinity): string =>
  Number.isFinite(number) ? number.toLocaleString("en") : `more than ${BOUND.toLocaleString("en")}`

/** The row of one seeded bug. */
const measure = async ({ model, name, shortest }: SeededBug): Promise<string> => {
  const all = await Array.fromAsync({ length: SEEDS }, (_, index) => find(model, index + 1, BOUND, index < SHRUNK))
  const runs = all.map((found) => found?.runs ?? Infinity)
  const shrunk = medianOf(all.flatMap((found) => found?.steps ?? []))
  const found = runs.filter(Number.isFinite).length
  return `| \`${name}\` | ${walks(medianOf(runs))} | ${walks(Math.max(...runs))} | ${found} of ${SEEDS} | ${
    shrunk ?? ""
  } | ${shortest ?? ""} |`
}

const named = process.argv.slice(2)
const all = seededBugs()
const matches = (one: string) => ({ name }: SeededBug): boolean => name === one || name.startsWith(`${one}/`)
const unknown = named.find((one) => !all.some(matches(one)))
if (unknown !== undefined) {
  console.error(`unknown seeded bug ${unknown}; name a configuration that is expected to be violated, or its suite`)
  process.exitCode = 2
} else {
  const chosen = named.length === 0 ? all : all.filter((bug) => named.some((one) => matches(one)(bug)))
  console.log(HEAD)
  const rows = await Array.fromAsync(chosen, async (bug) => {
    const row = await measure(bug)
    console.log(row)
    return row
  })
  if (named.length === 0) {
    writeMeasured("fuzzing.md", ["# Walks to find each seeded bug", "", HEAD, ...rows, ""].join("\n"))
  }
}
