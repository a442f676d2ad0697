import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { healthy, retrying, withHealthChecks } from "../../../spec/balance/index.ts"
import { backends, healthCheck, outlierEjection, retryBudget, roundRobin } from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import { models } from "../../support/replay.ts"

const WALKS = 50

/** Checks by random simulation, because thresholds this high make the state space too large. */
const simulate = (model: AnyModel, walks = models(WALKS)) => {
  const { properties, verdict } = Effect.runSync(check(model, { search: "walk", walks, depth: 100, seed: 1 }))
  return [verdict, ...properties.filter((one) => one.verdict === "violated").map(({ name }) => name)]
}
const NO_VIOLATION = ["incomplete"]

describe("with the documented defaults of real products", () => {
  it("HAProxy marks a server down after 3 failures (1 at startup), and up after 2 successes", () => {
    const probed = healthCheck({ fall: 3, rise: 2 })
    let health = { healthy: true, against: 2 }
    const believed = Array.from("-++--+---", (result) => (health = probed(health, result === "+")).healthy ? "+" : "-")
    expect(believed.join("")).toBe("--++++++-")
  })

  it("health checks, ejection and panic mode keep their guarantees: HAProxy's 3 and 2, Envoy's 5 failures, 10 % and 50 %", () => {
    const [probes, outliers] = [{ fall: 3, rise: 2 }, { failures: 5, percent: 10 }]
    const system = withHealthChecks({
      balancer: roundRobin,
      backends: backends(Object.fromEntries(names("b", 10).map((name) => [name, 1]))),
      inFlight: 10,
      check: healthCheck(probes),
      ejection: outlierEjection(outliers),
      ...probes,
      ...outliers,
      panic: 50,
    })
    expect(simulate(system.model(healthy(system)))).toEqual(NO_VIOLATION)
  })

  it("retries add at most a quarter of the load, or three requests: Envoy's 20 % and 3", () => {
    const budget = { percent: 20, minimum: 3 }
    const system = retrying({ clients: names("c", 25), retries: 3, cancels: false, mayRetry: retryBudget(budget) })
    const atMost = (percent: number) => system.model({ loadAtRetry: system.loadAtRetry({ percent, minimum: 3 }) })
    expect(simulate(atMost(125))).toEqual(NO_VIOLATION)
    expect(simulate(atMost(115), WALKS)).toEqual(["violated", "loadAtRetry"])
  })
})
