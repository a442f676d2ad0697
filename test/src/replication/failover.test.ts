import { describe, expect, it } from "vitest"
import { fifo, InvalidBudget, names, register } from "../../../src/index.ts"
import {
  failover,
  failoverByHeartbeats,
  InvalidReplicaSet,
  type Safeguards,
  TimeoutTooShort,
} from "../../../src/replication/index.ts"
import { type Packet, VirtualCluster } from "../../support/virtual-cluster.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

const optionsOf = (servers: ReadonlyArray<string>, members?: ReadonlyArray<string>) => ({
  object: register("v0"),
  servers,
  ...members !== undefined && { members },
  clients: [1, 2].map(() => ({ operations: [READ, write("v1"), write("v2")], requests: 9 })),
})

const definitionOf = (
  servers: ReadonlyArray<string>,
  members?: ReadonlyArray<string>,
  safeguards: Partial<Safeguards> = {},
  promotions = 9,
) =>
  failover({ ...optionsOf(servers, members), safeguards, promotions, network: fifo(), detector: "perfect" }).definition

const service = (servers: number, members = servers, safeguards: Partial<Safeguards> = {}) => {
  const { processes } = definitionOf(names("s", servers), names("s", members), safeguards)
  const run = new HandDriven({ processes })
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  const promote = (server: string) => run.dispatch("operator", { _tag: "Input", input: "promote", args: { server } })
  return { ask, promote, run, answer: () => run.answers.at(-1), view: () => run.states.get("manager").view }
}

const deliver = (
  run: HandDriven,
  to: string,
  from: string,
  message: { readonly _tag: string; readonly [field: string]: unknown },
) => run.dispatch(to, { _tag: "Message", message }, from)

/** Settles while nothing reaches or leaves a server. */
const settleWithout = (run: HandDriven, server: string): number => {
  let delays = 0
  for (; run.inTransit.length > 0; delays++) run.deliver(({ from, to }) => from === server || to === server)
  return delays
}

