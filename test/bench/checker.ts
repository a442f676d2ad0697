/**
 * `npm run bench -- checker [--rounds N] [--release FOLDER] [--twin] [NAME…]`: measures the checker on one thread, on the models
 * of the corpus whose names contain a `NAME`, or on all. `FOLDER` is a built checkout of another version.
 *
 * Every run has its own process, and the checkers take turns, so that a change in the machine's speed affects all of
 * them. A figure is the median over the rounds. TLC and the naive twin take minutes, and run in the first round only.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { cpus, tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { parseArgs } from "node:util"
import { columns } from "../../model-check/report/text/table.ts"
import { corpus, type Entry } from "./corpus.ts"
import type { Measurement } from "./measure.ts"
import { spin } from "./spin.ts"
import { type Run, timed } from "./timed.ts"
import { tlc } from "./tlc.ts"

const { positionals, values: { release, rounds, twin } } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: "string", default: "3" }, release: { type: "string" }, twin: { type: "boolean" } },
})
if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`--rounds must be a positive integer, not ${rounds}`)

const node = (script: string, ...parameters: ReadonlyArray<string>) =>
  timed(import.meta.dirname, process.execPath, script, ...parameters)

const touchstone = (by: string, { name }: Entry): Run & Measurement => {
  const { output, seconds } = node("measure.ts", by, name)
  return { ...JSON.parse(output) as Measurement, seconds }
}

const median = (numbers: ReadonlyArray<number>): number =>
  numbers.toSorted((one, other) => one - other)[numbers.length >> 1]

/** The other checkers that can check this model here. */
const rivalsOf = (entry: Entry, folder: string): Record<string, ((() => Run) | undefined) | false> => ({
  release: release !== undefined && (() => touchstone(resolve(release), entry)),
  "by hand": entry.byHand !== undefined && (() => {
    const { output, seconds } = node("by-hand.ts", entry.byHand!)
    return { distinct: Number(output), seconds }
  }),
  SPIN: entry.promela !== undefined && spin(folder, entry.promela, entry.distinct),
  TLC: entry.tla !== undefined && tlc(folder, entry.tla),
  twin: twin === true && entry.twin === true && (() => touchstone("twin", entry)),
})
const ONCE = new Set(["TLC", "twin"])

interface Row {
  readonly entry: Entry
  readonly own: ReadonlyArray<Run & Measurement>
  /** Per rival, its CPU time divided by ours. */
  readonly ratios: ReadonlyMap<string, number>
}

const measured = (entry: Entry, folder: string): Row => {
  const confirmed = <R extends Run>(by: string, run: R): R => {
    if (run.distinct === entry.distinct) return run
    throw new Error(`${entry.name}: ${by} found ${run.distinct} states, not ${entry.distinct}`)
  }
  const rivals = Object.entries(rivalsOf(entry, folder))
  const own: Array<Run & Measurement> = []
  const seconds = new Map<string, Array<number>>()
  for (let round = 0; round < Number(rounds); round++) {
    own.push(confirmed("Touchstone", touchstone("../..", entry)))
    for (const [name, run] of rivals) {
      if (!run || (round > 0 && ONCE.has(name))) continue
      seconds.set(name, [...seconds.get(name) ?? [], confirmed(name, run()).seconds])
    }
  }
  const ours = median(own.map((run) => run.seconds))
  return { entry, own, ratios: new Map(Array.from(seconds, ([name, all]) => [name, median(all) / ours])) }
}

const number = (value: number | undefined): string => value?.toLocaleString("en", { maximumSignificantDigits: 3 }) ?? ""

const geometricMean = (numbers: ReadonlyArray<number>): number =>
  Math.exp(numbers.reduce((sum, value) => sum + Math.log(value), 0) / numbers.length)

const table = (rows: ReadonlyArray<Row>): string => {
  const rivals = [...new Set(rows.flatMap(({ ratios }) => [...ratios.keys()]))]
  const costs = rows.map(({ entry: { distinct }, own }) => [
    median(own.map((run) => run.seconds)),
    median(own.map((run) => run.searchSeconds)),
    median(own.map((run) => run.bytes)) / distinct,
    own[0].userCalls / distinct,
  ])
  const summary = (label: string, ofCosts: typeof geometricMean, ofRatios: typeof geometricMean) => [
    label,
    "",
    ...costs[0].map((_, column) => number(ofCosts(costs.map((row) => row[column])))),
    ...rivals.map((name) => number(ofRatios(rows.flatMap(({ ratios }) => ratios.get(name) ?? [])))),
  ]
  return columns(["model", "states", "CPU s", "search", "bytes/state", "calls/state", ...rivals], [
    ...rows.map(({ entry, ratios }, row) => [
      entry.name,
      entry.distinct.toLocaleString("en"),
      ...costs[row].map((cost) => number(cost)),
      ...rivals.map((name) => number(ratios.get(name))),
    ]),
    summary("geometric mean", geometricMean, geometricMean),
    summary("worst", (all) => Math.max(...all), (all) => Math.min(...all)),
  ])
}

const chosen = corpus.filter(({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)))
if (chosen.length === 0) throw new Error(`no such model; there are:\n${corpus.map(({ name }) => name).join("\n")}`)

const folder = mkdtempSync(join(tmpdir(), "touchstone-bench-"))
try {
  // A model that fails does not discard the measurements of the others.
  const rows = chosen.flatMap((entry) => {
    console.error(`measuring ${entry.name}`)
    try {
      return [measured(entry, folder)]
    } catch (error) {
      console.error(error)
      process.exitCode = 1
      return []
    }
  })
  if (rows.length === 0) throw new Error("no model could be measured")
  console.log(`Node ${process.version}, ${cpus()[0]?.model}, one thread
${table(rows)}

CPU s: the whole process. search: the same without startup. bytes/state: peak memory beyond the loaded modules.
Under another checker: its CPU time divided by Touchstone's, so that Touchstone is faster above 1.
SPIN needs spin and cc on the PATH. TLC needs TLC_CLASSPATH and TLA_SOURCES (see test/bench/tlc.ts).`)
} finally {
  rmSync(folder, { recursive: true })
}
