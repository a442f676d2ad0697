import { Effect, Fiber } from "effect"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { DEPTH } from "../../../../model-check/engine/abi.ts"
import { openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { LevelFrontier } from "../../../../model-check/engine/transfer/level-frontier.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { range } from "../../../../src/index.ts"
import { reportSummary, runToEnd } from "../threads/report-summary.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

const folder = join(fs.mkdtempSync(join(tmpdir(), "touchstone-suspension-")), "checkpoint")
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(join(folder, ".."), { recursive: true }))
beforeEach(() => {
  fs.rmSync(folder, { recursive: true, force: true })
  vi.spyOn(fs, "fsyncSync").mockReturnValue()
})
afterEach(() => void vi.restoreAllMocks())

const model = TwoPhase({ rms: 3 })
const whole = reportSummary(runToEnd(new ExplicitSearch(model)))

const checking = (options: CheckOptions) => check(model, { ...options, checkpoint: { folder } })
const checked = (options: CheckOptions = {}) => Effect.runPromise(checking(options))

/** The states in the last checkpoint. */
const stored = async () => (await checked({ maxDepth: 1 })).distinct

/** Options that do something once 100 states are found. */
const midway = (act: () => void): CheckOptions => ({ slice: 0, onProgress: ({ distinct }) => distinct >= 100 && act() })

it.each<readonly [string, () => CheckOptions]>([
  ["max-states", () => ({ maxStates: 100 })],
  ["max-depth", () => ({ maxDepth: 5 })],
  ["interrupted", () => {
    const controller = new AbortController()
    return { signal: controller.signal, ...midway(() => controller.abort()) }
  }],
  ["max-seconds", () => {
    const now = performance.now.bind(performance)
    let [isLate, skipped] = [false, 0]
    vi.spyOn(performance, "now").mockImplementation(() => now() + (isLate ? skipped += 1e7 : 0))
    return { maxSeconds: 1_000, ...midway(() => isLate = true) }
  }],
])("checkpoints every found state when it stops at %s", async (stopped, options) => {
  const report = await checked(options())
  expect(report).toMatchObject({ verdict: "incomplete", stopped })
  expect(report.distinct).toBeGreaterThan(50)
  expect(await stored()).toBe(report.distinct)
  expect(reportSummary(await checked())).toEqual(whole)
})

it("writes a checkpoint when its fiber is interrupted", async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  const fiber = Effect.runFork(checking(midway(resolve)))
  await promise
  await Effect.runPromise(Fiber.interrupt(fiber))
  expect(await stored()).toBeGreaterThanOrEqual(100)
  expect(reportSummary(await checked())).toEqual(whole)
})

/** Pages of two states, and no regular checkpoint after the first. */
const sizes = {
  alone: 0,
  again: 0,
  page: 2,
  transferSize: 1,
  log2: 4,
  maxLog2: 12,
  transfer: 2 ** 16,
  rest: 1e6,
  audit: 16,
}

const search = (options: { maxStates?: number; maxDepth?: number }, maxLog2 = sizes.maxLog2) =>
  runToEnd(
    new ParallelSearch(model, options, {
      threads: new Threads(0),
      source: { module: "", model: "" },
      sizes: { ...sizes, maxLog2 },
      folder: openFolder(folder, {}),
    }),
  )

it("makes progress within a level, even if a resumed search has a lower depth bound", () => {
  const depths = []
  for (let distinct = 100; distinct < 150;) {
    const report = search({ maxStates: distinct })
    expect(search({ maxDepth: 2 })).toMatchObject({ stopped: "max-depth", distinct: report.distinct })
    depths.push(report.depth)
    ;({ distinct } = report)
  }
  expect(new Set(depths).size).toBeLessThan(depths.length / 2)
  expect(reportSummary(search({}))).toEqual(whole)
})

it("finishes a suspended level before it starts the next, so that threads keep paths shortest", () => {
  search({ maxStates: 100 })
  const { nextLevel } = LevelFrontier.prototype
  const levels: Array<ReadonlyArray<number>> = []
  vi.spyOn(LevelFrontier.prototype, "nextLevel").mockImplementation(function(this: LevelFrontier) {
    nextLevel.call(this)
    levels.push([...new Set(this.waiting.map(({ words }) => words[DEPTH]))])
  })
  search({})
  expect(levels).toEqual(range(5, whole.depth).map((depth) => [depth]))
})

it("writes a checkpoint before the table of fingerprints is full", () => {
  const { distinct, stopped } = search({}, 8)
  expect([stopped, search({ maxDepth: 1 }).distinct]).toEqual(["memory", distinct])
  expect(reportSummary(search({}))).toEqual(whole)
})
