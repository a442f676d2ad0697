import { Effect, Equal, Schema } from "effect"
import * as fc from "fast-check"
import { inspect, isDeepStrictEqual } from "node:util"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { numberedView } from "../../../../model-check/engine/memo/numbered-view.ts"
import { NOTHING_WRITTEN, Recorder } from "../../../../model-check/engine/memo/recorder.ts"
import { recordView, Undeclared } from "../../../../model-check/engine/memo/views.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { record, type State, variables } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { GameOfLife } from "../../../bench/hard-models.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { slow } from "../../../support/slow.ts"

const HELD = { 1: "a", 2: "b", "-1": "c", 0.5: "d" }

/** A copy-backed view, the equivalent record view, and a count of getter calls. */
const views = () => {
  const asked = { times: 0 }
  const getters = new Map(Object.entries(HELD).map(([key, value]) => [key, () => (asked.times++, value)]))
  const view = numberedView(getters, ["row"], () => 0, { objects: 0 })
  for (let reads = 0; reads <= getters.size; reads++) Reflect.get(view(), 1)
  return { asked, copied: view(), plain: recordView(getters, ["row"])() }
}

/** The result of an operation on a view: a value, or the kind of error. */
const tried = (use: (view: any) => unknown, view: object): unknown => {
  try {
    return use(view)
  } catch (error) {
    return error instanceof Undeclared ? [error.variable, error.known] : (error as Error).name
  }
}

const uses: ReadonlyArray<(view: any) => unknown> = [
  (view) => [view[1], view["2"], view[-1], view[0.5]],
  (view) => view[3],
  (view) => view[Number.NaN],
  (view) => view.length,
  (view) => view.__proto__,
  (view) => view[Symbol.iterator],
  (view) => [1 in view, 3 in view, "toString" in view, Object.hasOwn(view, 2), view.hasOwnProperty(3)],
  (view) => [{ ...view }, Object.entries(view), Reflect.ownKeys(view), JSON.stringify(view), `${view}`],
  (view) => {
    const keys = []
    for (const key in view) keys.push(key)
    return keys
  },
  (view) => [Object.getPrototypeOf(view) === Object.prototype, view instanceof Object, view.constructor],
  (view) => [isDeepStrictEqual(view, HELD), isDeepStrictEqual(view, { ...HELD, 1: "z" }), Equal.equals(view, HELD)],
  (view) => typeof inspect(view),
  (view) => [Object.isFrozen(view), Object.isExtensible(view)],
  (view) => Object.freeze(view) === view,
  (view) => view[1] = "z",
  (view) => view[3] = "z",
  (view) => delete view[1],
  (view) => Object.defineProperty(view, 1, { value: "z" }),
  (view) => Object.defineProperty(view, 3, { value: "z" }),
  (view) => Object.setPrototypeOf(view, null),
]

slow("returns and throws like a record view, after any sequence of operations", async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...uses), { maxLength: 8 }), (some) => {
      const { copied, plain } = views()
      for (const use of some) expect(tried(use, copied)).toEqual(tried(use, plain))
    }),
    { numRuns: 1_000 },
  )
})

it("reads nothing once it has a copy", () => {
  const { asked, copied } = views()
  const before = asked.times
  expect([{ ...copied }, asked.times]).toEqual([HELD, before])
})

describe("a recorder with copy-backed views", () => {
  const declared = { grid: record([1, 2], record([1, 2], Schema.Int)) }
  const recording = () => {
    const layout = new Layout(slots(declared), 0)
    const recorder = new Recorder(layout)
    const field = layout.valueField[0]
    const [five, six] = [5, 6].map((value) => layout.number(field, value)) as [number, number]
    layout.settle()
    const load = (number: number): void => {
      const words = new Int32Array(layout.stride)
      layout.set(words, 0, field, number)
      recorder.load(0, words, 0)
    }
    const corner = () => (recorder.view(0) as State<typeof declared>).grid[1]?.[1]
    recorder.begin(false)
    for (const number of [five, six, five]) {
      load(number)
      for (let reads = 0; reads < 5; reads++) corner()
    }
    return { corner, field, five, load, recorder, six }
  }

  it("shows the state that was loaded last", () => {
    const { corner, load, six } = recording()
    expect(corner()).toBe(5)
    load(six)
    expect(corner()).toBe(6)
  })

  it("logs exactly the fields read once recording resumes", () => {
    const { corner, field, five, recorder } = recording()
    recorder.begin()
    expect([corner(), recorder.log]).toEqual([5, [2 * field, five]])
  })

  it("shows pending writes and overrides instead of the loaded state", () => {
    const { corner, field, recorder, six } = recording()
    recorder.written = new Map([[field, six]])
    expect(corner()).toBe(6)
    recorder.written = NOTHING_WRITTEN
    expect(corner()).toBe(5)
    recorder.shown = { read: () => six, query: () => [] }
    expect(corner()).toBe(6)
  })
})

slow("finds a violation that depends on the prototype of a record, long after the property has lost its tree", () => {
  const { action, always, model } = variables({ cell: record([1, 2], Schema.Int) })
  // A deep comparison as people write it. No trap of a prototype could notice that it is compared by identity.
  const isEqual = (one: object, other: object): boolean =>
    Object.values(one).join() === Object.values(other).join() &&
    Object.getPrototypeOf(one) === Object.getPrototypeOf(other)
  const counter = model({
    name: "counter",
    initial: { cell: { 1: 0, 2: 0 } },
    actions: { count: action(({ cell }) => cell[1] + cell[2] < 5_000 && { cell: { 1: cell[1] + 1 } }) },
    properties: { avoidsGoal: always(({ cell }) => !isEqual(cell, { 1: 4_000, 2: 0 })) },
  })
  expect(Effect.runSync(check(counter)).verdict).toBe("violated")
})

slow("agrees with the naive twin on the Game of Life, even after the tree is abandoned", () => {
  const life = GameOfLife(4)
  // If every grid were initial, no state would be new.
  const model = { ...life, initial: life.initial.filter((_, index) => index % 31 === 0) }
  const { distinct, generated } = naiveTwin(model)
  expect(Effect.runSync(check(model))).toMatchObject({ distinct, generated })
})