describe("failover", () => {
  it.each([[2, 4], [4, 8]])("with %i servers costs %i messages and 4 delays per request", (servers, messages) => {
    const { answer, ask, run } = service(servers)
    ask("c1", write("v1"))
    expect([run.settle(), run.sent, answer()]).toEqual([4, messages, { _tag: "WriteOk" }])
    run.resetCosts()
    ask("c2", READ)
    expect([run.settle(), run.sent, answer()]).toEqual([4, messages, { _tag: "ReadOk", value: "v1" }])
  })

  it.each([2, 4])("with %i servers promotes the first replica that suspects the failed primary", (servers) => {
    const { answer, ask, run, view } = service(servers)
    ask("c1", write("v1"))
    run.settle()
    run.resetCosts()
    run.timeout("s2", "s1")
    // With two servers, no replica is left that needs a state transfer.
    expect(settleWithout(run, "s1")).toBe(servers === 2 ? 2 : 4)
    // Two more messages notify the clients.
    expect(run.sent).toBe(3 * (servers - 1) + 2)
    expect(view().members).toEqual(names("s", servers).slice(1))
    ask("c2", READ)
    settleWithout(run, "s1")
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
  })

  it("rejects the second candidate, and readmits the old primary as a replica", () => {
    const { run, view } = service(3)
    run.timeout("s2", "s1")
    run.timeout("s3", "s1")
    run.settle()
    expect(view()).toEqual({ number: 3, members: ["s2", "s3", "s1"], complete: ["s2", "s3", "s1"] })
    expect(new Set(names("s", 3).map((server) => run.states.get(server).view.number))).toEqual(new Set([3]))
  })

  it("switches over to a replica, but not to a server without the state", () => {
    const { ask, answer, promote, run, view } = service(2, 2, { waitsForCopies: false })
    ask("c1", write("v1"))
    promote("s2")
    run.settle()
    expect(view()).toMatchObject({ number: 2, members: ["s2", "s1"] })
    ask("c2", READ)
    run.settle()
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
    const other = service(3, 2)
    other.run.resetCosts()
    other.promote("s3")
    other.run.settle()
    expect(other.view().number).toBe(1)
  })

  it("responds exactly once without waitsForCopies, with or without replicas", () => {
    const { ask, run } = service(2, 2, { waitsForCopies: false })
    ask("c1", write("v1"))
    run.settle()
    expect(run.sent).toBe(4)
    const alone = service(2, 1, { waitsForCopies: false })
    alone.run.inTransit = []
    alone.ask("c1", write("v1"))
    alone.run.deliver()
    expect(alone.run.inTransit).toMatchObject([{ to: "c1", message: { _tag: "Response" } }])
  })

  it("limits switchovers to the promotions budget, which defaults to 0", () => {
    const run = new HandDriven(definitionOf(["s1", "s2"], ["s1", "s2"], {}, 2))
    const promote = () => run.dispatch("operator", { _tag: "Input", input: "promote", args: { server: "s2" } })
    expect([promote(), promote(), promote()]).toEqual([true, true, false])
    const { definition } = failover({ ...optionsOf(["s1", "s2"]), network: fifo(), detector: "perfect" })
    expect(definition.processes.map(({ name }) => name)).toEqual(["manager", "s1", "s2", "c1", "c2"])
  })

  it.each([true, false])("ignores a switchover to the current primary (handsOver: %j)", (handsOver) => {
    const { promote, run, view } = service(2, 2, { handsOver })
    promote("s1")
    run.settle()
    expect(view().number).toBe(1)
  })

  it("hands over to one server, which takes over once", () => {
    const { promote, run, view } = service(3)
    promote("s2")
    promote("s3")
    run.deliver()
    run.deliver()
    expect(run.inTransit).toMatchObject([{ from: "s1", to: "s2", message: { _tag: "TakeOver" } }])
    run.settle()
    expect(view()).toMatchObject({ number: 2, members: ["s2", "s1", "s3"] })
    expect(deliver(run, "s2", "s1", { _tag: "TakeOver", view: 1 })).toBe(false)
  })

  it("ignores a duplicate Join", () => {
    const { run, view } = service(3)
    run.timeout("s1", "s3")
    run.settle()
    expect(view()).toMatchObject({ number: 3, members: ["s1", "s2", "s3"] })
    expect(deliver(run, "manager", "s3", { _tag: "Join", view: 2 })).toBe(false)
    // A duplicate NewView does not restart the monitoring timers either.
    expect(deliver(run, "s3", "manager", { _tag: "NewView", view: view() })).toBe(false)
  })

  it("keeps the manager's view across a crash", () => {
    const { run, view } = service(2)
    run.timeout("s2", "s1")
    run.deliver()
    run.crash("manager")
    expect(view().number).toBe(2)
  })

  it("does not resume monitoring a suspected server within the same view", () => {
    const { ask, run } = service(2)
    run.timeout("s1", "s2")
    run.timeout("s2", "s1")
    run.inTransit = []
    ask("c1", write("v1"))
    run.settle()
    expect([...run.timers]).toEqual([])
  })

  it("keeps its other rules when a safeguard is off", () => {
    const silent = service(2, 2, { tellsRefused: false })
    expect(deliver(silent.run, "manager", "s2", { _tag: "Lead", view: 0, without: "s1" })).toBe(false)
    const unfenced = service(2, 2, { fences: false })
    unfenced.ask("c1", write("v1"))
    unfenced.run.settle()
    expect(unfenced.run.states.get("s2").sessions.object).toBe("v1")
    const { answer, ask, promote, run } = service(2, 2, { leadsWithState: false, handsOver: false })
    ask("c1", write("v1"))
    run.settle()
    promote("s2")
    run.settle()
    ask("c2", READ)
    run.settle()
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
  })

  it("by heartbeats monitors between the primary and its replicas, and resumes heartbeats after a restart", () => {
    const faults = { crashRecovery: 1 }
    const { definition } = failoverByHeartbeats({
      ...optionsOf(["s1", "s2", "s3"]),
      period: 2,
      timeout: 4,
      clock: {},
      network: fifo({ delay: { min: 0, max: 1 } }),
      faults,
    })
    expect(definition.faults).toEqual(faults)
    const run = new HandDriven(definition)
    run.settle()
    const timersOf = (server: string) => [...run.timers].filter((timer) => timer.startsWith(server)).toSorted()
    expect(timersOf("s1")).toEqual(["s1: beat", "s1: s2", "s1: s3"])
    expect(timersOf("s3")).toEqual(["s3: beat", "s3: s1"])
    run.crash("s3")
    run.restart("s3")
    expect(timersOf("s3")).toEqual(["s3: beat"])
  })

  it("rejects invalid servers, budgets and timeouts", () => {
    expect(() => definitionOf(["s1", "s2", "s1"])).toThrow(
      new InvalidReplicaSet({ reason: "s1 is in the replica set twice; give each server a unique name" }),
    )
    expect(() => definitionOf(["s1", "s2"], ["s1", "s3"])).toThrow("there is no replica s3; expected one of: s1, s2")
    expect(() => definitionOf(["s1"], [])).toThrow("the first view has no members")
    expect(() => definitionOf(["s1"], ["s1"], {}, -1)).toThrow(InvalidBudget)
    const beating = (timeout: number) =>
      failoverByHeartbeats({
        ...optionsOf(["s1", "s2"]),
        period: 2,
        timeout,
        clock: {},
        network: fifo({ delay: { min: 0, max: 1 } }),
      })
    expect(() => beating(1)).toThrow(new TimeoutTooShort({ period: 2, timeout: 1, least: 4 }))
    expect(beating(4).definition.name).toBe("failover by heartbeats")
  })
})

