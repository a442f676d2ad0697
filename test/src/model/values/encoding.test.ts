import { Chunk, DateTime, Duration, HashSet, Option, Result, Schema } from "effect"
import * as fc from "fast-check"
import { inspect } from "node:util"
import { describe, expect, it } from "vitest"
import { snapshot } from "../../../../model-check/engine/state/snapshot.ts"
import { encode, UnencodableValue } from "../../../../src/index.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import { isSameInOrder } from "../../../../src/model/values/insertion-order.ts"
import { hasChanged } from "../../../../src/runtime/instances/real-step.ts"
import { reaching } from "../../../support/reaching.ts"
import { models } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"

/** Random values of every kind that the encoding supports. */
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, depthSize: "small" },
    fc.oneof(
      fc.string({ unit: "binary", maxLength: 3 }),
      fc.constantFrom("", "a", "1", "n1;", "s0:", "__proto__", "_tag"),
      fc.integer({ min: -2, max: 2 }),
      fc.double(),
      fc.bigInt({ min: -2n, max: 2n }),
      fc.boolean(),
      fc.constantFrom(null, undefined),
      fc.date(),
    ),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "b", "__proto__", "1"), tie("value"), { maxKeys: 3, noNullPrototype: true }),
    fc.array(tie("value"), { maxLength: 3 }).map((items) => new Set(items)),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 2 }).map((entries) => new Map(entries)),
    tie("value").map((item) => Option.some(item)),
  ),
}))

/** An independent implementation of structural equality, which ignores the order in sets. */
const equal = (one: unknown, other: unknown): boolean => {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) {
    return Object.is(one, other) || (one === 0 && other === 0)
  }
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false
  if (one instanceof Date) return Object.is(one.getTime(), (other as Date).getTime())
  if (one instanceof Set || one instanceof Map) return sameItems([...one], [...other as Set<unknown>])
  return Array.isArray(one)
    ? one.length === (other as Array<unknown>).length && one.every((item, at) => equal(item, (other as [])[at]))
    : sameItems(Object.entries(one), Object.entries(other))
}

/** Whether each item of one list can be paired off with an equal one of the other. */
const sameItems = (one: ReadonlyArray<unknown>, other: ReadonlyArray<unknown>): boolean => {
  const rest = [...other]
  for (const item of one) {
    const at = rest.findIndex((candidate) => equal(item, candidate))
    if (at < 0) return false
    rest.splice(at, 1)
  }
  return rest.length === 0
}

/** A deep copy with object keys, set members and map entries in reverse order. */
const shuffled = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(shuffled)
  if (value instanceof Set) return new Set([...value].toReversed().map(shuffled))
  if (value instanceof Map) {
    return new Map([...value].toReversed().map(([key, item]) => [shuffled(key), shuffled(item)]))
  }
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).toReversed().map(([key, item]) => [key, shuffled(item)]))
}

describe("the encoding", () => {
  slow("is canonical: two values have the same encoding if and only if they are equal", async () => {
    await fc.assert(
      fc.property(value, value, (one, other) => {
        expect(encode(one) === encode(other)).toBe(equal(one, other))
      }),
      { numRuns: models(2_000) },
    )
    await fc.assert(fc.property(value, (one) => {
      expect(encode(shuffled(one))).toBe(encode(one))
    }))
  })

  slow("is prefix-free: no encoding begins with another one", async () => {
    await fc.assert(
      fc.property(value, value, (one, other) => {
        const [first, second] = [encode(one), encode(other)]
        expect(second.startsWith(first)).toBe(first === second)
      }),
      { numRuns: models(2_000) },
    )
  })

  it("preserves boundaries: ({1}, {}) differs from ({}, {1})", () => {
    const apart: ReadonlyArray<readonly [unknown, unknown]> = [
      [[new Set([1]), new Set()], [new Set(), new Set([1])]],
      [[[1], []], [[], [1]]],
      [["ab", "c"], ["a", "bc"]],
      [[1, 23], [12, 3]],
      [{ a: { b: 1 }, c: 1 }, { a: { b: 1, c: 1 } }],
      [new Map([[1, 2]]), new Set([1, 2])],
      [[Array(1), 1], Object.assign(Array(2), { 0: [1] })],
      [[1, undefined], [1]],
      [{ a: undefined }, {}],
      ["1", 1],
      [1n, 1],
      [null, undefined],
      [{ _tag: "Some", value: 1 }, Option.some(1)],
      [Option.none(), Option.some(undefined)],
    ]
    for (const [one, other] of apart) expect(encode(one)).not.toBe(encode(other))
  })

  it("treats -0 as 0, and NaN as equal to itself", () => {
    expect(encode(-0)).toBe(encode(0))
    expect(encode([Number.NaN])).toBe(encode([Number.NaN]))
  })

  it("identifies class instances by their class and fields", () => {
    class Point extends Schema.Class<Point>("Point")({ x: Schema.Int }) {}
    class Idle extends Schema.TaggedClass<Idle>()("Idle", {}) {}
    expect(encode(new Point({ x: 1 }))).toBe(encode(new Point({ x: 1 })))
    expect(encode(new Point({ x: 1 }))).not.toBe(encode(new Point({ x: 2 })))
    expect(encode(new Point({ x: 1 }))).not.toBe(encode({ x: 1 }))
    expect(encode(new Idle())).toBe(encode(new Idle()))
  })

  it("rejects opaque values", () => {
    class Secret {
      readonly #value: number
      constructor(value: number) {
        this.#value = value
      }
      get value() {
        return this.#value
      }
    }
    const opaque = [
      () => 1,
      Symbol("x"),
      /x/,
      new Error("x"),
      Promise.resolve(1),
      new WeakMap(),
      new URL("https://example.com"),
      new Secret(1),
      new Uint8Array(2),
    ]
    for (const value of opaque) expect(() => encode({ deep: [value] })).toThrow(UnencodableValue)
    expect(() => encode(/x/)).toThrow("an instance of RegExp is not plain data")
  })
})

