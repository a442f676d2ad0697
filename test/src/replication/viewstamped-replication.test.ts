import { describe, expect, it } from "vitest"
import { type Envelope, names, register, UnknownProcess, unordered } from "../../../src/index.ts"
import {
  InvalidReplicaSet,
  TimeoutTooShort,
  type ViewstampedRecovery,
  viewstampedReplica,
  viewstampedReplication,
  viewstampedReplicationByHeartbeats,
  viewstampedView,
} from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

const definitionOf = (replicas: ReadonlyArray<string>, recovery: ViewstampedRecovery = "viewOnDisk", crashing = "r1") =>
  viewstampedReplication({
    object: register("v0"),
    replicas,
    clients: [1, 2].map(() => ({ operations: [READ, write("v1"), write("v2")], requests: 9 })),
    recovery,
    network: unordered(),
    detector: "perfect",
    faults: { crashRecovery: { total: 1, of: [crashing] } },
  }).definition

const service = (replicas: number, recovery?: ViewstampedRecovery) => {
  const run = new HandDriven(definitionOf(names("r", replicas), recovery))
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  const restart = (name: string) => {
    run.crash(name)
    run.restart(name)
  }
  const at = (name: string) => {
    const { committed, log, status, view } = run.states.get(name)
    return [view, status._tag, log.length, committed]
  }
  return { ask, at, restart, run, answer: () => run.answers.at(-1) }
}

const tagOf = ({ message }: Envelope) => message._tag

describe("Viewstamped Replication", () => {
  it.each([3, 5])("costs 2 n messages, 4 delays and no forced write per request, with %i replicas", (replicas) => {
    const { answer, ask, run } = service(replicas)
    for (const [operation, result] of [[write("v1"), { _tag: "WriteOk" }], [READ, { _tag: "ReadOk", value: "v1" }]]) {
      run.resetCosts()
      ask("c1", operation as typeof READ)
      expect(run.settle()).toBe(4)
      expect([answer(), run.sent, run.forced()]).toEqual([result, 2 * replicas, 0])
    }
  })

  it("sends the commit-number with the next request, or after an idle period", () => {
    const { ask, at, run } = service(3)
    ask("c1", write("v1"))
    run.settle()
    expect(["r1", "r2"].map(at)).toEqual([[1, "Normal", 1, 1], [1, "Normal", 1, 0]])
    ask("c1", READ)
    run.settle()
    expect(at("r2")).toEqual([1, "Normal", 2, 1])
    run.timeout("r1", "commit")
    run.settle()
    expect(["r2", "r3"].map(at)).toEqual([[1, "Normal", 2, 2], [1, "Normal", 2, 2]])
  })

  it.each([3, 5])("with %i replicas changes view, and completes an in-flight request once", (replicas) => {
    const { answer, ask, at, run } = service(replicas)
    ask("c1", write("v1"))
    // The backups have the request, and the primary stops.
    for (const _ of [1, 2]) run.deliver()
    run.resetCosts()
    for (const name of names("r", replicas).slice(1)) run.timeout(name, "r1")
    run.deliverAll(["r1"])
    expect(answer()).toEqual({ _tag: "WriteOk" })
    expect(at("r2")).toEqual([2, "Normal", 1, 1])
    ask("c2", READ)
    run.deliverAll(["r1"])
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
    expect(at("r3")).toEqual([2, "Normal", 2, 1])
  })

  it.each(["published", "viewOnDisk", "crashVectors"] as const)(
    "recovers a restarted replica with 2 (n − 1) messages and one forced write (%s)",
    (recovery) => {
      const { ask, at, restart, run } = service(3, recovery)
      ask("c1", write("v1"))
      run.settle()
      run.resetCosts()
      restart("r3")
      expect(at("r3")).toEqual([0, "Recovering", 0, 0])
      expect([run.settle(), run.sent, run.forced()]).toEqual([2, 4, 1])
      expect(at("r3")).toEqual([1, "Normal", 1, 1])
      expect(run.states.get("r3").sessions).toEqual(run.states.get("r1").sessions)
    },
  )

  it("stops a former primary's commit timer, even if it receives only the StartView", () => {
    const { ask, at, run } = service(3)
    ask("c1", write("v1"))
    run.settle()
    expect([...run.timers].filter((timer) => timer.startsWith("r1"))).toEqual(["r1: commit"])
    run.timeout("r2", "r1")
    run.deliverAll((envelope) => envelope.to === "r1" && tagOf(envelope) !== "StartView")
    expect(at("r1")).toEqual([2, "Normal", 1, 1])
    expect([...run.timers].filter((timer) => timer.startsWith("r1"))).toEqual(["r1: r2"])
  })

  it("chooses the log of the latest view over a longer one", () => {
    const { ask, at, run } = service(3)
    // Two requests reach only r1.
    ask("c1", write("v1"))
    ask("c2", write("v2"))
    run.deliver()
    run.loseAll()
    run.timeout("r2", "r1")
    run.deliverAll(["r1", "c2"])
    expect(["r1", "r2", "r3"].map(at)).toEqual([[1, "Normal", 2, 0], [2, "Normal", 1, 1], [2, "Normal", 1, 0]])
    run.timeout("r3", "r2")
    run.deliverAll(["r2", "c1", "c2"])
    expect(["r1", "r3"].map(at)).toEqual([[3, "Normal", 1, 0], [3, "Normal", 1, 1]])
    expect(run.states.get("r1").log).toEqual(run.states.get("r2").log)
  })

  it("ignores responses to an earlier recovery", () => {
    const { at, restart, run } = service(3)
    restart("r3")
    run.deliver()
    const late = run.inTransit.splice(0)
    restart("r3")
    run.inTransit = late
    run.settle()
    expect(at("r3")).toEqual([0, "Recovering", 0, 0])
  })

  it.each([
    ["published", [1, "Normal", 0, 0]],
    ["crashVectors", [1, "Normal", 0, 0]],
    ["viewOnDisk", [2, "ViewChange", 0, 0]],
  ])("%s: a replica that crashes during a view change recovers to %j", (recovery, expected) => {
    const { at, restart, run } = service(3, recovery as ViewstampedRecovery)
    run.timeout("r2", "r1")
    // Its StartViewChange messages are lost.
    run.loseAll()
    restart("r2")
    run.deliver()
    run.deliver()
    expect(at("r2")).toEqual(expected)
  })

  it.each([["published", "Normal"], ["crashVectors", "ViewChange"]])(
    "%s: a DoViewChange from before its sender's crash leaves the new primary in status %s",
    (recovery, status) => {
      const { at, restart, run } = service(3, recovery as ViewstampedRecovery)
      run.timeout("r2", "r1")
      const sent = run.inTransit.splice(0)
      restart("r2")
      run.settle()
      run.inTransit = sent
      run.deliver(({ to }) => to !== "r3")
      const late = run.inTransit.splice(0).filter(({ to }) => to === "r2")
      expect(late.map(tagOf)).toEqual(["StartViewChange", "DoViewChange"])
      restart("r3")
      run.settle()
      // Both have recovered, and know nothing of the next view.
      expect([at("r2"), at("r3")]).toEqual([[1, "Normal", 0, 0], [1, "Normal", 0, 0]])
      run.inTransit = late
      run.deliver()
      expect(at("r2")).toEqual([2, status, 0, 0])
    },
  )
})