describe("failover with two servers, one of which can send but not receive", () => {
  /** A service that has acknowledged one write. */
  const deafened = (deaf: string) => {
    let isDeaf = false
    const timing = { period: 10, timeout: 30, clock: {}, network: fifo({ delay: { min: 0, max: 1 } }) }
    const cluster = new VirtualCluster(
      failoverByHeartbeats({ ...optionsOf(["s1", "s2"]), ...timing, profile: "full" }),
      { latency: ({ to }) => isDeaf && to === deaf ? Infinity : 1 },
    )
    cluster.input("c1", "ask", { operation: write("v1") })
    cluster.run(25)
    isDeaf = true
    return cluster
  }
  const read = (cluster: VirtualCluster) => {
    cluster.input("c1", "ask", { operation: READ })
    cluster.run(300)
    return cluster.replies[1]?.value.value
  }

  it.each([["s1", "s2"], ["s2", "s1"]])("removes %s, and serves from %s", (deaf, other) => {
    const cluster = deafened(deaf)
    expect([read(cluster), cluster.state("manager").view.members]).toEqual(["v1", [other]])
  })

  it.each(["s1", "s2"])("does not wait forever for %s to join after a restart", (deaf) => {
    const cluster = deafened(deaf)
    cluster.restart(deaf)
    expect(read(cluster)).toBe("v1")
  })
})

describe("failover with three servers and heartbeats", () => {
  /** Several heartbeats are in flight on each link. */
  const started = (isLost: (packet: Packet) => boolean = () => false) => {
    const timing = { period: 10, timeout: 60, clock: {}, network: fifo({ delay: { min: 0, max: 25 } }) }
    const system = failoverByHeartbeats({ ...optionsOf(names("s", 3)), ...timing, profile: "full" })
    const cluster = new VirtualCluster(system, { latency: (packet) => isLost(packet) ? Infinity : 25 })
    const viewLater = () => {
      cluster.run(1_000)
      return cluster.state("manager").view
    }
    return { cluster, viewLater }
  }

  it.each(["s1 → s3", "s3 → s1", "s1 → s3 → s1"])("keeps one server out for as long as %s is down", (link) => {
    let isDown = true
    const { viewLater } = started(({ from, to }) => isDown && link.includes(`${from} → ${to}`))
    expect(viewLater()).toMatchObject({ number: 2, complete: { length: 2 } })
    isDown = false
    expect(viewLater()).toMatchObject({ number: 3, complete: { length: 3 } })
  })

  it("removes a joining server that receives only a replica's heartbeats", () => {
    const { cluster, viewLater } = started(({ from, to }) => from === "s1" && to === "s3")
    cluster.restart("s3")
    cluster.input("c1", "ask", { operation: READ })
    expect([viewLater().members, cluster.replies.length]).toEqual([["s1", "s2"], 1])
  })

  it("readmits a server whose exclusion was lost in a crash of the manager", () => {
    const { cluster, viewLater } = started()
    cluster.crash("s3")
    expect(viewLater().complete).toEqual(["s1", "s2"])
    cluster.restart("manager")
    cluster.restart("s3")
    expect(viewLater().complete).toEqual(["s1", "s2", "s3"])
  })

  it("repeats a suspicion whose Pong was lost in a crash of the manager", () => {
    let pongs = 0
    const { cluster, viewLater } = started(({ message }) => message._tag === "Pong" && ++pongs === 1)
    cluster.crash("s3")
    cluster.run(200, () => pongs === 1)
    cluster.restart("manager")
    expect(viewLater()).toMatchObject({ number: 2, members: ["s1", "s2"] })
  })
})
