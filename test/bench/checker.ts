/**
 * `npm run bench -- checker [--rounds N] [--release FOLDER] [--twin] [NAME…]`: measures the command on one thread, on the models
 * of the corpus whose names contain a `NAME`, or on all. `FOLDER` is a built checkout of another version.
 *
 * Every run has its own process, and the checkers take turns, so that a change in the machine's speed affects all of
 * them. A figure is the median over the rounds. TLC and the naive twin take minutes, and run in the first round only.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { cpus, tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import { columns } from "../../model-check/report/text/table.ts"
import { command, type Measurement } from "./command.ts"
import { corpus, type Entry } from "./corpus.ts"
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

const unaudited = (by: "plain" | "twin", { name }: Entry) => (): Run => {
  const [distinct, seconds] = node("unaudited.ts", by, name).output.split(" ").map(Number)
  return { distinct, seconds }
}

const median = (numbers: ReadonlyArray<number>): number =>
  numbers.toSorted((one, other) => one - other)[numbers.length >> 1]

/** The other checkers that can check this model here. */
const rivalsOf = async (entry: Entry, folder: string): Promise<Record<string, (() => Run) | undefined | false>> => ({
  release: release !== undefined && await command(folder, release, entry),
  plain: entry.design !== undefined && unaudited("plain", entry),
  specialised: entry.specialised !== undefined && (() => {
    const { output, seconds } = node("specialised.ts", entry.specialised!)
    return { distinct: Number(output), seconds }
  }),
  SPIN: entry.promela !== undefined && spin(folder, entry.promela, entry.distinct),
  TLC: entry.tla !== undefined && tlc(folder, entry.tla),
  twin: twin === true && entry.twin === true && unaudited("twin", entry),
})
const ONCE = new Set(["TLC", "twin"])

interface Row {
  readonly entry: Entry
  readonly own: ReadonlyArray<Measurement>
  /** Per rival, its CPU time divided by ours. */
  readonly ratios: ReadonlyMap<string, number>
}

const measured = async (entry: Entry, folder: string): Promise<Row> => {
  const confirmed = <R extends Run>(by: string, run: R): R => {
    if (run.distinct === entry.distinct) return run
    throw new Error(`${entry.name}: ${by} found ${run.distinct} states, not ${entry.distinct}`)
  }
  const touchstone = await command(folder, join(import.meta.dirname, "../.."), entry)
  const rivals = Object.entries(await rivalsOf(entry, folder))
  const own: Array<Measurement> = []
  const seconds = new Map<string, Array<number>>()
  const warm: Array<number> = []
  for (let round = 0; round < Number(rounds); round++) {
    if (entry.design !== undefined) warm.push(Number(node("warm.ts", entry.name).output))
    own.push(confirmed("Touchstone", touchstone()))
    for (const [name, run] of rivals) {
      if (!run || (round > 0 && ONCE.has(name))) continue
      seconds.set(name, [...seconds.get(name) ?? [], confirmed(name, run()).seconds])
    }
  }
  const ours = median(own.map((run) => run.seconds))
  const ratios = new Map(Array.from(seconds, ([name, all]) => [name, median(all) / ours]))
  return { entry, own, ratios: warm.length === 0 ? ratios : ratios.set("plain, warm", median(warm)) }
}

const number = (value: number | undefined): string => value?.toLocaleString("en", { maximumSignificantDigits: 3 }) ?? ""

const geometricMean = (numbers: ReadonlyArray<number>): number =>
  Math.exp(numbers.reduce((sum, value) => sum + Math.log(value), 0) / numbers.length)

const table = (rows: ReadonlyArray<Row>): string => {
  const rivals = [...new Set(rows.flatMap(({ ratios }) => [...ratios.keys()]))]
  const costs = rows.map(({ entry: { distinct }, own }) => [
    median(own.map((run) => run.seconds)),
    median(own.map((run) => run.bytes)) / distinct,
    own[0].userCalls / distinct,
  ])
  const summary = (label: string, ofCosts: typeof geometricMean, ofRatios: typeof geometricMean) => [
    label,
    "",
    ...costs[0].map((_, column) => number(ofCosts(costs.map((row) => row[column])))),
    ...rivals.map((name) => number(ofRatios(rows.flatMap(({ ratios }) => ratios.get(name) ?? [])))),
  ]
  return columns(
    ["model", "states", "CPU s", "bytes/state", "calls/state", ...rivals],
    [
      ...rows.map(({ entry, ratios }, row) => [
        entry.name,
        entry.distinct.toLocaleString("en"),
        ...costs[row].map((cost) => number(cost)),
        ...rivals.map((name) => number(ratios.get(name))),
      ]),
      summary("geometric mean", geometricMean, geometricMean),
      summary("worst", (all) => Math.max(...all), (all) => Math.min(...all)),
    ],
  )
}

const chosen = corpus.filter(({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)))
if (chosen.length === 0) throw new Error(`no such model; there are:\n${corpus.map(({ name }) => name).join("\n")}`)

const folder = mkdtempSync(join(tmpdir(), "touchstone-bench-"))
try {
  // A model that fails does not discard the measurements of the others.
  const rows: Array<Row> = []
  for (const entry of chosen) {
    console.error(`measuring ${entry.name}`)
    try {
      rows.push(await measured(entry, folder))
    } catch (error) {
      console.error(error)
      process.exitCode = 1
    }
  }
  if (rows.length === 0) throw new Error("no model could be measured")
  console.log(`Node ${process.version}, ${cpus()[0]?.model}, one thread
${table(rows)}

CPU s: the whole command. bytes/state: the peak memory that it reports. plain and twin are timed without startup.
plain, warm: the second run of each in one process, so that neither has startup or cold code.
Under another checker: its CPU time divided by Touchstone's, so that Touchstone is faster above 1.
SPIN needs spin and cc on the PATH. TLC needs TLC_CLASSPATH and TLA_SOURCES (see test/bench/tlc.ts).`)
} finally {
  rmSync(folder, { recursive: true })
}
