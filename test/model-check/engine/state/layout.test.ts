import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { LimitReached } from "../../../../model-check/engine/memory.ts"
import { Layout, OutsideDomain } from "../../../../model-check/engine/state/layout.ts"
import { bag, range, record, set, struct } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { slow } from "../../../support/slow.ts"

const variables = {
  phase: Schema.Literals(["a", "b", "c"]),
  only: Schema.Literal("x"),
  big: Schema.Literals(range(0, 99)),
  n: Schema.Int,
  m: Schema.Unknown,
  point: struct({ x: Schema.Boolean, seen: set(Schema.Int) }),
  by: record(["p", "q"], Schema.Literals([1, 2])),
  sent: set(Schema.Unknown),
}
const all = slots(variables)
/** The position of a slot. */
const at = (name: string): number => all.findIndex((slot) => slot.name === name)
const VALUES = ["phase", "big", "n", "m", "by.p", "by.q"]
const SETS = ["point.seen", "sent"]

/** The expected contents of a vector: the number in each written field. */
type Known = Map<number, number>

const value = fc.oneof(fc.nat(600), fc.record({ n: fc.nat(20) }))
const operation = fc.oneof(
  fc.record({ kind: fc.constant("value" as const), slot: fc.constantFrom(...VALUES), value }),
  fc.record({ kind: fc.constant("element" as const), slot: fc.constantFrom(...SETS), value, present: fc.boolean() }),
  fc.record({ kind: fc.constant("many" as const), from: fc.nat(500), count: fc.nat(300) }),
)

/** A value in the slot's domain. */
const valueOf = (slot: string, of: unknown): unknown => {
  const n = typeof of === "number" ? of : (of as { n: number }).n
  switch (slot) {
    case "phase":
      return ["a", "b", "c"][n % 3]
    case "big":
      return n % 100
    case "m":
    case "sent":
      return of
    case "by.p":
    case "by.q":
      return 1 + n % 2
    default:
      return n
  }
}

