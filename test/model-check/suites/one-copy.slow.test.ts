import { describe, expect, it } from "vitest"
import { draw } from "../../../model-check/engine/walk/random.ts"
import { walks } from "../../../model-check/engine/walk/walks.ts"
import { failoverSuite } from "../../../model-check/suites/replication/failover.ts"
import { leavingOneCopy } from "../../../model-check/suites/replication/failover/one-copy.ts"
import { type AnyModel, range } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"

const schedules = range(1, 60).map((seed) => [0, ...range(1, 6).map((step) => draw(seed, step, 1_000))])

const statesOf = (model: AnyModel): ReadonlyArray<ReadonlyArray<AnyState>> => {
  const walk = walks(model)
  return schedules.map((choices) => walk(choices).trace.steps.map(({ state }) => state as AnyState))
}

/** Each of the three budgets starts at one. */
const serverFaults = ({ left }: AnyState): number =>
  3 - left.crashStop - left.wrongSuspicions - left["crashRecovery of s1, s2, s3"]

describe("the walks of failover with two servers", () => {
  const { constants, model } = failoverSuite.configurations.find(({ name }) => name === "all-faults-5")!
  const whole = model({ ...constants, servers: 2 })
  const guarded = statesOf(leavingOneCopy(whole, 2))

  it("have one fault of a server at most", () => {
    expect(Math.max(...guarded.flat().map(serverFaults))).toBe(1)
  })

  it("keep their replay numbers up to a second such fault", () => {
    const tolerated = statesOf(whole).map((states) => states.filter((s) => serverFaults(s) <= 1))
    expect(guarded.map((states, index) => states.slice(0, tolerated[index].length))).toEqual(tolerated)
  })
})
