import * as fc from "fast-check"
import { afterAll, afterEach, expect, it, vi } from "vitest"
import { Diagrams } from "../../../../model-check/engine/symbolic/diagrams.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { variant } from "../../../../src/index.ts"
import { inFull, models, replay } from "../../../replay.ts"
import { agree, generators, limits, Reached } from "./agreement.ts"

// Other files share the modules of this process, so the mocked ones are loaded anew, before and after.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())

const drawn = vi.hoisted(() => ({ warmUp: 0, calls: Infinity }))
afterEach(() => void (drawn.calls = Infinity))

// Operations pause after every step, and almost every new value moves the vectors. Without walks, the fields are discovered
// round by round, so levels are inserted and reordered.
vi.mock("../../../../model-check/engine/thresholds.ts", async (original) => ({
  ...await original<object>(),
  WORD_BITS: 8,
  INTERNED_BITS: 1,
  COUNT_BITS: 1,
  MOST_CHILDREN: 1,
  REFINEMENT_BYTES: 2 ** 13,
  DIAGRAM_TABLE: 4,
  LARGEST_CACHE: 64,
  DIAGRAM_WORK: 1,
  get PROPERTY_CALLS() {
    return drawn.calls
  },
  get WARM_UP_STEPS() {
    return drawn.warmUp
  },
}))

it("leaves a property undecided when it exhausts its budget, and decides the others", () => {
  drawn.calls = 5
  const model = TwoPhase({ rms: 2 })
  const search = new SymbolicSearch(variant(model, "TwoPhase", ({ always }) => ({
    properties: { commits: model.properties["commits"], cheap: always((s) => s.tmState.length > 0) },
  })))
  while (!search.run(Infinity));
  const { properties, ...report } = search.report()
  expect(report).toMatchObject({
    verdict: "incomplete",
    distinct: 56,
    remarks: ["commits is undecided: it reads too much of the state for symbolic search"],
  })
  expect(properties.filter(({ verdict }) => verdict !== "holds")).toEqual([{
    name: "commits",
    kind: "refines",
    verdict: "incomplete",
  }])
})

it("stops at an action whose tree was abandoned, and leaves a property with such a tree undecided", () => {
  const reportWith = (questionOf: (reachability: SymbolicSearch["reachability"]) => { direct: boolean }) => {
    const search = new SymbolicSearch(TwoPhase({ rms: 2 }))
    questionOf(search.reachability).direct = true
    while (!search.run(Infinity));
    return search.report()
  }
  expect(reportWith(({ transitions }) => transitions.instances[0].question)).toMatchObject({
    verdict: "incomplete",
    stopped: "memory",
    remarks: [
      expect.stringMatching(/^the action \w+ reads too much of the state for symbolic search; use breadth-first/),
    ],
  })
  expect(reportWith(({ examiner }) => examiner.predicates.states[0].question))
    .toMatchObject({ verdict: "incomplete", distinct: 56, undecided: { length: 1 } })
})

it(
  "agrees with explicit search although garbage is collected at every pause, and the layout keeps moving",
  () => {
    vi.spyOn(Diagrams.prototype, "isCrowded", "get").mockReturnValue(true)
    const relevel = vi.spyOn(Diagrams.prototype, "relevel")
    const reached = new Reached()
    for (const { modelOf } of generators) {
      fc.assert(
        fc.property(modelOf, limits, fc.constantFrom(0, 0, 2), (modelOf, limits, warmUp) => {
          drawn.warmUp = warmUp
          fc.pre(agree(modelOf(), limits, 60, reached))
          reached.add("inserted levels", relevel.mock.calls.length)
          relevel.mockClear()
        }),
        { numRuns: models(6), ...replay },
      )
    }
    vi.restoreAllMocks()
    const wanted = ["collections", "relayouts", "inserted levels", "long traces", "over 20 states"]
    expect(wanted.filter((name) => reached.count(name) <= inFull(0))).toEqual([])
  },
  7_200_000,
)
