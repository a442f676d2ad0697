import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { Memory } from "../../../../model-check/engine/memory.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { cardinality } from "../../../../model-check/engine/symbolic/counting.ts"
import { Diagrams, type Task, ZEROS } from "../../../../model-check/engine/symbolic/diagrams.ts"
import { cofactors, project } from "../../../../model-check/engine/symbolic/projection.ts"
import { ADD, type Cube, Relations, SET } from "../../../../model-check/engine/symbolic/relation.ts"
import { saturate } from "../../../../model-check/engine/symbolic/saturation.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { differences } from "../../../../model-check/report/judgement.ts"
import { isFuzzed } from "../../../../model-check/suite-definition/expected.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import type { Model } from "../../../../src/index.ts"
import { all } from "../../../replay.ts"
import { counts, verdicts, withoutLiveness } from "./agreement.ts"

/** The report of a search, unless it needs more units of work than this. Units do not depend on the clock. */
const within = (model: Model<any>, units: number): Report | undefined => {
  const search = new SymbolicSearch(model)
  for (let unit = 0; unit < units; unit++) if (search.run(0)) return search.report()
  return undefined
}

const finished = <A>(task: Task<A>): A => {
  for (;;) {
    const step = task.next()
    if (step.done === true) return step.value
  }
}

it.each(all ? Array.from({ length: 100 }, (_, index) => index + 1) : [1, 2, 30])(
  "counts 6ⁿ + 4ⁿ + 2ⁿ states of TwoPhase for n = %i",
  (rms) => {
    const model = TwoPhase({ rms })
    const n = BigInt(rms)
    expect(within({ ...model, properties: { consistent: model.properties["consistent"] } }, Infinity))
      .toMatchObject({ verdict: "holds", distinctExact: String(6n ** n + 4n ** n + 2n ** n) })
  },
)

it("handles diagrams with more levels than the call stack has frames", () => {
  const levels = 20_000
  const fields = Array.from({ length: levels }, (_, field) => field)
  const diagrams = new Diagrams(new Memory())
  // One step sets every field; another increments the lowest.
  const cubes: ReadonlyArray<Cube> = [
    fields.map((field) => ({ field, read: 0, operation: SET, operand: 1 })),
    [{ field: 0, read: 1, operation: ADD, operand: 1 }],
  ]
  const relation = finished(new Relations().of(cubes, fields.map((field) => field + 1)))
  const { set } = finished(saturate(diagrams, ZEROS, relation, Array<number>(levels + 1).fill(2)))
  expect(finished(cardinality(diagrams, set))).toBe(3n)
  expect(finished(cardinality(diagrams, finished(project(diagrams, set, new Set([1])))))).toBe(3n)
  const parts = cofactors(diagrams, set, 1).filter((_, at) => at % 2 === 1)
  expect(finished(cardinality(diagrams, parts.reduce((one, other) => diagrams.union(one, other))))).toBe(2n)
  const ones = diagrams.difference(set, ZEROS)
  expect(finished(cardinality(diagrams, diagrams.difference(ones, parts[1])))).toBe(2n)
})

/** The work after which a configuration is left out; 100,000 units take a few seconds. */
const UNITS = Number(process.env["TOUCHSTONE_SYMBOLIC_UNITS"] ?? 100_000)
/** Larger configurations are compared with their pinned results only. */
const MOST_EXPLICIT = 20_000

describe.each(all ? suites : suites.filter(({ name }) => name === "tla/peterson"))(
  "the suite $name",
  ({ configurations }) => {
    it("gives the results of explicit search, wherever symbolic search finishes", () => {
      let compared = 0
      for (const { constants, expected, long = false, model: modelOf, name } of configurations) {
        const model = modelOf(constants)
        if (long || isFuzzed(expected) || model.numbers !== undefined) continue
        const found = within(model, UNITS)
        if (found === undefined) continue
        compared++
        const { undecided = [] } = found
        // A safety violation can be deeper than an expected liveness violation, which this search does not see.
        const isComparable = expected.verdict === "holds" || !undecided.includes(expected.property)
        expect([name, isComparable ? differences(found, expected) : []]).toEqual([name, []])
        if (found.distinct > MOST_EXPLICIT) {
          continue
        }
        const search = new ExplicitSearch(withoutLiveness(model), { symmetry: false })
        while (!search.run(Infinity));
        // After a violation, explicit search may have expanded part of one more level.
        const summary = (report: Report) => [name, verdicts(report, undecided), report.stopped ?? counts(report)]
        expect(summary(found)).toEqual(summary(search.report()))
      }
      console.log(`${compared} of ${configurations.length} configurations compared`)
      expect(compared).toBeGreaterThanOrEqual(all ? 0 : 1)
    }, 7_200_000)
  },
)
