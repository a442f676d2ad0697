import { Effect, Fiber } from "effect"
import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { LIVENESS_FORMAT, openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { ResumableSearch } from "../../../../model-check/engine/checkpoint/resumable-search.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, variant } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { releaseReservedMemory } from "../checkpoint/reserved-memory.ts"
import { counters } from "./counters.ts"
import { finished, lengths, liveSystems, paintedGraphs } from "./live-models.ts"

const folder = join(fs.mkdtempSync(join(tmpdir(), "touchstone-liveness-")), "checkpoint")
const clear = () => fs.rmSync(folder, { recursive: true, force: true })
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(join(folder, ".."), { recursive: true }))
beforeEach(() => {
  clear()
  vi.spyOn(fs, "fsyncSync").mockReturnValue()
})
afterEach(() => void vi.restoreAllMocks())

/** How a process ends: by a limit, by an interrupt, by being abandoned, or by a crash, which writes nothing more. */
const ending = fc.record({
  how: fc.constantFrom("max-states", "max-depth", "interrupted", "memory", "abandoned", "crash"),
  share: fc.integer({ min: 0, max: 120 }).map((percent) => percent / 100),
  page: fc.constantFrom(1, 3, 64),
  kernel: fc.constantFrom(0, Infinity),
})

const resultsOf = (report: Report) => {
  const { depth, distinct, generated, outside, stopped, vacuous, verdict } = report
  // A check that ends the search sees whole levels, but an invariant may stop it anywhere in the next one.
  return {
    verdict,
    stopped,
    properties: lengths(report),
    ...!stopped && { depth, distinct, generated, outside, vacuous },
  }
}

it.each([["graphs", paintedGraphs, 24], ["systems", liveSystems, 8]] as const)(
  "a search that is stopped at random points ends like an uninterrupted one: %s",
  async (_, source, runs) => {
    const seen = { resumed: 0, lassos: 0 }
    const endings = fc.array(ending, { minLength: 1, maxLength: 3 })
    await fc.assert(
      fc.property(source, endings, fc.boolean(), fc.constantFrom(4, 1_000), (model, endings, keepGoing, firstCheck) => {
        const whole = finished(
          new ExplicitSearch(model, { keepGoing, maxStates: 300, symmetry: false }, { cycles: { first: firstCheck } }),
        )
        fc.pre(whole.stopped !== "max-states")
        clear()
        const open = (limits: SearchOptions, sizes: { page: number; rest: number; kernel?: number }) => {
          const opened = openFolder(folder, {}, LIVENESS_FORMAT)
          if (opened.parts !== undefined) seen.resumed++
          const options = { keepGoing, symmetry: false, ...limits }
          return new ResumableSearch(model, options, opened, { ...sizes, firstCheck, audit: 8 })
        }
        for (const { how, kernel, page, share } of endings) {
          const limits = how === "max-states"
            ? { maxStates: share * whole.distinct }
            : how === "max-depth"
            ? { maxDepth: Math.ceil(share * whole.depth) }
            : {}
          const search = open(limits, { kernel, page: how === "crash" ? 64 : page, rest: how === "crash" ? 0 : 1e6 })
          if (how !== "max-states" && how !== "max-depth") {
            const isAtStopPoint = ({ generated, phase } = search.progress()) =>
              generated > share * whole.generated || (share > 1 && phase === "liveness cycles")
            while (!search.run(0) && !isAtStopPoint());
            search.stop(how === "crash" ? "error" : how === "memory" ? how : "interrupted")
          }
          if (how === "abandoned") search.end()
          const { properties } = how === "abandoned" ? whole : finished(search)
          const decided = properties.filter(({ verdict }) => keepGoing && verdict !== "incomplete")
          expect(decided.filter(({ name, verdict }) => verdict !== lengths(whole)[name]?.[0])).toEqual([])
        }
        const report = finished(open({}, { page: 8, rest: 1e6 }))
        expect(resultsOf(report)).toEqual(resultsOf(whole))
        for (const { kind, name, trace } of report.properties) {
          if (trace === undefined || kind === "reachable") continue
          const alone = { ...model, properties: { [name]: model.properties[name] } }
          expect(replayed(alone, trace).violation?.property).toBe(name)
          if (trace.loop !== undefined) seen.lassos++
        }
      }),
      reaching(runs, { resumed: runs / 4, lassos: runs / 4 }, () => seen),
    )
  },
)

