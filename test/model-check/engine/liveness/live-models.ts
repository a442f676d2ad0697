/**
 * Random models with liveness properties of every kind, for the tests of how such a model is searched.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import type { Search } from "../../../../model-check/engine/explore/search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type AnyModel, fair, fault, faultsEnd, range, system, variables, variant } from "../../../../src/index.ts"
import { definitionOf, liveSystem, modelOf, propertiesOf } from "../../../support/random-live-system.ts"
import { symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"

/** Models that a failing test prints as their descriptions. */
export const modelsOf = <A>(
  descriptions: fc.Arbitrary<A>,
  make: (described: A) => AnyModel,
): fc.Arbitrary<AnyModel> =>
  descriptions.map((described) => ({ ...make(described), [fc.toStringMethod]: () => fc.stringify(described) }))

const strength = fc.constantFrom("weak" as const, "strong" as const, "weak" as const, undefined)

/** Graphs on this many nodes. Most steps lead a little further, so that there are many levels. */
const graphs = (nodes: number) => {
  const some = fc.subarray([...range(0, nodes - 1)])
  const offsets = fc.array(fc.constantFrom(0, 1, 1, 1, 2, -1, -2), { minLength: nodes, maxLength: nodes })
  return fc.record({
    actions: fc.array(fc.record({ offsets, strength, isFault: fc.constantFrom(false, false, false, true) }), {
      minLength: 2,
      maxLength: 4,
    }),
    goal: some,
    trigger: some,
    bad: fc.nat(3 * nodes),
    endsFaults: fc.boolean(),
  })
}
type Graph = ReturnType<typeof graphs> extends fc.Arbitrary<infer A> ? A : never

/** A walker on a graph. Values are interned on discovery, so a resumed search meets some that have no bits yet. */
const graphModel = ({ actions, bad, endsFaults, goal, trigger }: Graph, colours: number): AnyModel => {
  const language = variables({ at: Schema.Int, colour: Schema.Int })
  const among = (nodes: ReadonlyArray<number>) => (s: { readonly at: number }) => nodes.includes(s.at)
  const steps = actions.map(({ isFault, offsets, strength }, index) => {
    const step = language.action((s) => {
      const at = s.at + (offsets[s.at] as number)
      return at !== s.at && at in offsets && { at }
    })
    const action = isFault ? fault(step) : step
    return [`a${index}`, strength === undefined ? action : fair(action, strength)] as const
  })
  const paint = language.action((s) => s.colour + 1 < colours && { colour: s.colour + 1 })
  const model = language.model({
    name: "graph",
    initial: { at: 0, colour: 0 },
    actions: { ...Object.fromEntries(steps), paint },
    properties: {
      happens: language.eventually((s) => s.at > 1 && goal.includes(s.at)),
      follows: language.leadsTo(among(trigger), among(goal)),
      recurs: language.infinitelyOften(among(goal)),
      settles: language.eventuallyAlways(among(goal)),
      lasts: language.leadsToAlways(among(trigger), among(goal)),
      avoids: language.always((s) => s.at !== bad),
      visits: language.reachable((s) => s.at === bad % 5),
    },
  })
  return endsFaults ? faultsEnd(model) : model
}

/** Models that are small enough for `naive-liveness.ts`. Their state is the variable `at`. */
export const smallGraphs: fc.Arbitrary<AnyModel> = modelsOf(graphs(8), (graph) => graphModel(graph, 1))

/** Models of up to a few hundred states, whose steps recur often enough to be tabulated. */
export const paintedGraphs: fc.Arbitrary<AnyModel> = modelsOf(graphs(24), (graph) => graphModel(graph, 12))

/** Systems, whose fairness has rules, with a constraint and a refinement that includes liveness. */
export const liveSystems: fc.Arbitrary<AnyModel> = modelsOf(liveSystem, (described) => {
  const made = system<any, any, any, any, any>(definitionOf(described))
  return modelOf(described, made, propertiesOf(described, made))
})

/** Models with symmetric names. One liveness property singles out a name, which only safety properties may not do. */
export const symmetricModels: fc.Arbitrary<AnyModel> = modelsOf(
  fc.tuple(symmetricDescription, strength),
  ([described, strength]) => {
    const model = symmetricModel(described)
    const actions = Object.entries(model.actions)
      .map(([name, action]) => [name, strength === undefined ? action : fair(action, strength, [])])
    return variant(model, model.name, ({ eventually, infinitelyOften }) => ({
      actions: Object.fromEntries(actions),
      properties: {
        ...model.properties,
        advances: eventually((s: any) => s.phase.p1 !== 0),
        isFree: infinitelyOften((s) => s.holder === "none"),
      },
    }))
  },
)

/** Runs a search to its end, in slices of this length. */
export const finished = (search: Search, slice = Infinity): Report => {
  try {
    while (search.run(slice) !== true);
    return search.report()
  } finally {
    search.end()
  }
}

/** A report with its time and memory figures zeroed. */
export const timeless = (report: Report): Report => ({ ...report, memoryBytes: 0, peakMemoryBytes: 0, seconds: 0 })

/** The verdict on each property, and the length of its trace up to the end of the first cycle. */
export const lengths = ({ properties }: Report) =>
  Object.fromEntries(properties.map(({ name, trace, verdict }) => [
    name,
    [verdict, trace && trace.steps.length + Number(trace.loop === trace.steps.length - 1)],
  ]))
