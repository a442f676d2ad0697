import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { bag, range, set, variables } from "../../../../src/index.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"

it("evaluates gated instances whose count field widens long after the tables were built", () => {
  const { action, each, model } = variables({
    hour: range(0, 15),
    minute: range(0, 15),
    sent: bag(["one", "two", "three"]),
  })
  const crowded = model({
    name: "crowded",
    initial: { hour: 0, minute: 0, sent: ["one", "two", "three"] },
    actions: {
      tick: action((s) => s.minute < 15 ? { minute: s.minute + 1 } : s.hour < 15 && { hour: s.hour + 1, minute: 0 }),
      // Mostly nothing is received, so gates are closed.
      receive: action({ message: each("sent") }, (s, { message }) => s.minute === 9 && { sent: { remove: [message] } }),
      crowd: action((s) => s.hour === 14 && s.minute === 3 && s.sent.count("one") < 9 && { sent: { add: ["one"] } }),
    },
    properties: {},
  })
  const search = new ExplicitSearch(crowded)
  while (!search.run(Infinity));
  const { distinct, generated } = search.report()
  const twin = naiveTwin(crowded)
  expect([distinct, generated]).toEqual([twin.distinct, twin.generated])
})

it.each([
  { what: "set", sent: set(Schema.Int) },
  { what: "bag", sent: bag(Schema.Int) },
])("takes the steps over an element of a $what that the constraint has discovered", ({ sent }) => {
  const { action, always, each, model } = variables({ n: range(0, 3), sent, received: range(0, 3) })
  const probing = model({
    name: "probing",
    initial: { n: 0, sent: [], received: 0 },
    actions: {
      tick: action((s) => s.n < 3 && { n: s.n + 1 }),
      send: action((s) => s.n === 2 && s.sent.size === 0 && { sent: { add: [1] } }),
      receive: action({ message: each("sent") }, (_, { message }) => ({ received: message })),
    },
    // It is always true, but looks for the element 1 before any step has sent it.
    constraint: (s) => !s.sent.has(s.n),
    properties: { silent: always((s) => s.received === 0) },
  })
  for (const search of ["bfs", "dfs", "dfid", "symbolic"] as const) {
    expect([search, Effect.runSync(check(probing, { search })).verdict]).toEqual([search, "violated"])
  }
})
