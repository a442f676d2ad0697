import { Effect } from "effect"
import { afterEach, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { usedMemory } from "../../../../model-check/check/process-memory.ts"
import { watchMemory } from "../../../../model-check/cli/check/memory-share.ts"
import { LimitReached, Memory } from "../../../../model-check/engine/memory.ts"
import { TCommit } from "../../../../spec/tla/index.ts"

afterEach(() => {
  Memory.pool = undefined
})

const GIB = 2 ** 30

it("limits an allocation to an equal share of the remaining memory, and records a denial", () => {
  const model = TCommit({ rms: 1 })
  const about = { suite: "", configuration: "", constants: {}, expected: { verdict: "holds" as const } }
  const outcome = { ...about, model, report: Effect.runSync(check(model)) }
  let workers = 4
  const lackedMemory = watchMemory(usedMemory() + 40 * GIB, () => workers)
  const memory = Object.assign(new Memory(), { limit: 40 * GIB })
  memory.take(8 * GIB)
  expect(lackedMemory(outcome)).toBe(false)
  expect(memory.fits(12 * GIB)).toBe(true)
  expect(() => memory.take(12 * GIB)).toThrow(LimitReached)
  expect(lackedMemory(outcome)).toBe(true)
  workers = 1
  expect(() => memory.take(12 * GIB)).not.toThrow()
})
