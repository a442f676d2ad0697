/**
 * The CPU time and peak memory of `touchstone judge` and of Porcupine (`github.com/anishathalye/porcupine`, 1.3.1), as whole
 * processes on the same files. `PORCUPINE_TESTS` names the executable of Porcupine's own tests, and `PORCUPINE_DATA` its
 * folder `test_data`. Each of those tests parses one file and asserts its verdict, so a generated history takes the place of
 * a file that has the same verdict. Only Touchstone explains a violation. The benchmark needs GNU `time`.
 *
 * The time of the *check* is that of the process, minus that of the same command on a history of one operation. So on both
 * sides it includes parsing, garbage collection and all threads, and on ours the compilation of hot code: every run is a new
 * process. Each figure is the median of three runs, for which the sides take turns. GNU `time` counts in steps of 0.01 s.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { cpSync, globSync, mkdtempDisposableSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { compareAndSetRegister, type HistoryEvent, keyValueStore } from "../../model-check/oracle/index.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"
import { below, concurrentEvents, getOrPut, withFewValues, withNewValues, writeEvents } from "./generated-histories.ts"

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

/** Histories, and how each side checks them. */
interface Job {
  /** A pattern of files in `test_data`. */
  readonly pattern: string
  /** A pattern of Porcupine's tests, which read those files. */
  readonly tests: string
  /** Our flags, and our exit code. */
  readonly flags: ReadonlyArray<string>
  readonly status: number
  /** The history that takes the place of the file. */
  readonly events?: Iterable<HistoryEvent>
  /** The limit of CPU time. It is low by default, because a search that does not end fills the memory quickly. */
  readonly seconds?: number
}

const REGISTER: Job = { pattern: "jepsen/etcd_002.log", tests: "^TestEtcdJepsen002$", flags: AS_REGISTER, status: 0 }
const STORE: Job = { pattern: "kv/c50-ok.txt", tests: "^TestKv50ClientsOk$", flags: AS_STORE, status: 0 }

const ofRegister = (operations: number, processes: number, operationOf: typeof withNewValues, timeouts = 0): Job => ({
  ...REGISTER,
  events: concurrentEvents(compareAndSetRegister(null), operations, processes, operationOf, undefined, timeouts),
})

const ofStore = (operations: number, processes: number, operationOf: (index: number) => unknown = getOrPut): Job => ({
  ...STORE,
  events: concurrentEvents(keyValueStore({}, ""), operations, processes, operationOf),
})

const withAppends = (index: number): unknown =>
  below(2) === 0
    ? { _tag: "Get", key: "k" }
    : { _tag: below(10) === 0 ? "Put" : "Append", key: "k", value: `${index};` }

const SWAPS = `${count(REGISTER_OPERATIONS)} compare-and-set`

// dprint-ignore
const rowsOf = (operations: number): ReadonlyArray<readonly [title: string, job: Job]> => [
  ["its histories of etcd", { pattern: "jepsen/*.log", tests: "^TestEtcdJepsen", flags: AS_REGISTER, status: 1 }],
  ["its store, 50 processes", STORE],
  ["its faulty store, 50 processes", { pattern: "kv/c50-bad.txt", tests: "^TestKv50ClientsBad$", flags: AS_STORE, status: 1 }],
  [`${SWAPS}, 5 processes, 5 values`, ofRegister(REGISTER_OPERATIONS, 5, withFewValues)],
  [`${SWAPS}, 20 processes, distinct values`, ofRegister(REGISTER_OPERATIONS, 20, withNewValues)],
  [`${SWAPS}, 10 processes, distinct values, 2 % timeouts`, ofRegister(REGISTER_OPERATIONS, 10, withNewValues, 0.02)],
  [`${SWAPS}, 10 processes, 5 values, 2 % timeouts`, ofRegister(REGISTER_OPERATIONS, 10, withFewValues, 0.02)],
  [`${count(REGISTER_OPERATIONS)} appends and puts, 20 processes`, ofStore(REGISTER_OPERATIONS, 20, withAppends)],
  [`${count(operations)} on 100 keys, 100 processes`, { ...ofStore(operations, 100), seconds: 120 }],
]

