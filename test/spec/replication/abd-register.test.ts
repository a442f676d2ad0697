import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import { abdProperties } from "../../../spec/replication/index.ts"
import { majority } from "../../../src/consensus/index.ts"
import { unordered } from "../../../src/index.ts"
import { abdRegister } from "../../../src/replication/index.ts"

it("reports no violation for clients with unbounded requests", () => {
  const definition = {
    quorums: majority(["r1"]),
    initial: "v0",
    clients: [{ operations: [{ _tag: "Write", value: "v1" }], requests: "unbounded" }],
  } as const
  const register = abdRegister({ ...definition, network: unordered(), recording: clientHistoryRecording })
  const report = Effect.runSync(check(register.model(abdProperties(register, definition)), { maxStates: 50 }))
  expect(report.properties.filter(({ verdict }) => verdict === "violated")).toEqual([])
  // With one request there are 4 states.
  expect(report.distinct).toBeGreaterThan(4)
})
