/** Raft with its default limits under sustained load. Time is in milliseconds. */
import { describe, expect, it } from "vitest"
import { membersOf } from "../../../spec/replication/raft-cluster.ts"
import { names, range, unordered } from "../../../src/index.ts"
import { raftCluster, raftObject } from "../../../src/replication/index.ts"
import { hash } from "../../../src/replication/raft-cluster/hash.ts"
import { type Packet, VirtualCluster } from "../../support/virtual-cluster.ts"

type Options = Partial<Parameters<typeof raftCluster>[0]>

const clients = names("c", 20)

/** A counter whose snapshot has at least this size. */
const padded = (bytes: number) => ({
  initial: { writes: 0, padding: " ".repeat(bytes) },
  apply: (state: { readonly writes: number }) => [{ ...state, writes: state.writes + 1 }, null] as const,
})

/** Three servers, led by s1. The round trip is 1 ms, except on the `link` of s3. */
const cluster = (options: Options = {}) => {
  const link: { latency: (packet: Packet) => number; sent: Array<Packet> } = { latency: () => 0.5, sent: [] }
  const run = new VirtualCluster(
    raftCluster({
      object: padded(0),
      servers: names("s", 3),
      terms: { s2: 0, s3: 0 },
      clients: clients.map(() => ({ operations: ["write"], requests: "unbounded" })),
      seeking: { retryTimeout: 500 },
      timing: { heartbeat: 100, election: 1_000 },
      network: unordered(),
      ...options,
    }),
    {
      latency: (packet) => {
        if (packet.to === "s3") link.sent.push(packet)
        return packet.to === "s3" || packet.from === "s3" ? link.latency(packet) : 0.5
      },
    },
  )
  run.run(3_000)
  const ask = (client: string, operation = "write") => run.input(client, "ask", { operation })
  return {
    run,
    link,
    ask,
    /** Starts a steady stream of writes. */
    load: (perSecond: number) => run.every(1_000 / perSecond, () => clients.some((client) => ask(client))),
    lag: (): number => run.state("s1").commitIndex - run.state("s3").commitIndex,
    entriesSent: () => link.sent.flatMap(({ message }) => message.entries ?? []).length,
    snapshotsSent: () => link.sent.filter(({ message }) => message._tag.includes("Snapshot")).length,
    request: (leader: string, input: string, server: string) => {
      const isAccepted = run.input(leader, input, { server })
      run.run(500)
      return isAccepted
    },
  }
}

