import { expect, it } from "vitest"
import { GraphProperties } from "../../../../model-check/engine/check/graph-properties.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { type GraphObserver, type GraphProperty, range, variables } from "../../../../src/index.ts"

const { action, model } = variables({ n: range(0, 3) })

/** A checker for one graph property, and the events that its follower received. */
const setUp = (violatedIn: () => number | undefined, holds = (n: number) => n > 0) => {
  const events: Array<unknown> = []
  const follower: GraphObserver = {
    state: (state, labels) => void events.push(["state", state, ...labels]),
    step: (from, to, name, _, isFault) => void events.push(["step", from, to, name, isFault]),
    expanded: (state) => void events.push(["expanded", state]),
    violatedIn,
  }
  const followed: GraphProperty = {
    kind: "followed",
    about: "graph",
    sought: "counterexample",
    labels: [(s) => holds(s["n"])],
    follow: () => follower,
  }
  const counting = model({
    name: "counting",
    initial: { n: 0 },
    actions: { count: action((s) => s.n < 3 && { n: s.n + 1 }) },
  })
  const followedModel = { ...counting, properties: { followed } }
  const transitions = compile(followedModel)
  return {
    followers: new GraphProperties(followedModel, transitions),
    told: events,
    words: transitions.initial(followedModel, 0),
  }
}

it("reports each labelled state once, even on a retry, and every step and expansion", () => {
  const { followers, told, words } = setUp(() => 0)
  followers.label(0, words, 0)
  followers.label(0, words, 0)
  followers.step(0, 0, 0, true)
  followers.expanded(0)
  expect(told).toEqual([["state", 0, false], ["step", 0, 0, "count", true], ["expanded", 0]])
  expect(followers.violated()).toEqual([["followed", 0]])
})

it("rejects a violation in an unknown state", () => {
  for (const state of [7, -1, 0.5]) {
    const { followers, words } = setUp(() => state)
    followers.label(0, words, 0)
    expect(() => followers.violated()).toThrow(`the property followed is violated in ${state}, which is not a state`)
  }
})

it("names the property whose follower throws", () => {
  const { followers } = setUp(() => {
    throw new Error("lost count")
  })
  expect(() => followers.violated()).toThrow(/property followed[^]*lost count/)
})
