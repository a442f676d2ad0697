import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { bag, range, variables } from "../../../../src/index.ts"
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
