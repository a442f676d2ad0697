import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  backends,
  envoyHealthCheck,
  healthCheck,
  outlierEjection,
  panicBelow,
  type ProbeResult,
  retryBudget,
  slowStart,
  smoothWeightedRoundRobin,
} from "../../../src/balance/index.ts"
import { InvalidDefinition, names } from "../../../src/index.ts"

const errorMessage = (run: () => unknown): string => {
  try {
    run()
  } catch (error) {
    if (error instanceof InvalidDefinition) return error.message
    throw error
  }
  return "expected an error"
}

describe("a health check", () => {
  /** The health state after each probe result: + is a success or healthy, - is a failure or unhealthy. */
  const healthStates = (fall: number, rise: number, results: string): string => {
    const check = healthCheck({ fall, rise })
    let health = { healthy: true, against: 0 }
    return [...results].map((result) => {
      health = check(health, result === "+")
      return health.healthy ? "+" : "-"
    }).join("")
  }

  it("changes state when consecutive results reach the threshold", () => {
    expect(healthStates(3, 2, "--+---+-++-")).toBe("+++++----++")
    expect(healthStates(1, 1, "-+-")).toBe("-+-")
  })

  it("rejects thresholds that are not positive integers", () => {
    for (const wrong of [0, -1, 1.5, Number.NaN]) {
      expect(errorMessage(() => healthCheck({ fall: wrong, rise: 1 }))).toContain(
        `the threshold fall is ${wrong}; expected an integer of at least 1`,
      )
      expect(errorMessage(() => healthCheck({ fall: 1, rise: wrong }))).toContain(`the threshold rise is ${wrong}`)
    }
  })
})

describe("Envoy's health check", () => {
  /** The health state after each probe result: + is a success, - a failure, and ! an unexpected response. */
  const healthStates = (unhealthyThreshold: number, healthyThreshold: number, results: string): string => {
    const { probed, start } = envoyHealthCheck({ unhealthyThreshold, healthyThreshold })
    const read: { readonly [result: string]: ProbeResult } = { "+": "success", "-": "failure", "!": "unexpected" }
    let health = start
    return [...results].map((result) => {
      health = probed(health, read[result])
      return health.healthy ? "+" : "-"
    }).join("")
  }

  it("applies the threshold to timeouts, but fails immediately on an unexpected response", () => {
    expect(healthStates(3, 2, "+--+---+-++!++")).toBe("++++++----+--+")
  })

  it("lets the first probe decide, and applies the threshold afterwards", () => {
    expect(healthStates(2, 3, "+")).toBe("+")
    expect(healthStates(2, 3, "-+++")).toBe("---+")
    expect(healthStates(2, 3, "!+++")).toBe("---+")
  })

  it("rejects invalid thresholds, using Envoy's names for them", () => {
    expect(errorMessage(() => envoyHealthCheck({ unhealthyThreshold: 0, healthyThreshold: 1 }))).toContain(
      "the threshold unhealthyThreshold is 0; expected an integer of at least 1",
    )
    expect(errorMessage(() => envoyHealthCheck({ unhealthyThreshold: 1, healthyThreshold: 1.5 }))).toContain(
      "the threshold healthyThreshold is 1.5",
    )
  })
})

describe("outlier ejection", () => {
  const members = names("b", 4)

  it("ejects a backend whose consecutive failures reach the threshold", () => {
    const { answered, start } = outlierEjection({ failures: 2, percent: 50 })
    const once = answered(start(members), "b1", false)
    expect(once.ejected).toEqual([])
    expect(answered(once, "b1", false).ejected).toEqual(["b1"])
    const forgiven = answered(once, "b1", true)
    expect(answered(forgiven, "b1", false).ejected).toEqual([])
  })

  it("stops ejecting at the cap, and resumes after a readmission", () => {
    const { answered, mostEjected, readmit, start } = outlierEjection({ failures: 1, percent: 50 })
    const failed = members.reduce((state, member) => answered(state, member, false), start(members))
    expect(failed.ejected).toEqual(["b1", "b2"])
    expect(mostEjected(4)).toBe(2)
    const readmitted = readmit(failed, "b2")
    expect(readmitted.ejected).toEqual(["b1"])
    expect(readmitted.failures["b2"]).toBe(0)
    // A backend that the cap spared is ejected on its next failure.
    expect(answered(readmitted, "b3", false).ejected).toEqual(["b1", "b3"])
  })

  it.each(["b5", "constructor"])("ejects the backend %s, which has joined later", (joiner) => {
    const { answered, start } = outlierEjection({ failures: 2, percent: 50 })
    const once = answered(start(members), joiner, false)
    expect([once.ejected, answered(once, joiner, false).ejected]).toEqual([[], [joiner]])
  })

  it("computes the cap without the backends that have left", () => {
    const { answered, leave, readmit, start } = outlierEjection({ failures: 1, percent: 50 })
    const three = readmit(leave(answered(start(members), "b1", false), "b1"), "b1")
    expect(answered(answered(three, "b2", false), "b3", false).ejected).toEqual(["b2"])
  })

  it("ignores late failures of a backend that is already ejected", () => {
    const { answered, start } = outlierEjection({ failures: 1, percent: 100 })
    const once = answered(start(members), "b1", false)
    expect(answered(once, "b1", false)).toEqual(once)
  })

  it("allows one ejection at any percentage, but spares a sole member below 100 percent", () => {
    const caps = (percent: number) => [1, 2, 3, 10].map(outlierEjection({ failures: 1, percent }).mostEjected)
    expect(caps(0)).toEqual([0, 1, 1, 1])
    expect(caps(10)).toEqual([0, 1, 1, 1])
    expect(caps(50)).toEqual([0, 1, 1, 5])
    expect(caps(100)).toEqual([1, 2, 3, 10])
    expect(outlierEjection({ failures: 1, percent: 50 }).mostEjected(99)).toBe(49)
  })

  it("rejects invalid thresholds and percentages", () => {
    expect(errorMessage(() => outlierEjection({ failures: 0, percent: 50 }))).toContain(
      "failures is 0; expected an integer of at least 1",
    )
    for (const percent of [-1, 101, 0.5]) {
      expect(errorMessage(() => outlierEjection({ failures: 1, percent }))).toContain(
        `percent is ${percent}; expected an integer from 0 to 100`,
      )
    }
  })
})

