/** Histories of users' own objects, which may depend on insertion order or on identity. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { explain, type HistoryEvent, judge, OnlineJudge, operationsOf } from "../../../../model-check/oracle/index.ts"
import { range, type SequentialObject } from "../../../../src/index.ts"
import { inFull, models, replay } from "../../../support/replay.ts"

type Own = SequentialObject<any, any, unknown>
/** Rounds of concurrent operations, each with its result. */
type Rounds = ReadonlyArray<ReadonlyArray<readonly [operation: unknown, result: unknown]>>

const eventsOf = (rounds: Rounds): ReadonlyArray<HistoryEvent<unknown, unknown>> =>
  rounds.flatMap((round) => [
    ...round.map(([operation], at) => ({ process: `p${at}`, _tag: "Invoked", operation }) as const),
    ...round.map(([, result], at) => ({ process: `p${at}`, _tag: "Ok", result }) as const),
  ])
const offline = (object: Own, rounds: Rounds) => judge(object, operationsOf(eventsOf(rounds)))
const online = (object: Own, rounds: Rounds) => {
  const checker = new OnlineJudge(object)
  return eventsOf(rounds).map((event) => checker.record(event)).at(-1)!
}

/** An LRU cache of two keys. An operation uses a key, and returns whether it was cached. */
const cache = (from: (keys: ReadonlyArray<string>) => Iterable<string>): Own => ({
  initial: from(["a", "b"]),
  apply: (
    [...keys],
    key,
  ) => [from([...keys.filter((other: string) => other !== key), key].slice(-2)), keys.includes(key)],
})

/** A set of numbers, whose order only `oldest` reads. */
const members: Own = {
  initial: new Set(),
  apply: (set, operation) =>
    typeof operation === "number"
      ? [new Set(set).add(operation), null]
      : [set, operation === "size" ? set.size : [...set][0]],
}
/** Each round doubles the orders of the set. */
const additions = (rounds: number): Rounds => range(1, rounds).map((round) => [[round, null], [-round, null]])

describe.each([["judge", offline], ["OnlineJudge", online]])("%s", (_, verdictOf) => {
  it("gives a Set and its array twin the same verdict", () => {
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    const round = fc.array(fc.tuple(fc.constantFrom("a", "b", "c"), fc.constantFrom(true, true, false)), {
      minLength: 1,
      maxLength: 3,
    })
    fc.assert(
      fc.property(fc.array(round, { minLength: 1, maxLength: 3 }), (rounds) => {
        const { verdict } = verdictOf(cache((keys) => keys), rounds)
        seen[verdict]++
        expect(verdictOf(cache((keys) => new Set(keys)), rounds).verdict).toBe(verdict)
      }),
      { ...replay, numRuns: models(1_000) },
    )
    expect(Math.min(seen.consistent, seen.inconsistent)).toBeGreaterThan(inFull(20))
  })

  it("merges orders that are too many and do not matter, and says so", () => {
    expect(verdictOf(members, [...additions(2), [["size", 3]]])).not.toHaveProperty("mergedOrders")
    expect(verdictOf(members, [...additions(24), [["size", 47]]]))
      .toMatchObject({ verdict: "inconsistent", mergedOrders: true })
  })

  it("tells operations apart that differ only in an order", () => {
    const first: Own = { initial: "a", apply: (state, record) => [Object.keys(record)[0], state] }
    expect(verdictOf(first, [[[{ a: 0, b: 0 }, "a"]], [[{ b: 0, a: 0 }, "a"]], [[{ c: 0 }, "b"]]]).verdict).toBe(
      "consistent",
    )
  })

  it("accepts a class that compares its state with a constant", () => {
    class Latch {
      readonly #open = {}
      readonly initial = this.#open
      apply(state: object) {
        return [{ isShut: true }, state === this.#open] as const
      }
    }
    expect(verdictOf(new Latch(), [[["shut", true]], [["shut", false]]]).verdict).toBe("consistent")
  })

  it("lets a query reorder the state only if the order does not matter", () => {
    const rebuilding: Own = { initial: { a: 1, b: 2 }, isQuery: () => true, apply: ({ a, b }) => [{ b, a }, a] }
    expect(verdictOf(rebuilding, [[["read", 1]]]).verdict).toBe("consistent")
    const touching = { ...cache((keys) => new Set(keys)), isQuery: (key: string) => key === "a" }
    expect(() => verdictOf(touching, [[["a", true]], [["c", false]], [["b", false]]]))
      .toThrow(/isQuery is true for "?a|insertion order/)
  })

  it("rejects a query that changes the state", () => {
    expect(() => verdictOf({ ...members, isQuery: () => true }, additions(1))).toThrow("it changes the state")
  })
})

describe("an object that depends on one of many orders", () => {
  it.each([[1, "consistent"], [-1, "consistent"], [2, "inconsistent"]])(
    "gets an exact verdict for %i",
    (oldest, verdict) => {
      const found = offline(members, [...additions(6), [["oldest", oldest]]])
      expect([found.verdict, found.mergedOrders]).toEqual([verdict, undefined])
    },
  )

  it("is rejected online", () => {
    expect(() => online(members, [...additions(6), [["oldest", 1]]])).toThrow("keep the entries in an array")
  })
})

it("explains the assumption behind merged orders", () => {
  expect(explain(offline(members, [...additions(6), [["size", 11]]]))).toContain("ignores the insertion order")
})
