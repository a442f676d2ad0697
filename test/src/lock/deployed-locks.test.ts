import { expect, it } from "vitest"
import { fifo, unordered } from "../../../src/index.ts"
import { fencedLease, queueLock, redlock, replicatedLock } from "../../../src/lock/index.ts"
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

it.each(["before", "after"])("a replicated lock replaces a primary that restarts %s its client starts", (when) => {
  const system = replicatedLock({ clients: 1, answers: "afterCopy", requests: 1, detector: "unreliable" })
  const run = new Deployment({ system, milliseconds: () => 1_000 })
  run.start("primary", "replica", ...when === "after" ? ["c1"] : [])
  run.run(500)
  run.crash("primary")
  run.start("primary", ...when === "before" ? ["c1"] : [])
  run.input("c1", "acquire")
  run.run(2_000)
  expect(run.state("c1").phase).toBe("holding")
})

it("a queue lock expires only the session of a client that is down", () => {
  const run = deployed(queueLock({ clients: 2, entries: 1, network: fifo(), detector: "unreliable" }))
  run.crash("c2")
  run.run(3_000)
  expect(run.state("ensemble").expired).toEqual(["c2"])
})

it("a fenced resource keeps only the latest lease's responses for a client that cannot receive them", () => {
  const lease = { term: 1, lease: 2 }
  const run = deployed(fencedLease({ clients: 1, lease, requests: 3, fencing: "all", network: fifo(), clock: {} }))
  run.drops = (from) => from === "resource"
  for (let request = 0; request < 3; request++) {
    run.input("c1", "acquire")
    run.run(3_000)
  }
  const messages: Array<unknown> = []
  run.run(2_000)
  run.drops = () => false
  run.onDelivery = (from, _, frame) => from === "resource" && messages.push(JSON.parse(frame).message)
  run.run(500)
  expect(messages.filter(Boolean)).toMatchObject([{ _tag: "Value", token: 3 }])
})
