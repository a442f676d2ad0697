import { expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { longTraces } from "../../../bench/long-traces.ts"

it.each(
  [
    ["numbered requests", "inconsistent"],
    ["late duplicates", "inconsistent"],
    ["drifting clocks", "inconsistent"],
    // Any delivery from a channel may have left a copy, and the memory does not suffice to rule them all out.
    ["duplicates on channels", "unknown"],
  ] as const,
)("validates a trace that its memory could not hold: %s", (name, wrong) => {
  const { eventsOf, model } = longTraces[name]
  const oracle = new Oracle(model(), { bytes: 4_000_000 })
  for (let id = 1; id <= 600; id++) expect(oracle.recordAll(eventsOf(id)).verdict).toBe("consistent")
  // The client is waiting, so it cannot send another request.
  const [request] = eventsOf(601)
  expect(oracle.record(request, request).verdict).toBe(wrong)
})
