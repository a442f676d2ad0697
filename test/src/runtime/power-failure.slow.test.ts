import { Schema } from "effect"
import { expect, it } from "vitest"
import { fifo, register, sampled } from "../../../src/index.ts"
import { failoverByHeartbeats } from "../../../src/replication/index.ts"
import { Deployment } from "../../endurance/deployment.ts"

it("a replica of failover does not take a State again after a power failure, which would lose later writes", () => {
  const system = failoverByHeartbeats({
    object: register(0),
    servers: ["s1", "s2", "s3", "s4"],
    clients: [{ operations: sampled(Schema.Json, [{ _tag: "Read" }]), requests: "unbounded" }],
    period: 4,
    timeout: 24,
    clock: {},
    network: fifo({ delay: { min: 0, max: 2 } }),
  })
  const cluster = new Deployment({ system, milliseconds: () => 50 })
  const results: Array<unknown> = []
  cluster.application = () => ({ reply: (_, result) => void results.push(result) })
  cluster.start(...cluster.names)
  cluster.run(500)

  // s2 takes over. s3 learns the view from the manager, so the State changes none of its durable fields. The channel's
  // acknowledgements to s2 are lost, though its own messages arrive.
  cluster.crash("s1")
  const isPing = (from: string, to: string) => from !== "s2" && to === "manager"
  const isAcknowledgement = (from: string, to: string, text: string) =>
    from === "s3" && to === "s2" && text.includes("Taken")
  cluster.drops = (from, to, text) => isPing(from, to) || isAcknowledgement(from, to, text)
  cluster.run(2_000)
  cluster.drops = isAcknowledgement
  cluster.input("c1", "ask", { operation: { _tag: "Write", value: 7 } })
  cluster.run(300)
  expect([results.length, cluster.state("s3").sessions.object]).toEqual([1, 7])

  // s2 retransmits the State, and crashes before it repeats the write. s4 stays up, but s3 asks to lead first.
  cluster.losePower("s3")
  const frames: Array<string> = []
  const isRepeated = () => frames.some((text) => text.includes(`"State"`))
  cluster.onDelivery = (_, to, text) => to === "s3" && frames.push(text)
  cluster.drops = (from, to, text) =>
    (from === "s3" && to === "manager") || (to === "s3" && text.includes(`"Copy"`)) || isAcknowledgement(from, to, text)
  cluster.start("s3")
  while (!isRepeated() && cluster.now < 20_000) cluster.run(1)
  cluster.crash("s2")
  cluster.drops = (from, to) => from === "s4" && to === "manager"
  cluster.run(3_000)
  cluster.drops = () => false
  cluster.run(2_000)
  cluster.input("c1", "ask", { operation: { _tag: "Read" } })
  cluster.run(2_000)
  expect([isRepeated(), results.at(-1), cluster.stops]).toEqual([true, { _tag: "ReadOk", value: 7 }, []])
})
