import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { counters } from "./counters.ts"

it("threads check the invariants of a large model before its liveness", async () => {
  const controller = new AbortController()
  const phases = new Set<string | undefined>()
  const threads = { count: 2, module: new URL("counters.ts", import.meta.url), given: 10 }
  const report = await Effect.runPromise(check(counters(10, 3), {
    threads,
    symmetry: false,
    signal: controller.signal,
    slice: 5,
    onProgress: ({ phase }, report) => {
      phases.add(phase)
      if (report().properties[0]?.verdict === "holds") controller.abort()
    },
  }))
  expect([report.stopped, report.properties.map(({ verdict }) => verdict)]).toEqual(["interrupted", [
    "holds",
    "incomplete",
  ]])
  expect([phases.has("safety"), report.remarks])
    .toEqual([true, ["threads apply only to the safety phase, which found 1,048,576 states"]])
})
