import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { orderedInRounds } from "../../../model-check/explorer/story-order.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { eventOf } from "../../../model-check/report/trace/flight.ts"
import { twoPhaseCommitSuite } from "../../../model-check/suites/commit/two-phase-commit.ts"
import type { Trace } from "../../../src/index.ts"

const blocked = twoPhaseCommitSuite.configurations.find(({ name }) => name === "blocked-2")!
const model = blocked.model(blocked.constants)
const trace = Effect.runSync(check(model)).properties.find(({ verdict }) => verdict === "violated")?.trace as Trace

it("keeps the steps and the final state, and moves the fault later", () => {
  const reordered = orderedInRounds(model, trace, false)
  const steps = ({ steps }: Trace) => steps.map(({ action, parameters }) => JSON.stringify([action, parameters]))
  expect(steps(reordered)).not.toEqual(steps(trace))
  expect(steps(reordered).toSorted()).toEqual(steps(trace).toSorted())
  expect(reordered.steps.at(-1)?.state).toEqual(trace.steps.at(-1)?.state)
  expect(new Oracle(model).judge(reordered.steps).verdict).toBe("consistent")
  const fault = ({ steps }: Trace) => steps.findIndex((step) => eventOf(step) === "stop")
  expect(fault(reordered)).toBeGreaterThan(fault(trace))
})

it("keeps the order of a lasso, unless it only stutters at the end", () => {
  const last = trace.steps.length - 1
  expect(orderedInRounds(model, { ...trace, loop: 0 }, false).steps).toEqual(trace.steps)
  const ended = orderedInRounds(model, { ...trace, loop: last }, false)
  expect([ended.loop, ended.steps]).toEqual([last, orderedInRounds(model, trace, false).steps])
})

it("keeps the last step in place for a step property", () => {
  expect(orderedInRounds(model, trace, true).steps.at(-1)?.parameters).toEqual(trace.steps.at(-1)?.parameters)
})

it("rejects a trace that is not a behaviour of the model", () => {
  const cut = { steps: [...trace.steps.slice(0, 1), ...trace.steps.slice(4)] }
  expect(() => orderedInRounds(model, cut, false)).toThrow(/cannot take step \d of its own trace/)
})