describe("panic", () => {
  const all = backends({ a: 1, b: 2, c: 1, d: 1 })

  it("starts strictly below the threshold", () => {
    const candidates = panicBelow(50)
    expect(candidates(all, ["a", "b"])).toEqual(backends({ a: 1, b: 2 }))
    expect(candidates(all, ["b"])).toEqual(all)
    expect(candidates(all, [])).toEqual(all)
    // Two thirds are a little less than 67 %.
    expect(panicBelow(67)(all.slice(0, 3), ["a", "b"]).length).toBe(3)
  })

  it("counts draining backends neither as healthy nor as unhealthy", () => {
    const members = backends({ a: 0, b: 0, c: 1, d: 1 })
    expect(panicBelow(50)(members, ["a", "b"])).toEqual(members)
    expect(panicBelow(50)(members, ["c"])).toEqual(backends({ c: 1 }))
  })

  it("never starts at 0 %, and starts with one unhealthy backend at 100 percent", () => {
    expect(panicBelow(0)(all, [])).toEqual([])
    expect(panicBelow(100)(all, ["a", "b", "c"])).toEqual(all)
    expect(panicBelow(100)(all, ["d", "c", "b", "a"])).toEqual(all)
  })

  it("rejects an invalid percentage", () => {
    for (const percent of [-1, 101, 1.5]) {
      expect(errorMessage(() => panicBelow(percent))).toContain(`the percentage of a panic is ${percent}`)
    }
  })
})

describe("slow start", () => {
  it("ramps the weight up linearly, from the minimum to the end of the window", () => {
    const warmed = slowStart({ window: 4, minimum: 2 })
    const weights = [0, 1, 2, 3, 4, 9].map((age) => warmed({ name: "a", weight: 3 }, age).weight)
    expect(weights).toEqual([6, 6, 6, 9, 12, 12])
    expect(warmed({ name: "a", weight: 0 }, 4).weight).toBe(0)
  })

  it("gives a new backend a share of the requests in proportion to its age", async () => {
    await fc.assert(fc.property(fc.integer({ min: 1, max: 6 }), fc.nat(6), (window, age) => {
      const warmed = slowStart({ window, minimum: 1 })
      const old = { name: "old", weight: 1 }
      const candidates = [warmed(old, window), warmed({ name: "new", weight: 1 }, age)]
      const total = candidates.reduce((sum, { weight }) => sum + weight, 0)
      let state = smoothWeightedRoundRobin.start(candidates)
      let served = 0
      for (let request = 0; request < total; request++) {
        const chosen = smoothWeightedRoundRobin.choose(state, { key: "k", candidates }, null)
        state = chosen.state
        if (chosen.backend === "new") served++
      }
      expect(served).toBe(Math.max(1, Math.min(age, window)))
      expect(total - served).toBe(window)
    }))
  })

  it("rejects invalid windows", () => {
    for (const [minimum, window] of [[0, 4], [5, 4], [1, 2.5], [1.5, 4]] as const) {
      expect(errorMessage(() => slowStart({ window, minimum }))).toContain(
        " of a slow start is ",
      )
    }
  })
})

describe("a retry budget", () => {
  it("allows retries up to the greater of the minimum and the percentage", () => {
    const mayRetry = retryBudget({ percent: 20, minimum: 3 })
    expect([0, 1, 2, 3].map((retries) => mayRetry({ requests: 5, retries }))).toEqual([true, true, true, false])
    expect([3, 4].map((retries) => mayRetry({ requests: 20, retries }))).toEqual([true, false])
    expect(retryBudget({ percent: 0, minimum: 0 })({ requests: 100, retries: 0 })).toBe(false)
    expect([0, 1].map((retries) => retryBudget({ percent: 20, minimum: 0 })({ requests: 6, retries }))).toEqual([
      true,
      false,
    ])
    expect(retryBudget({ percent: 100, minimum: 0 })({ requests: 99, retries: 99 })).toBe(false)
  })

  it("rejects options that are not non-negative integers", () => {
    expect(errorMessage(() => retryBudget({ percent: -1, minimum: 0 }))).toContain(
      "the percent of a retry budget is -1",
    )
    expect(errorMessage(() => retryBudget({ percent: 1, minimum: Infinity }))).toContain(
      "the minimum of a retry budget",
    )
  })
})
