/** A limit that comes from an environment variable is a string. Each entry point rejects it with its area's error. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { graph } from "../../model-check/check/check.ts"
import { withProgram } from "../../model-check/conformance/index.ts"
import { assertConsistent, judge, judgeTransactions, mutex, OnlineJudge } from "../../model-check/oracle/index.ts"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { simulate } from "../../model-check/simulation/index.ts"
import { TCommit } from "../../spec/tla/index.ts"
import { optimisticClient, sharedLockClient } from "../../src/lock/index.ts"

const model = TCommit({ rms: 1 })

it.each<[string, string, (limit: any) => unknown]>([
  ["milliseconds", "InvalidLimit", (milliseconds) => judge(mutex(), [], { milliseconds })],
  ["versions", "InvalidLimit", (versions) => judge(mutex(), [], { staleness: { versions } })],
  ["bytes", "InvalidLimit", (bytes) => assertConsistent(mutex(), [], { bytes })],
  ["milliseconds", "InvalidLimit", (milliseconds) => judgeTransactions("serializable", [], { milliseconds })],
  ["maxCandidates", "InvalidDefinition", (maxCandidates) => new OnlineJudge(mutex(), { maxCandidates })],
  ["milliseconds", "InvalidDefinition", (milliseconds) => new Oracle(model, { milliseconds })],
  ["graph", "CheckFailed", (limit) => Effect.runSync(graph(model, limit))],
  ["maxSteps", "SimulationError", (maxSteps) => simulate(() => {}, { maxSteps })],
  ["stallSeconds", "SimulationError", (stallSeconds) => withProgram(["node"], async () => {}, { stallSeconds })],
  ["maxAttempts", "InvalidDefinition", (maxAttempts) => optimisticClient("store", 1, maxAttempts)],
  ["requests", "InvalidDefinition", (requests) => sharedLockClient("server", "read", 1, requests)],
])("%s as text is rejected with %s", async (name, _tag, call) => {
  const message = expect.stringMatching(new RegExp(`${name} .*"900"`))
  await expect(Promise.try(call, "900")).rejects.toMatchObject({ _tag, message })
})

it("a limit on time may be a fraction, or infinite", () => {
  for (const milliseconds of [60_000.5, Infinity]) expect(() => judge(mutex(), [], { milliseconds })).not.toThrow()
})

it("a client of an optimistic lock needs an attempt", () => {
  expect(() => optimisticClient("store", 1, 0)).toThrow("maxAttempts is 0; expected an integer of at least 1")
})

it("a simulation suggests a spelling", async () => {
  const options: object = { maxSecond: 1 }
  await expect(simulate(() => {}, options)).rejects.toThrow("did you mean maxSeconds?")
})
