import { Schema } from "effect"
import { expect, it } from "vitest"
import { Oracle } from "../../../../model-check/testing/testing.ts"
import { variables, view } from "../../../../src/index.ts"

it("validates the actual numbers of a log against a model with a view", () => {
  const { action, model } = variables({ sent: Schema.Int, acknowledged: Schema.Int })
  const channel = model({
    name: "channel",
    initial: { sent: 0, acknowledged: 0 },
    actions: {
      send: action((s) => s.sent === s.acknowledged && { sent: s.sent + 1 }),
      acknowledge: action((s) => s.sent > s.acknowledged && { acknowledged: s.sent }),
    },
  })
  const oracle = new Oracle(view(channel, { difference: ["sent", "acknowledged"] }), { unlogged: 1 })
  const verdictOn = (numbers: ReadonlyArray<number>) =>
    oracle.judge(numbers.map((sent) => ({ action: "send", state: { sent } }))).verdict
  expect([verdictOn([1, 2, 3]), verdictOn([1, 1, 1])]).toEqual(["consistent", "inconsistent"])
})
