import * as fc from "fast-check"
import { afterEach, expect, it, vi } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { Backtracking } from "../../../../model-check/engine/reduce/backtracking.ts"
import { LazyPermutation } from "../../../../model-check/engine/reduce/lazy-permutation.ts"
import { PermutedRun } from "../../../../model-check/engine/reduce/permuted-run.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { NotSymmetric } from "../../../../src/model/errors.ts"
import { jobQueue } from "../../../bench/symmetric-models.ts"
import { nearlySymmetricDescription, symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow, slowRows } from "../../../support/slow.ts"

afterEach(() => vi.restoreAllMocks())

const { evaluate } = PermutedRun.prototype
const { replayTo } = LazyPermutation.prototype

/** Every permuted run of a search, and how many of them were resumed. */
const runsOf = (model: AnyModel, resumes: boolean) => {
  const runs: Array<string> = []
  let resumed = 0
  if (!resumes) vi.spyOn(LazyPermutation.prototype, "shared", "get").mockReturnValue(-1)
  vi.spyOn(LazyPermutation.prototype, "replayTo").mockImplementation(function(this: LazyPermutation, depth) {
    resumed++
    replayTo.call(this, depth)
  })
  vi.spyOn(PermutedRun.prototype, "evaluate").mockImplementation(
    function(this: PermutedRun, call, root, permutation) {
      const result = evaluate.call(this, call, root, permutation)
      runs.push(`${root} ${permutation?.images}: ${result} at node ${this.node} after ${this.items} items`)
      return result
    },
  )
  try {
    const search = new ExplicitSearch(model, { symmetry: true, maxStates: 50 })
    while (!search.run(Infinity));
  } catch (error) {
    if (!(error instanceof NotSymmetric)) throw error
    runs.push(error.message)
  } finally {
    vi.restoreAllMocks()
  }
  return { runs, resumed }
}

it("counts the choices that a run shares with the one before, and none with an enumeration that was abandoned", () => {
  const backtracking = new Backtracking()
  const run = () => `${backtracking.shared}: ${backtracking.index(2)}${backtracking.index(2)}`
  backtracking.start()
  const runs = [run()]
  while (runs.length < 4 && backtracking.next()) runs.push(run())
  backtracking.start()
  expect([...runs, run()]).toEqual(["-1: 00", "1: 01", "0: 10", "1: 11", "-1: 00"])
})

it.each(["array", ...slowRows(["list"] as const)] as const)(
  "resumes runs as if it had made them from the start: a queue as %s",
  (kind) => {
    const model = jobQueue({ workers: 4, jobs: 4, kind })
    const { resumed, runs } = runsOf(model, true)
    expect(resumed).toBeGreaterThan(runs.length / 2)
    expect(runsOf(model, false)).toEqual({ runs, resumed: 0 })
  },
)

slow("resumes runs as if it had made them from the start: random models", async () => {
  await fc.assert(
    fc.property(fc.oneof(symmetricDescription, nearlySymmetricDescription), (description) => {
      const model = symmetricModel(description)
      expect(runsOf(model, true).runs).toEqual(runsOf(model, false).runs)
    }),
    { numRuns: models(30), ...replay },
  )
})
