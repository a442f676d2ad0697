/**
 * Release 0.3.0 wrote `fixtures/logs-0.3.0.json`: the store of every process of the `releasedSystems`, after `c1` had
 * completed one request. Never regenerate it.
 */
import { Effect } from "effect"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { inMemoryStore, recordedTrace } from "../../../src/runtime/index.ts"
import { pass, running, simulated, until } from "../runtime/simulated.ts"
import { READ, releasedSystems } from "./released-systems.ts"

type Name = keyof typeof releasedSystems

const logs: { readonly [name in Name]: { readonly [process: string]: { readonly [key: string]: string } } } = JSON
  .parse(
    readFileSync(new URL("fixtures/logs-0.3.0.json", import.meta.url), "utf8"),
  )

/** Starts every process of a system on its old log. */
const upgraded = Effect.fnUntraced(function*(name: Name) {
  const { kept, run } = running(releasedSystems[name])
  const nodes = new Map<string, Effect.Success<ReturnType<typeof run>>>()
  for (const [process, log] of Object.entries(logs[name])) {
    for (const [key, text] of Object.entries(log)) kept.get(process)!.set(key, text)
    nodes.set(process, yield* run(process))
  }
  return (process: string) => nodes.get(process)!
})

it.each(Object.keys(releasedSystems) as Array<Name>)(
  "every process of %s restarts on its old log",
  (name) =>
    simulated(Effect.gen(function*() {
      const node = yield* upgraded(name)
      yield* pass()
      for (const process of Object.keys(logs[name])) expect(yield* node(process).state()).toBeDefined()
    })),
)

it("an upgraded client does not reuse the sequence numbers of the old release", () =>
  simulated(Effect.gen(function*() {
    const node = yield* upgraded("atomic")
    yield* node("c1").choose("ask", { operation: READ })
    yield* until(Effect.map(node("c1").state(), (state) => !Object(state).waiting))
    expect(yield* node("server").state()).toMatchObject({
      sessions: { answers: { c1: { sequence: 1_000_000_001, result: { _tag: "ReadOk", value: "v1" } } } },
    })
  })))

it("a key that the old release stored without its client still deduplicates a retry", () =>
  simulated(Effect.gen(function*() {
    const node = yield* upgraded("idempotencyKey")
    yield* pass(10)
    expect(yield* node("c1").state()).toMatchObject({ answer: { _tag: "Completed" } })
    expect(yield* node("service").state()).toMatchObject({ object: ["charge"] })
  })))

it("an order that the old release committed is not charged again", () =>
  simulated(Effect.gen(function*() {
    const node = yield* upgraded("shop")
    yield* until(Effect.map(node("c1").state(), (state) => Object(state).answer !== null))
    expect(yield* node("c1").state()).toMatchObject({ answer: { _tag: "Completed", result: "ordered" } })
    expect(yield* node("payment.server").state()).toMatchObject({
      sessions: { object: { items: { card: { left: 1 } } } },
    })
  })))

it("the traces in the old logs are still behaviours of the model", () => {
  const traces = Object.values(logs.primaryBackup).map((log) =>
    Effect.runSync(Effect.provide(recordedTrace(), inMemoryStore(new Map(Object.entries(log)))))
  )
  expect(traces.flat().length).toBeGreaterThan(8)
  expect(judgeTrace(releasedSystems.primaryBackup.model(), traces)).toMatchObject({
    verdict: { verdict: "consistent" },
  })
})