describe("Raft's flow control", () => {
  it("sends each entry of a burst once, and batches those beyond the window", () => {
    const { ask, entriesSent, link, run } = cluster()
    for (const client of clients) ask(client)
    run.run(50)
    expect([run.replies.length, entriesSent()]).toEqual([20, 20])
    expect(link.sent.flatMap(({ message }) => message.entries?.length || [])).toEqual([1, 1, 1, 1, 1, 1, 1, 1, 12])
  })

  it("keeps a distant follower up to date, without snapshots or retransmissions", () => {
    const { entriesSent, lag, link, load, run, snapshotsSent } = cluster({ object: padded(400_000) })
    link.latency = () => 60
    load(1_000)
    run.run(3_000)
    expect(run.state("s1").snapshot.lastIncludedIndex).toBeGreaterThan(2_500)
    expect(lag()).toBeLessThan(300)
    expect(entriesSent()).toBeLessThanOrEqual(3_000)
    expect(snapshotsSent()).toBe(0)
  })

  it.each([0, 400_000])("catches a distant follower up with a snapshot of %i bytes while writes continue", (bytes) => {
    const { lag, link, load, run, snapshotsSent } = cluster({ object: padded(bytes) })
    link.latency = () => Infinity
    load(1_000)
    run.run(7_000)
    link.latency = () => 150
    expect(run.run(8_000, () => lag() < 600)).toBe(true)
    expect(snapshotsSent()).toBeGreaterThan(0)
    link.sent = []
    run.run(1_000)
    expect([lag() < 600, snapshotsSent()]).toEqual([true, 0])
  })

  it("does not congest a narrow link with copies of snapshot chunks, and recovers from a lost one", () => {
    const { ask, lag, link, run } = cluster({ object: padded(1_000_000), takesSnapshots: true })
    link.latency = () => Infinity
    ask("c1")
    run.run(50)
    run.input("s1", "compact")
    // The link carries 250 kB per second, so a chunk takes longer than three heartbeats.
    let [busyUntil, chunks] = [0, 0]
    link.latency = ({ bytes, to }) => {
      if (to !== "s3") return 1
      busyUntil = Math.max(busyUntil, run.now) + bytes / 250
      return bytes > 50_000 && ++chunks === 3 ? Infinity : busyUntil - run.now
    }
    expect(run.run(6_000, () => lag() === 0)).toBe(true)
    // The snapshot has eleven full chunks.
    expect(chunks).toBe(11 + 1)
  })

  it("keeps up on a link that loses and reorders messages", () => {
    const { entriesSent, lag, link, load, run } = cluster()
    let draws = 0
    const draw = (bound: number) => hash(String(draws++)) % bound
    link.latency = () => draw(20) === 0 ? Infinity : 10 + draw(10)
    load(500)
    run.run(6_000)
    expect(lag()).toBeLessThan(250)
    expect(entriesSent() / run.replies.length).toSatisfy((copies: number) => copies > 1 && copies < 3)
  })

  it("retains a bounded number of entries for a failed follower, and releases them when it has caught up", () => {
    const { link, load, run } = cluster({ limits: { snapshotEntries: 10 } })
    link.latency = () => Infinity
    load(100)
    run.run(5_000)
    expect(run.state("s1").retained.log).toHaveLength(160)
    link.latency = () => 0.5
    run.run(500)
    expect(run.state("s1").retained).toBeUndefined()
  })

  it("bounds the size of messages with large entries, and the bytes in flight", () => {
    const { ask, lag, link, run } = cluster()
    link.latency = () => 200
    for (const _ of range(1, 3)) {
      for (const client of clients) ask(client, " ".repeat(100_000))
      run.run(100)
    }
    expect(link.sent.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(8 * 2 ** 18)
    run.run(2_000)
    expect([run.replies.length, lag()]).toEqual([60, 0])
    expect(Math.max(...link.sent.map(({ bytes }) => bytes))).toBeLessThan(2 ** 18)
  })

  it("preserves the order of keys in a chunked snapshot", () => {
    const apply = (state: object, key: string) => [{ ...state, [key]: { z: 1, a: 2 } }, { z: 3, a: 4 }] as const
    const limits = { batchBytes: 90 }
    const { ask, link, run } = cluster({ object: { initial: {}, apply }, limits, takesSnapshots: true })
    run.crash("s3")
    for (const [at, key] of ["b", "c", "a"].entries()) ask(clients[at], key)
    run.run(50)
    run.input("s1", "compact")
    run.restart("s3")
    run.run(500)
    expect(link.sent.some(({ message }) => message.done)).toBe(true)
    const [leader, follower] = ["s1", "s3"].map((name) => run.state(name))
      .map((state) => JSON.stringify([raftObject(state), state.sessions.answers.c1.result]))
    expect(follower).toBe(leader)
  })
})

describe("Raft's membership", () => {
  const changes = "unbounded"

  it("is the same after a repeated addServer or removeServer", () => {
    const { request, run } = cluster({ changes, members: ["s1", "s2"] })
    for (const [input, members] of [["addServer", ["s1", "s2", "s3"]], ["removeServer", ["s1", "s2"]]] as const) {
      expect(["s1", "s1", "s2"].map((server) => request(server, input, "s3"))).toEqual([true, true, false])
      expect(membersOf(run.state("s1"))).toEqual(members)
    }
    expect(run.state("s1").log).toHaveLength(3)
  })

  it("does not gain a learner that was removed", () => {
    const { request, run } = cluster({ changes, members: ["s1", "s2"] })
    expect([run.input("s1", "addServer", { server: "s3" }), request("s1", "removeServer", "s3")]).toEqual([true, true])
    expect(membersOf(run.state("s1"))).toEqual(["s1", "s2"])
  })

  it.each([{}, { learners: false }])("takes a removed server back with an empty disk, with options %j", (options) => {
    const { lag, load, request, run } = cluster({ changes, ...options })
    load(20)
    run.run(1_000)
    request("s1", "change", "s3")
    run.replace("s3")
    request("s1", "change", "s3")
    expect(membersOf(run.state("s1"))).toContain("s3")
    expect(lag()).toBeLessThan(2)
  })
})

describe("a backup of a Raft server", () => {
  it("catches up under the same leader", () => {
    const { lag, load, run } = cluster()
    load(20)
    run.run(1_000)
    const backup = run.state("s3")
    run.run(1_000)
    run.restart("s3", backup)
    run.run(500)
    expect(lag()).toBeLessThan(2)
  })

  it.each(names("s", 3))("restores the whole cluster from %s, if a bare majority starts first", (source) => {
    const { ask, run } = cluster({ terms: {} })
    const write = () => {
      ask("c1")
      run.run(10_000)
    }
    write()
    const backup = run.state(source)
    write()
    const others = names("s", 3).filter((name) => name !== source)
    for (const name of others) run.crash(name)
    run.restart(source, backup)
    for (const name of others) {
      run.replace(name)
      write()
    }
    expect(names("s", 3).map((name) => run.state(name).sessions.object.writes)).toEqual([3, 3, 3])
  })
})
