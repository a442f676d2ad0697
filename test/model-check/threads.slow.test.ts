import { Effect } from "effect"
import { expect, it } from "vitest"
import { check, type ThreadOptions } from "../../model-check/check/check.ts"
import { TwoPhase } from "../../spec/tla/index.ts"
import { InvalidDefinition } from "../../src/index.ts"
import { long } from "../support/slow.ts"
import { project } from "./simulation/project.ts"

const module = new URL("fixtures/announced-model.ts", import.meta.url)

/**
 * Checks TwoPhase with 8 resource managers, waiting for the second thread to load so that it joins even on a busy
 * machine.
 */
const checkInParallel = (rms: number | undefined, from = module) => {
  const loaded = new Int32Array(new SharedArrayBuffer(4))
  return Effect.runPromise(check(TwoPhase({ rms: 8 }), {
    threads: { count: 2, module: from, given: { rms, loaded } },
    slice: 10,
    onProgress: ({ distinct }) => {
      if (distinct > 450_000) Atomics.wait(loaded, 0, 0, 60_000)
    },
  }))
}

it("searches a large state space with several threads, which can load an enum", async () => {
  const report = await checkInParallel(8, project({ "model.ts": `enum Size { One }\nexport * from "${module}"` }))
  expect(report).toMatchObject({ verdict: "holds", distinct: 1_745_408, generated: 18_507_778, depth: 26, queue: 0 })
  expect(report.remarks).toBeUndefined()
  expect(report.peakMemoryBytes).toBeGreaterThanOrEqual(report.memoryBytes)
  // Each thread fills its own cache of model calls.
  const sequential = await Effect.runPromise(check(TwoPhase({ rms: 8 })))
  expect(report.userCalls).toBeGreaterThan(sequential.userCalls)
})

long("explains why the search ran on a single thread", async () => {
  const { remarks, verdict } = await checkInParallel(undefined)
  expect(verdict).toBe("holds")
  expect(remarks).toEqual([
    `the search ran on a single thread: ${module.href} exports neither the model TwoPhase nor a load function that builds it`,
  ])
})

it.each([
  {
    threads: 3 as never,
    reason: "the threads option is 3, but worker threads must load the model from a module; " +
      `pass { count: 3, module: new URL("./model.ts", import.meta.url) }`,
  },
  { threads: { count: 0, module }, reason: "threads.count is 0; expected an integer from 1 to 32" },
  {
    threads: { count: 2 } as ThreadOptions,
    reason:
      `threads.module must be the URL of a module that exports the model, such as new URL("./model.ts", import.meta.url)`,
  },
])("rejects $threads", async ({ reason, threads }) => {
  const { reason: actual } = await Effect.runPromise(Effect.flip(check(TwoPhase({ rms: 1 }), { threads })))
  expect(actual).toEqual(new InvalidDefinition({ reason }))
})
