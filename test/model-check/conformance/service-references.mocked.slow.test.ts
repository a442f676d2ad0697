/**
 * The reference saga, outbox, circuit breaker and balancers pass their kits, and the seeded bugs of their suites fail
 * them. The saga's `waiting-blocks-channel` is left out: it needs ordered channels and a step that waits, which the kit
 * does not have. So are the breaker's bugs about payloads, and about callers that restart or get a response twice.
 *
 * @module
 */
import { describe, expect, it, vi } from "vitest"
import type { BalancerSubject } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import * as references from "./references.ts"
import { balancerOf, bugOf, unchanged } from "./seeded-references.ts"
import { breaker, outbox, saga } from "./service-references.ts"

vi.mock("../../../model-check/suites/sabotage.ts", { spy: true })
vi.mock("../../../spec/balance/load-balancing.ts", { spy: true })

const effort = all ? 1 : 0.1

describe("service/saga", () => {
  it("passes its kit", async () => {
    expect((await saga(unchanged, { effort: all ? 1 : 0.03 })).report).toMatch(/^checkSaga passed/)
  })

  it.each([
    ["exception-drops-request", "nonTriviality"],
    ["log-forgotten", "progress"],
    ["asks-once", "progress"],
    ["never-undone", "whole"],
    // This bug also erases the records of other sagas, which shows first.
    ["undone-twice", "whole"],
    ["refusal-forgotten", "whole"],
    ["hanging", "once"],
  ])("with the bug %s violates %s", async (bug, property) => {
    const first = bug === "refusal-forgotten" ? 2 : 1
    expect((await saga(bugOf("service/saga", bug), {}, first)).property).toBe(property)
  })
})

describe("service/transactional-outbox", () => {
  it("passes its kit", async () => {
    expect((await outbox(unchanged, { effort })).report).toMatch(/^checkOutbox passed/)
  })

  it.each([
    ["order-then-event", "noLostEvent"],
    // The early event has a key of its own, so it is applied twice even if its order commits.
    ["event-then-order", "once"],
    ["marked-too-early", "noLostEvent"],
    ["above-the-last", "noLostEvent"],
    ["not-idempotent", "once"],
    ["mark-apart", "once"],
  ])("with the bug %s violates %s", async (bug, property) => {
    expect((await outbox(bugOf("service/transactional-outbox", bug))).property).toBe(property)
  })
})

describe("service/circuit-breaker", () => {
  it("passes its kit", async () => {
    expect((await breaker(unchanged, { effort })).report).toMatch(/^checkBreaker passed/)
  })

  it.each([
    ["passes-while-open", "opens"],
    // This bug does not record the further probes, so their callers get no response, which shows first.
    ["many-probes", "progress"],
    ["late-answer-counts", "limitsProbes"],
    ["no-second-rest", "recovers"],
  ])("with the bug %s violates %s", async (bug, property) => {
    expect((await breaker(bugOf("service/circuit-breaker", bug))).property).toBe(property)
  })
})

const balancer = (algorithm: ReturnType<typeof balancerOf>, policy: BalancerSubject["policy"], leaves = false) =>
  references.balancer(algorithm, policy, { effort: 0.3 }, { dynamicWeights: policy.startsWith("weighted"), leaves })

describe("a balancer whose weights change", () => {
  it.each<[string, BalancerSubject["policy"], boolean]>([
    ["smooth-weighted-round-robin", "weightedRoundRobin", false],
    ["weighted-random", "weightedRandom", false],
    ["least-connections", "leastConnections", true],
    ["least-connections", "weightedLeastConnections", false],
  ])("passes as the reference %s with the policy %s", async (suite, policy, leaves) => {
    const { report } = await balancer(balancerOf(suite), policy, leaves)
    expect(report).toMatch(/^checkBalancer passed/)
    expect(report.includes("with changing weights")).toBe(policy.startsWith("weighted"))
  })

  it.each([
    ["leak", "leastLoaded", false],
    ["forgetful", "leastLoaded", true],
    ["fresh-start", "leastLoaded", true],
    ["uncounted", "leastLoaded", false],
    ["unweighted", "leastLoaded", false],
    ["fullest", "leastLoaded", false],
    ["blind", "onlyHealthy", false],
  ])("as least connections with the bug %s violates %s", async (bug, property, leaves) => {
    const policy = bug === "unweighted" ? "weightedLeastConnections" : "leastConnections"
    expect((await balancer(balancerOf("least-connections", bug), policy, leaves)).property).toBe(property)
  })
})
