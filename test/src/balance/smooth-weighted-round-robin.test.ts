import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { backends, smoothWeightedRoundRobin } from "../../../src/balance/index.ts"

/** The backends selected for `count` requests, and the current weights after each request. */
const turns = (count: number, weights: { readonly [name: string]: number }) => {
  const candidates = backends(weights)
  const chosen: Array<string> = []
  const current: Array<ReadonlyArray<number>> = []
  let state = smoothWeightedRoundRobin.start(candidates)
  while (chosen.length < count) {
    const { backend, state: next } = smoothWeightedRoundRobin.choose(state, { key: "k", candidates }, null)
    chosen.push(backend as string)
    current.push(Object.values(next.current))
    state = next
  }
  return { chosen, current }
}

const someWeights = fc.array(fc.nat(9), { minLength: 1, maxLength: 6 })
  .filter((weights) => weights.some((weight) => weight > 0))
  .map((weights) => Object.fromEntries(weights.map((weight, index) => [`b${index}`, weight])))

describe("smooth weighted round robin", () => {
  it("reproduces the sequence that nginx documents", () => {
    const { chosen, current } = turns(7, { a: 5, b: 1, c: 1 })
    expect(chosen.join(" ")).toBe("a a b a c a a")
    expect(current).toEqual([[-2, 1, 1], [-4, 2, 2], [1, -4, 3], [-1, -3, 4], [4, -2, -2], [2, -1, -1], [0, 0, 0]])
  })

  it("is plain round robin for equal weights", () => {
    expect(turns(5, { a: 3, b: 3 }).chosen.join(" ")).toBe("a b a b a")
  })

  it("gives each backend its exact share in every window as long as the total weight", async () => {
    await fc.assert(fc.property(someWeights, (weights) => {
      const total = Object.values(weights).reduce((sum, weight) => sum + weight, 0)
      const { chosen } = turns(3 * total, weights)
      for (let from = 0; from <= 2 * total; from++) {
        const window = chosen.slice(from, from + total)
        const shares = Object.keys(weights).map((name) => window.filter((one) => one === name).length)
        expect(shares.join()).toBe(Object.values(weights).join())
      }
    }))
  })

  it("keeps each backend's total less than 1 request above its share, and at most H(n) − 1 below", async () => {
    await fc.assert(fc.property(someWeights, (weights) => {
      const taking = Object.values(weights).filter((weight) => weight > 0)
      const total = taking.reduce((sum, weight) => sum + weight, 0)
      const harmonic = taking.reduce((sum, _, index) => sum + 1 / (index + 1), 0)
      // A backend with a positive current weight is below its share.
      const credits = turns(total, weights).current.flat()
      expect(Math.min(...credits)).toBeGreaterThan(-total)
      expect(Math.max(...credits)).toBeLessThanOrEqual((harmonic - 1) * total + 1e-9)
    }))
  })

  it("preserves an unhealthy backend's current weight, and starts a new backend at 0", () => {
    const { choose, join, leave, start } = smoothWeightedRoundRobin
    const all = backends({ a: 1, b: 1, c: 1 })
    const first = choose(start(all), { key: "k", candidates: all }, null).state
    expect(first.current).toEqual({ a: -2, b: 1, c: 1 })
    const second = choose(first, { key: "k", candidates: backends({ b: 1 }) }, null).state
    expect(second.current).toEqual({ a: -2, b: 1, c: 1 })
    expect(leave(second, "a")).toEqual({ members: ["b", "c"], current: { b: 1, c: 1 } })
    expect(join(leave(second, "a"), "a").current).toEqual({ a: 0, b: 1, c: 1 })
  })
})
