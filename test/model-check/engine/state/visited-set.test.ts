import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { FRESH } from "../../../../model-check/engine/abi.ts"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import {
  type Batch,
  ExactSet,
  FingerprintSet,
  FULL,
  KNOWN,
  type VisitedSet,
} from "../../../../model-check/engine/state/visited-set.ts"
import { range } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { slow, slowRows } from "../../../support/slow.ts"

type Fingerprint = readonly [lo: number, hi: number]

const NO_VECTOR = () => new Int32Array(1)

/** Inserts fingerprints in batches, and returns the probe result of each. */
const insert = (set: VisitedSet, fingerprints: ReadonlyArray<Fingerprint>, size: number): ReadonlyArray<number> =>
  range(0, Math.ceil(fingerprints.length / size) - 1).flatMap((at) => {
    const some = fingerprints.slice(at * size, (at + 1) * size)
    const batch: Batch = {
      count: some.length,
      lo: Int32Array.from(some, ([lo]) => lo),
      hi: Int32Array.from(some, ([, hi]) => hi),
      found: new Int32Array(some.length),
    }
    set.insert(batch, NO_VECTOR)
    return [...batch.found]
  })

/** The expected probe results, computed with a `Map`. */
const expected = (pairs: ReadonlyArray<readonly [number, number]>, numbered: boolean): ReadonlyArray<number> => {
  const numbers = new Map<string, number>()
  return pairs.map(([lo, hi]) => {
    const name = `${lo},${hi}`
    const known = numbers.get(name)
    if (known !== undefined) return numbered ? known : KNOWN
    numbers.set(name, numbers.size)
    return FRESH
  })
}

/** Favours a few adjacent values, to cause duplicates and probe collisions. */
const lane = fc.oneof(
  fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
  fc.constantFrom(0, 1, -1, 2 ** 31 - 1, -(2 ** 31)),
)
const fingerprints = fc.array(fc.tuple(lane, lane), { maxLength: 300 })

/** Many fingerprints that differ in one lane only. */
const many = (count: number, of: (index: number) => Fingerprint): ReadonlyArray<Fingerprint> =>
  range(0, count - 1).map(of)
const mixed = (index: number): number => Math.imul(index, 0x9e3779b1) ^ (index >>> 3)

