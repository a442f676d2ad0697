/**
 * `npm run bench -- transactions [COUNT]`: the CPU seconds to check 100,000 transactions, or `COUNT`. Each history is checked
 * as it is, and with one read after nine tenths that misses committed writes.
 *
 * @module
 */
import { type IsolationLevel, judgeTransactions } from "../../model-check/oracle/index.ts"
import type { KeyedTransaction } from "../../model-check/oracle/transactions/recorded-transaction.ts"
import { record } from "../model-check/oracle/transactions/database.ts"
import { seededRandom } from "../src/balance/seeded-random.ts"

type History = ReadonlyArray<KeyedTransaction>

const count = Number(process.argv[2] ?? 100_000)
if (!Number.isInteger(count) || count < 10_000) throw new Error("the number of transactions must be at least 10000")

const levels = ["read-committed", "snapshot-isolation", "serializable", "strict-serializable"] as const

/** The history of 20 clients of a strictly serializable database. */
const history = (isList: boolean): History => {
  const nextRandom = seededRandom(1)
  const choose = (choices: number): number => Math.floor(nextRandom() * choices)
  const workload = { isList, clients: 20, keys: 1_000, steps: 4, events: 5.5 * count, lost: 100 }
  return record({ level: "strict-serializable", ...workload }, choose).slice(0, count)
}

/** Makes a late transaction see one write of another, but not its other key. That puts much of the history on a cycle. */
const withStaleRead = (history: History, isList: boolean): History => {
  const writers = new Map(
    history.flatMap(({ steps }) =>
      steps.flatMap((step) =>
        step._tag === "Write" || step._tag === "Append" ? [[`${step.key} ${step.value}`, steps] as const] : []
      )
    ),
  )
  for (let at = Math.floor(0.9 * count);; at++) {
    const { outcome, steps } = history[at]
    const [read] = steps
    if (outcome._tag !== "Ok" || (read._tag !== "Read" && read._tag !== "ReadList")) continue
    const { key } = writers.get(`${read.key} ${read._tag === "Read" ? read.value : read.values.at(-1)}`)
      ?.find(({ _tag, key }) => !_tag.startsWith("Read") && steps.every((step) => step.key !== key)) ?? {}
    if (key === undefined) continue
    const stale = isList ? { _tag: "ReadList", key, values: [] } as const : { _tag: "Read", key, value: null } as const
    return history.with(at, { ...history[at], steps: [stale, ...steps] })
  }
}

const measure = (level: IsolationLevel, history: History): string => {
  const before = process.cpuUsage()
  const { verdict } = judgeTransactions(level, history)
  const { system, user } = process.cpuUsage(before)
  return `${((system + user) / 1e6).toFixed(1)} (${verdict})`
}

const [lists, registers] = [history(true), history(false)]
const histories = {
  lists,
  "lists, stale": withStaleRead(lists, true),
  registers,
  "registers, stale": withStaleRead(registers, false),
}
console.table(Object.fromEntries(levels.map((level) => [
  level,
  Object.fromEntries(Object.entries(histories).map(([name, history]) => [name, measure(level, history)])),
])))
