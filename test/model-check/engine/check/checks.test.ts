import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { names, range, record, set, variables } from "../../../../src/index.ts"

const { action, always, each, model, reachable, step } = variables({ n: range(0, 4), sent: set(Schema.String) })
// Messages are sent in reverse alphabetical order.
const sending = model({
  name: "sending",
  initial: { n: 0, sent: [] },
  actions: {
    send: action((s) => s.n < 4 && { n: s.n + 1, sent: { add: [["d", "c", "b", "a"][s.n]] } }),
  },
  properties: {
    few: always({ m: each("sent") }, (s, { m }) => s.n < 3 || m === "d"),
    slow: step({ p: names("p", 3).toReversed() }, (before, after, { p }) => after.n < 3 || p === "p1" || before.n < 2),
    met: reachable({ p: names("q", 3).toReversed() }, (s) => s.n === 2),
  },
})

it.each([0, Infinity])(
  "reports the least arguments that decide a property, in slices of %d ms",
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

it("checks a step property once for actions that make the same change, and blames the first", () => {
  const calls = (actions: number) => {
    const { action, model, step } = variables({ n: Schema.Int, wide: record(range(1, 70), [0]) })
    const up = action((s) => s.n < 100 && { n: s.n + 1 })
    let times = 0
    const search = new ExplicitSearch(model({
      name: "equal steps",
      initial: { n: 0, wide: () => 0 },
      actions: Object.fromEntries(names("up", actions).map((name) => [name, up])),
      // A path of over 64 reads is abandoned early.
      properties: { small: step((_, after) => (times++, Object.values(after.wide).length > 0 && after.n < 100)) },
    }))
    while (!search.run(Infinity));
    return [times, search.report().properties[0]?.trace?.steps.at(-1)?.action]
  }
  expect(calls(3)).toEqual(calls(1))
})

it("checks the same change again if it is made to another state", () => {
  const reset = model({
    name: "reset",
    initial: [{ n: 1, sent: [] }, { n: 2, sent: [] }],
    actions: { reset: action(() => ({ n: 0 })) },
    properties: { gentle: step((before, after) => before.n - after.n < 2) },
  })
  const search = new ExplicitSearch(reset)
  while (!search.run(Infinity));
  expect(search.report().verdict).toBe("violated")
})

it("gives the same result on every walk, and reports a step violation before that of its target state", () => {
  const walk = walks(sending)
  const expected = {
    length: 3,
    reached: new Set(["met"]),
    violation: { property: "slow", kind: "step", parameters: { p: "p2" } },
  }
  for (let time = 0; time < 3; time++) expect(walk([0, 1, 2, 3, 4])).toMatchObject(expected)
})
