/**
 * `npm run bench -- oracle [--release FOLDER] [--operations N] [--only TEXT]`: the CPU time of the oracle.
 *
 * First come files of a million operations, in turns with a built release if `--release` names one, and then the comparison
 * with Porcupine, if it is set up as `porcupine.ts` says. `--only` selects rows of these tables, such as `Porcupine`, and
 * omits the rest. Last come shorter histories in memory.
 *
 * @module
 */
import { parseArgs } from "node:util"
import {
  type Consistency,
  judge,
  operationsOf,
  recordableObjects,
  type RecordedOperation,
} from "../../model-check/oracle/index.ts"
import { below, concurrentEvents, getOrPut, readOrWrite, replicatedHistory } from "./generated-histories.ts"
import { longHistories } from "./long-histories.ts"
import { againstPorcupine } from "./porcupine.ts"

const { values: flags } = parseArgs({
  options: {
    release: { type: "string" },
    operations: { type: "string", default: "1000000" },
    only: { type: "string" },
  },
})
if (!/^[1-9]\d*$/.test(flags.operations)) throw new Error("--operations must be a positive integer")
console.log(`${longHistories(Number(flags.operations), flags.release, flags.only)}\n`)
const compared = againstPorcupine(Number(flags.operations), flags.only)
if (compared !== undefined) console.log(`${compared}\n`)
if (flags.only !== undefined) process.exit()

const measured = (
  name: string,
  object: Parameters<typeof judge>[0],
  history: ReadonlyArray<RecordedOperation<any, any>>,
  consistency: Consistency = "linearizable",
): void => {
  const began = process.cpuUsage()
  const { verdict } = judge(object, history, { consistency, milliseconds: 60_000 })
  const { system, user } = process.cpuUsage(began)
  console.log(`${name.padEnd(48)} ${((system + user) / 1e6).toFixed(2).padStart(6)} s  ${verdict}`)
}

const { "key-value-store": store, queue, register } = recordableObjects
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
  measured(name, object, history)
}
const stores = store.make({})
if ("apply" in stores) {
  const history = replicatedHistory(stores, 10_000, 10, getOrPut)
  measured("10,000 operations, 100 keys, 10 replicas, causal", stores, history, "causal")
}
