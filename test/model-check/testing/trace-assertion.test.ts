import { globSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import "../../../model-check/testing/vitest.ts"
import {
  assertConforms,
  assertHolds,
  assertRefines,
  commandsOf,
  fuzz,
  NotAsExpected,
  objectOf,
  replay,
  violates,
} from "../../../model-check/testing/testing.ts"
import { TwoPhase } from "../../../spec/tla/two-phase.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"

const model = TwoPhase({ rms: 2 })
const right = [{ action: "rmPrepare" }, { action: "tmRcvPrepared" }, { action: "tmAbort" }]
const wrong = right.with(2, { action: "tmCommit" })
const WHY = `TwoPhase: No behaviour explains this event, if every step was logged:
  tmCommit   (event 3)
The earlier events are explained by:`

it("accepts a trace that refines the model, and otherwise names the rejected event", () => {
  assertRefines(model, right)
  expect(right).toRefine(model)
  expect(() => assertRefines(model, wrong)).toThrow(NotAsExpected)
  expect(() => assertRefines(model, wrong)).toThrow(WHY)
  expect(() => expect(wrong).toRefine(model)).toThrow(WHY)
  expect(wrong).not.toRefine(model)
  expect(wrong).toRefine(model, { unlogged: 2 })
  expect(() => expect(right).not.toRefine(model)).toThrow("TwoPhase: A behaviour explains all events")
})

it("the logs of several machines are merged", () => {
  const manager = [{ action: "tmRcvPrepared" }, { action: "tmRcvPrepared" }, { action: "tmCommit" }]
  const resources = [{ action: "rmPrepare" }, { action: "rmPrepare" }, { action: "rmRcvCommit" }]
  expect([manager, resources]).toRefine(model)
  expect([manager.slice(1), resources]).not.toRefine(model)
  expect(() => expect([manager.slice(1), resources]).toRefine(model)).toThrow("tmCommit   (event 2 of log 1)")
})

it("an empty trace fails the test, even with `not`", () => {
  const message =
    "TwoPhase: no events were recorded, so the check is vacuous; to accept that, pass { allowEmpty: true }"
  expect(() => assertRefines(model, [])).toThrow(message)
  for (const trace of [[], [[], []]]) {
    expect(() => expect(trace).toRefine(model)).toThrow(message)
    expect(() => expect(trace).not.toRefine(model)).toThrow(message)
    expect(trace).toRefine(model, { allowEmpty: true })
  }
})

it("the message explains why the rejected event was not enabled", () => {
  expect(() => expect(wrong).toRefine(model)).toThrow(
    "tmCommit is not enabled, because tmState = init, tmPrepared has rm1, tmPrepared has no rm2.",
  )
})

it("the message links to a diagram of the accepted prefix and the rejected event", () => {
  expect(() => assertRefines(model, wrong)).toThrow(/\n {2}diagram: .+\.html$/)
  const page = globSync("node_modules/.cache/touchstone/TwoPhase-*.html").map((file) => readFileSync(file, "utf8"))
    .find((page) => page.includes("The model then rejects: tmCommit</p>"))
  expect(page?.match(/<span class="says">/g)).toHaveLength(3)
})

it("an unknown verdict fails the test, even with `not`, as do invalid arguments", () => {
  const many = Array.from({ length: 4 }, () => [{ action: "rmPrepare" }, { action: "tmRcvPrepared" }]).flat()
  const message = "No verdict: the memory limit was reached"
  const limits = { bytes: 1 }
  expect(() => assertRefines(model, many, limits)).toThrow(message)
  expect(() => expect(many).toRefine(model, limits)).toThrow(message)
  expect(() => expect(many).not.toRefine(model, limits)).toThrow(message)
  expect(() => expect("a log").toRefine(model)).toThrow("expect(…) was not given a list of events")
  expect(() => expect(right).toRefine({} as never)).toThrow("toRefine(…) was not given a model")
})

it.each(Object.entries({ assertRefines, assertHolds, assertConforms, violates, fuzz, commandsOf, objectOf, replay }))(
  "%s advises `model()` if it is given a system",
  async (_, entryPoint) => {
    const system = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network: unordered() })
    await expect(async () => Reflect.apply(entryPoint, undefined, [system, right])).rejects.toThrow(
      "pass system.model()",
    )
  },
)
