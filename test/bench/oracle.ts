/**
 * `npm run bench -- oracle [[--release FOLDER] [--operations N] [--only TEXT] [PORCUPINE]]`: the CPU time of the oracle.
 *
 * First come files of a million operations, in turns with a built release if `--release` names one; `--only` selects rows
 * of that table, and omits the rest. Then come shorter histories in memory, and the files in a checkout of Porcupine
 * (`github.com/anishathalye/porcupine`). If Go is installed, Porcupine checks those too. Parsing is counted for both.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import {
  type Consistency,
  HistoryReader,
  judge,
  operationsOf,
  type ReadingOptions,
  type RecordableName,
  recordableObjects,
  type RecordedOperation,
} from "../../model-check/oracle/index.ts"
import { below, concurrentEvents, getOrPut, replicatedHistory } from "./generated-histories.ts"
import { longHistories } from "./long-histories.ts"

const { positionals: [porcupine], values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: "string" },
    operations: { type: "string", default: "1000000" },
    only: { type: "string" },
  },
})
if (!/^[1-9]\d*$/.test(flags.operations)) throw new Error("--operations must be a positive integer")
console.log(`${longHistories(Number(flags.operations), flags.release, flags.only)}\n`)
if (flags.only !== undefined) process.exit()

/** The CPU seconds of some of Porcupine's tests, which are compiled into `binary`. */
const secondsOf = (binary: string, porcupine: string, tests: string): number => {
  const { status, stdout } = spawnSync("sh", ["-c", "\"$0\" -test.run \"$1\" > /dev/null && times", binary, tests], {
    cwd: porcupine,
    encoding: "utf8",
  })
  if (status !== 0) throw new Error(`Porcupine fails its own test ${tests}`)
  const ofChildren = stdout.trim().split("\n").at(-1) ?? ""
  return Array.from(
    ofChildren.matchAll(/(\d+)m([\d.]+)s/g),
    ([, minutes, seconds]) => 60 * Number(minutes) + Number(seconds),
  )
    .reduce((sum, seconds) => sum + seconds, 0)
}

const measured = (
  name: string,
  object: Parameters<typeof judge>[0],
  histories: () => Iterable<ReadonlyArray<RecordedOperation<any, any>>>,
  { consistency = "linearizable", theirs = "" }: { readonly consistency?: Consistency; readonly theirs?: string } = {},
): void => {
  const began = process.cpuUsage()
  const verdicts = Array.from(
    histories(),
    (history) => judge(object, history, { consistency, milliseconds: 60_000 }).verdict,
  )
  const { system, user } = process.cpuUsage(began)
  const counts = Array.from(Map.groupBy(verdicts, (verdict) => verdict), ([verdict, of]) => `${of.length} ${verdict}`)
  const ours = ((system + user) / 1e6).toFixed(2).padStart(6)
  console.log(`${name.padEnd(48)} ${ours} s ${theirs}  ${counts.join(", ")}`)
}

const { "compare-and-set-register": compareAndSet, "key-value-store": store, queue, register } = recordableObjects
const readOrWrite = (index: number) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Write", value: index }
const putOrTake = (value: number) => below(2) === 0 ? { _tag: "Enqueue", value } : { _tag: "Dequeue" }
for (
  const [name, object, count, operationOf] of [
    ["10,000 operations, one register, 100 processes", register.make({}), 10_000, readOrWrite],
    ["100,000 operations, 100 keys, 100 processes", store.make({}), 100_000, getOrPut],
    ["100,000 operations, one queue, 100 processes", queue.make({}), 100_000, putOrTake],
  ] as const
) {
  if (!("apply" in object)) continue
  const history = operationsOf(concurrentEvents(object, count, 100, operationOf))
  measured(name, object, () => [history])
}
const stores = store.make({})
if ("apply" in stores) {
  const history = replicatedHistory(stores, 10_000, 10, getOrPut)
  measured("10,000 operations, 100 keys, 10 replicas, causal", stores, () => [history], { consistency: "causal" })
}

const read = (path: string, object: RecordableName, options: ReadingOptions) => {
  const reader = new HistoryReader(object, options)
  for (const line of readFileSync(path, "utf8").split("\n")) reader.read(line)
  return reader.end()
}

if (porcupine !== undefined) {
  const folder = mkdtempSync(join(tmpdir(), "porcupine-"))
  const binary = join(folder, "porcupine.test")
  const hasGo = spawnSync("go", ["test", "-c", "-o", binary, "."], { cwd: porcupine }).status === 0
  const theirs = (tests: string): string =>
    hasGo ? `(Porcupine ${secondsOf(binary, porcupine, tests).toFixed(2).padStart(6)} s)` : ""
  const logs = globSync(join(porcupine, "test_data/jepsen/*.log")).filter((path) => readFileSync(path).length > 0)
  const options = { format: "jepsen-log", failedCas: "different" } as const
  measured(
    `${logs.length} histories of etcd`,
    compareAndSet.make({}),
    () => logs.map((path) => read(path, "compare-and-set-register", options)),
    { theirs: theirs("^TestEtcdJepsen") },
  )
  const whole = store.make({ absent: "" })
  const { part: _, ...undivided } = whole
  for (const [clients, name] of [["1", "c01"], ["10", "c10"], ["50", "c50"]] as const) {
    for (const [result, end] of [["ok", "Ok"], ["bad", "Bad"]] as const) {
      const histories =
        () => [read(join(porcupine, `test_data/kv/${name}-${result}.txt`), "key-value-store", { format: "jepsen" })]
      const tests = `${clients}Client${clients === "1" ? "" : "s"}${end}$`
      measured(`${name}-${result}`, whole, histories, { theirs: theirs(`^TestKv${tests}`) })
      // Without partitioning, 50 clients are intractable for both checkers.
      if (clients === "10") {
        measured(`${name}-${result}, all keys together`, undivided, histories, {
          theirs: theirs(`^TestKvNoPartition${tests}`),
        })
      }
    }
  }
  rmSync(folder, { recursive: true })
}
