import { expect, it } from "vitest"
import { Memory } from "../../../../model-check/engine/memory.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { cardinality } from "../../../../model-check/engine/symbolic/counting.ts"
import { Diagrams, type Task, ZEROS } from "../../../../model-check/engine/symbolic/diagrams.ts"
import { cofactors, project } from "../../../../model-check/engine/symbolic/projection.ts"
import { ADD, type Cube, Relations, SET } from "../../../../model-check/engine/symbolic/relation.ts"
import { saturate } from "../../../../model-check/engine/symbolic/saturation.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { all } from "../../../support/replay.ts"
import { compareWithPinned, expectAsExplicit } from "./pinned-results.ts"

const reportOf = (model: AnyModel): Report => {
  const search = new SymbolicSearch(model)
  while (!search.run(Infinity));
  return search.report()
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
    expect(reportOf({ ...model, properties: { consistent: model.properties["consistent"] } }))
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

// `shipped-configurations.long.test.ts` compares all suites with their pinned results.
it.each(suites.find(({ name }) => name === "tla/peterson")!.configurations)(
  "gives the pinned results, and those of explicit search, for tla/peterson/$name",
  (configuration) => {
    expect(compareWithPinned(configuration, Infinity)).toMatch(/pinned results|explicit search/)
    const model = configuration.model(configuration.constants)
    expectAsExplicit(model, reportOf(model))
  },
)
