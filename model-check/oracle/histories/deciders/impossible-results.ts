/**
 * Refutes a history by results that no order can explain, in one pass. A search would first try every subset of the updates
 * whose outcome is unknown.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import type { Entry } from "../../../../src/history/entry-table.ts"
import { BankOperation } from "../../../../src/history/objects/bank.ts"
import { operationSchemasOf } from "../../../../src/history/operation-schemas.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import type { JudgedObject } from "../consistency.ts"
import type { Wrong } from "./versions.ts"

/** An explanation can list this many results. */
const FEW_RESULTS = 12

const sumOf = (numbers: ReadonlyArray<number>): number => numbers.reduce((sum, number) => sum + number, 0)

/** Whether every sum of some of these values is exact, in any order. */
const areExact = (values: ReadonlyArray<any>): boolean =>
  values.every(Number.isSafeInteger) && Number.isSafeInteger(sumOf(values.map(Math.abs)))

/** Whether an object is the built-in bank. */
export const isBank = (object: JudgedObject): boolean =>
  isBuiltIn(object) && "apply" in object && operationSchemasOf(object)?.operations === BankOperation.cases

/** A read of a bank with the wrong total, which no transfer changes. */
export const wrongTotal = ({ initial }: JudgedObject, entries: ReadonlyArray<Entry>): Wrong | undefined => {
  const funds = Object.values<number>(initial)
  if (!areExact([...funds, ...entries.map(({ operation }) => Object(operation).amount ?? 0)])) return undefined
  const total = sumOf(funds)
  const read = entries.findIndex(({ answer }) => {
    const { balances } = Object(answer?.result)
    const seen = balances ? Object.values<number>(balances) : funds
    return sumOf(seen) !== total && areExact(seen)
  })
  return read < 0 ? undefined : { wrong: [read] }
}

/** An entry of a counter, with its amount or with the count that it has returned. */
interface Numbered {
  readonly entry: number
  readonly number: number
  readonly invoked: number
  readonly returned: number
}

/** Some entries in the order of one of their times. */
class Timeline {
  readonly items: ReadonlyArray<Numbered>
  readonly #side: "invoked" | "returned"
  readonly #sums = [0]

  constructor(items: ReadonlyArray<Numbered>, side: "invoked" | "returned") {
    // The difference of two infinite times is NaN.
    this.items = items.toSorted((one, other) => one[side] - other[side] || 0)
    this.#side = side
    for (const { number } of this.items) this.#sums.push(this.#sums.at(-1)! + number)
  }

  /** The number of items that have returned before a time, or that were invoked by then. */
  countAt(time: number): number {
    const { items } = this
    return partitionPoint(
      items.length,
      (at) => this.#side === "invoked" ? items[at].invoked <= time : items[at].returned < time,
    )
  }

  sumAt(time: number): number {
    return this.#sums[this.countAt(time)]
  }
}

/** In a counter that only grows: a count below the highest earlier one, plus the additions between the two. */
const belowEarlier = (counts: ReadonlyArray<Numbered>, additions: ReadonlyArray<Numbered>): Wrong | undefined => {
  const byReturn = new Timeline(counts, "returned")
  const certain = new Timeline(additions.filter(({ returned }) => returned < Infinity), "invoked")
  let best = byReturn.items[0]
  const highest = byReturn.items.map((count) => best = count.number > best.number ? count : best)
  for (const { entry, invoked, number } of byReturn.items) {
    const earlier = highest[byReturn.countAt(invoked) - 1]
    if (earlier === undefined) continue
    const wrong = [entry, earlier.entry]
    let least = earlier.number
    for (let at = certain.countAt(earlier.returned); least <= number && certain.items[at]?.invoked < invoked; at++) {
      if (certain.items[at].returned >= invoked) continue
      least += certain.items[at].number
      wrong.push(certain.items[at].entry)
    }
    if (least <= number) continue
    return wrong.length > FEW_RESULTS ? { wrong, leads: wrong.slice(0, 2) } : { wrong, isComplete: true }
  }
  return undefined
}

/** A count that is less than what was certainly added, and possibly subtracted. */
const belowSum = (
  initial: number,
  counts: ReadonlyArray<Numbered>,
  updates: ReadonlyArray<Numbered>,
): Wrong | undefined => {
  const added = new Timeline(updates.filter(({ number }) => number > 0), "returned")
  const subtracted = new Timeline(updates.filter(({ number }) => number < 0), "invoked")
  const count = counts.find(({ invoked, number, returned }) =>
    number < initial + added.sumAt(invoked) + subtracted.sumAt(returned)
  )
  if (count === undefined) return undefined
  const certain = added.items.slice(0, added.countAt(count.invoked))
  return { wrong: [count, ...certain].map(({ entry }) => entry), leads: [count.entry] }
}

/** A result of the built-in counter that lies outside the bounds that the times of its updates give. */
export const countOutOfBounds = ({ initial }: JudgedObject, entries: ReadonlyArray<Entry>): Wrong | undefined => {
  const [counts, updates] = [Array<Numbered>(), Array<Numbered>()]
  for (const [entry, { answer, invoked, operation, returned }] of entries.entries()) {
    const [{ _tag: tag, amount }, { value }] = [Object(operation), Object(answer?.result)]
    if (typeof value === "number") counts.push({ entry, number: value, invoked, returned })
    if (tag !== "Read" && amount !== 0) {
      updates.push({ entry, number: amount, invoked, returned: answer ? returned : Infinity })
    }
  }
  if (!areExact([initial, ...updates.map(({ number }) => number)])) return undefined
  const negated = (some: ReadonlyArray<Numbered>) => some.map((one) => ({ ...one, number: -one.number }))
  return (updates.every(({ number }) => number > 0) ? belowEarlier(counts, updates) : undefined) ??
    belowSum(initial, counts, updates) ?? belowSum(-initial, negated(counts), negated(updates))
}
