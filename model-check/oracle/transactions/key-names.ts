/**
 * Converts the keys of transactions to strings, which the checker uses throughout.
 *
 * @module
 */
import { show } from "../../../src/model/values/show.ts"
import { InvalidHistory } from "../histories/recorded-operation.ts"
import { isValue, type RecordedTransaction, type TransactionStep } from "./recorded-transaction.ts"

type Reject = (reason: string) => never
type Step = TransactionStep<string | number>

/**
 * Names the keys of one history, and rejects one whose identity or order is in doubt. Some SQL drivers return an integer as
 * a string, whereas other stores keep `1` and `"1"` apart, so either guess could give a wrong verdict.
 */
export class KeyNames {
  readonly #spellings = new Map<string, unknown>()
  #numericKey: unknown
  #textBound: unknown

  /** The step with strings as keys; the same object if it has one key, which is a string. */
  of(step: Step, reject: Reject): TransactionStep {
    const named = step._tag === "ReadRange" ? this.#ofRange(step, reject) : this.#withName(step, reject)
    if (this.#numericKey !== undefined && this.#textBound !== undefined) {
      reject(
        `the key ${show(this.#numericKey)} is a number, but the bound ${
          show(this.#textBound)
        } of a range is a string; ` +
          "use one type for both",
      )
    }
    return named as TransactionStep
  }

  #ofRange(step: Extract<Step, { _tag: "ReadRange" }>, reject: Reject): Step {
    const { entries, from, to } = step
    const bounds = [from, to].filter((bound) => bound !== undefined)
    if (!bounds.every((bound) => isValue(bound) && typeof bound === typeof bounds[0])) {
      reject(`the bounds of a range must be both strings or both numbers, but are ${show(from)} and ${show(to)}`)
    }
    if (typeof bounds[0] === "string") this.#textBound ??= bounds[0]
    if (!Array.isArray(entries) || !entries.every((entry) => isValue(entry?.value))) {
      reject("the entries of a range read must be an array of { key, value }, where each value is a string or a number")
    }
    return { ...step, entries: entries.map((entry) => this.#withName(entry, reject)) }
  }

  #withName<Keyed extends { readonly key: unknown }>(keyed: Keyed, reject: Reject): Keyed {
    const { key } = keyed
    if (Object(key) === key || key === undefined) reject(`a key must be a string or a number, but is ${show(key)}`)
    const name = String(key)
    const first = this.#spellings.getOrInsertComputed(name, () => key)
    if (typeof first !== typeof key) {
      reject(`a key is recorded both as ${show(first)} and as ${show(key)}; use one type for it`)
    }
    if (name === key) return keyed
    this.#numericKey ??= key
    return { ...keyed, key: name }
  }
}

/** @throws {@link InvalidHistory} if a key is rejected. */
export const withKeyNames = (
  transactions: ReadonlyArray<RecordedTransaction<string | number>>,
): ReadonlyArray<RecordedTransaction> => {
  const names = new KeyNames()
  return transactions.map((transaction, index) => {
    const reject = (reason: string): never => {
      throw new InvalidHistory({ what: "operation", index, reason })
    }
    const { invoked, outcome, process, steps } = transaction
    const named = steps.map((step) => names.of(step, reject))
    // A history can be large, so only the transactions that change are copied.
    return named.every((step, at) => step === steps[at])
      ? transaction as RecordedTransaction
      : { process, invoked, outcome, steps: named }
  })
}
