import { describe, expect, it } from "vitest"
import { backends, roundRobin } from "../../../src/balance/index.ts"

const three = backends({ a: 1, b: 1, c: 1 })

/** The backends selected for `count` requests, and the final state. */
const turns = (count: number, candidates = three, from = roundRobin.start(three)) => {
  const chosen: Array<string | null> = []
  let state = from
  while (chosen.length < count) {
    const { backend, state: next } = roundRobin.choose(state, { key: "k", candidates }, null)
    chosen.push(backend)
    state = next
  }
  return { chosen: chosen.join(" "), state }
}

describe("round robin", () => {
  it("selects each backend in turn", () => {
    expect(turns(7).chosen).toBe("a b c a b c a")
  })

  it("skips backends that are not candidates, without restarting the rotation", () => {
    const { state } = turns(1)
    expect(turns(4, backends({ a: 1, c: 1 }), state).chosen).toBe("c a c a")
    expect(turns(4, backends({ a: 1, b: 0, c: 2 }), state).chosen).toBe("c a c a")
  })

  it("continues with the next backend when one leaves", () => {
    const { state } = turns(2)
    const withoutA = backends({ b: 1, c: 1 })
    expect(turns(3, withoutA, roundRobin.leave(state, "a")).chosen).toBe("c b c")
    expect(turns(3, backends({ a: 1, b: 1 }), roundRobin.leave(state, "c")).chosen).toBe("a b a")
    expect(turns(3, backends({ a: 1, c: 1 }), roundRobin.leave(turns(1).state, "b")).chosen).toBe("c a c")
  })

  it("appends a new backend to the rotation", () => {
    const state = roundRobin.join(turns(1).state, "d")
    expect(turns(5, backends({ a: 1, b: 1, c: 1, d: 1 }), state).chosen).toBe("b c d a b")
  })

  it("wraps around when the last backend in the list leaves, even if another then joins", () => {
    const state = roundRobin.join(roundRobin.leave(turns(2).state, "c"), "d")
    expect(turns(3, backends({ a: 1, b: 1, d: 1 }), state).chosen).toBe("a b d")
  })

  it("resets when all backends have left", () => {
    const empty = ["a", "b", "c"].reduce(roundRobin.leave, turns(2).state)
    expect(empty).toEqual({ members: [], next: 0 })
    expect(turns(2, backends({ b: 1 }), roundRobin.join(empty, "b")).chosen).toBe("b b")
  })
})
