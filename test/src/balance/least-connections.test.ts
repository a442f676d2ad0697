import { describe, expect, it } from "vitest"
import {
  backends,
  InvalidBackends,
  leastConnections,
  powerOfTwoChoices as two,
  sampleChoice,
} from "../../../src/balance/index.ts"

const three = { key: "k", candidates: backends({ a: 1, b: 1, c: 1 }) }
const idle = leastConnections.start(three.candidates)

/** A balancer state with these counts of active requests. */
const busy = (connections: { readonly [name: string]: number }) => ({ members: Object.keys(connections), connections })

const likely = (connections: { readonly [name: string]: number }, weights: { readonly [name: string]: number }) =>
  leastConnections.chances(busy(connections), { key: "k", candidates: backends(weights) }).map(({ choice }) => choice)

describe("least connections", () => {
  it("chooses at random among the least loaded candidates", () => {
    expect(likely({ a: 0, b: 0, c: 0 }, { a: 1, b: 1, c: 1 })).toEqual(["a", "b", "c"])
    expect(likely({ a: 2, b: 1, c: 1 }, { a: 1, b: 1, c: 1 })).toEqual(["b", "c"])
    expect(likely({ a: 2, b: 1, c: 1 }, { a: 1, c: 1 })).toEqual(["c"])
  })

  it("compares loads relative to the weights", () => {
    expect(likely({ a: 3, b: 2 }, { a: 2, b: 1 })).toEqual(["a"])
    expect(likely({ a: 4, b: 2 }, { a: 2, b: 1 })).toEqual(["a", "b"])
    expect(likely({ a: 5, b: 2 }, { a: 2, b: 1 })).toEqual(["b"])
  })

  it("counts a request from its selection until its release", () => {
    const { state } = leastConnections.choose(idle, three, "b")
    expect(state.connections).toEqual({ a: 0, b: 1, c: 0 })
    expect(leastConnections.release(state, "b")).toEqual(idle)
  })

  it.each([leastConnections, two])("rejects releasing a backend with no active request: $name", ({ release }) => {
    for (const name of ["a", "nobody"]) {
      expect(() => release(idle, name)).toThrow(
        new InvalidBackends({ reason: `${name} is released but has no active request; release each request once` }),
      )
    }
  })

  it.each([leastConnections, two])(
    "keeps counting the requests of a draining backend: $name",
    ({ join, leave, release }) => {
      const left = leave(busy({ a: 2, b: 0 }), "a")
      expect(left).toEqual({ members: ["b"], connections: { a: 2, b: 0 } })
      expect(join(left, "a")).toEqual({ members: ["b", "a"], connections: { a: 2, b: 0 } })
      expect(release(left, "a")).toEqual({ members: ["b"], connections: { a: 1, b: 0 } })
      // The counter is dropped once the backend has drained.
      expect(release(release(left, "a"), "a")).toEqual({ members: ["b"], connections: { b: 0 } })
      expect(leave(left, "b")).toEqual({ members: [], connections: { a: 2 } })
      expect(join(leave(left, "b"), "b").connections).toEqual({ a: 2, b: 0 })
    },
  )

  it("rejects a choice that is not a candidate", () => {
    expect(() => leastConnections.choose(idle, { key: "k", candidates: backends({ a: 1 }) }, "b")).toThrow(
      new InvalidBackends({
        reason: "b was chosen but is not a candidate; give a choice that is among the chances",
      }),
    )
  })
})

describe("the power of two choices", () => {
  it("selects the less loaded of two backends, and the first on a tie", () => {
    const state = busy({ a: 2, b: 1, c: 1 })
    const taken = (one: string, other: string) => two.choose(state, three, [one, other]).backend
    expect([taken("a", "b"), taken("b", "a"), taken("b", "c"), taken("c", "b"), taken("a", "a")]).toEqual(
      ["b", "b", "b", "c", "a"],
    )
    expect(two.choose(state, three, ["a", "c"]).state.connections).toEqual({ a: 2, b: 1, c: 2 })
  })

  it("draws its two samples independently", () => {
    const chances = two.chances(idle, three)
    expect(chances.map(({ choice: [one, other] }) => one + other).join(" ")).toBe("aa ab ac ba bb bc ca cb cc")
    expect(new Set(chances.map(({ probability }) => `${probability.numerator}/${probability.denominator}`))).toEqual(
      new Set(["1/9"]),
    )
  })
})

describe("sampling a distribution", () => {
  const chances = [
    { choice: "a", probability: { numerator: 1, denominator: 4 } },
    { choice: "b", probability: { numerator: 1, denominator: 2 } },
    { choice: "c", probability: { numerator: 1, denominator: 4 } },
  ]

  it("maps a random number to a choice by cumulative probability", () => {
    expect([0, 0.24, 0.25, 0.74, 0.75, 0.999].map((random) => sampleChoice(chances, random)).join("")).toBe("aabbcc")
  })

  it("returns the last choice if rounding leaves a remainder", () => {
    const thirds = ["a", "b", "c"].map((choice) => ({ choice, probability: { numerator: 1, denominator: 3 } }))
    expect(sampleChoice(thirds, 1 - Number.EPSILON / 2)).toBe("c")
    expect(sampleChoice(chances, 1)).toBe("c")
  })
})
