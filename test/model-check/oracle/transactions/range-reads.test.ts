import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  explain,
  judgeTransactions,
  type RecordedTransaction,
  TransactionReader,
  type TransactionStep,
} from "../../../../model-check/oracle/index.ts"
import { levels } from "../../../../model-check/oracle/transactions/isolation-level.ts"
import { seededRandom } from "../../../src/balance/seeded-random.ts"
import { reaching } from "../../../support/reaching.ts"
import { bruteForce } from "./brute-force.ts"

type Key = string | number
type Step = TransactionStep<Key>

const KEYS = ["a", "b", "c", "d"]

/** Each transaction runs on a recent state, and a scan sometimes loses a key. */
const scanningHistory = fc.integer().map((seed): ReadonlyArray<RecordedTransaction> => {
  const nextRandom = seededRandom(seed)
  const choose = (choices: number): number => Math.floor(nextRandom() * choices)
  const states = [new Map<string, number>()]
  let written = 0
  return Array.from({ length: 2 + choose(4) }, (_, index) => {
    const [seen, next] = [new Map(states.at(-1 - choose(Math.min(3, states.length)))), new Map(states.at(-1))]
    const steps = Array.from({ length: 1 + choose(3) }, (): TransactionStep => {
      const [kind, first] = [choose(5), choose(KEYS.length)]
      const key = KEYS[first]
      if (kind === 0) return { _tag: "Read", key, value: seen.get(key) ?? null }
      if (kind < 3) {
        written++
        for (const state of [seen, next]) state.set(key, written)
        return { _tag: "Write", key, value: written }
      }
      const [start, end] = [choose(first + 1), first + 1 + choose(2)]
      const entries = KEYS.slice(start, end).filter((one) => seen.has(one) && choose(8) > 0)
        .map((one) => ({ key: one, value: seen.get(one)! }))
      return { _tag: "ReadRange", ...start > 0 && { from: KEYS[start] }, ...KEYS[end] && { to: KEYS[end] }, entries }
    })
    states.push(next)
    const [invoked, fate] = [index + choose(2), choose(12)]
    const outcome = fate === 0
      ? { _tag: "Unknown" } as const
      : { _tag: fate === 1 ? "Failed" : "Ok", at: invoked + choose(3) } as const
    return { process: `p${index}`, steps, invoked, outcome }
  })
})

it.each(levels)("histories with range reads get the same verdict as from brute force: %s", async (level) => {
  let [yes, no] = [0, 0]
  await fc.assert(
    fc.property(scanningHistory, (history) => {
      const isValid = bruteForce(level, history)
      expect(judgeTransactions(level, history).verdict).toBe(isValid ? "consistent" : "inconsistent")
      if (isValid) yes++
      else no++
    }),
    reaching(500, { yes: 50, no: 10 }, () => ({ yes, no })),
  )
})

const concurrently = (...all: ReadonlyArray<ReadonlyArray<Step>>): ReadonlyArray<RecordedTransaction<Key>> =>
  all.map((steps, index) => ({ process: `p${index}`, steps, invoked: 0, outcome: { _tag: "Ok", at: 1 } }))

/** Two transactions find a range empty, and then each writes a key. */
const bookings = (from: Key, to: Key, ...keys: ReadonlyArray<Key>) =>
  concurrently(
    ...keys.map((key): Array<Step> => [{ _tag: "ReadRange", from, to, entries: [] }, { _tag: "Write", key, value: 1 }]),
  )

const fromFile = (history: ReadonlyArray<unknown>) => {
  const reader = new TransactionReader()
  for (const transaction of history) reader.read(JSON.stringify(transaction))
  return reader.end()
}

describe.each([
  ["in code", (history: ReadonlyArray<RecordedTransaction<Key>>) => history],
  ["in a file", fromFile],
])("a range read %s", (_, given) => {
  it.each<[string, Parameters<typeof bookings>]>([
    ["inconsistent", ["a", "c", "a", "b"]],
    ["consistent", ["a", "c", "a", "c"]],
    ["inconsistent", [9, 11, 9, 10]],
    ["inconsistent", [-2, 11, "-1", "10"]],
    ["consistent", [1, 2, 1, 10]],
    ["consistent", [0, 2, 1, ""]],
    ["inconsistent", ["\uFFFD", "\u{10FFFF}", "\uFFFD", "\u{1F600}"]],
  ])("covers exactly the keys within its bounds: %s for %j", (expected, range) => {
    expect(judgeTransactions("serializable", given(bookings(...range))).verdict).toBe(expected)
  })

  it("explains a phantom as write skew, which snapshot isolation allows", () => {
    const history = given(bookings("a", "c", "a", "b"))
    expect(judgeTransactions("snapshot-isolation", history).verdict).toBe("consistent")
    const text = explain(judgeTransactions("serializable", history))
    expect(text).toContain("write skew (G2): T0 read null from b, to which T1 wrote 1")
    expect(text).toContain("T0  p0  read {} from [a, c), write 1 to a")
  })

  const entry = { key: "b", value: 1 }
  it.each<[string, ReadonlyArray<unknown>]>([
    ["is outside its range", [{ _tag: "ReadRange", to: "b", entries: [entry] }]],
    ["has returned the key \"b\" twice", [{ _tag: "ReadRange", entries: [entry, entry] }]],
    ["both strings or both numbers", [{ _tag: "ReadRange", from: 1, to: "b", entries: [] }]],
    ["use one type for both", [{ _tag: "ReadRange", to: "9", entries: [] }, { _tag: "Write", key: 10, value: 1 }]],
    ["but no key is", [{ _tag: "ReadRange", to: 12, entries: [] }, { _tag: "Write", key: "09:00", value: 1 }]],
    ["both as a list and as a register", [{ _tag: "Append", ...entry }, { _tag: "ReadRange", entries: [] }]],
    ["deletions are not supported", [{ _tag: "Delete", key: "b" }]],
    ["deletions are not supported", [{ _tag: "Write", key: "b", value: null }]],
  ])("is rejected: %s", (reason, steps) => {
    expect(() => judgeTransactions("serializable", given(concurrently(steps as Array<Step>)))).toThrow(reason)
  })
})
