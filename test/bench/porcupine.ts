/**
 * The CPU time and peak memory of `touchstone judge` and of Porcupine (`github.com/anishathalye/porcupine`, 1.3.0), as whole
 * processes on the same files. `PORCUPINE_TESTS` names the executable of Porcupine's own tests, and `PORCUPINE_DATA` its
 * folder `test_data`. Each of those tests parses one file and asserts its verdict, so a generated history takes the place of
 * a file that has the same verdict. Only Touchstone explains a violation. The benchmark needs GNU `time`.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { cpSync, globSync, mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { compareAndSetRegister, type HistoryEvent, keyValueStore } from "../../model-check/oracle/index.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"
import { concurrentEvents, getOrPut, withFewValues, withNewValues, writeEvents } from "./generated-histories.ts"

/** Porcupine's memory grows with the square of a register's operations, so these histories are short. */
const REGISTER_OPERATIONS = 10_000

/** A line of Jepsen's log, or of its history for a store, in the exact form that Porcupine's tests read. */
const jepsenLines = () => {
  const pending = new Map<string, any>()
  const numbers = new Map<string, number>()
  let processes = 0
  return (event: HistoryEvent<any, any>): string => {
    if (event._tag === "Invoked") pending.set(event.process, event.operation)
    if (!numbers.has(event.process)) numbers.set(event.process, processes++)
    const process = numbers.get(event.process)
    // Jepsen continues under a new number after a timeout.
    if (event._tag === "Unknown") numbers.delete(event.process)
    const { _tag, expected, key, value } = pending.get(event.process)
    const result = event._tag === "Ok" ? event.result : undefined
    const type = event._tag === "Invoked" ? "invoke" : !result ? "info" : result.written === false ? "fail" : "ok"
    const shown = value ?? result?.value
    if (key !== undefined) {
      const text = shown === undefined ? "nil" : `"${shown}"`
      return `{:process ${process}, :type :${type}, :f :${_tag.toLowerCase()}, :key "${key}", :value ${text}}`
    }
    const call = _tag === "CompareAndSet" ? `cas [${expected} ${value}]` : `${_tag.toLowerCase()} ${shown ?? "nil"}`
    return `INFO  jepsen.util - ${process} :${type} :${call}`
  }
}

const AS_REGISTER = ["--as", "compare-and-set-register", "--format", "jepsen-log", "--failed-cas", "different"]
const AS_STORE = ["--as", "key-value-store", "--format", "jepsen", "--set", "absent=\"\""]

/** A title, a pattern of files, the tests that check those, our flags and exit code, and the events to write there. */
type Row = readonly [string, string, string, ReadonlyArray<string>, number, Iterable<HistoryEvent>?]

const ofRegister = (title: string, processes: number, operationOf: typeof withNewValues, timeouts = 0): Row => [
  `${count(REGISTER_OPERATIONS)} compare-and-set, ${processes} processes, ${title}`,
  "jepsen/etcd_002.log",
  "^TestEtcdJepsen002$",
  AS_REGISTER,
  0,
  concurrentEvents(compareAndSetRegister(null), REGISTER_OPERATIONS, processes, operationOf, undefined, timeouts),
]

// dprint-ignore
const rowsOf = (operations: number): ReadonlyArray<Row> => [
  ["its histories of etcd", "jepsen/*.log", "^TestEtcdJepsen", AS_REGISTER, 1],
  ["its store, 50 processes", "kv/c50-ok.txt", "^TestKv50ClientsOk$", AS_STORE, 0],
  ["its faulty store, 50 processes", "kv/c50-bad.txt", "^TestKv50ClientsBad$", AS_STORE, 1],
  ofRegister("5 values", 5, withFewValues),
  ofRegister("distinct values", 20, withNewValues),
  ofRegister("distinct values, 2 % timeouts", 10, withNewValues, 0.02),
  [`${count(operations)} on 100 keys, 100 processes`, "kv/c50-ok.txt", "^TestKv50ClientsOk$", AS_STORE, 0, concurrentEvents(keyValueStore({}, ""), operations, 100, getOrPut)],
]

/** Runs a command until it exits with the expected code, or has used this many CPU seconds. */
const measured = (cwd: string, limit: number, expected: number, command: ReadonlyArray<string>) => {
  const script = `ulimit -t ${limit} && exec env time -f "%U %S %M" "$@"`
  const { status, stderr, stdout } = spawnSync("sh", ["-c", script, "sh", ...command], { cwd, encoding: "utf8" })
  const [user, system, kibibytes] = stderr.trim().split("\n").at(-1)!.split(" ").map(Number)
  const isStopped = stderr.includes("terminated by signal")
  if (status !== expected && !isStopped) throw new Error(`${command[0]} exits with ${status}: ${stdout}${stderr}`)
  const seconds = user + system
  return {
    isStopped,
    seconds,
    cells: [(isStopped ? "stopped at " : "") + seconds.toFixed(2), (kibibytes * 1_024 / 1e6).toFixed(0)],
  }
}

/**
 * The comparison as a table, or nothing if no row is selected. Without Porcupine, it fails only if `only` names that.
 *
 * @param only - selects the rows that contain this text.
 */
export const againstPorcupine = (operations: number, only = ""): string | undefined => {
  const { PORCUPINE_DATA, PORCUPINE_TESTS } = process.env
  if (!PORCUPINE_TESTS && !only.includes("Porcupine")) return undefined
  if (!PORCUPINE_TESTS || !PORCUPINE_DATA) {
    throw new Error("set PORCUPINE_TESTS to the executable of Porcupine's tests, and PORCUPINE_DATA to its test_data")
  }
  const folder = mkdtempSync(join(tmpdir(), "porcupine-"))
  const data = join(folder, "test_data")
  try {
    cpSync(PORCUPINE_DATA, data, { recursive: true })
    const selected = rowsOf(operations).filter(([title]) => `${title}, Porcupine`.includes(only))
    const rows = selected.map(([title, pattern, tests, flags, status, events]) => {
      if (events !== undefined) writeEvents(join(data, pattern), events, jepsenLines())
      // One of its files is empty, which Touchstone rejects as vacuous.
      const files = globSync(pattern, { cwd: data }).filter((file) => statSync(join(data, file)).size > 0)
      // A search that does not end fills the memory quickly.
      const limit = flags === AS_REGISTER ? 20 : 120
      const ours = measured(data, limit, status, [
        process.execPath,
        commandOf(checkouts(undefined)[0]),
        "judge",
        ...files,
        ...flags,
      ])
      const theirs = measured(folder, limit, 0, [resolve(PORCUPINE_TESTS), "-test.run", tests])
      return [
        title,
        ...ours.cells,
        ...theirs.cells,
        (theirs.isStopped ? "over " : "") + (theirs.seconds / ours.seconds).toFixed(2),
      ]
    })
    return rows.length === 0
      ? undefined
      : columns(["history", "CPU s", "MB", "Porcupine, CPU s", "MB", "Porcupine ÷ Touchstone"], rows)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