describe("the structural equalities", () => {
  /** Few distinct values, so that a pair often differs in a single leaf, a missing key or the order of its keys. */
  const { small } = fc.letrec<{ small: unknown }>((tie) => ({
    small: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(1, Number.NaN, undefined),
      fc.array(tie("small"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("a", "b", "constructor"), tie("small"), { maxKeys: 2, noNullPrototype: true }),
    ),
  }))

  it("isSameValue agrees with the encoding, also for snapshots", async () => {
    const seen = { equal: 0, different: 0 }
    await fc.assert(
      fc.property(fc.oneof(fc.tuple(value, value), fc.tuple(small, small)), ([one, other]) => {
        const isEqual = encode(one) === encode(other)
        seen[isEqual ? "equal" : "different"]++
        expect([isSameValue(one, other), isSameValue(snapshot(one), other)]).toEqual([isEqual, isEqual])
        expect(isSameValue(one, shuffled(one))).toBe(true)
      }),
      reaching(2_000, { equal: 20, different: 500 }, () => seen),
    )
  })

  it("agree on plain data, except that isSameInOrder sees the order of keys", async () => {
    const seen = { same: 0, reordered: 0, different: 0 }
    const pairs = fc.oneof(fc.tuple(small, small), small.map((one) => [one, shuffled(one)]))
    await fc.assert(
      fc.property(pairs, ([one, other]) => {
        const isEqual = isSameValue(one, other)
        const isInOrder = isEqual && inspect(one) === inspect(other)
        seen[isInOrder ? "same" : isEqual ? "reordered" : "different"]++
        expect(isSameInOrder(one, other)).toBe(isInOrder)
        expect(hasChanged({ x: Schema.Unknown }, { x: one }, { x: other })).toBe(!isEqual)
      }),
      reaching(2_000, { same: 200, reordered: 40, different: 200 }, () => seen),
    )
  })

  it("isSameValue treats NaN as equal to itself, and 0 as equal to -0", () => {
    expect([isSameValue(Number.NaN, Number.NaN), isSameValue(0, -0)]).toEqual([true, true])
  })

  it("isSameValue compares Effect's data types by their contents", () => {
    const makers: ReadonlyArray<(n: number) => unknown> = [
      Option.some,
      Result.succeed,
      Chunk.of,
      HashSet.make,
      Duration.millis,
      DateTime.makeUnsafe,
    ]
    for (const make of makers) {
      expect([isSameValue([make(1)], [make(1)]), isSameValue([make(1)], [make(2)])]).toEqual([true, false])
    }
  })

  it("isSameValue is false for copies of a value that cannot be encoded", () => {
    const circular = (): unknown => {
      const list: Array<unknown> = []
      list.push(list)
      return list
    }
    const makers = [circular, () => ({ [Symbol.iterator]: 1 }), () => Object.assign([1], { extra: 1 }), () => [/x/]]
    expect(makers.map((make) => isSameValue(make(), make()))).toEqual([false, false, false, false])
  })
})

it("encodes an instance of a Schema.Class without fields", () => {
  class Nothing extends Schema.Class<Nothing>("Nothing")({}) {}
  expect(encode(new Nothing({}))).toBe(encode(new Nothing({})))
  expect(encode(new Nothing({}))).not.toBe(encode({}))
})
