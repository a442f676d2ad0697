/**
 * Counts a model's orbits (its states up to symmetry) by brute force, applying every permutation to every state.
 *
 * @module
 */
import { expect } from "vitest"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../model-check/engine/report.ts"
import type { Transitions } from "../../model-check/engine/step/transitions.ts"
import { type AnyModel, NotSymmetric } from "../../src/index.ts"
import { naiveReplay } from "./naive-twin.ts"
import { renamedState } from "./random-symmetry.ts"

/** The state limit, since brute force is slow. */
const MAX_STATES = 100

const permutations = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.length === 0
    ? [[]]
    : names.flatMap((name) => permutations(names.filter((other) => other !== name)).map((rest) => [name, ...rest]))

/** The report without symmetry reduction, and the brute-force counts of orbits and their outgoing steps. */
const bruteForce = (model: AnyModel, processes: ReadonlyArray<string>) => {
  const states: Array<unknown> = []
  const steps: Array<number> = []
  const observe = ({ layout }: Transitions) => ({
    found: (_state: number, _from: number, _instance: number, words: Int32Array, base: number) => {
      states.push(layout.plain(words, base))
      steps.push(0)
    },
    step: (from: number) => void steps[from]++,
  })
  const search = new ExplicitSearch(model, { keepGoing: true, maxStates: MAX_STATES, symmetry: false }, { observe })
  while (!search.run(60_000));
  const report = search.report()
  if (report.stopped !== undefined) return undefined
  const renamings = permutations(processes).flatMap((order) =>
    permutations(["v1", "v2"]).map((values) => {
      const to = new Map([...processes.map((p, at) => [p, order[at]] as const), ["v1", values[0]], ["v2", values[1]]])
      return (name: string) => to.get(name) ?? name
    })
  )
  const orbits = new Map(states.map((state, index) => [
    renamings.map((renaming) => JSON.stringify(renamedState(state, renaming))).toSorted()[0],
    steps[index],
  ]))
  const generated = [...orbits.values()].reduce((sum, steps) => sum + steps, model.initial.length)
  return { report, orbits: { distinct: orbits.size, generated } }
}

const verdicts = ({ properties }: Report, isShortest: boolean) =>
  properties.map(({ name, trace, verdict }) => [name, verdict, isShortest && trace?.steps.length])

/**
 * Whether the engine rejects a model as asymmetric. If it does not, asserts that the reduced search agrees with brute
 * force. Returns `undefined` if the model is too large.
 */
export const isRejected = (
  model: AnyModel,
  processes: ReadonlyArray<string>,
  search: "bfs" | "dfs",
): boolean | undefined => {
  const all = bruteForce(model, processes)
  if (all === undefined) return undefined
  let reduced: ExplicitSearch
  try {
    reduced = new ExplicitSearch(model, { keepGoing: true, search })
    while (!reduced.run(60_000));
  } catch (error) {
    if (error instanceof NotSymmetric) return true
    throw error
  }
  const report = reduced.report()
  const isShortest = search === "bfs"
  expect(verdicts(report, isShortest)).toEqual(verdicts(all.report, isShortest))
  expect({ distinct: report.distinct, generated: report.generated }).toEqual(all.orbits)
  if (isShortest) expect(report.depth).toBe(all.report.depth)
  for (const { name, parameters, trace } of report.properties) {
    if (trace !== undefined) expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
  }
  return false
}
