import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { walks } from "../../../../model-check/engine/walk/walk.ts"
import { names, range, set, variables } from "../../../../src/index.ts"

const { action, always, each, model, reachable, step } = variables({ n: range(0, 4), sent: set(Schema.String) })
// What is sent last comes first by its name.
const sending = model({
  name: "sending",
  initial: { n: 0, sent: [] },
  actions: {
    send: action((s) => s.n < 4 && { n: s.n + 1, sent: { add: [["d", "c", "b", "a"][s.n] as string] } }),
  },
  properties: {
    few: always({ m: each("sent") }, (s, { m }) => s.n < 3 || m === "d"),
    slow: step({ p: names("p", 3).toReversed() }, (before, after, { p }) => after.n < 3 || p === "p1" || before.n < 2),
    met: reachable({ p: names("q", 3).toReversed() }, (s) => s.n === 2),
  },
})

it.each([0, Infinity])(
  "names the first arguments for which a property is decided, in slices of %d ms",
  (milliseconds) => {
    const search = new ExplicitSearch(sending, { keepGoing: true })
    while (!search.run(milliseconds));
    expect(search.report().properties.map(({ name, parameters, trace }) => [name, parameters, trace?.steps.length]))
      .toEqual([
        ["few", { m: "b" }, 4],
        ["slow", { p: "p2" }, 4],
        ["met", { p: "q1" }, 3],
      ])
  },
)

it("decides the same on every walk, and says of a step what it says of no state", () => {
  const walk = walks(sending)
  const expected = {
    length: 3,
    reached: new Set(["met"]),
    violation: { property: "slow", kind: "step", parameters: { p: "p2" } },
  }
  for (let time = 0; time < 3; time++) expect(walk([0, 1, 2, 3, 4])).toMatchObject(expected)
})
