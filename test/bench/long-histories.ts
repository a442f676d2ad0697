/**
 * The CPU time and peak memory of checking long history files, parsing and explaining included. Each history is checked as it
 * is, and with one stale result after nine tenths. Each measurement is a process of its own, which runs a built package:
 * through `touchstone/oracle`, or as `touchstone judge`.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { recordableObjects } from "../../model-check/oracle/index.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"
import {
  below,
  concurrentEvents,
  getOrPut,
  readOrWrite,
  withFewValues,
  withNewValues,
  writeEvents,
} from "./generated-histories.ts"

// The queue stays short, since each operation copies it.
const putOrTake = (value: number) => below(5) < 2 ? { _tag: "Enqueue", value } : { _tag: "Dequeue" }
const addOrRead = () => below(2) === 0 ? { _tag: "Read" } : { _tag: "Add", amount: 1 }

const ofRegister = (
  ...values: ReadonlyArray<number>
) => [...values.map((value) => ({ _tag: "Write", value })), { _tag: "Read" }]
const ofStore = (
  ...values: ReadonlyArray<number>
) => [...values.map((value) => ({ _tag: "Put", key: "k0", value })), { _tag: "Get", key: "k0" }]

/**
 * Reads and writes of distinct values are checked without a search. Repeated values, like the five of Jepsen's register tests,
 * need one. Each row ends with the interlude that is stale in the violated history, and the share of timeouts if it has any.
 */
// dprint-ignore
const WORKLOADS = [
  ["register, 100 processes, distinct values", "register", 100, readOrWrite, ofRegister(-1, -2)],
  ["register, 10 processes, 5 values", "register", 10, () => readOrWrite(below(5)), ofRegister(1, 2)],
  ["100 keys, 100 processes, distinct values", "key-value-store", 100, getOrPut, ofStore(-1, -2)],
  ["100 keys, 100 processes, 5 values", "key-value-store", 100, () => getOrPut(below(5)), ofStore(1, 2)],
  ["compare-and-set, 5 processes, 5 values", "compare-and-set-register", 5, withFewValues, ofRegister(1, 2)],
  ["compare-and-set, 20 processes, distinct values", "compare-and-set-register", 20, withNewValues, ofRegister(-1, -2)],
  ["compare-and-set, 10 processes, 0.1 % timeouts", "compare-and-set-register", 10, withNewValues, ofRegister(-1, -2), 0.001],
  ["queue, 10 processes, distinct values", "queue", 10, putOrTake, [{ _tag: "Enqueue", value: -1 }, { _tag: "Dequeue" }, { _tag: "Dequeue" }]],
  ["counter, 3 processes", "counter", 3, addOrRead, [{ _tag: "Add", amount: 1 }, { _tag: "Read" }]],
] as const

/** A check that takes longer is stopped. */
const MAX_SECONDS = 120

/** Preloaded into each process, which then prints its resource usage when it exits. */
const USAGE = "data:text/javascript,import { isMainThread } from 'node:worker_threads';" +
  "if (isMainThread) process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))"

/** A program that checks a file through the library, and prints and exits as the command does. */
const LIBRARY = `
  import { createReadStream } from "node:fs"
  const [, oracle, file, name] = process.argv
  const { explain, HistoryReader, judge, recordableObjects } = await import(oracle)
  const reader = new HistoryReader(name)
  for await (const piece of createReadStream(file, "utf8")) reader.readText(piece)
  const operations = reader.end()
  const verdict = judge(recordableObjects[name].make({}), operations, { milliseconds: ${1_000 * MAX_SECONDS} })
  console.log(explain(verdict, (recorded) => " (line " + reader.lines[operations.indexOf(recorded)] + ")"))
  process.exitCode = ["consistent", "inconsistent", "unknown"].indexOf(verdict.verdict)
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

/**
 * CPU seconds and megabytes of resident memory.
 *
 * @param line - the line that the report must name, if the history is violated.
 */
const measured = (args: ReadonlyArray<string>, line?: number): ReadonlyArray<string> => {
  const { signal, status, stderr, stdout } = spawnSync(process.execPath, ["--import", USAGE, ...args], {
    encoding: "utf8",
    timeout: 2_000 * MAX_SECONDS,
    killSignal: "SIGKILL",
  })
  // A release may exhaust the heap, or explain for longer than its time limit.
  if (signal !== null) return [signal, ""]
  const lines = stderr.trim().split("\n")
  const isExpected = status === (line === undefined ? 0 : 1) || status === 2
  if (!isExpected || lines.length > 1) throw new Error(`the check exits with ${status}: ${stderr}`)
  const { maxRSS, systemCPUTime, userCPUTime } = JSON.parse(lines[0]) as NodeJS.ResourceUsage
  const seconds = ((systemCPUTime + userCPUTime) / 1e6).toFixed(1)
  const remark = status === 2
    ? "undecided after "
    : line === undefined || stdout.includes(`(line ${line})`)
    ? ""
    : "no line after "
  return [remark + seconds, (maxRSS * 1_024 / 1e6).toFixed(0)]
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
    const after = Math.floor(0.9 * operations)
    const rows = WORKLOADS.flatMap(([title, name, processes, operationOf, interlude, timeouts]) => {
      const object = recordableObjects[name].make({})
      const modes = Object.entries(MODES).filter(([mode]) => `${title}, ${mode}`.includes(only))
      if (modes.length === 0 || !("apply" in object)) return []
      const [correct, violated] = [false, true].map((isStale) => {
        writeEvents(
          file,
          concurrentEvents(
            object,
            operations,
            processes,
            operationOf,
            { after, operations: interlude, isStale },
            timeouts,
          ),
        )
        const line = isStale ? 2 * (after + interlude.length) - 1 : undefined
        return modes.map(([, args]) => packages.map((one) => measured(args(one, file, name), line)))
      })
      return modes.map((
        [mode],
        at,
      ) => [`${title}, ${mode}`, ...packages.flatMap((_, one) => [...correct[at][one], ...violated[at][one]])])
    })
    const figures = ["CPU s", "MB", "violated, CPU s", "MB"]
    const headings = [...figures, ...release === undefined ? [] : figures.with(0, "release, CPU s")]
    return columns([`${count(operations)} operations`, ...headings], rows)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