/** The cost of one process. */
interface Run {
  /** Whether it reached its limit of CPU time. */
  readonly isStopped: boolean
  readonly seconds: number
  readonly megabytes: number
}

/** Runs a command until it exits with the expected code, or has used this many CPU seconds. */
const measured = (cwd: string, limit: number, expected: number, command: ReadonlyArray<string>): Run => {
  const script = `ulimit -t ${limit} && exec env time -f "%U %S %M" "$@"`
  const { status, stderr, stdout } = spawnSync("sh", ["-c", script, "sh", ...command], { cwd, encoding: "utf8" })
  const [user, system, kibibytes] = stderr.trim().split("\n").at(-1)!.split(" ").map(Number)
  const isStopped = stderr.includes("terminated by signal")
  if (status !== expected && !isStopped) throw new Error(`${command[0]} exits with ${status}: ${stdout}${stderr}`)
  return { isStopped, seconds: user + system, megabytes: kibibytes * 1_024 / 1e6 }
}

/** Prepares a job's files in a new folder, and returns the functions that run it once: ours, and then Porcupine's. */
const prepared = (
  { events, flags, pattern, seconds: limit = 20, status, tests }: Job,
  folder: string,
  porcupine: { readonly executable: string; readonly data: string },
): ReadonlyArray<() => Run> => {
  const data = join(folder, "test_data")
  cpSync(porcupine.data, data, { recursive: true })
  if (events !== undefined) writeEvents(join(data, pattern), events, jepsenLines())
  // One of its files is empty, which Touchstone rejects as vacuous.
  const files = globSync(pattern, { cwd: data }).filter((file) => statSync(join(data, file)).size > 0)
  const command = commandOf(checkouts(undefined)[0])
  return [
    () => measured(data, limit, status, [process.execPath, command, "judge", ...files, ...flags]),
    () => measured(folder, limit, 0, [porcupine.executable, "-test.run", tests]),
  ]
}

const ROUNDS = 3

/** Runs some commands in turns, and returns the median run of each. One that was stopped is not repeated. */
const mediansOf = (commands: ReadonlyArray<() => Run>): ReadonlyArray<Run> => {
  const runs = commands.map((): Array<Run> => [])
  for (let round = 0; round < ROUNDS; round++) {
    commands.forEach((command, at) => runs[at].push(runs[at].find(({ isStopped }) => isStopped) ?? command()))
  }
  return runs.map((own) => own.toSorted((one, other) => one.seconds - other.seconds)[ROUNDS >> 1])
}

const HEADER = ["history", "CPU s", "check", "MB", "Porcupine, CPU s", "check", "MB", "Porcupine ÷ Touchstone", "check"]

/** The cells of a row, given both sides' runs of its history, and then of one operation. */
const cellsOf = ([ours, theirs, ourStart, theirStart]: ReadonlyArray<Run>): ReadonlyArray<string> => {
  const [ourCheck, theirCheck] = [ours.seconds - ourStart.seconds, theirs.seconds - theirStart.seconds]
  const side = ({ isStopped, megabytes, seconds }: Run, check: number) => [
    (isStopped ? "stopped at " : "") + seconds.toFixed(2),
    check.toFixed(2),
    megabytes.toFixed(0),
  ]
  const ratios = [theirs.seconds / ours.seconds, theirCheck / ourCheck]
  return [
    ...side(ours, ourCheck),
    ...side(theirs, theirCheck),
    ...ratios.map((ratio) => (theirs.isStopped ? "over " : "") + ratio.toFixed(2)),
  ]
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
  const porcupine = { executable: resolve(PORCUPINE_TESTS), data: PORCUPINE_DATA }
  const rows = rowsOf(operations).filter(([title]) => `${title}, Porcupine`.includes(only)).map(([title, job]) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "porcupine-"))
    const smallest = job.flags === AS_REGISTER ? ofRegister(1, 1, withFewValues) : ofStore(1, 1)
    const commands = [job, smallest].flatMap((one, at) => prepared(one, join(folder.path, `${at}`), porcupine))
    return [title, ...cellsOf(mediansOf(commands))]
  })
  return rows.length === 0 ? undefined : columns(HEADER, rows)
}
