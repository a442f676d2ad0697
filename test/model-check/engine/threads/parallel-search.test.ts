import * as fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { afterAll, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type ParallelOptions, ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { naiveReplay, naiveTwin } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { replay } from "../../../support/replay.ts"
import { slowRows } from "../../../support/slow.ts"
import { everyKind, isDivisible, load, options } from "./random-source.ts"
import { outcome, runToEnd, verdicts, withFallback } from "./report-summary.ts"

/** Pools of one and two workers, reused by all searches. */
const pools = [new Threads(1), new Threads(2)]
afterAll(() => Promise.all(pools.map((threads) => threads.end())))

const SOURCE = new URL("random-source.ts", import.meta.url).href

/** The naive twin is too slow for larger models. */
const MAX_STATES = 200

/** One state per page and a minimal table, so that even the smallest model transfers states and resizes the table. */
const parallelOptions = (threads: Threads, model: AnyModel, given: unknown, again = 0): ParallelOptions => ({
  threads,
  source: { module: SOURCE, model: model.name, given },
  sizes: {
    alone: 0,
    again,
    page: 1,
    transferSize: 1,
    log2: 1,
    maxLog2: 12,
    transfer: 2 ** 16,
    rest: 0,
    kernel: 0,
    probe: 4,
  },
})

const counterexamples = (model: AnyModel, { properties }: Report) =>
  properties.filter(({ name, trace }) => trace !== undefined && model.properties[name]?.sought === "counterexample")

it.each(
  slowRows(everyKind({ graphs: 80, models: 10, "symmetric models": 10 })),
)(
  "gives the same results with 1, 2 and 3 threads on $runs random $kind",
  async ({ described, kind, runs }) => {
    await fc.assert(
      fc.property(
        described,
        options,
        fc.nat(1),
        fc.integer({ min: 1, max: 60 }),
        fc.constantFrom(0, Infinity),
        (described, options, more, maxStates, again) => {
          const given = { kind, described }
          const model: AnyModel = load(given)
          fc.pre(isDivisible(model))
          const alone = new ExplicitSearch(model, { ...options, maxStates: MAX_STATES })
          const one = outcome(alone)
          fc.pre(alone.stopped !== "max-states")
          const threads = pools[more]
          const search = new ParallelSearch(model, options, parallelOptions(threads, model, given, again))
          const all = outcome(withFallback(model, options, search))
          // Without the single-threaded rerun, a remark says that the counterexample may vary.
          const isRemarked = again === 0 && typeof one !== "string" && one.verdict === "violated"
          expect(all).toEqual(isRemarked ? { ...one, remarks: Object(all).remarks } : one)
          // A model that is rejected, or ends before other threads can join, does not count as a run.
          fc.pre(typeof one !== "string" && one.depth > 1)
          expect(search.threads).toBe(threads.count + 1)
          const wrong = search.report().properties.flatMap(({ name, parameters, trace }) =>
            (trace && naiveReplay(model, trace, name, parameters)) ?? []
          )
          expect(wrong).toEqual([])
          const shown = (report: Report) => again === 0 ? [] : counterexamples(model, report)
          expect(shown(search.report())).toEqual(shown(alone.report()))
          // A partial or symmetry-reduced search has fewer states than the twin.
          const isWhole = one.stopped === undefined && alone.report().symmetric === undefined
          const twin = isWhole ? naiveTwin(model) : { distinct: one.distinct, properties: verdicts(search.report()) }
          expect({ distinct: one.distinct, properties: verdicts(search.report()) }).toEqual({
            distinct: twin.distinct,
            properties: twin.properties,
          })

          // A limit never produces a wrong verdict, whichever thread reaches it.
          const part = runToEnd(
            new ParallelSearch(model, { ...options, maxStates }, parallelOptions(threads, model, given)),
          )
          expect(part.distinct).toBe(runToEnd(new ExplicitSearch(model, { ...options, maxStates })).distinct)
          expect(part.verdict === "holds" && part.distinct < one.distinct).toBe(false)
          const known = new Map(one.properties.map(([name, verdict]) => [name, verdict]))
          for (const { name, verdict } of part.properties) expect(["incomplete", known.get(name)]).toContain(verdict)
        },
      ),
      { numRuns: runs, ...replay },
    )
  },
  7_200_000,
)

const RUNS = { grids: 30, graphs: 4, models: 4, "models of rich values": 1, "symmetric models": 1, systems: 1 }

it.each(slowRows(everyKind(RUNS)))(
  "reports the same shortest counterexamples with 1, 2 and 3 threads, in $runs random $kind",
  async ({ described, kind, runs }) => {
    let chosen = 0
    await fc.assert(
      fc.property(described, options, fc.constantFrom(0, 0, 3), (described, given, alone) => {
        const options = { ...given, keepGoing: false, symmetry: false }
        const source = { kind, described }
        const model: AnyModel = load(source)
        fc.pre(isDivisible(model))
        const single = new ExplicitSearch(model, { ...options, maxStates: MAX_STATES })
        const one = outcome(single)
        fc.pre(single.stopped !== "max-states")
        const [first, ...others] = [new Threads(0), ...pools].map((threads) => {
          const { sizes, ...rest } = parallelOptions(threads, model, source)
          const search = new ParallelSearch(model, options, { ...rest, sizes: { ...sizes!, alone, canonical: true } })
          const planned = withFallback(model, options, search)
          expect(outcome(planned)).toEqual(one)
          return typeof one === "string" ? [] : counterexamples(model, planned.report())
        })
        expect(others).toEqual([first, first])
        // The twin does not stop at a violation, so it needs a model that is small and valid beyond it.
        const whole = outcome(new ExplicitSearch(model, { keepGoing: true, symmetry: false, maxStates: MAX_STATES }))
        const twin = typeof whole !== "string" && whole.stopped === undefined ? naiveTwin(model) : undefined
        for (const { name, parameters, trace } of first ?? []) {
          expect(naiveReplay(model, trace!, name, parameters)).toBeUndefined()
          const found = { verdict: "violated", steps: trace!.steps.length - 1 }
          expect(found).toEqual(twin === undefined ? found : twin.properties[name])
        }
        if (typeof one !== "string" && !isDeepStrictEqual(first, counterexamples(model, single.report()))) chosen++
      }),
      // Only in grids is the chosen counterexample often not the first one that a search finds.
      kind === "grids" ? reaching(RUNS.grids, { chosen: 5 }, () => ({ chosen })) : { numRuns: runs, ...replay },
    )
  },
  7_200_000,
)

/** Ten states of one level violate the invariant. */
const GRID = {
  kind: "grids",
  described: { bounds: [3, 3, 3], blocked: [], sum: 3, violated: ["state"], isConstrained: false },
} as const

it("reports a canonical counterexample that does not depend on the order in which states are found", () => {
  const model = load(GRID)
  const advance = model.actions["advance"]
  const reversed = { ...model, actions: { advance: { ...advance, parameters: { name: ["z", "y", "x"] } } } }
  const lastState = (model: AnyModel, canonical: boolean) => {
    const { sizes, ...rest } = parallelOptions(new Threads(0), model, GRID)
    const search = new ParallelSearch(model, {}, { ...rest, sizes: { ...sizes!, canonical } })
    return runToEnd(search).properties[0].trace!.steps.at(-1)!.state
  }
  expect(lastState(reversed, false)).not.toEqual(lastState(model, false))
  expect(lastState(reversed, true)).toEqual(lastState(model, true))
})

it("says that a counterexample may vary, if several threads found it and the search is too large to repeat", () => {
  const model = load(GRID)
  const remarks = (again: number) =>
    runToEnd(new ParallelSearch(model, {}, parallelOptions(pools[0], model, GRID, again))).remarks
  expect(remarks(0)).toEqual([expect.stringContaining("the next run may show a different one")])
  expect(remarks(Infinity)).toBeUndefined()
})
