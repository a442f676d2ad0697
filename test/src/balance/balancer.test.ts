import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { loadBalancing } from "../../../spec/balance/index.ts"
import * as balance from "../../../src/balance/index.ts"
import { backends, type Balancer, balancer, InvalidBackends, outcomes } from "../../../src/balance/index.ts"

/** All built-in balancers, with their names. */
const all = Object.values(balance).filter((value): value is Balancer<any, any> =>
  typeof value === "object" && "choose" in value
).concat(balance.maglev(31), balance.consistentHashing(), balance.consistentHashing({ percent: 125 }))
  .map((balancer) => [balancer.name, balancer] as const)

const errorMessage = (run: () => unknown): string => {
  try {
    run()
  } catch (error) {
    if (error instanceof InvalidBackends) return error.message
    throw error
  }
  return "expected an error"
}

describe("weights", () => {
  /** The outcome distributions of 12 consecutive requests. */
  const served = (balancer: Balancer<any, any>, weights: { readonly a: number; readonly b: number }) => {
    const candidates = backends(weights)
    let state = balancer.start(candidates)
    return Array.from({ length: 12 }, (_, index) => {
      const all = outcomes(balancer, state, { key: `k${index}`, candidates })
      state = all[0]?.state
      return all.map(({ backend, probability: { denominator, numerator } }) => [backend, numerator / denominator])
    })
  }

  it.each(all)("are ignored by %s if and only if it declares ignoresWeights", (_, balancer) => {
    const isIgnored =
      JSON.stringify(served(balancer, { a: 5, b: 1 })) === JSON.stringify(served(balancer, { a: 1, b: 1 }))
    expect(isIgnored).toBe(balancer.ignoresWeights)
  })

  it("cause a remark in the report if they are ignored", () => {
    const remarks = (b: number, balancer: Balancer<any, any> = balance.roundRobin) => {
      const { model } = loadBalancing({ balancer, backends: backends({ a: 1, b }), inFlight: 1 })
      return Effect.runSync(check(model({}))).remarks
    }
    expect(remarks(5)).toEqual([expect.stringContaining("round robin ignores weights: 1 and 5 are treated as equal")])
    expect(remarks(1)).toBeUndefined()
    // Weight 0 drains a backend, which every balancer honours.
    expect(remarks(0)).toBeUndefined()
    expect(remarks(5, balance.weightedRandom)).toBeUndefined()
  })
})

describe.each(all)("%s", (_, { choose, chances, join, leave, release, start }) => {
  const three = backends({ a: 1, b: 1, c: 1 })
  const state = start(three)
  const choice = chances(state, { key: "k", candidates: three })[0]?.choice

  it("rejects an empty or invalid list of backends", () => {
    expect(errorMessage(() => start([]))).toBe("there is no backend; give at least one")
    expect(errorMessage(() => start([...three, ...backends({ b: 2 })]))).toBe(
      "b is given twice; give each backend once",
    )
    for (const weight of [-1, 0.5, Number.NaN, Infinity, -Infinity, 2 ** 53]) {
      expect(errorMessage(() => start(backends({ a: 1, b: weight })))).toBe(
        `the weight of b is ${weight}; give a whole number from 0`,
      )
    }
    expect(errorMessage(() => start(backends({ a: 0, b: 0 })))).toBe(
      "all weights are 0; let some backend take requests",
    )
  })

  it("rejects adding a member or removing a non-member", () => {
    expect(errorMessage(() => join(state, "b"))).toBe(
      "b cannot join, because it is already a member; add each backend once",
    )
    expect(errorMessage(() => leave(state, "d"))).toBe(
      "d cannot leave, because it is not a member; remove each backend once",
    )
    expect(errorMessage(() => leave(leave(state, "b"), "b"))).toContain("b cannot leave")
    expect(join(state, "d").members).toEqual(["a", "b", "c", "d"])
    expect(join(leave(state, "a"), "a").members).toEqual(["b", "c", "a"])
  })

  it("rejects invalid candidates", () => {
    const asked = (candidates: ReturnType<typeof backends>) => () => choose(state, { key: "k", candidates }, choice)
    expect(errorMessage(asked(backends({ d: 1 })))).toBe("d is a candidate but not a member; let it join first")
    expect(errorMessage(asked([...three, ...three]))).toBe("a is given twice; give each backend once")
    expect(errorMessage(asked(backends({ a: -2 })))).toBe("the weight of a is -2; give a whole number from 0")
    expect(errorMessage(() => chances(state, { key: "k", candidates: backends({ d: 1 }) }))).toContain("not a member")
  })

  it("selects no backend if no candidate has a positive weight", () => {
    const noBackend = [{ state, backend: null, probability: { numerator: 1, denominator: 1 } }]
    expect(outcomes({ ...all[0][1], choose, chances }, state, { key: "k", candidates: [] })).toEqual(noBackend)
    expect(choose(state, { key: "k", candidates: backends({ a: 0, c: 0 }) }, choice)).toEqual({ state, backend: null })
    expect(chances(state, { key: "k", candidates: backends({ b: 0 }) })).toEqual([])
  })

  it("selects a candidate with a positive weight, for every random choice", async () => {
    const events = fc.array(
      fc.record({ weights: fc.array(fc.nat(3), { minLength: 5, maxLength: 5 }), dice: fc.nat(), key: fc.string() }),
    )
    await fc.assert(fc.property(events, (asked) => {
      const names = ["a", "b", "c", "d", "e"]
      let state = start(backends(Object.fromEntries(names.map((name) => [name, 1]))))
      for (const { dice, key, weights } of asked) {
        const candidates = backends(Object.fromEntries(names.map((name, index) => [name, weights[index]])))
        const request = { key, candidates }
        const possible = chances(state, request)
        const taking = candidates.filter(({ weight }) => weight > 0).map(({ name }) => name)
        expect(possible.length === 0).toBe(taking.length === 0)
        const { backend, state: next } = choose(state, request, possible[dice % possible.length]?.choice)
        expect(taking.length === 0 ? [null] : taking).toContain(backend)
        state = dice % 2 === 0 || backend === null ? next : release(next, backend)
      }
    }))
  })

  it("has probabilities that add up to 1", () => {
    for (const candidates of [three, backends({ a: 2, b: 3 }), backends({ a: 0, c: 7 })]) {
      const of = chances(state, { key: "k", candidates }).map(({ probability }) => probability)
      // The integers are small enough for exact arithmetic.
      const denominator = of.reduce((product, one) => product * one.denominator, 1)
      const sum = of.reduce((sum, one) => sum + one.numerator * (denominator / one.denominator), 0)
      expect(sum).toBe(denominator)
    }
  })

  it("is deterministic, and does not mutate its state", () => {
    const request = { key: "k", candidates: three }
    expect(choose(state, request, choice)).toEqual(choose(state, request, choice))
    expect(state).toEqual(start(three))
  })
})

describe("a balancer", () => {
  it("defaults to a single certain choice and a no-op release", () => {
    const last = balancer({
      name: "always the last",
      state: Schema.Struct({ members: Schema.Array(Schema.String) }),
      start: (members) => ({ members }),
      choose: (state, { candidates }) => ({ state, backend: candidates.at(-1)?.name ?? null }),
    })
    const candidates = backends({ a: 1, b: 1, c: 0 })
    const state = last.start(candidates)
    expect(last.chances(state, { key: "k", candidates })).toEqual([
      { choice: null, probability: { numerator: 1, denominator: 1 } },
    ])
    expect(last.choose(state, { key: "k", candidates }, null).backend).toBe("b")
    expect(last.release(state, "a")).toBe(state)
  })
})
