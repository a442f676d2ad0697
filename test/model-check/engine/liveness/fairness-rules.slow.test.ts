import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, fault, faultsEnd, variables } from "../../../../src/index.ts"
import type { Obligation } from "../../../../src/model/properties/fairness-rules.ts"
import { reaching } from "../../../support/reaching.ts"

const STATES = [0, 1, 2]
const OBLIGATIONS: ReadonlyArray<Obligation> = [
  { action: "weak", parameters: {}, strength: "weak" },
  { action: "strong", parameters: {}, strength: "strong" },
  { action: "other", parameters: {}, strength: "strong" },
]
const SUPPLY: Obligation = { action: "supply", parameters: {}, strength: "strong" }

const state = fc.constantFrom(...STATES)
const some = fc.subarray([...OBLIGATIONS], { maxLength: 2 })
const seldom = fc.oneof({ weight: 2, arbitrary: fc.constant([]) }, some)
const edge = fc.record({
  from: state,
  to: state,
  takes: some,
  resets: seldom,
  needs: fc.constantFrom([], [], [SUPPLY]),
  supplies: fc.constantFrom([], [], [SUPPLY]),
  isFault: fc.constantFrom(false, false, true),
  outlastsFaults: fc.boolean(),
})
const graph = fc.record({
  edges: fc.array(edge, { minLength: 3, maxLength: 7 }),
  pending: fc.tuple(seldom, seldom, seldom),
  goal: state,
  doFaultsEnd: fc.boolean(),
})
type Graph = typeof graph extends fc.Arbitrary<infer A> ? A : never
type Edge = Graph["edges"][number]

const modelOf = ({ doFaultsEnd, edges, goal, pending }: Graph): AnyModel => {
  const { action, infinitelyOften, model } = variables({ at: STATES })
  const actions = edges.map(({ from, isFault, to }) => {
    const step = action((s) => s.at === from && { at: to })
    return isFault ? fault(step) : step
  })
  const ruled: AnyModel = {
    ...model({
      name: "graph",
      initial: { at: 0 },
      actions: Object.fromEntries(actions.entries()),
      properties: { returns: infinitelyOften((s) => s.at === goal) },
    }),
    fairnessRules: () => ({
      refine: (declared) => [declared],
      step: ({ action }) => edges[Number(action)],
      pending: (s) => pending[s.at] ?? [],
      described: [],
      descriptions: [],
    }),
  }
  return doFaultsEnd ? faultsEnd(ruled) : ruled
}

const reached = (from: number, edges: ReadonlyArray<Edge>): ReadonlySet<number> => {
  const states = new Set([from])
  for (const at of states) for (const { from, to } of edges) if (from === at) states.add(to)
  return states
}

/** By definition: whether a fair behaviour takes some set of edges infinitely often, and never returns to the goal. */
const isViolated = ({ doFaultsEnd, edges, goal, pending }: Graph): boolean => {
  const enabledIn = (at: number) => [
    ...pending[at] ?? [],
    ...edges.flatMap(({ from, isFault, takes, to }) => from === at && to !== at && !isFault ? takes : []),
  ]
  const isFair = (start: number, taken: ReadonlyArray<Edge>): boolean => {
    const states = [...reached(start, taken)]
    const isCycle = taken.every(({ from }) => states.includes(from)) &&
      states.every((at) => reached(at, taken).has(start))
    const fulfilledBy = (
      { isFault, resets, supplies, takes }: Edge,
    ) => [...isFault ? [] : takes, ...resets, ...supplies]
    const fulfilled = new Set(taken.flatMap(fulfilledBy))
    const mayRecur = ({ isFault, needs, outlastsFaults }: Edge) =>
      !(doFaultsEnd && isFault && !outlastsFaults) && needs.every((needed) => fulfilled.has(needed))
    const isRequired = (one: Obligation) =>
      states[one.strength === "weak" ? "every" : "some"]((at) => enabledIn(at).includes(one))
    return isCycle && !states.includes(goal) && taken.every(mayRecur) &&
      OBLIGATIONS.every((one) => fulfilled.has(one) || !isRequired(one))
  }
  const subsets = Array.from({ length: 2 ** edges.length }, (_, bits) => edges.filter((_, at) => (bits >> at) & 1))
  return [...reached(0, edges)].some((start) => subsets.some((taken) => isFair(start, taken)))
}

it("fairness rules agree with brute force: self-loops, pending obligations, resets and conditional steps", async () => {
  const seen = { holds: 0, violated: 0 }
  await fc.assert(
    fc.property(graph, (given) => {
      const model = modelOf(given)
      const search = new ExplicitSearch(model)
      while (!search.run(Infinity));
      const { trace, verdict } = search.report().properties[0] ?? {}
      const expected = isViolated(given) ? "violated" : "holds"
      const again = trace && replayed(model, trace).violation?.property
      expect([verdict, again]).toEqual([expected, expected === "holds" ? undefined : "returns"])
      seen[expected]++
    }),
    reaching(500, { holds: 50, violated: 50 }, () => seen),
  )
})
