import { expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"

/** It is violated if a call fails just before its timeout, and the request arrives later all the same. */
const strayRequest: Scenario = (world) => {
  let [failedAt, arrivedAt] = [0, 0]
  world.fetch(async () => {
    arrivedAt = world.now
    return new Response()
  }, { stateless: true })
  world.process("client", async () => {
    let hasTimedOut = false
    const timer = setTimeout(() => hasTimedOut = true, 1)
    await fetch("http://app.test/").catch(() => failedAt = hasTimedOut ? 0 : world.now)
    clearTimeout(timer)
  })
  return () => failedAt === 0 || arrivedAt <= failedAt
}

// A bound on the deviations turns partial-order reduction off, which would find the violation too.
it.each([false, true])("distinguishes a lost request from a broken connection (isolated: %s)", async (isolated) => {
  const { verdict } = await simulate(strayRequest, { faults: { late: 1, lost: 1 }, isolated, maxDeviations: 20 })
  expect(verdict).toBe("violated")
})