describe("five replicas of Viewstamped Replication", () => {
  const backups = ["r2", "r3", "r4", "r5"]

  it("commit an entry once two backups acknowledge it, in any order", () => {
    const acknowledgements = [["r2", 1], ["r2", 2], ["r3", 1], ["r3", 2]] as const
    const orders = acknowledgements.flatMap((one) =>
      acknowledgements.flatMap((two) =>
        acknowledgements.flatMap((three) => acknowledgements.map((four) => [one, two, three, four] as const))
      )
    ).filter((order) => new Set(order).size === acknowledgements.length)
    expect(orders).toHaveLength(24)
    for (const order of orders) {
      const { ask, at, run } = service(5)
      ask("c1", write("v1"))
      ask("c2", write("v2"))
      run.deliver()
      run.loseAll()
      const upTo = { r2: 0, r3: 0 }
      for (const [from, number] of order) {
        upTo[from] = Math.max(upTo[from], number)
        const message = { _tag: "PrepareOk", view: 1, number }
        run.dispatch("r1", { _tag: "Message", message }, from)
        expect(at("r1")).toEqual([1, "Normal", 2, Math.min(upTo.r2, upTo.r3)])
      }
    }
  })

  it("send DoViewChange after StartViewChange from two distinct replicas", () => {
    const { run } = service(5)
    const message = { _tag: "StartViewChange", view: 2 }
    const leaves = (from: string) => run.dispatch("r3", { _tag: "Message", message }, from)
    const given = () => run.inTransit.filter((envelope) => envelope.from === "r3" && tagOf(envelope) === "DoViewChange")
    leaves("r4")
    leaves("r4")
    expect(given()).toEqual([])
    leaves("r5")
    expect(given().map(({ to }) => to)).toEqual(["r2"])
    leaves("r2")
    expect(given()).toHaveLength(1)
  })

  it.each([["r4", "r5"], ["r5", "r4"]])(
    "start a view with the latest log, given DoViewChange from %s and then %s",
    (...order) => {
      const { run } = service(5)
      const requests = [1, 2].map((sequence) => ({ client: "c1", sequence, operation: READ }))
      const logs = { r4: { lastNormal: 1, log: requests }, r5: { lastNormal: 2, log: requests.slice(0, 1) } }
      for (const from of order as ReadonlyArray<keyof typeof logs>) {
        const given = { _tag: "DoViewChange", view: 3, committed: 0, crashes: {}, ...logs[from] }
        for (const message of [{ _tag: "StartViewChange", view: 3 }, given]) {
          run.dispatch("r3", { _tag: "Message", message }, from)
        }
      }
      expect(run.states.get("r3")).toMatchObject({ view: 3, status: { _tag: "Normal" }, log: logs.r5.log })
    },
  )

  it("are the primary in turn", () => {
    expect([1, 2, 5, 6].map((view) => viewstampedView(["r1", ...backups], view).members)).toEqual([
      ["r1", "r2", "r3", "r4", "r5"],
      ["r2", "r3", "r4", "r5", "r1"],
      ["r5", "r1", "r2", "r3", "r4"],
      ["r1", "r2", "r3", "r4", "r5"],
    ])
  })
})

