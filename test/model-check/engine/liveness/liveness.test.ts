import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { PropertyResult } from "../../../../model-check/engine/report.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, fair, fault, faultsEnd, range, variables, variant } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { shortestLasso, type SmallAction, type SmallGraph } from "./by-definition.ts"

const MAX_STATES = 5

const some = (states: number) => fc.subarray([...range(0, states - 1)])
const graphs: fc.Arbitrary<SmallGraph & { readonly each: boolean }> = fc.integer({ min: 1, max: MAX_STATES }).chain(
  (states) => {
    const state = fc.nat({ max: states - 1 })
    return fc.record({
      states: fc.constant(states),
      initial: fc.uniqueArray(state, { minLength: 1, maxLength: 2 }),
      actions: fc.array(
        fc.record({
          fairness: fc.constantFrom("none", "weak", "strong"),
          steps: fc.uniqueArray(fc.tuple(state, state), { maxLength: 6, selector: String }),
          isFault: fc.nat({ max: 3 }).map((number) => number === 0),
        }),
        { minLength: 1, maxLength: 3 },
      ).map((actions) => actions.map((action, index): SmallAction => ({ ...action, name: `a${index}` }))),
      kind: fc.constantFrom("eventually", "leadsTo", "infinitelyOften", "eventuallyAlways", "leadsToAlways"),
      holds: some(states),
      after: some(states),
      faultsEnd: fc.boolean(),
      each: fc.boolean(),
    })
  },
)

/** The model of a graph. With `each`, fairness applies separately to each target state of an action. */
const modelOf = (graph: SmallGraph & { readonly each: boolean }) => {
  const { actions, each, initial, states } = graph
  const all = range(0, states - 1)
  const language = variables({ at: all })
  const model = language.model({
    name: "graph",
    initial: initial.map((at) => ({ at })),
    actions: Object.fromEntries(actions.map(({ fairness, isFault = false, name, steps }) => {
      const step = language.action(
        { to: all },
        (s, { to }) => steps.some(([from, at]) => from === s.at && at === to) && { at: to },
      )
      const action = isFault ? fault(step) : step
      return [name, fairness === "none" ? action : fair(action, fairness, each ? ["to"] : [])]
    })),
    properties: { promise: propertyOf(graph) },
  })
  return graph.faultsEnd === true ? faultsEnd(model) : model
}

type PropertySpec = Pick<SmallGraph, "after" | "holds" | "kind">

/** Builds the liveness property for a model whose variable `at` is the graph state. */
const propertyOf = ({ after, holds, kind }: PropertySpec) => {
  const language = variables({ at: Schema.Int })
  const of = (labels: ReadonlyArray<number>) => (s: { readonly at: number }) => labels.includes(s.at)
  return kind === "leadsTo" || kind === "leadsToAlways"
    ? language[kind](of(after), of(holds))
    : language[kind](of(holds))
}

/** The same graph, with each action split by target state. */
const splitByTarget = (graph: SmallGraph): SmallGraph => ({
  ...graph,
  actions: graph.actions.flatMap((action) =>
    Array.from(Map.groupBy(action.steps, ([, to]) => to).values(), (steps) => ({ ...action, steps }))
  ),
})

const resultOf = (model: AnyModel, options: CheckOptions = {}): PropertyResult =>
  Effect.runSync(check(model, options)).properties[0]

const lengthOf = ({ trace }: PropertyResult): number | undefined =>
  trace && trace.steps.length - (trace.loop === trace.steps.length - 1 ? 0 : 1)

describe("liveness checking", () => {
  it("agrees with brute force, and finds a shortest counterexample", async () => {
    const seen = { holds: 0, violated: 0 }
    await fc.assert(
      fc.property(graphs, (graph) => {
        const model = modelOf(graph)
        const length = shortestLasso(graph.each ? splitByTarget(graph) : graph)
        const found = resultOf(model)
        expect([found.verdict, lengthOf(found)]).toEqual([length === undefined ? "holds" : "violated", length])
        seen[found.verdict as keyof typeof seen]++
        // Replay checks that the trace is a fair lasso of the model that violates the property.
        const again = found.trace && replayed(model, found.trace).violation?.property
        expect(again).toBe(length === undefined ? undefined : "promise")
      }),
      reaching(500, { holds: 1, violated: 1 }, () => seen),
    )
  })

  it("decides many properties in one search", async () => {
    const specs = fc.array(
      fc.record({
        kind: fc.constantFrom("eventually", "leadsTo", "infinitelyOften", "eventuallyAlways", "leadsToAlways"),
        holds: some(MAX_STATES),
        after: some(MAX_STATES),
      }),
      { minLength: 12, maxLength: 20 },
    )
    await fc.assert(
      fc.property(graphs, specs, (graph, specs) => {
        const model = variant(modelOf(graph), "many", () => ({
          properties: Object.fromEntries(specs.map((spec, index) => [`p${index}`, propertyOf(spec)])),
        }))
        const found = Effect.runSync(check(model)).properties.map(lengthOf)
        const small = graph.each ? splitByTarget(graph) : graph
        expect(found).toEqual(specs.map((spec) => shortestLasso({ ...small, ...spec })))
      }),
      { numRuns: models(50), ...replay },
    )
  })

  slow("gives the same verdict in other search orders, and when paused", async () => {
    await fc.assert(
      fc.property(graphs, fc.constantFrom("dfs", "dfid"), (graph, search) => {
        const model = modelOf(graph)
        const { verdict } = resultOf(model)
        expect(resultOf(model, { search }).verdict).toBe(verdict)
        const interrupted = new ExplicitSearch(model)
        while (!interrupted.run(0));
        expect(interrupted.report().properties[0]?.verdict).toBe(verdict)
      }),
      { numRuns: models(100), ...replay },
    )
  })
})
