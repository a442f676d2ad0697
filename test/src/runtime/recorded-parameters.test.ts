import { Effect, Logger, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { paxosCommit, presumedAbort, threePhaseCommit, twoPhaseCommit } from "../../../src/commit/index.ts"
import {
  flexible,
  grid,
  majority,
  multiPaxos,
  paxosWithValues,
  type QuorumSystem,
  quorumSystem,
} from "../../../src/consensus/index.ts"
import { composedProcess, fifo, named, names, register, system, unordered } from "../../../src/index.ts"
import { maekawa, redlock, ricartAgrawala } from "../../../src/lock/index.ts"
import { abdRegister, raftCluster, viewstampedReplication } from "../../../src/replication/index.ts"
import { inMemoryNetwork, inMemoryStore, type RunnableSystem, serve } from "../../../src/runtime/index.ts"

const network = unordered()
const [three, five] = [names("s", 3), names("s", 5)]
const [read, write] = [{ _tag: "Read" }, { _tag: "Write", value: 1 }] as const
const clientsOf = (...operations: ReadonlyArray<typeof read | typeof write>) =>
  operations.map((operation) => ({ operations: [operation], requests: 1 }))
const object = register(0)

const paxos = (quorums: QuorumSystem, proposers = 2) =>
  paxosWithValues({ value: Schema.String, proposers, quorums, network })
const multi = (servers: ReadonlyArray<string>, requests = [1]) =>
  multiPaxos({
    object,
    operations: [read],
    quorums: majority(servers),
    rounds: servers.map(() => 1),
    requests,
    network,
  })
const raft = (servers: ReadonlyArray<string>, options = {}) =>
  raftCluster({ object, servers, clients: clientsOf(read), seeking: {}, network, ...options })
const viewstamped = (replicas: ReadonlyArray<string>, clients = clientsOf(read)) =>
  viewstampedReplication({ object, replicas, clients, recovery: "viewOnDisk", network, detector: "unreliable" })
const abd = (servers: ReadonlyArray<string>, clients = clientsOf(write)) =>
  abdRegister({ quorums: majority(servers), initial: 0, clients, network })
const lock = (nodes: number, clients = 1) =>
  redlock({ nodes, clients, lease: { term: 2, lease: 4 }, persistence: "disk", requests: 1, network, clock: {} })
const askingAll = (nodes: number) => ricartAgrawala({ nodes, entries: 1, network })
const asking = (set: ReadonlyArray<string>) => maekawa({ requestSets: [set, set], entries: [1], network: fifo() })
const commit = { maxDecisionRequests: 1, network }
const twoPhase = (participants: number) => twoPhaseCommit({ ...commit, participants })
const threePhase = (participants: number) => threePhaseCommit({ ...commit, participants })
const faultTolerant = (F: number, participants = 1) => paxosCommit({ ...commit, F, participants, ballots: 2 })
const composed = ({ definition }: RunnableSystem) =>
  system({
    name: "composed",
    processes: definition.processes.map(({ name, process }) => named(name, composedProcess({ role: process }))),
    network,
  })

/** Starts a process on a disk and stops it. Returns the error, if there is one. */
const opened = (disk: Map<string, string>, runnable: RunnableSystem, name: string, acceptDataLoss = false) => {
  const { clock, processes } = runnable.definition
  const timers = Object.keys(processes.find((one) => one.name === name)!.process.timers)
  const byTimer = Object.fromEntries(timers.map((timer) => [timer, timer === "election" ? 2_000 : 1_000]))
  return serve(runnable, { name, milliseconds: clock ? 1_000 : byTimer, acceptDataLoss, store: inMemoryStore(disk) })
    .pipe(
      Effect.match({ onFailure: String, onSuccess: () => undefined }),
      Effect.scoped,
      Effect.provide([inMemoryNetwork(), Logger.layer([])]),
      Effect.runPromise,
    )
}

describe("a log", () => {
  const quorums = "quorums: any 2 of {s1, s2, s3} (now any 3 of {s1, s2, s3, s4, s5})"
  const base = paxos(majority(three))

  // Logs contain these names and texts, so they must never change.
  it.each<readonly [string, string, RunnableSystem, RunnableSystem]>([
    ["s3", quorums, base, paxos(majority(five))],
    ["p1", quorums, base, paxos(majority(five))],
    ["p2", "ballots: 1 modulo 2 (now 1 modulo 3)", base, paxos(majority(three), 3)],
    ["s1", "proposers: 2 (now 3)", base, paxos(majority(three), 3)],
    [
      "s1",
      "(now any 3 of {s1, s2, s3} in phase 1, and any 1 of {s1, s2, s3} in phase 2)",
      base,
      paxos(flexible(three, { phase1: 3, phase2: 1 })),
    ],
    [
      "s1",
      "(now {s1, s2} or {s3, s4} in phase 1, and {s1, s3} or {s2, s4} in phase 2)",
      base,
      paxos(grid([["s1", "s2"], ["s3", "s4"]])),
    ],
    ["s3", `role.${quorums}`, composed(base), composed(paxos(majority(five)))],
    ["s1", quorums, multi(three), multi(five)],
    ["s1", "ballots: 0 modulo 3 (now 2 modulo 3)", multi(three), multi(three.toReversed())],
    ["s1", "members: {s1, s2, s3} (now {s1, s2, s3, s4, s5})", raft(three), raft(five)],
    ["s1", "replicas: s1, s2, s3 (now s3, s2, s1)", viewstamped(three), viewstamped(three.toReversed())],
    ["s1", quorums, abd(three), abd(five)],
    ["c1", quorums, abd(three), abd(five)],
    ["s1", "sole writer: c1 (now c2)", abd(three), abd(three, clientsOf(read, write))],
    ["s1", "sole writer: none (now c1)", abd(three, clientsOf(write, write)), abd(three)],
    ["n1", "quorums: any 1 of {n1} (now any 2 of {n1, n2, n3})", lock(1), lock(3)],
    ["p1", "nodes: {p1, p2} (now {p1, p2, p3})", askingAll(2), askingAll(3)],
    ["p1", "request set: {p1} (now {p2})", asking(["p1"]), asking(["p2"])],
    ["c1", "quorums: any 1 of {n1} (now any 2 of {n1, n2, n3})", lock(1), lock(3)],
    ["coordinator", "participants: {p1} (now {p1, p2})", composed(twoPhase(1)), composed(twoPhase(2))],
    ["p1", "peers: {} (now {p2})", composed(twoPhase(1)), composed(twoPhase(2))],
    ["coordinator", "participants: p1 (now p1, p2)", threePhase(1), threePhase(2)],
    ["p1", "participants: p1 (now p1, p2)", threePhase(1), threePhase(2)],
    ["l1", "acceptors: {a1} (now {a1, a2, a3}); leaders: l1 (now l1, l2)", faultTolerant(0), faultTolerant(1)],
    ["a1", "participants: {p1} (now {p1, p2})", faultTolerant(0), faultTolerant(0, 2)],
    ["p1", "acceptors: {a1} (now {a1, a2, a3})", faultTolerant(0), faultTolerant(1)],
  ])("of %s rejects a change, and stays as it was: %s", async (name, change, before, after) => {
    const disk = new Map<string, string>()
    await opened(disk, before, name)
    const written = new Map(disk)
    const error = await opened(disk, after, name)
    expect(error).toContain(`StoreMismatch: the store of ${name} was written with `)
    expect(error).toContain(change)
    expect(disk).toEqual(written)
    expect(await opened(disk, before, name)).toBeUndefined()
  })

  const redundant = quorumSystem({ members: five, phase1: [...majority(three).phase1, three, ["s2", "s1"]] })
  const presuming = (participants: number) => presumedAbort({ ...commit, participants, maxAnnouncements: 1 })

  it.each<readonly [string, string, RunnableSystem, RunnableSystem]>([
    ["p1", "the acceptors in another order", base, paxos(majority(three.toReversed()))],
    ["s1", "equivalent quorums", base, paxos(redundant)],
    ["s1", "another client of Multi-Paxos", multi(three), multi(three, [1, 1])],
    ["s1", "another client of Viewstamped Replication", viewstamped(three), viewstamped(three, clientsOf(read, read))],
    ["s1", "servers that Raft may add later", raft(three), raft(five, { members: three })],
    ["s1", "any servers of a Raft that reconfigures", raft(three, { changes: 1 }), raft(five, { changes: 1 })],
    ["s1", "a second writer", abd(three), abd(three, clientsOf(write, write))],
    ["n1", "another lock client", lock(3), lock(3, 2)],
    ["coordinator", "another participant of presumed abort", presuming(1), presuming(2)],
  ])("of %s accepts %s", async (name, _, before, after) => {
    const disk = new Map<string, string>()
    expect([await opened(disk, before, name), await opened(disk, after, name)]).toEqual([undefined, undefined])
  })

  it("adopts other parameters with acceptDataLoss, and then rejects the earlier ones", async () => {
    const [disk, grown] = [new Map<string, string>(), paxos(majority(five))]
    await opened(disk, base, "s1")
    expect([await opened(disk, grown, "s1", true), await opened(disk, grown, "s1")]).toEqual([undefined, undefined])
    expect(await opened(disk, base, "s1")).toContain("StoreMismatch")
  })
})
