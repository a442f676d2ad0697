import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { plan } from "../../../../model-check/check/plan.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { Kernel } from "../../../../model-check/engine/kernel/kernel.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { add, type AnyModel, fault, range, record, set, variables } from "../../../../src/index.ts"
import { isModelError } from "../../../../src/model/errors.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"
import { everyKind, load } from "../threads/random-source.ts"
import { withSecondRound } from "./second-round.ts"

/** The values of thresholds. Most trees and tables must survive, or the kernel would have nothing to run on. */
const VALUES = {
  WORD_BITS: [1, 8, 32],
  INTERNED_BITS: [1, 4],
  COUNT_BITS: [1, 2],
  MAX_INLINE_CHILDREN: [1, 16],
  FEW_BYTES: [2 ** 10, 2 ** 20, 2 ** 20],
  FEW_FULL_PATHS: [2, 1_024],
  TABULATED_PATHS: [1, 3, 64],
  REFINEMENT_BYTES: [2 ** 13, 2 ** 26],
  CLUSTER_BITS: [0, 4, 12],
  STABLE_MIN: [0, 5, 64],
  STEP_BITS: [4, 12],
  GROUP_BITS: [2, 12],
  REST: [0, 1],
  BATCH: [3, 2_048],
  RECENT: [4, 64],
  FRONTIER_PAGE: [2, 16],
  SMALLEST_HEAP: [2 ** 12, 2 ** 20],
  BUILT: [1, 8],
}

const thresholds = fc.record(
  Object.fromEntries(Object.entries(VALUES).map(([name, values]) => [name, fc.constantFrom(...values)])),
)

const options: fc.Arbitrary<SearchOptions> = fc.record({
  keepGoing: fc.constantFrom(true, true, false),
  search: fc.constantFrom("bfs", "bfs", "dfs"),
  exact: fc.constantFrom(false, false, true),
  maxDepth: fc.constantFrom(undefined, undefined, undefined, 6),
  maxStates: fc.integer({ min: 100, max: 3_000 }),
}).map(({ maxDepth, ...others }) => maxDepth === undefined ? others : { ...others, maxDepth })

/** The report of a search, including traces and call counts, but not time or memory. */
const reportOf = (model: AnyModel, options: SearchOptions, kernel: number, slice = Infinity) => {
  try {
    const symmetry = plan(model, options).full.off.has("symmetry") && { symmetry: false }
    const search = new ExplicitSearch(model, { ...options, ...symmetry }, { kernel })
    while (!search.run(slice));
    const { memoryBytes: _, peakMemoryBytes: __, seconds: ___, ...report } = search.report()
    return report
  } catch (error) {
    if (!isModelError(error)) throw error
    return error.message
  }
}

const configurations = suites.flatMap(({ configurations, name }) =>
  configurations.map((configuration) => ({ ...configuration, name: `${name}/${configuration.name}` }))
)

/** Random models are small and irregular. The suites' models have more similar states, which tables need for hits. */
const sources = [
  ...everyKind({ graphs: 30, models: 150, systems: 30, "models with a constraint": 30, "symmetric models": 30 })
    .filter(({ kind }) => kind !== "models of rich values")
    .map(({ described, fullRuns, kind }) => ({
      described,
      kind,
      fullRuns,
      make: (described: unknown) => load({ kind, described }),
    })),
  {
    described: fc.noBias(fc.constantFrom(...configurations.map(({ name }) => name))) as fc.Arbitrary<unknown>,
    kind: "configurations of the suites",
    fullRuns: 25,
    make: (wanted: unknown) => {
      const { constants, model } = configurations.find(({ name }) => name === wanted)!
      return model(constants)
    },
  },
]

const isCostly = ({ kind }: { readonly kind: string }): boolean =>
  kind === "systems" || kind === "configurations of the suites"