describe("the layout", () => {
  slow("keeps every field's value when fields are added, widen and move", async () => {
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 40 }), fc.nat(), (operations, seed) => {
        const layout = new Layout(slots(variables), seed)
        let words = new Int32Array(layout.stride)
        let relocations = 0
        layout.onRelocate((relocate) => {
          const moved = new Int32Array(layout.stride)
          relocate(words, 0, moved, 0)
          words = moved
          relocations++
        })
        const known: Known = new Map()
        const write = (field: number, number: number) => {
          // A new field is 0 in every vector, before and after it is positioned.
          expect(layout.get(words, 0, field)).toBe(known.get(field) ?? 0)
          layout.settle()
          layout.set(words, 0, field, number)
          known.set(field, number)
        }
        for (const operation of operations) {
          if (operation.kind === "value") {
            const field = layout.valueField[at(operation.slot)]
            write(field, layout.number(field, valueOf(operation.slot, operation.value)))
          } else if (operation.kind === "element") {
            const element = valueOf(operation.slot, operation.value)
            write(layout.element(at(operation.slot), element), operation.present ? 1 : 0)
          } else {
            const field = layout.valueField[at("n")]
            for (const n of range(operation.from, operation.from + operation.count)) layout.number(field, n)
          }
        }
        layout.settle()
        for (let field = 0; field < layout.fieldCount; field++) {
          expect(layout.get(words, 0, field)).toBe(known.get(field) ?? 0)
        }
        // Nothing else is left in the vector: exact mode compares whole words.
        const rebuilt = new Int32Array(layout.stride)
        for (const [field, number] of known) layout.set(rebuilt, 0, field, number)
        expect(words).toEqual(rebuilt)

        // A write XORs the fingerprint with the keys of the old and the new value.
        const [before, after] = [new Int32Array(2), new Int32Array(2)]
        layout.fingerprint(words, 0, before)
        let [lo, hi] = before as unknown as [number, number]
        for (const [field] of known) {
          const number = layout.get(words, 0, field) === 0 ? Math.min(1, layout.mask[field]) : 0
          if (layout.value(field, number) === undefined && number !== 0) continue
          const base = layout.keyBase[field]
          lo ^= layout.keyLo[base + layout.get(words, 0, field)] ^ layout.keyLo[base + number]
          hi ^= layout.keyHi[base + layout.get(words, 0, field)] ^ layout.keyHi[base + number]
          layout.set(words, 0, field, number)
          layout.fingerprint(words, 0, after)
          expect([...after]).toEqual([lo, hi])
        }
        expect(relocations).toBeGreaterThanOrEqual(layout.stride - 1)
      }),
      { numRuns: 200 },
    )
  })

  it("gives a state the same fingerprint if keys are deferred while fields are added and widen", () => {
    const fingerprints = (isDeferred: boolean) => {
      const layout = new Layout(slots({ n: Schema.Int, seen: set(Schema.Int), sent: bag(Schema.Int) }), 0)
      if (isDeferred) layout.deferKeys()
      return [1, 2, 600].map((last) => {
        for (const n of range(0, last)) layout.number(0, n)
        const [seen, sent] = [layout.element(1, last), layout.element(2, last)]
        layout.count(sent, last)
        layout.settle()
        const [words, fingerprint] = [new Int32Array(layout.stride), new Int32Array(2)]
        for (const [field, number] of [[0, last / 2 | 0], [seen, 1], [sent, last]]) layout.set(words, 0, field, number)
        layout.fingerprint(words, 0, fingerprint)
        return [...fingerprint]
      })
    }
    expect(fingerprints(true)).toEqual(fingerprints(false))
  })

  it("gives a state the same fingerprint in any discovery order", async () => {
    const fingerprint = (elements: ReadonlyArray<number>): ReadonlyArray<number> => {
      const layout = new Layout(slots({ n: Schema.Int, seen: set(Schema.Int) }), 0)
      const fields = new Map(elements.map((element) => [element, layout.element(1, element)]))
      for (const n of elements) layout.number(0, n)
      layout.settle()
      const words = new Int32Array(layout.stride)
      layout.set(words, 0, 0, layout.number(0, 7))
      layout.set(words, 0, fields.get(3) as number, 1)
      const out = new Int32Array(2)
      layout.fingerprint(words, 0, out)
      return [...out]
    }
    const usual = fingerprint([3, 7])
    await fc.assert(
      fc.property(fc.shuffledSubarray([...range(0, 60)], { minLength: 61 }), (elements) => {
        expect(fingerprint(elements)).toEqual(usual)
      }),
      { numRuns: 20 },
    )
  })

  it("moves nothing until it settles, and rejects writes that do not fit yet", () => {
    const layout = new Layout(slots({ n: Schema.Int, seen: set(Schema.Int) }), 0)
    let relocations = 0
    layout.onRelocate(() => relocations++)
    const { moves, stride } = layout
    const words = new Int32Array(stride)
    layout.set(words, 0, 0, layout.number(0, 7))
    const elements = range(0, 99).map((element) => layout.element(1, element))
    const last = range(0, 99).map((n) => layout.number(0, n)).at(-1) as number
    expect([layout.moves, layout.stride, relocations]).toEqual([moves, stride, 0])
    expect([layout.value(0, layout.get(words, 0, 0)), ...elements.map((field) => layout.get(words, 0, field))])
      .toEqual([7, ...elements.map(() => 0)])
    expect(() => layout.set(words, 0, 0, last)).toThrow("fits its field")
    expect(() => layout.set(words, 0, elements[0], 1)).toThrow("fits its field")
    expect(layout.isSettled).toBe(false)
    layout.settle()
    layout.settle()
    expect([layout.moves, relocations]).toEqual([moves + 1, 1])
    expect(layout.stride).toBeGreaterThan(3)
  })

  it("stays unchanged if there is not enough memory to relocate all vectors", () => {
    const layout = new Layout(slots({ seen: set(Schema.Int) }), 0)
    layout.onRelocate(() => {}, (stride) => 1_000 * stride)
    for (const element of range(0, 63)) layout.element(0, element)
    layout.memory.limit = layout.memory.held + 1_999
    expect(() => layout.settle()).toThrow(LimitReached)
    expect([layout.stride, layout.mask[0]]).toEqual([1, 0])
    layout.memory.limit++
    layout.settle()
    expect([layout.stride, layout.mask[0]]).toEqual([2, 1])
  })

  it("distinguishes variables with the same dotted name", () => {
    const layout = new Layout(slots({ "a.b": Schema.Literals([1, 2]), a: struct({ b: Schema.Literals([1, 2]) }) }), 0)
    const fingerprint = (one: number, other: number) => {
      const words = new Int32Array(layout.stride)
      layout.set(words, 0, 0, layout.number(0, one))
      layout.set(words, 0, 1, layout.number(1, other))
      const out = new Int32Array(2)
      layout.fingerprint(words, 0, out)
      return out.join()
    }
    const all = [fingerprint(1, 1), fingerprint(1, 2), fingerprint(2, 1), fingerprint(2, 2)]
    expect(new Set(all).size).toBe(4)
  })

  it("shows a vector as plain data, sets sorted by their encoding", () => {
    const layout = new Layout(
      slots({ ...variables, ["__proto__"]: Schema.Int, constructor: record(["__proto__"], Schema.Int) }),
      0,
    )
    const fields = new Map([3, 1, 2].map((element) => [element, layout.element(at("point.seen"), element)]))
    layout.settle()
    const words = new Int32Array(layout.stride)
    layout.slots.forEach((slot, index) => {
      const field = layout.valueField[index]
      const first = slot.values?.[0] ?? 0
      if (field >= 0) layout.set(words, 0, field, layout.number(field, first))
    })
    for (const [element, field] of fields) {
      layout.set(words, 0, field, element === 1 ? 0 : 1)
    }
    const plain = layout.plain(words, 0)
    expect(Object.entries(plain)).toEqual([
      ["phase", "a"],
      ["only", "x"],
      ["big", 0],
      ["n", 0],
      ["m", 0],
      ["point", { x: false, seen: [2, 3] }],
      ["by", { p: 1, q: 1 }],
      ["sent", []],
      ["__proto__", 0],
      ["constructor", Object.fromEntries([["__proto__", 0]])],
    ])
    expect(Object.getPrototypeOf(plain)).toBe(Object.prototype)
  })

  it("rejects values outside a domain, and describes the expected ones", () => {
    const layout = new Layout(slots({ ...variables, none: Schema.Literals([]), large: Schema.Literals([1n, 2n]) }), 0)
    const rejection = (name: string, value: unknown): string => {
      try {
        layout.number(layout.valueField[layout.slots.findIndex((slot) => slot.name === name)], value)
        return "taken"
      } catch (error) {
        return error instanceof OutsideDomain ? error.message : "another error"
      }
    }
    expect(rejection("phase", "a")).toBe("taken")
    expect(rejection("phase", "d")).toBe("one of \"a\", \"b\", \"c\"")
    expect(rejection("big", 100)).toBe("one of its 100 values")
    expect(rejection("n", "1")).toBe("Expected number")
    expect(rejection("none", 0)).toBe("it has no values")
    expect(rejection("large", 3n)).toBe("one of 1n, 2n")
    expect(() => layout.element(at("point.seen"), "one")).toThrow(OutsideDomain)
  })

  it("uses dense fields for small domains, and sparse fields for large ones", () => {
    const layout = new Layout(slots(variables), 0)
    const fieldOf = (name: string) => layout.valueField[at(name)]
    expect(["phase", "only", "big"].map((name) => layout.bits(fieldOf(name)))).toEqual([2, 0, 7])
    expect(["phase", "only", "big", "n"].map((name) => layout.sparse[fieldOf(name)])).toEqual([0, 0, 1, 1])
  })
})