describe("a replica of Viewstamped Replication that has recovered", () => {
  it.each(["published", "viewOnDisk", "crashVectors"] as const)("counts in the next view change (%s)", (recovery) => {
    const { at, restart, run } = service(3, recovery)
    restart("r3")
    run.settle()
    for (const name of ["r2", "r3"]) run.timeout(name, "r1")
    run.deliverAll(["r1"])
    expect([at("r2"), at("r3")]).toEqual([[2, "Normal", 0, 0], [2, "Normal", 0, 0]])
  })
})

describe("a replica of Viewstamped Replication that recovers", () => {
  const log = [{ client: "c1", sequence: 1, operation: write("v1") }]
  const recovering = () => {
    const made = service(3)
    made.restart("r3")
    const hears = (from: string, view: number, state: object | null) =>
      made.run.dispatch("r3", {
        _tag: "Message",
        message: { _tag: "RecoveryResponse", view, nonce: 1, state, crashes: {} } as any,
      }, from)
    return { ...made, hears }
  }

  it("adopts the state of the latest view, not that of a deposed primary", () => {
    for (const order of [["r1", "r2"], ["r2", "r1"]]) {
      const { at, hears } = recovering()
      for (const from of order) {
        if (from === "r1") hears("r1", 1, { log: [], committed: 0 })
        else hears("r2", 2, { log, committed: 1 })
      }
      expect(at("r3")).toEqual([2, "Normal", 1, 1])
    }
  })

  it("waits for a new response if the latest primary responded in an earlier view", () => {
    const { at, hears } = recovering()
    hears("r1", 1, { log: [], committed: 0 })
    hears("r2", 4, null)
    expect(at("r3")).toEqual([0, "Recovering", 0, 0])
    hears("r1", 4, { log, committed: 1 })
    expect(at("r3")).toEqual([4, "Normal", 1, 1])
  })

  it("learns the others' crash vectors", () => {
    const { restart, run } = service(3, "crashVectors")
    restart("r2")
    run.settle()
    restart("r3")
    run.settle()
    expect(run.states.get("r3").crashes).toMatchObject({ r2: 1, r3: 1 })
  })
})

describe("the replicas of Viewstamped Replication", () => {
  it.each([
    [["r1", "r2", "r1"], "r1 is in the replica set twice; give each server a unique name"],
    [[], "a replica set of 0 has no majority after one failure; give an odd number of replicas, at least 3"],
    [["r1", "r2"], "a replica set of 2 has no majority after one failure; give an odd number of replicas, at least 3"],
    [["r1", "r2", "r3", "r4"], "4 replicas tolerate no more failures than 3; give an odd number"],
  ])("cannot be %j", (replicas, message) => {
    expect(() => definitionOf(replicas)).toThrow(new InvalidReplicaSet({ reason: message }))
  })

  it("require a timeout that covers the gap between heartbeats", () => {
    const definition = (timeout: number) =>
      viewstampedReplicationByHeartbeats({
        object: register("v0"),
        replicas: ["r1", "r2", "r3"],
        clients: [],
        recovery: "viewOnDisk",
        period: 2,
        timeout,
        network: unordered({ delay: { min: 0, max: 1 } }),
        clock: {},
      }).definition
    expect(() => definition(3)).toThrow(new TimeoutTooShort({ period: 2, timeout: 3, least: 4 }))
    const run = new HandDriven(definition(4))
    expect([run.after.get("r1: commit"), run.after.get("r2: r1")]).toEqual([2, 4])
    // The primary sends a heartbeat even if nothing new is committed.
    run.timeout("r1", "commit")
    expect([run.sent, run.timers.has("r1: commit")]).toEqual([2, true])
  })

  it("reject an unknown replica name", () => {
    const replicas = ["r1", "r2", "r3"]
    const r4 = { self: "r4", replicas, clients: [], object: register("v0"), recovery: "viewOnDisk" } as const
    expect(() => viewstampedReplica(r4)).toThrow(
      new InvalidReplicaSet({ reason: "there is no replica r4; expected one of: r1, r2, r3" }),
    )
    expect(() => definitionOf(replicas, "viewOnDisk", "r4")).toThrow(UnknownProcess)
  })
})
