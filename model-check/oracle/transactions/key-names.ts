/**
 * Converts the keys of transactions to strings, which the checker uses throughout.
 *
 * @module
 */
import { show } from "../../../src/model/values/show.ts"
import { InvalidHistory } from "../histories/recorded-operation.ts"
import type { RecordedTransaction } from "./recorded-transaction.ts"

/**
 * Names the keys of one history, and rejects one whose identity is in doubt. Some SQL drivers return an integer as a
 * string, whereas other stores keep `1` and `"1"` apart, so either guess could give a wrong verdict.
 */
export const keyNames = () => {
  const spellings = new Map<string, unknown>()
  return (key: unknown, reject: (reason: string) => never): string => {
    if (Object(key) === key || key === undefined) reject(`a key must be a string or a number, but is ${show(key)}`)
    const name = String(key)
    const first = spellings.getOrInsertComputed(name, () => key)
    if (typeof first !== typeof key) {
      reject(`a key is recorded both as ${show(first)} and as ${show(key)}; use one type for it`)
    }
    return name
  }
}

/** @throws {@link InvalidHistory} if a key is rejected. */
export const withKeyNames = (
  transactions: ReadonlyArray<RecordedTransaction<string | number>>,
): ReadonlyArray<RecordedTransaction> => {
  const nameOf = keyNames()
  return transactions.map((transaction, index) => {
    const reject = (reason: string): never => {
      throw new InvalidHistory({ what: "operation", index, reason })
    }
    const { invoked, outcome, process, steps } = transaction
    // A history can be large, so only the transactions that change are copied.
    return steps.every(({ key }) => nameOf(key, reject) === key)
      ? transaction as RecordedTransaction
      : { process, invoked, outcome, steps: steps.map((step) => ({ ...step, key: nameOf(step.key, reject) })) }
  })
}
