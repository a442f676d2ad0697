/** Links of limited bandwidth, on which heartbeats queue behind data. No model sees the size of a message. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/consensus/index.ts"
import { names, range, sampled, unordered, Write } from "../../../src/index.ts"
import { abdRegister } from "../../../src/replication/index.ts"
import { VirtualCluster } from "../../support/virtual-cluster.ts"
import { SERVERS, started } from "./replicated-services.ts"

/** 10 Mbit/s between servers, in bytes per millisecond. */
const bandwidth = (from: string, to: string): number =>
  SERVERS.includes(from) && SERVERS.includes(to) ? 1_250 : Infinity

/** It occupies a link for 160 ms. The failure detectors wait for 400 ms. */
const VALUE = "x".repeat(200_000)

const longestQueue = (cluster: VirtualCluster): number =>
  Math.max(...SERVERS.flatMap((from) => SERVERS.map((to) => cluster.backlog(from, to))))

describe.each(["Viewstamped", "primary-backup", "failover", "chain"] as const)("%s on slow links", (service) => {
  it("keeps its view while concurrent writes queue for longer than a timeout", () => {
    const { cluster } = started(service, { bandwidth, clients: 6 })
    for (const client of names("c", 6)) cluster.input(client, "ask", { operation: `x=${VALUE}` })
    cluster.run(10)
    expect(longestQueue(cluster)).toBeGreaterThan(900)
    cluster.run(1_200)
    expect([cluster.replies.length, cluster.state("c1").view.number]).toEqual([6, 1])
  })

  it.each(["s1", "s3"])("recovers from a restart of %s, although a state transfer outlasts a timeout", (name) => {
    const { ask, cluster, replica } = started(service, { bandwidth })
    for (const key of range(1, 7)) ask(`${key}=${VALUE}`)
    cluster.restart(name)
    expect(cluster.run(1_000, () => longestQueue(cluster) > 1_000)).toBe(true)
    cluster.run(6_000)
    expect(longestQueue(cluster)).toBeLessThan(1)
    expect(cluster.state("c1").view.number).toBeLessThanOrEqual(2)
    expect(ask("x=1")).toBe(8)
    cluster.run(500)
    expect(SERVERS.map((server) => replica(server).writes)).toEqual([8, 8, 8])
  })
})

it("the ABD register writes at the speed of its fastest quorum", () => {
  const operations = sampled(Write, [Write.make({ value: "v" })])
  const cluster = new VirtualCluster(
    abdRegister({
      quorums: majority(SERVERS),
      initial: "",
      clients: [{ operations, requests: "unbounded" }],
      network: unordered(),
    }),
    { bandwidth: (_, to) => to === "s3" ? 125 : 1_250 },
  )
  for (const count of range(1, 10)) {
    cluster.input("c1", "ask", { operation: Write.make({ value: VALUE }) })
    expect(cluster.run(170, () => cluster.replies.length === count)).toBe(true)
  }
})
