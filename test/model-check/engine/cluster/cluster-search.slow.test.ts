import { Schema } from "effect"
import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { movesFor } from "../../../../model-check/engine/cluster/balance.ts"
import { ClusterSearch } from "../../../../model-check/engine/cluster/cluster-search.ts"
import { latestCommonCheckpoint } from "../../../../model-check/engine/cluster/common-checkpoint.ts"
import type { Runners } from "../../../../model-check/engine/cluster/runners.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { storedIdentityOf } from "../../../../model-check/engine/transfer/identity.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { type AnyModel, bag, range, variables } from "../../../../src/index.ts"
import { withSystemParts } from "../../../../src/model/system-parts.ts"
import { naiveReplay, naiveTwin } from "../../../support/naive-twin.ts"
import { replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { everyKind, isDivisible, listsInstances, load, options } from "../threads/random-source.ts"
import { outcome, reportSummary, runToEnd, verdicts } from "../threads/report-summary.ts"
import { type Kill, runnersInMemory, searchAsRunner, TINY } from "./runners-in-memory.ts"

const root = fs.mkdtempSync(join(tmpdir(), "touchstone-cluster-"))
afterAll(() => fs.rmSync(root, { recursive: true }))
const folderOf = ({ self }: Pick<Runners, "self">) => join(root, `runner-${self}`)
const clearFolders = () =>
  range(0, 3).forEach((self) => fs.rmSync(folderOf({ self }), { recursive: true, force: true }))

beforeEach(() => {
  clearFolders()
  vi.spyOn(fs, "fsyncSync").mockReturnValue()
})
afterEach(() => void vi.restoreAllMocks())

/** Runs the search on all runners, and returns the outcome of each. */
const runCluster = (
  model: AnyModel,
  options: SearchOptions,
  all: ReadonlyArray<Runners>,
  hasCheckpoints = false,
  sizes = TINY,
) =>
  Promise.all(
    all.map((runners) =>
      searchAsRunner(model, options, runners, hasCheckpoints ? folderOf(runners) : undefined, sizes)
    ),
  )

/** No regular checkpoint after the first. */
const SELDOM = { ...TINY, rest: 1e6 }

/** The naive twin is too slow for larger models. */
const MAX_STATES = 200

const kills = fc.array(fc.tuple(fc.nat(3), fc.oneof(fc.nat(20), fc.nat(150)), fc.boolean()), { maxLength: 3 })

it.each(everyKind({ graphs: 30, models: 10, "symmetric models": 10 }))(
  "agrees with a single process on $runs random $kind, for any number of runners and crashes",
  async ({ described, kind, runs }) => {
    const count = fc.constantFrom(2, 3, 3, 4, 1)
    await fc.assert(
      fc.property(
        described,
        options,
        count,
        kills,
        fc.nat(3),
        async (described, options, count, kills, checkpointMode) => {
          const model: AnyModel = load({ kind, described })
          fc.pre(isDivisible(model) && !listsInstances(described))
          const alone = new ExplicitSearch(model, { ...options, maxStates: MAX_STATES })
          const one = outcome(alone)
          fc.pre(alone.stopped !== "max-states")
          clearFolders()
          // A limit suspends the search, in the middle of a level.
          if (checkpointMode > 1) {
            await runCluster(
              model,
              { ...options, maxStates: 3 * checkpointMode },
              runnersInMemory(count),
              true,
            )
          }
          const reports = await runCluster(model, options, runnersInMemory(count, kills), checkpointMode > 0)
          // Of several errors in one level, any may come first.
          const summaries = reports.map((report) =>
            !(report instanceof Error) ? reportSummary(report) : typeof one === "string" ? one : report
          )
          expect(summaries).toEqual(reports.map(() => one))
          if (typeof one === "string") return
          const report = reports.at(-1) as Report
          const wrong = report.properties.flatMap(({ name, parameters, trace }) =>
            (trace && naiveReplay(model, trace, name, parameters)) ?? []
          )
          expect(wrong).toEqual([])
          if (report.stopped !== undefined || report.symmetric !== undefined) return
          expect(naiveTwin(model)).toMatchObject({ distinct: report.distinct, properties: verdicts(report) })
        },
      ),
      { numRuns: runs, ...replay },
    )
  },
  7_200_000,
)

const model = TwoPhase({ rms: 3 })
const whole = reportSummary(runToEnd(new ExplicitSearch(model)))

/** Wraps runners, so that a callback sees their outgoing messages. */
const intercepted = (all: ReadonlyArray<Runners>, onSend: (self: number, messages: ReadonlyArray<any>) => void) =>
  all.map((runners): Runners => ({
    ...runners,
    exchange: (messages) => {
      onSend(runners.self, messages)
      return runners.exchange(messages)
    },
  }))

it("shares the work", async () => {
  const generated = [0, 0, 0]
  const runners = intercepted(runnersInMemory(3), (self, [{ message }]) => {
    generated[self] = message?.status?.generated ?? generated[self]
  })
  await runCluster(model, {}, runners)
  expect(Math.min(...generated)).toBeGreaterThan(whole.generated / 4)
})

slow("goes back to the last checkpoint when a runner is replaced, and not to the beginning", async () => {
  const exchanges = async (kills: ReadonlyArray<Kill>, hasCheckpoints: boolean) => {
    let count = 0
    const reports = await runCluster(model, {}, intercepted(runnersInMemory(3, kills), () => count++), hasCheckpoints)
    expect(reports.map((report) => reportSummary(report as Report))).toEqual([whole, whole, whole])
    return count / 3
  }
  const undisturbed = await exchanges([], false)
  const late: Kill = [1, undisturbed - 20, false]
  expect(await exchanges([late], false)).toBeGreaterThan(1.8 * undisturbed)
  expect(await exchanges([late], true)).toBeLessThan(1.3 * undisturbed)
})

it("resumes from the previous session if a runner crashed before its first checkpoint of the new one", () => {
  const before = [{ session: "first", number: 2 }, { session: "first", number: 1 }]
  expect(latestCommonCheckpoint([[{ session: "second", number: 1 }, ...before], before], ["r1", "r2"])).toEqual([1, 0])
})

it("is incomplete at a limit, and finishes when resumed without it", async () => {
  for (const report of await runCluster(model, { maxStates: 100 }, runnersInMemory(2), true)) {
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "max-states" })
    expect((report as Report).properties.filter(({ verdict }) => verdict === "holds")).toEqual([])
  }
  const [report] = await runCluster(model, {}, runnersInMemory(2), true)
  expect(reportSummary(report as Report)).toEqual(whole)
})

