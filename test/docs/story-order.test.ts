import { expect, it } from "vitest"
import { toldInRounds } from "../../docs/generator/story-order.ts"
import { eventOf } from "../../model-check/report/flight.ts"
import type { Trace } from "../../src/index.ts"
import { subjectOf } from "./subjects.ts"

const { checked: [blocked] } = await subjectOf("commit/two-phase-commit", ["blocked-2"])
const { model, report } = blocked!.outcome
const trace = report.properties.find(({ verdict }) => verdict === "violated")?.trace as Trace

it("has the same steps and the same end, and the fault later", () => {
  const told = toldInRounds(model, trace, false)
  const steps = ({ steps }: Trace) => steps.map(({ action, parameters }) => JSON.stringify([action, parameters]))
  expect(steps(told)).not.toEqual(steps(trace))
  expect(steps(told).toSorted()).toEqual(steps(trace).toSorted())
  expect(told.steps.at(-1)?.state).toEqual(trace.steps.at(-1)?.state)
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