it("a crash after a periodic cycle check loses no state of the page that waited for it", () => {
  const sizes = { page: 4, rest: 1e6, firstCheck: 16 }
  const open = () =>
    new ResumableSearch(counters(4, 3), { symmetry: false }, openFolder(folder, {}, LIVENESS_FORMAT), sizes)
  const crashing = open()
  while (crashing.nextCheck === 16) crashing.run(Infinity)
  crashing.stop("error")
  crashing.end()
  const resumed = open()
  resumed.run(Infinity, 1)
  expect(resumed.progress().distinct).toBeGreaterThan(16)
  expect(finished(resumed)).toMatchObject({ verdict: "holds", distinct: 256, generated: 769 })
})

const checking = (model: AnyModel, options: CheckOptions = {}) => check(model, { ...options, checkpoint: { folder } })
const checked = (model: AnyModel, options?: CheckOptions) => Effect.runPromise(checking(model, options))
const verdicts = ({ properties }: Report) => properties.map(({ verdict }) => verdict)

it("resumes in format 4 without exploring again, also after its fiber was interrupted", async () => {
  const model = counters(4, 3)
  const { promise, resolve } = Promise.withResolvers<void>()
  const fiber = Effect.runFork(
    checking(model, { slice: 0, onProgress: ({ distinct }) => distinct >= 100 && resolve() }),
  )
  await promise
  await Effect.runPromise(Fiber.interrupt(fiber))
  expect(JSON.parse(fs.readFileSync(join(folder, "search.json"), "utf8")).format).toBe(4)
  expect((await checked(model, { maxDepth: 1 })).distinct).toBeGreaterThanOrEqual(100)
  expect(await checked(model)).toMatchObject({ verdict: "holds", distinct: 256, generated: 769 })
  expect(await checked(model, { maxDepth: 1 })).toMatchObject({ verdict: "holds", distinct: 256, generated: 769 })
})

it("resumes both phases, and does not repeat a safety phase that is complete", async () => {
  const model = counters(7, 3)
  expect(verdicts(await checked(model, { maxStates: 50 }))).toEqual(["incomplete", "incomplete"])
  expect(fs.existsSync(join(folder, "safety", "search.json"))).toBe(true)
  expect(verdicts(await checked(model, { maxStates: 8_000 }))).toEqual(["holds", "incomplete"])
  fs.rmSync(join(folder, "safety"), { recursive: true })
  expect(verdicts(await checked(model, { maxStates: 9_000 }))).toEqual(["holds", "incomplete"])
  expect(await checked(model)).toMatchObject({ verdict: "holds", distinct: 16_384 })
  expect(fs.existsSync(join(folder, "safety"))).toBe(false)
})

it("rejects a checkpoint whose labels no longer match the model, and leaves it usable", async () => {
  const base = counters(4, 3)
  const reaching = (goal: number, order = ["first", "second"]) =>
    variant(base, base.name, ({ eventually }) => ({
      properties: Object.fromEntries(order.map((name) => [name, eventually((s: any) => s.count.c1 === goal)])),
    }))
  await checked(reaching(3), { maxStates: 200 })
  const reason = async (model: AnyModel) => (await Effect.runPromise(Effect.flip(checking(model)))).message
  expect(await reason(reaching(4))).toContain("the property first has a different result in a stored state")
  expect(await reason(reaching(3, ["second", "first"]))).toContain("their order or their arguments have changed")
  expect((await checked(reaching(3))).verdict).toBe("holds")
})
