/**
 * `npm run bench -- transactions`: the CPU seconds to check 100,000 transactions.
 *
 * @module
 */
import { type IsolationLevel, judgeTransactions, type RecordedTransaction } from "../../model-check/oracle/index.ts"
import { record } from "../model-check/oracle/transactions/database.ts"
import { seededRandom } from "../src/balance/seeded-random.ts"

const levels = ["read-committed", "snapshot-isolation", "serializable", "strict-serializable"] as const

/** The history of 20 clients of a strictly serializable database. */
const history = (isList: boolean): ReadonlyArray<RecordedTransaction> => {
  const nextRandom = seededRandom(1)
  const choose = (choices: number): number => Math.floor(nextRandom() * choices)
  const workload = { isList, clients: 20, keys: 1_000, steps: 4, events: 550_000, lost: 100 }
  return record({ level: "strict-serializable", ...workload }, choose).slice(0, 100_000)
}

const measure = (level: IsolationLevel, history: ReadonlyArray<RecordedTransaction>): string => {
  const before = process.cpuUsage()
  const { verdict } = judgeTransactions(level, history)
  const { system, user } = process.cpuUsage(before)
  return `${((system + user) / 1e6).toFixed(1)} (${verdict})`
}

const [lists, registers] = [history(true), history(false)]
console.table(Object.fromEntries(
  levels.map((level) => [level, { lists: measure(level, lists), registers: measure(level, registers) }]),
))
