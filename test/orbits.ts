/**
 * Orbits by brute force: how many states a model has up to who is who, found by naming all of them in all ways.
 *
 * @module
 */
import { expect } from "vitest"
import { ExplicitSearch } from "../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../model-check/engine/report.ts"
import type { Transitions } from "../model-check/engine/step/transitions.ts"
import { type Model, NotSymmetric } from "../src/index.ts"
import { naiveReplay } from "./naive-twin.ts"
import { renamedState } from "./random-symmetry.ts"

/** To name all states in all ways takes long: so many must do. */
const MOST = 100

const permutations = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.length === 0
    ? [[]]
    : names.flatMap((name) => permutations(names.filter((other) => other !== name)).map((rest) => [name, ...rest]))

/** What is said of a model where nothing counts as alike; and by trying all ways to name them, how many states there are up to names, and steps out of them. */
const bruteForce = (model: Model<any>, processes: ReadonlyArray<string>) => {
  const states: Array<unknown> = []
  const steps: Array<number> = []
  const observe = ({ layout }: Transitions) => ({
    found: (_state: number, _from: number, _instance: number, words: Int32Array, base: number) => {
      states.push(layout.plain(words, base))
      steps.push(0)
    },
    step: (from: number) => void (steps[from] as number)++,
  })
  const search = new ExplicitSearch(model, { keepGoing: true, maxStates: MOST, symmetry: false }, { observe })
  while (!search.run(60_000));
  const report = search.report()
  if (report.stopped !== undefined) return undefined
  const ways = permutations(processes).flatMap((order) =>
    permutations(["v1", "v2"]).map((values) => {
      const to = new Map([...processes.map((p, at) => [p, order[at]] as const), ["v1", values[0]], ["v2", values[1]]])
      return (name: string) => to.get(name) ?? name
    })
  )
  const orbits = new Map(states.map((state, index) => [
    ways.map((way) => JSON.stringify(renamedState(state, way))).toSorted()[0] as string,
    steps[index] as number,
  ]))
  const generated = [...orbits.values()].reduce((sum, steps) => sum + steps, model.initial.length)
  return { report, orbits: { distinct: orbits.size, generated } }
}

const verdicts = ({ properties }: Report, isShortest: boolean) =>
  properties.map(({ name, trace, verdict }) => [name, verdict, isShortest && trace?.steps.length])

/** Whether a model is refused; if it is not, all that is said of it must be as by brute force. Nothing of a model that is too large for that. */
export const isRefused = (
  model: Model<any>,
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
