import { Effect } from "effect"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { lower } from "../../../support/thresholds.ts"
import { load } from "../../fixtures/counters.ts"
import { runnersInMemory, searchAsRunner, TINY } from "../cluster/runners-in-memory.ts"
import { runToEnd } from "../threads/report-summary.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

afterAll(releaseReservedMemory)

const MAX = 11
const [STATES, PATHS] = [(MAX + 1) ** 4, (MAX + 1) ** 3]

describe("a search that resumes on a wide level keeps its decision trees", () => {
  beforeAll(() => lower({ FEW_BYTES: 2 ** 12 }))

  const noWorkers = { threads: new Threads(0), source: { module: "", model: "counters" } }
  const sizes = { ...TINY, page: 64, batch: 1_024 }

  it.each<readonly [string, (folder: string, limits: SearchOptions) => Report | Promise<Report | Error>]>([
    ["on one thread", (folder, limits) => Effect.runPromise(check(load(MAX), { ...limits, checkpoint: { folder } }))],
    [
      "in a search for several threads",
      (folder, limits) =>
        runToEnd(new ParallelSearch(load(MAX), limits, { ...noWorkers, folder: openFolder(folder, {}) })),
    ],
    ["in a cluster", (folder, limits) => searchAsRunner(load(MAX), limits, runnersInMemory(1)[0], folder, sizes)],
  ])("%s", async (_, search) => {
    const folder = scratchFolder({})
    const half = await search(folder, { maxStates: STATES / 2 }) as Report
    const whole = await search(folder, {}) as Report
    expect([half.stopped, whole.distinct]).toEqual(["max-states", STATES])
    expect(whole.userCalls - half.userCalls).toBeLessThan(3 * PATHS)
  })
})
