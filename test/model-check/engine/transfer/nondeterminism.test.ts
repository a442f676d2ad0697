import { DateTime, Effect, Random, Schema } from "effect"
import { randomBytes } from "node:crypto"
import { expect, it } from "vitest"
import { watchNondeterminism } from "../../../../model-check/engine/transfer/nondeterminism.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"

const noticed = (load: () => unknown) => {
  const stop = watchNondeterminism()
  load()
  return stop()
}

it.each<readonly [string, () => unknown]>([
  // oxlint-disable-next-line no-restricted-properties -- the number is not used
  ["Math.random", () => Math.random()],
  ["Date.now", () => Date.now()],
  ["new Date", () => new Date()],
  ["performance.now", () => performance.now()],
  ["process.hrtime.bigint", () => process.hrtime.bigint()],
  ["crypto.randomUUID", () => crypto.randomUUID()],
  ["crypto.randomBytes", () => randomBytes(1)],
  ["Math.random", () => Effect.runSync(Random.next)],
  ["Date.now", () => DateTime.nowUnsafe()],
])("detects %s", (source, load) => {
  expect(noticed(load)).toContain(`calls ${source}() in nondeterminism.test.ts:`)
})

it("ignores fixed dates, and internal calls by Effect and Touchstone", () => {
  const load = () => [
    new Date(0),
    Schema.Struct({}),
    TwoPhase({ rms: 1 }),
    Effect.runSync(Effect.withSpan(Effect.void, "a")),
  ]
  expect(noticed(load)).toBeUndefined()
})

it("restores every patched source", () => {
  const sources = () => [Date, Date.now, performance.now, process.hrtime, process.hrtime.bigint, randomBytes]
  const before = sources()
  noticed(() => {})
  expect(sources().filter((source, at) => source !== before[at])).toEqual([])
})
