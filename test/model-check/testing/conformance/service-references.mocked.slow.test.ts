/**
 * The reference saga, outbox and balancers pass their kits, and the seeded bugs of their suites fail them. The saga's
 * `waiting-blocks-channel` is left out: it needs ordered channels and a step that waits, which the kit does not have.
 *
 * @module
 */
import { describe, expect, it, vi } from "vitest"
import { suites } from "../../../../model-check/suites/index.ts"
import { type Change, changed, sabotage } from "../../../../model-check/suites/sabotage.ts"
import type { BalancerSubject } from "../../../../model-check/testing/conformance/index.ts"
import { loadBalancing } from "../../../../spec/balance/load-balancing.ts"
import { all } from "../../../support/replay.ts"
import type { Seed } from "./references.ts"
import * as references from "./references.ts"
import { outbox, saga } from "./service-references.ts"

// A configuration exposes only its model. The spies see the bug or the balancer from which it builds that.
vi.hoisted(() => vi.resetModules())
vi.mock("../../../../model-check/suites/sabotage.ts", { spy: true })
vi.mock("../../../../spec/balance/load-balancing.ts", { spy: true })

/** Builds the model of a seeded bug, or else of the suite's first configuration. */
const build = (suite: string, bug?: string) => {
  const { configurations } = suites.find(({ name }) => name === suite)!
  const { constants, model } = configurations.find(({ name }) => bug === undefined || name === `sabotage-${bug}`)!
  vi.clearAllMocks()
  model(constants)
}

const seeded = (suite: string, bug: string): Seed => {
  build(suite, bug)
  const { change, who } = vi.mocked(sabotage).mock.lastCall![1]
  return (role, process) => role === who ? changed(process, change as Change) as typeof process : process
}

const unchanged: Seed = (_, process) => process
const effort = all ? 1 : 0.1

describe("service/saga", () => {
  it("passes its kit", async () => {
    expect((await saga(unchanged, { effort })).report).toMatch(/^checkSaga passed/)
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
    expect((await saga(seeded("service/saga", bug), {}, first)).property).toBe(property)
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
    expect((await outbox(seeded("service/transactional-outbox", bug))).property).toBe(property)
  })
})

const balancerOf = (suite: string, bug?: string) => {
  build(`balance/${suite}`, bug)
  return vi.mocked(loadBalancing).mock.lastCall![0].balancer
}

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
