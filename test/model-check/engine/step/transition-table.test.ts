import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { range, record, set, variables } from "../../../../src/index.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { slow } from "../../../support/slow.ts"

slow("lists correct steps after a clustered action first writes a new field", () => {
  const FLAGS = range(1, 7)
  const { action, model } = variables({
    up: record(FLAGS, Schema.Boolean),
    time: range(0, 30),
    n: Schema.Literals([0, 1]),
    sent: set([0, 1]),
  })
  const late = model({
    name: "late",
    initial: { up: () => false, time: 0, n: 0, sent: [] },
    actions: {
      raise: action({ flag: FLAGS }, (s, { flag }) => !s.up[flag] && { up: { [flag]: true } }),
      tick: action((s) => s.time < 30 && { time: s.time + 1 }),
      turn: action((s) => s.time === 30 && { n: 1 }),
      // It first adds 1 long after the tables were built from states in which `n` is 0.
      send: action((s) => ({ sent: { add: [s.n] } })),
      // This reads a flag, and so is in a different cluster from `send`.
      put: action((s) => s.up[1] && { sent: { add: [1] } }),
    },
    properties: {},
  })
  const search = new ExplicitSearch(late)
  while (!search.run(Infinity));
  const { distinct, generated, stuttering } = search.report()
  const twin = naiveTwin(late)
  // In the last state, `send` stutters.
  expect([distinct, generated, stuttering]).toEqual([twin.distinct, twin.generated, twin.stuttering])
})

it("invalidates a cluster when the read set of its action grows", () => {
  const FLAGS = range(1, 70)
  const { action, model } = variables({
    hour: range(0, 3),
    minute: range(0, 63),
    side: [0, 1],
    up: record(FLAGS, Schema.Boolean),
  })
  const late = model({
    name: "late",
    initial: ([0, 1] as const).map((side) => ({
      hour: 0,
      minute: 0,
      side,
      up: (flag: number) => flag !== 2 || side === 0,
    })),
    actions: {
      tick: action((s) => s.minute < 63 ? { minute: s.minute + 1 } : s.hour < 3 && { hour: s.hour + 1, minute: 0 }),
      cross: action((s) => s.side === 1 && s.hour === 1 && s.minute === 40 && { side: 0 }),
      // At first it reads only the time and the side, and so is clustered.
      skip: action((s) => 60 * s.hour + s.minute > 80 + s.side && FLAGS.every((flag) => s.up[flag]) && { minute: 0 }),
    },
    properties: {},
  })
  const search = new ExplicitSearch(late)
  while (!search.run(Infinity));
  const { distinct, generated } = search.report()
  const twin = naiveTwin(late)
  expect([distinct, generated]).toEqual([twin.distinct, twin.generated])
})
