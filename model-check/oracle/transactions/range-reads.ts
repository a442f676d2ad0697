/**
 * Reduces range reads to reads of single keys.
 *
 * Without deletions, a key is absent only in its initial version. A range read has therefore read that version of every key
 * in its range that it omits, and a phantom is an ordinary anti-dependency (Adya 1999, on predicate reads).
 *
 * @module
 */
import { partitionPoint } from "../../../src/model/values/lookup.ts"
import { show } from "../../../src/model/values/show.ts"
import { InvalidHistory } from "../histories/recorded-operation.ts"
import type { KeyedTransaction, KeyStep, RangeRead, RecordedTransaction } from "./recorded-transaction.ts"

type Bound = string | number

/** Moves the surrogates above all other code units, so that `<` orders strings by code point, as their UTF-8 bytes are. */
const inCodePointOrder = (text: string): string =>
  text.replace(/[\uD800-\uFFFF]/g, (unit) => {
    const code = unit.charCodeAt(0)
    return String.fromCharCode(code < 0xE000 ? code + 0x2000 : code - 0x800)
  })

/** The keys of a history, in the order that one type of bounds implies. */
class KeyOrder {
  /** Whether the history has keys, but none that such bounds can be compared with. */
  readonly excludesAll: boolean
  readonly #sorted: ReadonlyArray<{ readonly key: string; readonly rank: Bound }>
  readonly #rankOf: (key: Bound) => Bound

  constructor(keys: ReadonlySet<string>, type: "string" | "number") {
    this.#rankOf = type === "number" ? Number : (key) => inCodePointOrder(String(key))
    this.#sorted = [...keys].filter((key) => type === "string" || /^-?\d+(\.\d+)?$/.test(key))
      .map((key) => ({ key, rank: this.#rankOf(key) }))
      .toSorted((one, other) => Number(one.rank > other.rank) - Number(one.rank < other.rank))
    this.excludesAll = keys.size > 0 && this.#sorted.length === 0
  }

  within({ from, to }: RangeRead): ReadonlyArray<string> {
    const [start, end] = [from, to].map((bound) => bound === undefined ? undefined : this.#countBelow(bound))
    return this.#sorted.slice(start, end).map(({ key }) => key)
  }

  #countBelow(bound: Bound): number {
    const rank = this.#rankOf(bound)
    return partitionPoint(this.#sorted.length, (at) => this.#sorted[at].rank < rank)
  }
}

/** The keys that a step shows to exist, or may create. */
const keysOf = (step: KeyStep | RangeRead): ReadonlyArray<string> => {
  if (step._tag === "ReadRange") return step.entries.map(({ key }) => key)
  return step._tag === "Write" || step._tag === "Append" ? [step.key] : []
}

const isKeyed = (transaction: RecordedTransaction): transaction is KeyedTransaction =>
  transaction.steps.every(({ _tag }) => _tag !== "ReadRange")

/**
 * Replaces each range read with a read of every key of the history that lies in its range.
 *
 * @throws {@link InvalidHistory} if a range read has returned a key twice, or one outside its range, or if its bounds are
 *   numbers although no key is.
 */
export const withSingleKeys = (transactions: ReadonlyArray<RecordedTransaction>): ReadonlyArray<KeyedTransaction> => {
  const orders = new Map<string, KeyOrder>()
  const orderOf = (type: "string" | "number"): KeyOrder =>
    orders.getOrInsertComputed(type, () => {
      const keys = new Set<string>()
      for (const { steps } of transactions) for (const key of steps.flatMap(keysOf)) keys.add(key)
      return new KeyOrder(keys, type)
    })
  const readsOf = (range: RangeRead, index: number): ReadonlyArray<KeyStep> => {
    const reject = (reason: string): never => {
      throw new InvalidHistory({ what: "operation", index, reason })
    }
    const values = new Map<string, RangeRead["entries"][number]["value"]>()
    for (const { key, value } of range.entries) {
      if (values.has(key)) reject(`a range read has returned the key ${show(key)} twice`)
      values.set(key, value)
    }
    const order = orderOf(typeof (range.from ?? range.to) === "number" ? "number" : "string")
    // Such a range would hide every phantom.
    if (order.excludesAll) reject("the bounds of a range are numbers, but no key is; use one type for both")
    const keys = order.within(range)
    const reads = keys.map((key): KeyStep => ({ _tag: "Read", key, value: values.get(key) ?? null }))
    for (const key of keys) values.delete(key)
    for (const key of values.keys()) {
      reject(
        `a range read has returned the key ${show(key)}, which is outside its range. ` +
          "A range excludes its bound to, and compares strings by code point, like the collation C",
      )
    }
    return reads
  }
  return transactions.map((transaction, index) => {
    if (isKeyed(transaction)) return transaction
    const isChecked = transaction.outcome._tag === "Ok"
    const steps = transaction.steps.flatMap((step) => {
      if (step._tag !== "ReadRange") return step
      return isChecked ? readsOf(step, index) : []
    })
    return { ...transaction, steps }
  })
}
