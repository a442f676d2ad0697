import { Option, Schema } from "effect"
import { expect, it } from "vitest"
import { isUnchanged, snapshot } from "../../../../model-check/engine/state/snapshot.ts"
import { encode, encoder } from "../../../../src/model/values/encoding.ts"
import { instancesOf } from "../../../../src/model/values/instance.ts"

it("freezes plain data at any depth, sets, maps and dates too", () => {
  const value = snapshot({
    list: [{ n: 1 }],
    set: new Set([[1]]),
    map: new Map([["a", { n: 1 }]]),
    keys: new Map([[{ n: 1 }, 1]]),
    date: new Date(0),
  })
  const changes: ReadonlyArray<() => unknown> = [
    () => Object.assign(value, { more: 1 }),
    () => value.list.push({ n: 2 }),
    () => Object.assign(value.list[0] as object, { n: 2 }),
    () => value.set.add([2]),
    () => value.set.delete([1]),
    () => value.set.clear(),
    () => [...value.set][0]?.push(2),
    () => value.map.set("b", { n: 2 }),
    () => value.map.getOrInsert("b", { n: 2 }),
    () => value.map.getOrInsertComputed("b", () => ({ n: 2 })),
    () => value.map.delete("a"),
    () => value.map.clear(),
    () => Object.assign(value.map.get("a") as object, { n: 2 }),
    () => Object.assign([...value.keys.keys()][0] as object, { n: 2 }),
    () => value.date.setTime(1),
    () => value.date.setUTCFullYear(1999),
  ]
  for (const change of changes) expect(change).toThrow(TypeError)
  expect([value.list, value.set, value.map.get("a"), value.date.getTime()]).toEqual([
    [{ n: 1 }],
    new Set([[1]]),
    { n: 1 },
    0,
  ])
})

it("copies even shallowly frozen data, and leaves the original mutable", () => {
  const inner = { n: 1, list: [1], set: new Set([1]), date: new Date(0) }
  const outer = Object.freeze({ inner })
  const copy = snapshot(outer)
  inner.n = 2
  inner.list.push(2)
  inner.set.add(2)
  inner.date.setTime(1)
  expect(copy).toEqual({ inner: { n: 1, list: [1], set: new Set([1]), date: new Date(0) } })
  expect(snapshot(copy)).toBe(copy)
  expect(snapshot({ again: copy.inner }).again).toBe(copy.inner)
})

it("preserves any key, evaluates getters, and normalises -0", () => {
  let n = 0
  const copy = snapshot({
    get live() {
      return n
    },
    ...JSON.parse("{\"__proto__\": [1]}") as object,
    zeros: [-0, new Map([["a", -0]])],
  })
  n = 1
  expect(copy.live).toBe(0)
  expect(Object.keys(copy)).toEqual(["live", "__proto__", "zeros"])
  expect(Object.getPrototypeOf(copy)).toBe(Object.prototype)
  expect(Object.is((copy.zeros[1] as Map<string, number>).get("a"), 0) && Object.is(copy.zeros[0], 0)).toBe(true)
})

it("rebuilds a class instance, and freezes neither the copy nor the original", () => {
  const some = Option.some([1])
  const copy = snapshot({ some })
  expect(copy.some).not.toBe(some)
  expect(copy.some).toEqual(some)
  expect([some, copy.some, Option.getOrThrow(some)].map(Object.isFrozen)).toEqual([false, false, false])
  expect(Object.isFrozen(Option.getOrThrow(copy.some))).toBe(true)
  expect(isUnchanged(copy)).toBe(true)
  ;(copy.some as { value?: unknown }).value = [2]
  expect(isUnchanged(copy)).toBe(false)
})

it("returns primitives unchanged", () => {
  expect(snapshot(null)).toBe(null)
  expect(snapshot("text")).toBe("text")
})

it("does not share the encoding of class instances between encoders, since it depends on the Schema", () => {
  const options = instancesOf(Schema.Array(Schema.Union([Schema.Duration, Schema.Option(Schema.Int)])))
  const value = snapshot([Option.some(1)], options)
  expect(encoder(options)(value)).toBe(encoder(options)([Option.some(1)]))
  expect(encode(value)).toBe(encode([Option.some(1)]))
  expect(encode(value)).not.toBe(encoder(options)(value))
})
