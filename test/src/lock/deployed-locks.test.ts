import { expect, it } from "vitest"
import { fifo, unordered } from "../../../src/index.ts"
import { queueLock, redlock, replicatedLock } from "../../../src/lock/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import { Deployment } from "../../endurance/deployment.ts"

const deployed = (system: RunnableSystem): Deployment => {
  const deployment = new Deployment({ system, milliseconds: () => 1_000 })
  deployment.start(...deployment.names)
  return deployment
}

it.each([1, 5, 20])("Redlock's default timeout skips only a dead node, with a term of %i", (term) => {
  const lease = { term, lease: term + 1 }
  const run = deployed(
    redlock({ nodes: 3, clients: 1, lease, persistence: "disk", requests: 1, network: unordered(), clock: {} }),
  )
  run.crash("n1")
  run.input("c1", "acquire")
  run.run(term * 200)
  expect(run.state("c1").phase).toBe("holding")
})

it("a replicated lock fails over only when its primary is down", () => {
  const run = deployed(replicatedLock({ clients: 1, answers: "afterCopy", requests: 1, detector: "unreliable" }))
  const failedOver = () => [run.state("replica").serves, run.state("c1").failedOver]
  run.run(3_000)
  expect(failedOver()).toEqual([false, false])
  run.crash("primary")
  run.run(3_000)
  expect(failedOver()).toEqual([true, true])
})

it("a queue lock expires only the session of a client that is down", () => {
  const run = deployed(queueLock({ clients: 2, entries: 1, network: fifo(), detector: "unreliable" }))
  run.crash("c2")
  run.run(3_000)
  expect(run.state("ensemble").expired).toEqual(["c2"])
})
