import { Equal, Schema } from "effect"
import * as fc from "fast-check"
import { format, inspect } from "node:util"
import { beforeEach, describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { type AnyModel, encode, type Model, range, record, set, type State, variables } from "../../../../src/index.ts"
import { isModelError } from "../../../../src/model/errors.ts"
import { agree, choices } from "../../../support/agreement.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowGroup } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"

const SMALL = {
  GROUPED_INSTANCES: 2,
  SMALLEST_GROUP: 2,
  SORT_MOVES: 0,
  KERNEL_AFTER: 0,
  SMALLEST_HEAP: 2 ** 18,
  BUILT: 8,
  STABLE_MIN: 3,
  REST: 0,
}
let now = SMALL
const use = (drawn: object): void => lower(now = { ...SMALL, ...drawn })
beforeEach(() => use({}))

/** The report of a search without its costs, or its error; and the number of calls. */
const searched = (model: AnyModel, isGrouped: boolean, slice = Infinity) => {
  // Clusters change the order of steps, and grouped instances are in none.
  lower({ ...now, CLUSTER_BITS: -1, ...!isGrouped && { GROUPED_INSTANCES: Infinity } })
  try {
    const search = new ExplicitSearch(model, { keepGoing: true, maxStates: 300 })
    while (!search.run(slice));
    const { memoryBytes: _, peakMemoryBytes: __, seconds: ___, userCalls, ...result } = search.report()
    return { result, userCalls }
  } catch (error) {
    if (!isModelError(error)) throw error
    return { result: error.message, userCalls: NaN }
  } finally {
    lower(now)
  }
}

const BITS = [0, 1]
const domains = {
  x: range(0, 2),
  y: Schema.Int,
  up: record(BITS, Schema.Boolean),
  sent: set(Schema.Int),
  last: Schema.Array(Schema.Int),
}
type S = State<typeof domains>
const { action, always, model, reachable } = variables(domains)
const initial = { x: 0, y: 0, up: () => false, sent: [], last: [] }

slowGroup("on random actions", () => {
  type Option = null | number | { readonly n: number; readonly more?: ReadonlyArray<number> } | ReadonlySet<number>
  interface Arguments {
    readonly a: number
    readonly list: ReadonlyArray<number>
    readonly option: Option
  }
  const small = fc.nat(2)
  const option: fc.Arbitrary<Option> = fc.oneof(
    fc.constant(null),
    small,
    small.map((n) => new Set([n])),
    small.map((n) => ({ n })),
    fc.tuple(small, fc.array(small, { maxLength: 1 })).map(([n, more]) => ({ n, more })),
  )

  /** Numbers from 0 to 2 that depend on the state, on the arguments, or on both. */
  const TERMS: { readonly [name: string]: (s: S, p: Arguments) => number } = {
    one: () => 1,
    x: (s) => s.x,
    y: (s) => s.y,
    size: (s) => s.sent.size % 3,
    last: (s) => s.last[0] ?? 0,
    a: (_, p) => p.a,
    length: (_, p) => p.list.length,
    first: (_, p) => p.list[0] ?? 0,
    chosen: (s, p) => p.list[s.x % 2] ?? 2,
    either: (s, p) => s.up[0] ? p.a : p.list.at(-1) ?? 0,
    every: (s, p) => Number(p.list.every((n) => s.up[n % 2])),
    has: (s, p) => Number(s.sent.has(p.a)),
    equal: (_, p) => Number(Equal.equals(p.list, [1, 1])),
    keys: (_, p) => Object.keys(p.option ?? {}).length,
    option: (s, { option }) =>
      typeof option === "number" || option === null
        ? option ?? 0
        : "n" in option
        ? option.more?.[0] ?? option.n
        : Number(option.has(s.x)),
    encoded: (_, p) => encode(p).length % 3,
    caught: (s, p) => {
      try {
        return p.a
      } catch {
        return s.y
      }
    },
  }
  const term = fc.constantFrom(...Object.keys(TERMS))
  const rule = fc.record({
    a: fc.uniqueArray(small, { minLength: 1 }),
    list: fc.array(fc.array(small, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 4 }),
    option: fc.array(option, { minLength: 1, maxLength: 3 }),
    guard: fc.array(fc.tuple(term, term), { maxLength: 3 }),
    write: fc.constantFrom("x", "y", "up", "add", "remove", "later", "last", "nothing"),
    term,
  })
  const description = fc.record({ rules: fc.array(rule, { minLength: 1, maxLength: 3 }), isFailing: fc.boolean() })
  type Description = typeof description extends fc.Arbitrary<infer A> ? A : never

  const modelOf = ({ isFailing, rules }: Description) =>
    model({
      name: "random",
      initial,
      actions: {
        tick: action((s) => ({ x: (s.x + 1) % 3 })),
        ...Object.fromEntries(rules.map(({ guard, term, write, ...parameters }, index) => [
          `rule${index}`,
          action(parameters, (s, p) => {
            if (!guard.every(([one, other]) => TERMS[one](s, p) <= TERMS[other](s, p))) return false
            const value = () => TERMS[term](s, p)
            if (isFailing && s.x === 2 && value() === 1) throw new Error("failed")
            switch (write) {
              case "x":
                return { x: value() + Number(isFailing) }
              case "y":
                return { y: value() }
              case "up":
                return { up: { [value() % 2]: s.x > 0 } }
              case "add":
                return { sent: { add: [value()] } }
              case "remove":
                return { sent: { remove: [value()] } }
              case "later":
                return { y: (y: number) => (y + value()) % 3 }
              case "last":
                return { last: p.list }
              case "nothing":
                return {}
            }
          }),
        ])),
      },
      properties: { low: always((s) => s.y + s.sent.size < 3), up: reachable((s) => s.up[1] === true) },
    })

  /** Small trees are abandoned, so that groups are also evaluated directly. */
  const thresholds = fc.record({ FEW_BYTES: fc.constantFrom(600, 2 ** 20), SMALLEST_GROUP: fc.constantFrom(2, 4) })

  it("groups agree with the naive twin", async () => {
    let large = 0
    await fc.assert(
      fc.property(description, choices, thresholds, (description, choices, drawn) => {
        use(drawn)
        const size = agree(modelOf({ ...description, isFailing: false }), choices, 60)
        fc.pre(size !== undefined)
        // The action `tick` alone reaches three states.
        if (size > 12) large++
      }),
      reaching(10, { large: 1 }, () => ({ large })),
    )
  }, 7_200_000)

  it("groups change neither a report nor an error, and save calls", async () => {
    let saved = 0
    let failed = 0
    await fc.assert(
      fc.property(description, thresholds, fc.constantFrom(0, Infinity), (description, drawn, slice) => {
        use(drawn)
        const grouped = searched(modelOf(description), true, slice)
        const single = searched(modelOf(description), false)
        expect(grouped.result).toEqual(single.result)
        if (grouped.userCalls < single.userCalls) saved++
        if (typeof single.result === "string") failed++
      }),
      reaching(60, { saved: 8, failed: 5 }, () => ({ saved, failed })),
    )
  }, 7_200_000)
})

const PAIRS = range(0, 2).flatMap((a) => range(0, 2).map((b) => [a, b]))

/** Expects the same result with and without groups, and returns it. */
const resultOf = (actions: Model<typeof domains>["actions"]) => {
  const made = model({ name: "made", initial, actions, properties: { low: always((s) => s.y === 0) } })
  const { result } = searched(made, true)
  expect(result).toEqual(searched(made, false).result)
  return result
}

it("advances a subgroup's tree with the values that its group has read", () => {
  const made = model({
    name: "split late",
    initial: range(0, 3).map((n) => ({ ...initial, up: { 0: n % 2 === 1, 1: n > 1 } })),
    actions: {
      tick: action((s) => s.x < 2 && { x: s.x + 1 }),
      note: action({ a: BITS, b: BITS }, (s, p) => ({ y: Number(s.up[0]) + 2 * Number(s.up[1]) + 4 * p.a })),
    },
    properties: { noted: always((s) => s.y === 0 || s.y % 2 === Number(s.up[0])) },
  })
  expect(searched(made, true).result).toMatchObject({ verdict: "holds", distinct: 33 })
})

describe("=== stays true for an argument and", () => {
  it("itself in the state", () => {
    const keep = action(
      { pair: PAIRS },
      (s, { pair }) => s.x === 0 ? { x: 1, last: pair } : s.last === pair && { y: 1 },
    )
    expect(resultOf({ keep })).toMatchObject({ verdict: "violated" })
  })

  it("a part of the argument that it depends on", () => {
    const parameters = { all: [PAIRS, PAIRS.slice(1)], pair: ({ all }: { readonly all: typeof PAIRS }) => all }
    const find = action(parameters, (_, p) => p.all.includes(p.pair) && { y: 1 })
    expect(resultOf({ find })).toMatchObject({ verdict: "violated", generated: 35 })
  })

  it("a second read of it", () => {
    const twice = action({ pair: PAIRS }, (_, p) => new Set([p.pair, p.pair]).size === 1 && { y: 1 })
    expect(resultOf({ twice })).toMatchObject({ verdict: "violated" })
  })
})

describe("an action in groups is rejected if it", () => {
  it("modifies its argument", () => {
    const push = action({ pair: PAIRS }, (s, { pair }) => s.x === 0 && { y: pair.push(1) })
    expect(resultOf({ push })).toContain("push")
  })

  slow("is impure from the start, after many splits", () => {
    let calls = 0
    const random = action({ a: range(1, 20), b: range(1, 4), c: BITS }, (_, p) => p.a + p.b > 0 && { x: calls++ % 2 })
    const made = model({ name: "impure", initial, actions: { random }, properties: {} })
    expect(searched(made, true).result).toContain("is not a pure function")
  })

  it("compares parts of the state with ===, after many splits", () => {
    const parameters = { a: range(1, 20), b: range(1, 4), c: BITS }
    const compare = action(parameters, (s, p) => p.a + p.b > 0 && Object.is(s.up, s.sent) && { x: 1 })
    expect(resultOf({ compare })).toContain("with ===")
  })

  it("changes its result later", () => {
    let isLate = false
    const late = action({ pair: PAIRS }, () => isLate && { x: 1 })
    const count = action((s) => (isLate ||= s.y > 0, s.y < 50 && { y: s.y + 1 }))
    const made = model({ name: "impure", initial, actions: { late, count }, properties: {} })
    expect(searched(made, true).result).toContain("is not a pure function")
  })
})

it.each<[string, (args: { readonly request: { readonly ids: ReadonlyArray<number> } }) => string]>([
  ["util.format", ({ request }) => format("%O", request)],
  ["util.inspect of all arguments", (args) => inspect(args)],
  ["util.inspect without custom inspection", ({ request }) => inspect(request.ids, { customInspect: false })],
  ["a property descriptor", ({ request }) => String(Object.getOwnPropertyDescriptor(request.ids, 0)?.value)],
])("gives the same report if an action reads its arguments through %s", (_, text) => {
  const requests = range(5, 8).map((id) => ({ ids: [id] }))
  const formatting = model({
    name: "formatting",
    initial,
    actions: { store: action({ request: requests }, (s, args) => s.x === 0 && text(args).includes("7") && { x: 1 }) },
    properties: { zero: always((s) => s.x === 0) },
  })
  const { result } = searched(formatting, true)
  expect(result).toMatchObject({ verdict: "violated" })
  expect(result).toEqual(searched(formatting, false).result)
})