describe("a set of fingerprints", () => {
  it("agrees with a Map", async () => {
    await fc.assert(fc.property(fingerprints, fc.integer({ min: 1, max: 40 }), fc.boolean(), (some, size, numbered) => {
      const set = new FingerprintSet(new Memory(), numbered)
      const found = insert(set, [...some, ...some], size)
      // (0, 0) is stored as (0, 1).
      const kept = some.map(([lo, hi]): Fingerprint => [lo, lo === 0 && hi === 0 ? 1 : hi])
      expect(found).toEqual(expected([...kept, ...kept], numbered))
      expect(set.count).toBe(found.filter((answer) => answer === FRESH).length)
    }))
  })

  it.each([
    ["spread", (index: number): Fingerprint => [mixed(index), mixed(~index)]],
    ["with the same low lane", (index: number): Fingerprint => [0, index << 12]],
    ...slowRows<[string, (index: number) => Fingerprint]>([
      ["with the same high lane", (index: number): Fingerprint => [index, 5]],
      ["that are all at the end of the table", (index: number): Fingerprint => [index, -1]],
    ]),
  ])("loses none while it grows: fingerprints %s", (_, of) => {
    const all = many(7_000, of)
    for (const numbered of [false, true]) {
      const set = new FingerprintSet(new Memory(), numbered)
      expect(new Set(insert(set, all, 2_048))).toEqual(new Set([FRESH]))
      expect(set.count).toBe(all.length)
      expect(insert(set, all, 2_048)).toEqual(all.map((_, index) => numbered ? index : KNOWN))
      expect(set.count).toBe(all.length)
    }
  })

  it("reports that it is full instead of silently dropping states", () => {
    const memory = new Memory()
    const set = new FingerprintSet(memory, true)
    const slots = 12 * 4_096
    memory.limit = 12 * slots
    const all = many(60_000, (index) => [mixed(index), mixed(~index)])
    const found = insert(set, all, 1_000)
    const room = found.indexOf(FULL)
    // The fullest segment is 95% full, and the others are not much emptier.
    expect(room).toBeGreaterThan(0.6 * slots)
    expect(room).toBeLessThan(0.95 * slots)
    expect(found.slice(0, room).every((answer) => answer === FRESH)).toBe(true)
    expect(found.slice(room).every((answer) => answer === FULL)).toBe(true)
    expect(set.count).toBe(room)
    // Stored fingerprints are still found.
    expect(insert(set, all.slice(0, room), 1_000)).toEqual(range(0, room - 1))
  })

  describe("with an expected size", () => {
    const all = many(60_000, (index) => [mixed(index), mixed(~index)])
    /** The memory used after a tenth of the fingerprints, and after all. */
    const held = (expected: number, limit = Infinity) => {
      const memory = Object.assign(new Memory(), { limit })
      const set = new FingerprintSet(memory, true, expected)
      insert(set, all.slice(0, 6_000), 2_048)
      const early = memory.held
      insert(set, all.slice(6_000), 2_048)
      expect(insert(set, all, 2_048)).toEqual(range(0, all.length - 1))
      return [early, memory.held] as const
    }

    it("reaches its final size early, and loses no fingerprint", () => {
      const [[small, last], [early, late]] = [held(0), held(all.length)]
      expect(small).toBeLessThan(last / 4)
      expect(early).toBeGreaterThan(0.9 * last)
      expect(late).toBeLessThan(1.1 * last)
    })

    slow("grows normally if the estimate is far too large or too small, or memory is tight", () => {
      const usual = held(0)
      expect([held(1e9), held(100), held(all.length, 2 * usual[1])]).toEqual([usual, usual, usual])
    })
  })

  it("accounts for its memory", () => {
    for (const [numbered, bytes] of [[false, 8], [true, 12]] as const) {
      const memory = new Memory()
      const set = new FingerprintSet(memory, numbered)
      expect(memory.held).toBe(bytes * 4_096)
      insert(set, many(10_000, (index) => [index, mixed(index)]), 100)
      // Some segments have doubled twice, and some once.
      expect(memory.held).toBeGreaterThan(bytes * 8_192)
      expect(memory.held).toBeLessThanOrEqual(bytes * 16_384)
      expect(memory.peak).toBeLessThanOrEqual(bytes * (16_384 + 128))
    }
  })
})

describe("an exact set", () => {
  const layout = () => new Layout(slots({ n: Schema.Int, m: Schema.Int }), 0)

  /** Inserts pairs with colliding fingerprints. */
  const insertPairs = (layout: Layout, set: ExactSet, pairs: ReadonlyArray<readonly [number, number]>) =>
    pairs.map(([n, m]) => {
      const numbers = [layout.number(0, n), layout.number(1, m)] as const
      layout.settle()
      const words = new Int32Array(layout.stride)
      numbers.forEach((number, field) => layout.set(words, 0, field, number))
      const batch: Batch = { count: 1, lo: Int32Array.of(m % 3), hi: Int32Array.of(0), found: new Int32Array(1) }
      set.insert(batch, () => words)
      return batch.found[0]
    })

  it("distinguishes states despite fingerprint collisions, and survives relocations", async () => {
    const pair = fc.tuple(fc.nat(40), fc.nat(40))
    await fc.assert(fc.property(fc.array(pair, { maxLength: 200 }), (pairs) => {
      const of = layout()
      const set = new ExactSet(of)
      expect(insertPairs(of, set, [...pairs, ...pairs])).toEqual(expected([...pairs, ...pairs], true))
    }))
  })

  slow("keeps its states when it grows", () => {
    const of = layout()
    const set = new ExactSet(of)
    const pairs = range(0, 9_999).map((n) => [n % 100, Math.floor(n / 100)] as const)
    expect(new Set(insertPairs(of, set, pairs))).toEqual(new Set([FRESH]))
    expect(insertPairs(of, set, pairs)).toEqual(range(0, 9_999))
  })

  it("reports when it is full", () => {
    const of = layout()
    const set = new ExactSet(of)
    insertPairs(of, new ExactSet(of), [[1, 1]])
    of.memory.limit = 0
    expect(insertPairs(of, set, [[1, 1]])).toEqual([FULL])
    expect(set.count).toBe(0)
  })
})
