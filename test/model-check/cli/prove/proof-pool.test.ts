import { Effect, Fiber, Result } from "effect"
import { expect, it } from "vitest"
import { defaultWorkers, proveInPool } from "../../../../model-check/cli/prove/proof-pool.ts"

/** A pool whose proofs are numbers of steps. A negative one fails. */
const poolOf = (proofs: ReadonlyArray<number>, workers: number, longest: ReadonlyArray<number> = []) => {
  const threads: Array<{ readonly proofs: Array<number>; isEnded: boolean }> = []
  const failed: Array<number> = []
  const start = Effect.acquireRelease(
    Effect.sync(() => threads[threads.push({ proofs: [], isEnded: false }) - 1]),
    (thread) => Effect.sync(() => thread.isEnded = true),
  ).pipe(Effect.map((thread) =>
    Effect.fnUntraced(function*(proof: number) {
      thread.proofs.push(proof)
      for (let step = 0; step < proof; step++) yield* Effect.yieldNow
      if (proof < 0) yield* Effect.fail("failed")
    })
  ))
  const onEnded = (proof: number, ending: Result.Result<void, string>) => Result.isFailure(ending) && failed.push(proof)
  return { failed, threads, run: proveInPool({ proofs, longest, workers, start, onEnded }) }
}

it.each([
  [1, [[1, 2, 3, 50, 90]]],
  [2, [[1, 2, 3, 50], [90]]],
  [3, [[1, 2, 3], [90], [50]]],
  [8, [[1], [90], [50], [2], [3]]],
])("starts the longest of the selected proofs first, on all but the first of %i threads", async (workers, expected) => {
  const { run, threads } = poolOf([1, 2, 3, 50, 90], workers, [99, 90, 50])
  await Effect.runPromise(run)
  expect(threads).toEqual(expected.map((proofs) => ({ proofs, isEnded: true })))
})

it("continues on a new thread after a failure", async () => {
  const { failed, run, threads } = poolOf([1, -1, 2, -2], 1)
  await Effect.runPromise(run)
  expect([failed, threads.map(({ proofs }) => proofs)]).toEqual([[-1, -2], [[1, -1], [2, -2]]])
})

it("ends all threads when it is interrupted", async () => {
  const { run, threads } = poolOf([Infinity, 1e9, 1], 2)
  await Effect.runPromise(Fiber.interrupt(Effect.runFork(run)))
  expect(threads).toEqual([{ proofs: [Infinity], isEnded: true }, { proofs: [1e9], isEnded: true }])
})

it("defaults to one thread per core and per 2 GiB, up to eight", () => {
  const machines = [[1, 64], [6, 64], [64, 64], [6, 7], [6, 1]]
  expect(machines.map(([cores, gibibytes]) => defaultWorkers(cores, gibibytes * 2 ** 30))).toEqual([1, 6, 8, 3, 1])
})