/** The states in the last common checkpoint. */
const stored = async (count: number) =>
  ((await runCluster(model, { maxDepth: 1 }, runnersInMemory(count), true, SELDOM))[0] as Report).distinct

it.each([{ maxStates: 100 }, { maxDepth: 5 }])("checkpoints every found state when it stops at %j", async (limit) => {
  const [report] = await runCluster(model, limit, runnersInMemory(3), true, SELDOM)
  expect(await stored(3)).toBe((report as Report).distinct)
  expect(reportSummary((await runCluster(model, {}, runnersInMemory(3), true))[0] as Report)).toEqual(whole)
})

it("writes a checkpoint before an interrupted runner leaves, while the others wait for it", async () => {
  let exchanges = 0
  const searches: Array<ClusterSearch> = []
  const all = intercepted(
    runnersInMemory(2),
    (self) => self === 1 && ++exchanges === 150 && searches[1].stop("interrupted"),
  )
  for (const runners of all) {
    searches.push(
      new ClusterSearch(
        model,
        {},
        { runners, sizes: SELDOM, checkpoint: { folder: folderOf(runners), identity: storedIdentityOf(model, {}) } },
      ),
    )
  }
  const [staying, leaving] = searches as [ClusterSearch, ClusterSearch]
  await staying.run(0)
  while (!await leaving.run(Infinity));
  expect([leaving.stopped, await staying.run(0)]).toEqual(["interrupted", false])
  for (const search of searches) search.end()
  expect(leaving.report().distinct).toBeGreaterThan(50)
  expect(await stored(2)).toBe(leaving.report().distinct)
  expect(reportSummary((await runCluster(model, {}, runnersInMemory(2), true))[0] as Report)).toEqual(whole)
})

it("stops all runners when one runs out of memory", async () => {
  const [first, second] = runnersInMemory(2) as [Runners, Runners]
  const reports = await Promise.all([searchAsRunner(model, {}, first), searchAsRunner(model, { memory: 1 }, second)])
  for (const report of reports) expect(report).toMatchObject({ verdict: "incomplete", stopped: "memory" })
})

/** Two counters whose actions throw when the sum is 12. */
const counters = (step = 1) => {
  const { action, model } = variables({ a: Schema.Int, b: Schema.Int })
  const add = (to: "a" | "b") =>
    action((s) => {
      if (s.a + s.b === 12) throw new Error("twelve")
      return { [to]: s[to] + step }
    })
  return model({ name: "counters", initial: { a: 0, b: 0 }, actions: { a: add("a"), b: add("b") } })
}

it("reports the complete trace of an error when it crosses runners", async () => {
  const errors = await runCluster(counters(), {}, runnersInMemory(4)) as ReadonlyArray<any>
  const traced = errors.filter(({ trace }) => trace !== undefined)
  expect(traced.length).toBeGreaterThan(1)
  for (const { trace } of traced) {
    expect(trace.steps.map(({ state: { a, b } }: any) => a + b)).toEqual(range(0, 12))
  }
})

it("reports a trace with higher bag counts than the runner has seen locally", async () => {
  const { action, always, model } = variables({ sent: bag(["hello"]) })
  const flood = model({
    name: "flood",
    initial: { sent: [] },
    actions: { send: action(() => ({ sent: { add: ["hello"] } })) },
    properties: { few: always((s) => s.sent.count("hello") < 9) },
  })
  for (const report of await runCluster(flood, {}, runnersInMemory(2))) {
    expect(verdicts(report as Report)).toEqual({ few: { verdict: "violated", steps: 9 } })
  }
})