it.each([...sources.filter((source) => !isCostly(source)), ...slowRows(sources.filter(isCostly))])(
  "gives identical reports with and without the kernel on random $kind",
  async ({ described, fullRuns, make }) => {
    const built = vi.spyOn(Kernel.prototype, "build")
    let states = 0
    await fc.assert(
      fc.property(
        described,
        options,
        thresholds,
        fc.constantFrom(Infinity, Infinity, 0),
        fc.boolean(),
        (described, options, now, slice, isTwice) => {
          lower({
            ...now,
            ...(now["RECENT"] === 4 && { GROUPED_INSTANCES: 2, SMALLEST_GROUP: 2 }),
            ...(now["FEW_FULL_PATHS"] === 2 && now["REST"] === 0 && { MANY_PREDICATES: 1 }),
          })
          const model = isTwice ? withSecondRound(make(described)) : make(described)
          expect(reportOf(model, options, 0, slice)).toEqual(reportOf(model, options, Infinity))
          for (const { type, value } of built.mock.results) if (type === "return") states += value.count
          built.mockClear()
        },
      ),
      reaching(fullRuns, { states: fullRuns / 2 }, () => ({ states })),
    )
    built.mockRestore()
  },
  7_200_000,
)

/** The bits are set in any order, so the tables are warm long before the last state. */
const { action, deadlockFree, each, model, step } = variables({
  bits: record(range(1, 8), Schema.Boolean),
  lamp: Schema.Boolean,
  seen: set(Schema.Int),
})
const count = ({ bits }: { readonly bits: { readonly [bit: number]: boolean } }) =>
  range(1, 8).filter((bit) => bits[bit]).length
const initialState = { bits: () => false, lamp: false, seen: [] }
const raise = action({ bit: range(1, 8) }, (s, { bit }) => !s.bits[bit] && { bits: { [bit]: true } })
const flickers = (s: { readonly lamp: boolean }) => ({ lamp: !s.lamp })

it.each([
  {
    what: "a deadlock in which only a fault is enabled",
    violated: model({
      name: "late",
      initial: initialState,
      actions: { raise, flicker: fault(action(flickers)) },
      properties: { late: deadlockFree(() => false) },
    }),
  },
  {
    what: "a step that is wrong in few states",
    violated: model({
      name: "late",
      initial: initialState,
      actions: { raise, flicker: action(flickers) },
      properties: { late: step((s, t) => s.lamp === t.lamp || count(s) !== 6 || s.bits[1] === true) },
    }),
  },
  {
    what: "a step that is wrong for an element discovered late",
    violated: model({
      name: "late",
      initial: { ...initialState, seen: [0] },
      actions: {
        raise,
        flicker: action(flickers),
        see: action((s) => count(s) === 5 && { seen: add(1) }),
      },
      properties: { late: step({ one: each("seen") }, (s, t, { one }) => one === 0 || s.lamp === t.lamp) },
    }),
  },
])("finds $what", ({ violated }) => {
  lower({ CLUSTER_BITS: 0 })
  const report = reportOf(violated, {}, 0)
  expect(report).toMatchObject({ verdict: "violated" })
  expect(report).toEqual(reportOf(violated, {}, Infinity))
})

it("does not expand a state before it is known to be within the constraint", () => {
  lower({ CLUSTER_BITS: 0 })
  const bounded = model({
    name: "few",
    initial: initialState,
    actions: { raise },
    properties: {},
    constraint: (s) => count(s) < 5,
  })
  expect(reportOf(bounded, {}, 0)).toMatchObject({ distinct: 1 + 8 + 28 + 56 + 70 + 56, outside: 56 })
})

slow("falls back to JavaScript if WebAssembly is unavailable", () => {
  lower({})
  const model = TwoPhase({ rms: 5 })
  const listed = vi.spyOn(Kernel.prototype, "list")
  const withIt = reportOf(model, {}, 0)
  expect(listed).toHaveBeenCalled()
  listed.mockClear()
  vi.stubGlobal("WebAssembly", undefined)
  expect(reportOf(model, {}, 0)).toEqual(withIt)
  vi.unstubAllGlobals()
  expect(listed).not.toHaveBeenCalled()
  listed.mockRestore()
})
