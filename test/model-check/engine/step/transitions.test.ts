import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { type AnyModel, bag, range, set, variables } from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"

const callsOf = (model: AnyModel) => {
  const search = new ExplicitSearch(model)
  while (!search.run(Infinity));
  const { distinct, userCalls } = search.report()
  return { distinct, userCalls }
}

it("calls an action that adds to a bag once per count only if it reads the count", () => {
  const { action, model } = variables({ sent: bag(Schema.String) })
  const sending = (looks: boolean) =>
    callsOf(model({
      name: "sending",
      initial: { sent: [] },
      actions: {
        send: action((s) => ({ sent: { add: looks && s.sent.count("m") > 99 ? [] : ["m"] } })),
      },
      constraint: (s) => s.sent.size < 40,
      properties: {},
    }))
  const [blind, looking] = [sending(false), sending(true)]
  expect([blind.distinct, looking.distinct]).toEqual([41, 41])
  expect(looking.userCalls - blind.userCalls).toBeGreaterThanOrEqual(38)
})

it.each([{ what: "set", sent: set(Schema.String) }, { what: "bag", sent: bag(Schema.String) }])(
  "binds an element of a $what that is discovered after the read sets are stable",
  ({ sent }) => {
    const { action, each, model } = variables({ n: range(0, 30), sent, taken: [0, 1] })
    const late = model({
      name: "late",
      initial: { n: 0, sent: [], taken: 0 },
      actions: {
        // Its read set is complete from the start.
        count: action((s) => s.n < 30 && { n: s.n + 1, sent: { add: s.n === 20 ? ["m"] : [] } }),
        take: action({ m: each("sent") }, (_, { m }) => ({ sent: { remove: [m] }, taken: 1 })),
      },
    })
    // From n = 21 on, there are two states: before and after `take`.
    expect(callsOf(late).distinct).toBe(31 + 10)
  },
)

slow("distinguishes all counts of a bag element", () => {
  const { action, model } = variables({ sent: bag(Schema.String) })
  const counting = model({
    name: "counting",
    initial: { sent: [] },
    actions: { send: action(() => ({ sent: { add: ["m"] } })) },
    constraint: (s) => s.sent.size < 2_000,
  })
  expect(callsOf(counting).distinct).toBe(2_001)
})