describe("fails", () => {
  const messages = (all: ReadonlyArray<Report | Error>) => all.map((one) => (one as Error).message)

  it("if the runners have different searches", async () => {
    const [first, second] = runnersInMemory(2) as [Runners, Runners]
    expect(messages(await Promise.all([searchAsRunner(model, {}, first), searchAsRunner(model, { seed: 7 }, second)])))
      .toEqual([
        "r2 is running a different search: the seed is 7 there but 0 here",
        "r1 is running a different search: the seed is 0 there but 7 here",
      ])
  })

  it("if only one runner's folder has the settings of an earlier release", async () => {
    const [first, second] = runnersInMemory(2) as [Runners, Runners]
    const earlier = withSystemParts(model, { shipped: { rules: [], corrections: [], earlier: [], release: "0.6.0" } })
    const [error] = await Promise.all([searchAsRunner(model, {}, first), searchAsRunner(earlier, {}, second)])
    expect(String(error)).toContain("the release of the checkpoint's settings is 0.6.0 there but current here")
  })

  it("if a runner aborted its check and started another", async () => {
    const [first, second] = runnersInMemory(2) as [Runners, Runners]
    let exchanges = 0
    const leaving: Runners = {
      ...second,
      exchange: (all) => ++exchanges > 5 ? Promise.reject(new Error("left")) : second.exchange(all),
    }
    const again = searchAsRunner(model, {}, leaving).then(() => searchAsRunner(model, {}, second))
    expect(messages(await Promise.all([searchAsRunner(model, {}, first), again]))[0]).toBe(
      "r2 is running a different check; after an aborted check, join the cluster again",
    )
  })

  it("without discarding the other checkpoints if one runner has lost its folder", async () => {
    await runCluster(model, { maxDepth: 6 }, runnersInMemory(2), true)
    fs.renameSync(folderOf({ self: 1 }), folderOf({ self: 2 }))
    expect(messages(await runCluster(model, {}, runnersInMemory(2), true))[0]).toBe(
      "r2 lacks the checkpoints that the others have; give each runner its previous folder, or delete all checkpoint folders to start over",
    )
    fs.rmSync(folderOf({ self: 1 }), { recursive: true })
    fs.renameSync(folderOf({ self: 2 }), folderOf({ self: 1 }))
    expect(reportSummary((await runCluster(model, {}, runnersInMemory(2), true))[0] as Report)).toEqual(whole)
  })

  it("instead of starting over if all checkpoints are torn", async () => {
    await runCluster(model, { maxDepth: 6 }, runnersInMemory(2), true)
    const files = fs.globSync(join(root, "*/run-1/0.[01]"))
    for (const file of files) fs.truncateSync(file, 99)
    const message = "the checkpoints of r1, r2 are damaged; delete all checkpoint folders to start over"
    expect(messages(await runCluster(model, {}, runnersInMemory(2), true))).toEqual([message, message])
    expect(files.filter((file) => fs.existsSync(file))).toHaveLength(4)
  })

  it("if a runner is given the folder of another", async () => {
    await runCluster(model, { maxDepth: 3 }, runnersInMemory(2), true)
    await expect(searchAsRunner(model, {}, runnersInMemory(2)[0], folderOf({ self: 1 }))).rejects.toThrow(
      "the runner changed from number 2 of 2 to number 1 of 2",
    )
  })

  it("if the model behaves differently than in its checkpoints", async () => {
    await runCluster(counters(), { maxDepth: 8 }, runnersInMemory(3), true)
    for (const message of messages(await runCluster(counters(-1), {}, runnersInMemory(3), true))) {
      expect(message).toContain("the model behaves differently now")
    }
  })

  it("on all runners if one disk is full, and names that runner", async () => {
    const { writeSync } = fs
    let writes = 0
    vi.spyOn(fs, "writeSync").mockImplementation((...given: ReadonlyArray<any>) => {
      if (++writes === 60) throw Object.assign(new Error("full"), { code: "ENOSPC", errno: -28 })
      return (writeSync as any)(...given)
    })
    const errors = messages(await runCluster(model, {}, runnersInMemory(2), true))
    for (const message of errors) expect(message).toContain("no space left on device")
    expect(errors.filter((message) => /^r\d cannot continue: /.test(message))).toHaveLength(1)
    expect((await runCluster(model, {}, runnersInMemory(2), true))[0]).toMatchObject({ distinct: whole.distinct })
  })
})

it("terminates load balancing with no runner far above the mean", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(5_000), { minLength: 1, maxLength: 9 }), (sizes) => {
      const mean = sizes.reduce((sum, size) => sum + size) / sizes.length
      for (let moves = movesFor(sizes, [1, 700]); moves.length > 0; moves = movesFor(sizes, [1, 700])) {
        for (const { from, states, to } of moves) {
          ;[sizes[from], sizes[to]] = [sizes[from] - states, sizes[to] + states]
        }
      }
      expect(Math.min(...sizes)).toBeGreaterThanOrEqual(0)
      expect(Math.max(...sizes)).toBeLessThanOrEqual(Math.max(1.1 * mean, mean + 1))
    }),
    { numRuns: 200, ...replay },
  )
})
