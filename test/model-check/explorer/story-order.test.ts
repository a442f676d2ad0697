import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { toldInRounds } from "../../../model-check/explorer/story-order.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { eventOf } from "../../../model-check/report/flight.ts"
import { twoPhaseCommitSuite } from "../../../model-check/suites/commit/two-phase-commit.ts"
import type { Trace } from "../../../src/index.ts"

const blocked = twoPhaseCommitSuite.configurations.find(({ name }) => name === "blocked-2")!
const model = blocked.model(blocked.constants)
const trace = Effect.runSync(check(model)).properties.find(({ verdict }) => verdict === "violated")?.trace as Trace

it("has the same steps and the same end, and the fault later", () => {
  const told = toldInRounds(model, trace, false)
  const steps = ({ steps }: Trace) => steps.map(({ action, parameters }) => JSON.stringify([action, parameters]))
  expect(steps(told)).not.toEqual(steps(trace))
  expect(steps(told).toSorted()).toEqual(steps(trace).toSorted())
  expect(told.steps.at(-1)?.state).toEqual(trace.steps.at(-1)?.state)
  expect(new Oracle(model).judge(told.steps).verdict).toBe("consistent")
  const fault = ({ steps }: Trace) => steps.findIndex((step) => eventOf(step) === "stop")
  expect(fault(told)).toBeGreaterThan(fault(trace))
})

it("keeps the order of what happens again and again, and not of what comes before the end", () => {
  const last = trace.steps.length - 1
  expect(toldInRounds(model, { ...trace, loop: 0 }, false).steps).toEqual(trace.steps)
  const ended = toldInRounds(model, { ...trace, loop: last }, false)
  expect([ended.loop, ended.steps]).toEqual([last, toldInRounds(model, trace, false).steps])
})

it("leaves the last step where it is, if that is what is violated", () => {
  expect(toldInRounds(model, trace, true).steps.at(-1)?.parameters).toEqual(trace.steps.at(-1)?.parameters)
})

it("refuses what is no behaviour", () => {
  const cut = { steps: [...trace.steps.slice(0, 1), ...trace.steps.slice(4)] }
  expect(() => toldInRounds(model, cut, false)).toThrow(/cannot take step \d of its own trace/)
})
