import { Effect } from "effect"
import { expect, it } from "vitest"
import { check, type ThreadOptions } from "../../model-check/check.ts"
import { TwoPhase } from "../../spec/tla/index.ts"
import { InvalidDefinition } from "../../src/index.ts"

const module = new URL("fixtures/large-model.ts", import.meta.url)

it("searches with several threads what has more than a million states", async () => {
  const report = await Effect.runPromise(check(TwoPhase({ rms: 8 }), { threads: { count: 2, module, given: 8 } }))
  expect(report).toMatchObject({ verdict: "holds", distinct: 1_745_408, generated: 18_507_778, depth: 26, queue: 0 })
  expect(report.remarks).toBeUndefined()
  expect(report.peakMemoryBytes).toBeGreaterThanOrEqual(report.memoryBytes)
})

it("says why nobody helps", async () => {
  const nowhere = new URL("fixtures/small.ts", import.meta.url)
  const { remarks, verdict } = await Effect.runPromise(
    check(TwoPhase({ rms: 8 }), { threads: { count: 2, module: nowhere } }),
  )
  expect(verdict).toBe("holds")
  expect(remarks).toEqual([
    `one thread has searched alone: ${nowhere.href} exports neither the model TwoPhase nor a function load that makes it`,
  ])
})

it.each([
  { threads: { count: 0, module }, reason: "the count of threads is 0; give an integer from 1 to 32" },
  {
    threads: { count: 2 } as ThreadOptions,
    reason: `threads need the address of a module that exports the model, as new URL("./model.ts", import.meta.url)`,
  },
])("refuses $threads", async ({ reason, threads }) => {
  const { reason: said } = await Effect.runPromise(Effect.flip(check(TwoPhase({ rms: 1 }), { threads })))
  expect(said).toEqual(new InvalidDefinition({ reason }))
})
