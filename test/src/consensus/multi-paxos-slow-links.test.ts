import { describe, expect, it } from "vitest"
import { counter } from "../../../spec/consensus/multi-paxos.ts"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { type Budget, names, range, unordered } from "../../../src/index.ts"
import { type Packet, VirtualCluster } from "../../support/virtual-cluster.ts"

const SERVERS: ReadonlyArray<string> = names("s", 3)
const CLIENTS = names("c", 6)
/** One entry fills a batch, and takes more than two heartbeat periods on a link between servers. */
const OPERATION = "x".repeat(20_000)
const BYTES_PER_TICK = 125

/** A cluster that s1 leads. */
const started = (isLost: (packet: Packet) => boolean = () => false, roundsOfS2: Budget = "unbounded") => {
  const system = multiPaxos({
    profile: "full",
    object: counter,
    operations: [OPERATION],
    quorums: majority(SERVERS),
    rounds: ["unbounded", roundsOfS2, "unbounded"],
    requests: CLIENTS.map(() => "unbounded"),
    batchBytes: 25_000,
    network: unordered(),
  })
  const large: Array<Packet> = []
  const cluster = new VirtualCluster(system, {
    bandwidth: (from) => SERVERS.includes(from) ? BYTES_PER_TICK : Infinity,
    latency: (packet) => {
      if (packet.bytes > OPERATION.length) large.push(packet)
      return isLost(packet) ? Infinity : 1
    },
    timeout: (name, timer) => timer === "heartbeat" ? 75 : timer === "retry" ? 300 : 450 + 150 * SERVERS.indexOf(name),
  })
  cluster.run(1_000)
  return {
    cluster,
    /** Each of these clients writes several times, and waits for the responses in between. */
    write: (times: number, clients: ReadonlyArray<string> = ["c1"]): void => {
      for (const _ of range(1, times)) {
        const expected = cluster.replies.length + clients.length
        for (const client of clients) cluster.input(client, "ask", { operation: OPERATION })
        expect(cluster.run(10_000, () => cluster.replies.length === expected)).toBe(true)
      }
      cluster.run(2_000)
    },
    /** The number of messages with an entry on a link since the last call. */
    copies: (from: string, to: string): number =>
      large.splice(0).filter((packet) => packet.from === from && packet.to === to).length,
  }
}

describe("Multi-Paxos on links of limited bandwidth", () => {
  it("proposes and announces each entry once", () => {
    const { copies, write } = started()
    write(6)
    expect(copies("s1", "s2")).toBe(12)
  })

  it("keeps its leader during a burst that outlasts the election timeout", () => {
    const { cluster, copies, write } = started()
    write(1, CLIENTS)
    expect([cluster.state("s2").promised, copies("s1", "s2")]).toEqual([0, 12])
  })

  it.each([0, 3])("sends a lagging follower each entry once, and again after each of %i losses", (losses) => {
    let toLose = 0
    const { cluster, copies, write } = started(({ message }) => message._tag === "Chosen" && toLose-- > 0)
    cluster.crash("s3")
    write(6)
    copies("s1", "s3")
    toLose = losses
    cluster.restart("s3")
    cluster.run(2_000)
    expect([cluster.state("s3").log.length, copies("s1", "s3")]).toEqual([6, 6 + losses])
  })

  it.each([0, 3])("sends a lagging candidate each vote once, and again after each of %i losses", (losses) => {
    let toLose = losses
    // s2 leads only once, so it must help s1.
    const { cluster, copies, write } = started(({ message }) => message._tag === "PartialPromise" && toLose-- > 0, 1)
    cluster.crash("s1")
    write(6)
    copies("s2", "s1")
    cluster.crash("s3")
    cluster.restart("s1")
    cluster.restart("s2")
    cluster.run(6_000)
    const { log, role } = cluster.state("s1")
    expect([role._tag, log.length, copies("s2", "s1")]).toEqual(["Leader", 6, 6 + losses])
  })

  it("does not elect a follower that returns from isolation, and catches it up", () => {
    let isIsolated = true
    const { cluster, write } = started(({ from, to }) => isIsolated && [from, to].includes("s3"))
    write(6)
    expect(cluster.state("s3").role._tag).toBe("Candidate")
    isIsolated = false
    expect(cluster.run(6_000, () => cluster.state("s3").role._tag === "Leader")).toBe(false)
    write(1)
    expect(cluster.state("s3").log).toHaveLength(7)
  })

  it("lets a lagging leader repeat a lost proposal, while new requests prevent an election", () => {
    let toLose = 0
    const { cluster, write } = started(({ message, to }) => message._tag === "Accept" && to === "s2" && toLose-- > 0)
    cluster.crash("s1")
    write(2)
    cluster.crash("s3")
    cluster.restart("s1")
    cluster.restart("s2")
    toLose = 1
    expect(cluster.run(3_000, () => cluster.state("s1").role._tag === "Leader")).toBe(true)
    for (const client of CLIENTS) {
      cluster.input(client, "ask", { operation: OPERATION })
      cluster.run(500)
    }
    expect([cluster.state("s1").role._tag, cluster.replies.length]).toEqual(["Leader", 2 + CLIENTS.length])
  })

  it("does not send an idle leader the votes that its election did not need", () => {
    const { cluster, copies } = started(({ message }) => message._tag === "Accept")
    cluster.input("c1", "ask", { operation: OPERATION })
    cluster.run(5)
    cluster.crash("c1")
    cluster.crash("s1")
    cluster.run(2_000)
    copies("s1", "s2")
    cluster.restart("s1")
    cluster.run(2_000)
    expect(cluster.state("s1")).toMatchObject({ promised: 1, votes: [{ ballot: 0 }] })
    expect(copies("s1", "s2")).toBe(0)
  })
})
