/**
 * The CPU time and peak memory of checking long history files, parsing included. Each measurement is a process of its own,
 * which runs a built package: through `touchstone/oracle`, or as `touchstone judge`.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { type HistoryEvent, recordableObjects } from "../../model-check/oracle/index.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"
import { below, concurrentEvents, getOrPut } from "./generated-histories.ts"

const readOrWrite = (value: number) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Write", value }

/** Distinct values are checked without a search. Repeated values, like the five of Jepsen's register tests, need one. */
const WORKLOADS = [
  ["register, 100 processes, distinct values", "register", 100, readOrWrite],
  ["register, 10 processes, 5 values", "register", 10, () => readOrWrite(below(5))],
  ["100 keys, 100 processes, distinct values", "key-value-store", 100, getOrPut],
  ["100 keys, 100 processes, 5 values", "key-value-store", 100, () => getOrPut(below(5))],
] as const

/** A check that takes longer is stopped. */
const MAX_SECONDS = 120

/** Preloaded into each process, which then prints its resource usage when it exits. */
const USAGE = "data:text/javascript,import { isMainThread } from 'node:worker_threads';" +
  "if (isMainThread) process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))"

/** A program that checks a file through the library, and exits with 0 if it is linearizable. */
const LIBRARY = `
  import { createReadStream } from "node:fs"
  const [, oracle, file, name] = process.argv
  const { HistoryReader, judge, recordableObjects } = await import(oracle)
  const reader = new HistoryReader(name)
  for await (const piece of createReadStream(file, "utf8")) reader.readText(piece)
  const { verdict } = judge(recordableObjects[name].make({}), reader.end(), { milliseconds: ${1_000 * MAX_SECONDS} })
  process.exitCode = ["consistent", "inconsistent", "unknown"].indexOf(verdict)
`

/** The arguments of Node for each way to check a file with the package in a folder. */
const MODES = {
  library: (folder: string, file: string, name: string) => {
    const oracle = pathToFileURL(resolve(folder, "dist/model-check/oracle/index.js"))
    return ["--input-type=module", "--eval", LIBRARY, oracle.href, file, name]
  },
  command: (
    folder: string,
    file: string,
    name: string,
  ) => [commandOf(folder), "judge", file, "--as", name, "--max-seconds", String(MAX_SECONDS)],
}

const write = (file: string, events: Iterable<HistoryEvent>): void => {
  writeFileSync(file, "")
  const lines: Array<string> = []
  for (const event of events) {
    if (lines.push(`${JSON.stringify(event)}\n`) === 10_000) appendFileSync(file, lines.splice(0).join(""))
  }
  appendFileSync(file, lines.join(""))
}

/** CPU seconds and megabytes of resident memory. */
const measured = (args: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { status, stderr } = spawnSync(process.execPath, ["--import", USAGE, ...args], { encoding: "utf8" })
  const lines = stderr.trim().split("\n")
  if ((status !== 0 && status !== 2) || lines.length > 1) throw new Error(`the check exits with ${status}: ${stderr}`)
  const { maxRSS, systemCPUTime, userCPUTime } = JSON.parse(lines[0]) as NodeJS.ResourceUsage
  const seconds = ((systemCPUTime + userCPUTime) / 1e6).toFixed(1)
  return [status === 0 ? seconds : `undecided after ${seconds}`, (maxRSS * 1_024 / 1e6).toFixed(0)]
}

/**
 * Measures this package, in turns with a built release if its folder is given.
 *
 * @param only - selects the rows that contain this text.
 */
export const longHistories = (operations: number, release: string | undefined, only = ""): string => {
  const packages = checkouts(release)
  const folder = mkdtempSync(join(tmpdir(), "histories-"))
  const file = join(folder, "history.jsonl")
  try {
    const rows = WORKLOADS.flatMap(([title, name, processes, operationOf]) => {
      const object = recordableObjects[name].make({})
      const modes = Object.entries(MODES).filter(([mode]) => `${title}, ${mode}`.includes(only))
      if (modes.length === 0 || !("apply" in object)) return []
      write(file, concurrentEvents(object, operations, processes, operationOf))
      return modes.map((
        [mode, args],
      ) => [`${title}, ${mode}`, ...packages.flatMap((one) => measured(args(one, file, name)))])
    })
    const headings = ["CPU s", "MB", ...release === undefined ? [] : ["release, CPU s", "MB"]]
    return columns([`${count(operations)} operations`, ...headings], rows)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
