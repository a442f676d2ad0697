import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { backends, leastConnections, roundRobin, routeOf, uniformRandom } from "../../../src/balance/index.ts"

describe("routeOf", () => {
  const all = backends({ a: 1, b: 1, c: 1 })

  it("takes the healthy backends in turn, and fails without one", () => {
    const up = new Set(["a", "c"])
    const route = Effect.runSync(routeOf(roundRobin, all, (name) => up.has(name)))
    const request = route(Effect.succeed)
    expect(Effect.runSync(Effect.replicateEffect(request, 4))).toEqual(["a", "c", "a", "c"])
    up.clear()
    expect(Effect.runSync(Effect.flip(request)).message).toContain("no healthy backend")
  })

  it("draws every backend", () => {
    const route = Effect.runSync(routeOf(uniformRandom, all))
    expect(new Set(Effect.runSync(Effect.replicateEffect(route(Effect.succeed), 200))).size).toBe(3)
  })

  it("releases a backend after a failure", () => {
    const route = Effect.runSync(routeOf(leastConnections, backends({ a: 1, b: 1 })))
    const others = route((busy) =>
      Effect.map(Effect.replicateEffect(Effect.flip(route(Effect.fail)), 4), (taken) => taken.includes(busy))
    )
    expect(Effect.runSync(others)).toBe(false)
  })

  it("fails without backends", () => {
    expect(Effect.runSync(Effect.flip(routeOf(roundRobin, [])))._tag).toBe("InvalidBackends")
  })
})
