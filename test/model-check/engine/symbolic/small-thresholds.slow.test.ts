import * as fc from "fast-check"
import { beforeEach, expect, it, vi } from "vitest"
import { Diagrams } from "../../../../model-check/engine/symbolic/diagrams.ts"
import { Examiner } from "../../../../model-check/engine/symbolic/examiner.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { range, variables, variant } from "../../../../src/index.ts"
import { thresholds } from "../../../support/random-thresholds.ts"
import { reaching, sameCount } from "../../../support/reaching.ts"
import { lower } from "../../../support/thresholds.ts"
import { agree, anyModel, limits, Reached, SOURCES } from "./agreement.ts"

beforeEach(() => lower({}))

/** Symbolic search cannot do without its trees. */
const KEEP_TREES = { MAX_TREE_BYTES: undefined, ALL_TREES_BYTES: undefined, MAX_MISS_RATE: undefined }

it("leaves a property undecided when it exhausts its budget, and decides the others", () => {
  lower({ PROPERTY_CALLS: 5 })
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

it("decides a postponed property that the search for another one's trace has retried", () => {
  lower({ FIRST_ALLOWANCE: 2, FIRST_RETRY_DEPTH: 2 })
  const { action, always, deadlockFree, model } = variables({ n: range(0, 8) })
  const search = new SymbolicSearch(model({
    name: "counter",
    initial: { n: 0 },
    actions: { increment: action((s) => s.n < 8 && { n: s.n + 1 }) },
    properties: { natural: always((s) => s.n >= 0), ends: deadlockFree() },
  }))
  while (!search.run(Infinity));
  expect(search.report().properties.map(({ verdict }) => verdict)).toEqual(["holds", "violated"])
})

it("stops at an action whose tree was abandoned, and leaves a property with such a tree undecided", () => {
  const reportWith = (callOf: (reachability: SymbolicSearch["reachability"]) => { direct: boolean }) => {
    const search = new SymbolicSearch(TwoPhase({ rms: 2 }))
    callOf(search.reachability).direct = true
    while (!search.run(Infinity));
    return search.report()
  }
  expect(reportWith(({ transitions }) => transitions.instances[0].call)).toMatchObject({
    verdict: "incomplete",
    stopped: "memory",
    remarks: [
      expect.stringMatching(/^the action \w+ reads too much of the state for symbolic search; use breadth-first/),
    ],
  })
  expect(reportWith(({ examiner }) => examiner.predicates.states[0].call))
    .toMatchObject({ verdict: "incomplete", distinct: 56, undecided: { length: 1 } })
})

it(
  "agrees with explicit search under random thresholds, although garbage is collected at every pause",
  async () => {
    vi.spyOn(Diagrams.prototype, "isCrowded", "get").mockReturnValue(true)
    const relevel = vi.spyOn(Diagrams.prototype, "relevel")
    const retry = vi.spyOn(Examiner.prototype, "retry")
    const reached = new Reached()
    const wanted = ["collections", "relayouts", "inserted levels", "retries", "long traces", "over 20 states"]
    await fc.assert(
      fc.property(anyModel, limits, thresholds, ({ modelOf, what }, limits, thresholds) => {
        lower({ ...thresholds, ...KEEP_TREES })
        fc.pre(agree(modelOf(), limits, 60, reached))
        reached.add(what)
        reached.add("inserted levels", relevel.mock.calls.length)
        reached.add("retries", retry.mock.results.filter(({ value }) => value === true).length)
        relevel.mockClear()
        retry.mockClear()
      }),
      reaching(30, { ...sameCount(SOURCES, 3), ...sameCount(wanted, 1) }, () => Object.fromEntries(reached)),
    )
    vi.restoreAllMocks()
  },
  7_200_000,
)
