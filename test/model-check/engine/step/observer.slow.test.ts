import * as fc from "fast-check"
import { beforeEach, describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { type AnyModel, type AnyState, type GraphObserver, variables } from "../../../../src/index.ts"
import { staysPossible } from "../../../support/custom-property.ts"
import { explore } from "../../../support/explore.ts"
import { naiveInitial, naiveSteps, naiveTwin, text } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { lower } from "../../../support/thresholds.ts"

// Steps come from tables and from unclustered instances, in small batches, while vectors move.
beforeEach(() =>
  lower({ WORD_BITS: 1, INTERNED_BITS: 1, COUNT_BITS: 1, STABLE_MIN: 2, STABLE_MAX: 4, BATCH: 3, FRONTIER_PAGE: 2 })
)

const MAX_STATES = 150

/** All steps as strings, and the number of states from which no goal state is reachable. */
const naively = (model: AnyModel, isGoal: (state: AnyState) => boolean) => {
  const states = new Map(naiveInitial(model).map((state) => [text(state), state]))
  const steps: Array<string> = []
  const into = new Map<string, Array<string>>()
  for (const [from, state] of states) {
    for (const { action, parameters, state: reached } of naiveSteps(model, state)) {
      const to = text(reached)
      if (!states.has(to)) states.set(to, reached)
      steps.push(`${from} ${action} ${text(parameters)} ${to}`)
      into.set(to, [...into.get(to) ?? [], from])
    }
  }
  const possible = new Set([...states].filter(([, state]) => isGoal(state)).map(([name]) => name))
  for (const state of possible) into.get(state)?.forEach((before) => possible.add(before))
  return { steps: steps.toSorted(), lost: states.size - possible.size }
}

const search = (model: AnyModel, options: ConstructorParameters<typeof ExplicitSearch>[1]) => {
  const search = new ExplicitSearch(model, options)
  // Many slices, to check that no event is delivered twice.
  while (!search.run(0));
  return search.report()
}

describe("an observer", () => {
  it.each([
    { what: "models", described: soundDescription.map((of) => () => randomModel(of)) },
    { what: "systems", described: systemDescription.map((of) => () => randomSystem(of)) },
  ])("receives all states and steps of random $what, for the state graph and its properties", async ({ described }) => {
    let violated = 0
    await fc.assert(
      fc.property(described, (modelOf) => {
        const { constraint: _, ...model } = modelOf()
        fc.pre(naiveTwin(model, { maxStates: MAX_STATES }).distinct <= MAX_STATES)
        const goal = Object.values(model.properties).find((property) =>
          property.about === "states" && Object.keys(property.parameters).length === 0
        )
        const isGoal = (state: AnyState) => goal?.about === "states" && goal.holds(state, {})
        const { lost, steps } = naively(model, isGoal)

        const { edges, states } = explore(model, Infinity)
        const names = naiveInitial({ ...model, initial: states }).map(text)
        expect(new Set(names).size).toBe(names.length)
        const observed = edges.map(({ action, from, parameters, to }) =>
          `${names[from]} ${action} ${text(parameters)} ${names[to]}`
        )
        expect(observed.toSorted()).toEqual(steps)

        const followed = { ...model, properties: { possible: staysPossible(isGoal) } }
        for (const options of [{}, { exact: true }, { search: "dfs" }] as const) {
          const [possible] = search(followed, options).properties
          expect(possible).toMatchObject({ kind: "staysPossible", verdict: lost === 0 ? "holds" : "violated" })
          const ends = possible?.trace?.steps.slice(-1) ?? []
          expect(ends).toHaveLength(lost === 0 ? 0 : 1)
          for (const { state } of ends) expect(naively({ ...model, initial: [state] }, isGoal).lost).toBeGreaterThan(0)
        }
        if (lost > 0) violated++
      }),
      reaching(15, { violated: 1 }, () => ({ violated })),
    )
  }, 7_200_000)
})

describe("the error of a graph observer names its property", () => {
  const { action, model } = variables({ n: [0, 1] })
  const withObserver = (observer: object) =>
    model({
      name: "followed",
      initial: { n: 0 },
      actions: { turn: action((s) => ({ n: s.n === 0 ? 1 : 0 })) },
      properties: {
        possible: { ...staysPossible((s) => s.n === 1), follow: () => ({ ...none, ...observer }) },
      },
    })
  const none: GraphObserver = { state: () => {}, step: () => {}, expanded: () => {}, violatedIn: () => undefined }
  const fail = () => {
    throw new Error("oops")
  }

  it.each(["state", "step", "expanded", "violatedIn"])("if %s throws", (name) => {
    expect(() => search(withObserver({ [name]: fail }), {})).toThrow("property possible threw: oops")
  })

  it("if it reports an unknown state", () => {
    expect(search(withObserver({ violatedIn: () => 1 }), {}).verdict).toBe("violated")
    for (const state of [2, -1, 0.5]) {
      expect(() => search(withObserver({ violatedIn: () => state }), {})).toThrow(
        `possible is violated in ${state}, which`,
      )
    }
  })
})
