import { expect, it } from "vitest"
import { Coverage } from "../../../../model-check/engine/explore/coverage.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { variables } from "../../../../src/index.ts"

it("sums enabled counts and newly found states per action", () => {
  const { action, model } = variables({ n: [0, 1] })
  const transitions = compile(model({
    name: "switches",
    initial: { n: 0 },
    actions: { set: action({ to: [0, 1] }, (_, { to }) => ({ n: to })), idle: action(() => ({})) },
  }))
  const coverage = new Coverage(transitions)
  const [first, second] = transitions.instances.flatMap(({ call: { callee } }, instance) =>
    callee.name === "set" ? [instance] : []
  ) as [number, number]
  // An initial state is credited to no action.
  coverage.found(0, -1, first)
  coverage.found(1, 0, second)
  coverage.found(2, 0, first)
  const enabled: Array<number> = []
  enabled[first] = 4
  enabled[second] = 3
  expect(coverage.report(enabled)).toEqual([
    { name: "set", enabled: 7, fresh: 2 },
    { name: "idle", enabled: 0, fresh: 0 },
  ])
})
