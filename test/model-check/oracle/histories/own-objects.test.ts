/** Histories of users' own objects, which may depend on insertion order or on identity. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { JudgedObject } from "../../../../model-check/oracle/histories/consistency.ts"
import {
  balanced,
  combinedObjects,
  explain,
  type HistoryEvent,
  independentObjects,
  judge,
  leased,
  OnlineJudge,
  operationsOf,
} from "../../../../model-check/oracle/index.ts"
import { range, type SequentialObject } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"

type Own = SequentialObject<any, any, unknown>
/** Rounds of concurrent operations, each with its result. */
type Rounds = ReadonlyArray<ReadonlyArray<readonly [operation: unknown, result: unknown]>>

const eventsOf = (rounds: Rounds): ReadonlyArray<HistoryEvent<unknown, unknown>> =>
  rounds.flatMap((round) => [
    ...round.map(([operation], at) => ({ process: `p${at}`, _tag: "Invoked", operation }) as const),
    ...round.map(([, result], at) => ({ process: `p${at}`, _tag: "Ok", result }) as const),
  ])
const offline = (object: JudgedObject<any, any>, rounds: Rounds) => judge(object, operationsOf(eventsOf(rounds)))
const online = (object: JudgedObject<any, any>, rounds: Rounds) => {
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

/** A cache that wrongly declares a hit read-only, and a run in which that hit decides the eviction. */
const touching: Own = { ...cache((keys) => new Set(keys)), isQuery: (key) => key === "a" }
const evictingB: Rounds = [[["a", true]], [["c", false]], [["b", false]]]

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
  it("gives a Set and its array twin the same verdict", async () => {
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    const round = fc.array(fc.tuple(fc.constantFrom("a", "b", "c"), fc.constantFrom(true, true, false)), {
      minLength: 1,
      maxLength: 3,
    })
    await fc.assert(
      fc.property(fc.array(round, { minLength: 1, maxLength: 3 }), (rounds) => {
        const { verdict } = verdictOf(cache((keys) => keys), rounds)
        seen[verdict]++
        expect(verdictOf(cache((keys) => new Set(keys)), rounds).verdict).toBe(verdict)
      }),
      reaching(1_000, { consistent: 20, inconsistent: 20 }, () => seen),
    )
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

  it("does not take a comparison by identity for a dependence on an order", () => {
    const root = {}
    const rooted: Own = {
      initial: new Set([root]),
      apply: (set, operation) => operation === "root" ? [set, set.has(root)] : members.apply(set, operation),
    }
    expect(verdictOf(rooted, [...additions(6), [["root", true]]]).verdict).toBe("consistent")
  })

  it("keeps the aliases and identities in a state that changes in place", () => {
    const [account, user] = [{ balance: 0 }, { name: "ann" }]
    const bank: Own = {
      initial: { byName: { ann: account }, all: [account], users: new Set() },
      apply: (state, operation) => {
        state.byName.ann.balance++
        return [state, [state.all[0].balance, state.users.add(operation.user).size]]
      },
    }
    expect(verdictOf(bank, range(1, 3).map((sum) => [[{ user }, [sum, 1]]])).verdict).toBe("consistent")
    expect(account.balance).toBe(0)
  })

  it("accepts a timestamp in the state until a result depends on it", () => {
    let now = 0
    const stamped: Own = {
      initial: { set: new Set() },
      apply: (state, operation) => {
        if (operation === "createdAt") return [state, state.createdAt]
        const [set, result] = members.apply(state.set, operation)
        return [{ set, createdAt: state.createdAt ?? ++now, usedAt: result === null ? 0 : ++now }, result]
      },
    }
    expect(verdictOf(stamped, [...additions(7), [["size", 14]]]).verdict).toBe("consistent")
    expect(verdictOf(stamped, [...additions(7), [["size", 13]]]).verdict).toBe("inconsistent")
    expect(() => verdictOf(stamped, [...additions(1), [["createdAt", 1]]])).toThrow("not a pure function")
  })

  it("lets a query reorder the state if the order does not matter", () => {
    const rebuilding: Own = { initial: { a: 1, b: 2 }, isQuery: () => true, apply: ({ a, b }) => [{ b, a }, a] }
    expect(verdictOf(rebuilding, [[["read", 1]]]).verdict).toBe("consistent")
    expect(verdictOf(independentObjects(rebuilding), [[[{ object: "x" }, 1]]]).verdict).toBe("consistent")
  })

  it("rejects a query that reorders an independent object whose order matters", () => {
    const { apply, initial } = touching
    const one: Own = { initial, apply: (keys, { key }) => apply(keys, key), isQuery: ({ key }) => key === "a" }
    const rounds: Rounds = evictingB.map(([[key, result]]) => [[{ object: "x", key }, result]])
    expect(() => verdictOf(independentObjects(one), rounds)).toThrow("it changes the state")
  })

  describe.each([
    ["balanced", (object: JudgedObject<any, any>) => object],
    ["combinedObjects", (object: JudgedObject<any, any>) => combinedObjects({ object })],
    ["independentObjects", (object: JudgedObject<any, any>) => independentObjects(object)],
  ])("a user's algorithm in %s", (_, wrap) => {
    const verdicts = (start: () => unknown, choose: (state: any) => { state: unknown; backend: string }) =>
      ["abab", "abb"].map((backends) => {
        const chances = () => [{ choice: 0 }, { choice: 1 }]
        const object = balanced({ start, chances, choose, release: (state) => state }, { a: 1, b: 1 })
        const operation = { _tag: "Choose", object: "x" }
        return verdictOf(wrap(object), [...backends].map((backend) => [[operation, { _tag: "ChooseOk", backend }]]))
          .verdict
      })

    it("may rotate a Set, or change its state in place", () => {
      expect(verdicts(() => new Set("ab"), ([backend, other]) => ({ state: new Set([other, backend]), backend })))
        .toEqual(["consistent", "inconsistent"])
      expect(verdicts(() => ({ turn: 0 }), (state) => ({ state, backend: "ab"[state.turn++ % 2] })))
        .toEqual(["consistent", "inconsistent"])
    })

    it("must not count in a closure", () => {
      let turn = 0
      expect(() => verdicts(() => null, (state) => ({ state, backend: "ab"[turn++ % 2] }))).toThrow("not a pure")
    })
  })
})

describe("a query that changes the state", () => {
  it("is rejected by judge", () => {
    expect(() => offline({ ...members, isQuery: () => true }, additions(1))).toThrow("it changes the state")
    expect(() => offline(touching, evictingB)).toThrow("it changes the state")
  })

  it("is an update online", () => {
    expect(online(touching, evictingB).verdict).toBe("consistent")
    const counting: Own = { initial: 0, isQuery: () => true, apply: (hits) => [hits + 1, hits] }
    expect(online(counting, [[["hit", 1], ["hit", 0]], [["hit", 2]]]).verdict).toBe("consistent")
    expect(online(counting, [[["hit", 0], ["hit", 0]]]).verdict).toBe("inconsistent")
    const stepping: JudgedObject = {
      initial: 0,
      isQuery: () => true,
      step: (hits, _, answer) => (answer?.result ?? hits) === hits ? [hits + 1] : [],
    }
    expect(online(stepping, [[["hit", 1], ["hit", 0]]]).verdict).toBe("consistent")
  })
})

it("leases a user's lock that changes its state in place", () => {
  const lease = leased<{ owner: string | null }, any, any>(
    {
      initial: { owner: null },
      owned: { by: ({ owner }) => owner, lost: (lock) => Object.assign(lock, { owner: null }) },
      step: (lock, { owner }) => [null, owner].includes(lock.owner) ? [Object.assign(lock, { owner })] : [],
    },
    { milliseconds: 100, unit: "milliseconds" },
  )
  const locked = (owner: string, at: number) =>
    ({
      process: owner,
      operation: { _tag: "Lock", owner },
      invoked: at,
      outcome: { _tag: "Ok", result: {}, at: at + 1 },
    }) as const
  expect([50, 150].map((at) => judge(lease, [locked("ann", 0), locked("ann", 10), locked("bob", at)]).verdict))
    .toEqual(["inconsistent", "consistent"])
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

it("gives a step nothing but the result as its answer", () => {
  const answers: Array<unknown> = []
  const outcome = { _tag: "Ok", result: 1, at: 1 } as const
  judge({ initial: 0, step: (state, _, answer) => (answers.push(answer), [state]) }, [
    { process: "a", operation: "increment", invoked: 0, outcome },
  ])
  expect(answers[0]).toEqual({ result: 1 })
})
