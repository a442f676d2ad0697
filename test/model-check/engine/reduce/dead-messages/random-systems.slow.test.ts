/**
 * The removal of dead messages against the unreduced search, on random systems.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  deadMessageObstacle,
  DeadMessageSearch,
} from "../../../../../model-check/engine/explore/dead-message-search.ts"
import { ExplicitSearch } from "../../../../../model-check/engine/explore/explicit-search.ts"
import { Fallback } from "../../../../../model-check/engine/explore/fallback.ts"
import type { Report } from "../../../../../model-check/engine/report.ts"
import { CompiledModel } from "../../../../../model-check/engine/step/compiled-model.ts"
import type { AnyModel, Trace } from "../../../../../src/index.ts"
import { reaching } from "../../../../support/reaching.ts"
import { randomProtocol } from "./random-protocol.ts"

/** Larger systems are skipped. */
const MAX_STATES = 200

/** The seed of a system in which a refuted round finds a violation beyond the constraint. */
const REGRESSIONS: Array<[number]> = [[82946506]]

/** The report on the properties that the reduction supports, if it supports the model. */
const reduced = (model: AnyModel, search: (model: AnyModel) => Report): Report | undefined => {
  try {
    return deadMessageObstacle(model) === undefined ? search(model) : undefined
  } catch (error) {
    if (!(error instanceof Fallback)) throw error
    const { properties, text } = error.obstacle
    expect(text).not.toMatch(/failed with/)
    const others = Object.entries(model.properties).filter(([name]) => !properties?.includes(name))
    return properties && reduced({ ...model, properties: Object.fromEntries(others) }, search)
  }
}

const expectBehaviour = (model: AnyModel, { steps }: Trace): void => {
  const compiled = new CompiledModel(model)
  let state = compiled.initial()
  for (const { action, parameters } of steps.slice(1)) state = compiled.step(state, action!, parameters)!
  expect(compiled.plain(state)).toEqual(steps.at(-1)!.state)
}

it("finds the verdicts, local states, steps and deadlocks of the unreduced search", async () => {
  const counts = new Map<string, number>()
  const count = (what: string) => void counts.set(what, 1 + (counts.get(what) ?? 0))
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.integer())), (seed) => {
      let seen = new Set<string>()
      const { hasTwins, kind, model, pick } = randomProtocol(seed, (text) => void seen.add(text))
      const unreduced = new ExplicitSearch(model, { keepGoing: true, symmetry: hasTwins, maxStates: MAX_STATES })
      unreduced.run(Infinity)
      fc.pre(unreduced.stopped === undefined)
      const [full, expected] = [unreduced.report(), seen]
      const options = {
        keepGoing: true,
        symmetry: hasTwins,
        exact: !hasTwins && pick(false, true),
        search: pick("bfs", "bfs", "dfs"),
      }
      const [parts, slice] = [pick({}, {}, { kernel: 0 }, { batch: 1 }, { kernel: 0 }), pick(0, Infinity)]
      const report = reduced(model, (supported) => {
        seen = new Set()
        const search = new DeadMessageSearch(supported, options, parts)
        while (!search.run(slice));
        return search.report()
      })
      count("all")
      if (report === undefined) return count("off")
      for (const { name, trace, verdict } of report.properties) {
        expect([name, verdict]).toEqual([name, full.properties.find((one) => one.name === name)!.verdict])
        if (trace !== undefined) expectBehaviour(model, trace)
      }
      const dropped = new Set(Object.keys(model.properties)).difference(
        new Set(report.properties.map(({ name }) => name)),
      )
      expect([...expected.difference(seen)].filter((text) => !dropped.has(text.split(" ")[0]))).toEqual([])
      const unexercised = ({ vacuous = [] }: Report) => vacuous.filter(({ kind }) => kind !== "property")
      expect(unexercised(full)).toEqual(expect.arrayContaining(unexercised(report)))
      if (report.distinct >= full.distinct) return
      for (const what of ["fewer", kind, report.verdict, ...hasTwins ? ["symmetric"] : []]) count(what)
    }),
    {
      ...reaching(600, {
        bag: 30,
        set: 30,
        fifo: 30,
        connections: 30,
        symmetric: 30,
        holds: 30,
        violated: 30,
        off: 30,
        oftenFewer: 1,
      }, () => ({ ...Object.fromEntries(counts), oftenFewer: counts.get("fewer")! > counts.get("all")! / 3 })),
      examples: REGRESSIONS,
    },
  )
}, 3_600_000)
