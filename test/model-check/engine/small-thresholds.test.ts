import { Schema } from "effect"
import * as fc from "fast-check"
import { afterAll, expect, it, vi } from "vitest"
import { Layout } from "../../../model-check/engine/state/layout.ts"
import { range, set } from "../../../src/index.ts"
import { slots } from "../../../src/model/slot.ts"
import { agree, choices } from "../../agreement.ts"
import { isRefused } from "../../orbits.ts"
import { gridDescription, randomGrid } from "../../random-grid.ts"
import { modelDescription, randomModel } from "../../random-model.ts"
import { processesOf, symmetricDescription, symmetricModel } from "../../random-symmetry.ts"
import { randomSystem, systemDescription } from "../../random-system.ts"
import { randomValueModel, valueModelDescription } from "../../random-value-model.ts"
import { models, replay } from "../../replay.ts"

// Other files share the modules of this process: those that are changed here are loaded anew, before and after.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())

/**
 * What differs from model to model. Where a word has one bit, each element has a word of its own, and vectors grow at every safe point at
 * which anything is new; where it has more, fields also move within vectors that stay as long as they are. Clusters are built at once, or
 * not before many states have been expanded from what trees tell.
 */
const drawn = vi.hoisted(() => ({ bits: 1, states: 0, contents: 4 }))

// Each value more than one makes its field wider. Pages are full and sets grow at once, tables are built as soon as may be, and trees are
// given up early.
vi.mock("../../../model-check/engine/thresholds.ts", async (original) => ({
  ...await original<object>(),
  get WORD_BITS() {
    return drawn.bits
  },
  DENSE_BITS: 6,
  INTERNED_BITS: 1,
  COUNT_BITS: 1,
  MOST_CHILDREN: 1,
  WORTHWHILE: 1 / 2,
  FEW_BYTES: 2 ** 10,
  FEW_WHOLES: 2,
  TABULATED_PATHS: 1,
  REFINEMENT_BYTES: 2 ** 13,
  CLUSTER_BITS: 4,
  SMALL_BITS: 2,
  get GROUPED_INSTANCES() {
    return drawn.bits === 8 ? 2 : 256
  },
  SMALLEST_GROUP: 2,
  OUTCOME_BITS: 6,
  STEP_BITS: 4,
  GROUP_BITS: 4,
  TABULATED_BITS: 8,
  get MANY_PREDICATES() {
    return drawn.states === 5 ? 1 : 128
  },
  get STABLE_LEAST() {
    return drawn.states
  },
  get STABLE_MOST() {
    return drawn.states + 1
  },
  WORTH_COMPILING: 2,
  REST: 0,
  SORT_MOVES: 0,
  BATCH: 3,
  RECENT: 4,
  FRONTIER_PAGE: 2,
  VISITED_LOG2: 1,
  EXACT_PAGE: 2,
  get SIGNATURE_CACHE() {
    return drawn.contents
  },
  DELTA_CACHE: 4,
  get MEMOISED_RUNS() {
    return 25 * drawn.contents
  },
  KERNEL_AFTER: 0,
  SMALLEST_HEAP: 2 ** 14,
  LARGEST_HEAP: 2 ** 20,
  BUILT: 2,
}))

it("is as narrow as can be", () => {
  const layout = new Layout(slots({ n: Schema.Int, sent: set(Schema.Int) }), 0)
  let relocations = 0
  layout.onRelocate(() => relocations++)
  for (const n of range(1, 8)) {
    layout.element(1, n)
    layout.number(0, n)
    layout.settle()
  }
  expect([relocations, layout.stride]).toEqual([8, 11])
})

it.each([
  { what: "models", described: fc.tuple(modelDescription).map(([of]) => () => randomModel(of)) },
  { what: "models of rich values", described: valueModelDescription.map((of) => () => randomValueModel(of)) },
  { what: "grids", described: gridDescription.map((of) => () => randomGrid(of)) },
  { what: "systems", described: systemDescription.map((of) => () => randomSystem(of)) },
])(
  "agrees with the naive twin on random $what though all that grows does so all the time",
  ({ described }) => {
    let most = 0
    fc.assert(
      fc.property(
        described,
        choices,
        fc.constantFrom(1, 8, 32),
        fc.constantFrom(0, 1, 5, 50),
        (modelOf, choices, bits, states) => {
          Object.assign(drawn, { bits, states })
          const size = agree(modelOf(), choices, 150)
          fc.pre(size !== undefined)
          most = Math.max(most, size as number)
        },
      ),
      { numRuns: models(12), ...replay },
    )
    expect(most).toBeGreaterThan(0)
  },
  7_200_000,
)

it("has one state for each orbit though words say something else than before, or are forgotten, all the time", () => {
  fc.assert(
    fc.property(
      symmetricDescription,
      fc.constantFrom(1, 8, 32),
      fc.constantFrom(4, 1_024),
      (description, bits, contents) => {
        Object.assign(drawn, { bits, contents })
        const refused = isRefused(symmetricModel(description), processesOf(description), "bfs")
        fc.pre(refused !== undefined)
        expect(refused).toBe(false)
      },
    ),
    { numRuns: models(12), ...replay },
  )
}, 7_200_000)
