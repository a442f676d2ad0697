import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { add, type Property, range, set, variables } from "../../../../src/index.ts"

it("evaluates a property on an element that no function has read", () => {
  const { action, always, each, model } = variables({ n: Schema.Literals(range(0, 9)), sent: set(Schema.Int) })
  const search = new ExplicitSearch(model({
    name: "sending",
    initial: { n: 0, sent: [] },
    actions: { send: action((s) => s.n < 9 && { n: s.n + 1, sent: add(s.n) }) },
    properties: { small: always({ m: each("sent") }, (_, { m }) => m < 5) },
  }))
  while (!search.run(Infinity));
  const [small] = search.report().properties
  expect([small?.verdict, small?.parameters, small?.trace?.steps.length]).toEqual(["violated", { m: 5 }, 7])
})

it("evaluates a property on an element that is discovered late", () => {
  const { action, always, each, model } = variables({ n: range(0, 9), sent: set(Schema.Int) })
  const search = new ExplicitSearch(model({
    name: "sending late",
    initial: { n: 0, sent: [] },
    actions: { count: action((s) => s.n < 9 && { n: s.n + 1, sent: s.n % 7 === 0 ? add(s.n) : {} }) },
    properties: { small: always({ m: each("sent") }, (_, { m }) => m < 5) },
  }))
  while (!search.run(Infinity));
  const [small] = search.report().properties
  expect([small?.verdict, small?.parameters, small?.trace?.steps.length]).toEqual(["violated", { m: 7 }, 9])
})

it("evaluates a property whose read set grows after another one is decided", () => {
  const { action, always, model } = variables({ x: range(0, 4), y: range(0, 9) })
  const search = new ExplicitSearch(
    model({
      name: "counting",
      initial: { x: 0, y: 0 },
      actions: {
        moreX: action((s) => s.x < 4 && { x: s.x + 1 }),
        moreY: action((s) => s.x === 4 && s.y < 9 && { y: s.y + 1 }),
      },
      properties: {
        // Deciding this one reindexes the predicates, at which point `little` has read only `x`.
        low: always((s) => s.x < 2),
        little: always((s) => s.x < 3 || s.y < 5),
      },
    }),
    { keepGoing: true },
  )
  while (!search.run(Infinity));
  expect(search.report().properties.map(({ trace }) => trace?.steps.length)).toEqual([3, 10])
})

it("rejects a property of an unknown kind, such as one from another version", () => {
  const { model } = variables({ n: [0, 1] })
  const still = model({ name: "still", initial: { n: 0 }, actions: {} })
  const properties = { odd: { kind: "always", parameters: {}, holds: () => false } as unknown as Property }
  expect(() => new ExplicitSearch({ ...still, properties })).toThrow(
    "this version of Touchstone cannot check the property odd",
  )
})
