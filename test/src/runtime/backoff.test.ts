import { describe, expect, it } from "vitest"
import { paxosCommit } from "../../../src/commit/index.ts"
import { majority, multiPaxos, singleDecreePaxos } from "../../../src/consensus/index.ts"
import { composedProcess, named, register, system, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import { Deployment } from "../../endurance/deployment.ts"

const network = unordered({ loss: "unbounded" })
const TIMER = 10

const started = (runnable: RunnableSystem, latency: number, absent: ReadonlyArray<string> = []) => {
  const deployment = new Deployment({ system: runnable, milliseconds: () => TIMER })
  deployment.latency = latency
  deployment.start(...deployment.names.filter((name) => !absent.includes(name)))
  return deployment
}

/** The growing list of the times between the messages with this tag. */
const intervalsOf = (deployment: Deployment, tag: string): Array<number> => {
  const [times, intervals] = [[deployment.now], [] as Array<number>]
  deployment.onSend = (_from, _to, frame) => {
    if (!frame.includes(`"${tag}"`) || deployment.now === times.at(-1)) return
    intervals.push(deployment.now - times.at(-1)!)
    times.push(deployment.now)
  }
  return intervals
}

describe("a proposer", () => {
  const proposals = [{ value: "v", rounds: "unbounded" }] as const
  const paxos = singleDecreePaxos({ proposals, quorums: majority(["a1", "a2", "a3"]), network })

  it.each([4, 40, 400])("decides if a message takes %i ms, and its timer only 10", (latency) => {
    const deployment = started(paxos, latency)
    deployment.run(30 * latency)
    expect(deployment.state("p1").decided).toBe("v")
  })

  it("stops backing off while no quorum is up, and so decides soon after an outage", () => {
    const deployment = started(paxos, 1, ["a2", "a3"])
    const intervals = intervalsOf(deployment, "Prepare")
    deployment.run(200)
    expect(intervals).toEqual([10, 20, 40, 40, 40, 40])
    deployment.start("a2")
    deployment.run(45)
    expect(deployment.state("p1").decided).toBe("v")
  })

  it("backs off as a role of a composed process", () => {
    const processes = paxos.definition.processes.map(({ name, process }) =>
      named(name, composedProcess({ role: process }))
    )
    const deployment = started(system({ name: "composed", processes, network }), 40)
    deployment.run(1_200)
    expect(deployment.state("p1")["role.decided"]).toBe("v")
  })
})

it("a leader of Paxos Commit decides although a round trip outlasts its timer", () => {
  const commit = paxosCommit({ participants: 1, F: 0, ballots: Infinity, maxDecisionRequests: 0, network })
  const deployment = started(commit, 40, ["p1"])
  deployment.run(1_200)
  expect(deployment.state("l1").decision).toBe("aborted")
})

const operation = { _tag: "Read" }
const [service, operations] = [{ object: register(0), network }, [operation]]

it.each([
  ["Raft", raftCluster({ ...service, servers: ["s1"], clients: [{ operations, requests: 2 }], seeking: {} })],
  [
    "Multi-Paxos",
    multiPaxos({ ...service, quorums: majority(["s1"]), operations, rounds: ["unbounded"], requests: [2] }),
  ],
])("a client of %s backs off, and starts again with its next operation", (_, runnable) => {
  const deployment = started(runnable, 50)
  deployment.run(50)
  for (const _ of ["first", "second"]) {
    const intervals = intervalsOf(deployment, "Request")
    deployment.input("c1", "ask", { operation })
    deployment.run(300)
    expect([intervals, deployment.state("c1").waiting]).toEqual([[10, 20, 40], false])
  }
})
