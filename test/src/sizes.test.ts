import { describe, expect, it } from "vitest"
import { probedByEnvoy } from "../../spec/balance/index.ts"
import { boundedDecisionRequests } from "../../spec/commit/index.ts"
import { answers } from "../../spec/consensus/index.ts"
import { tokensGranted } from "../../spec/lock/index.ts"
import { replicatedService } from "../../spec/replication/index.ts"
import { boundedOutages } from "../../spec/service/index.ts"
import { Barrier, Huang, Paxos, StandardRaft } from "../../spec/tla/index.ts"
import { envoyHealthCheck, haproxyRounds } from "../../src/balance/index.ts"
import { paxosCommit, presumedAbort, threePhaseCommit, twoPhaseCommit } from "../../src/commit/index.ts"
import { majority, paxosProposer } from "../../src/consensus/index.ts"
import { countingSemaphore } from "../../src/history/objects/counting-semaphore.ts"
import { clock, fifo, names, range, register, subsets, variables } from "../../src/index.ts"
import { redlockClient, ricartAgrawalaNode } from "../../src/lock/index.ts"
import { heartbeatSender, raftClient, raftServer } from "../../src/replication/index.ts"

const commit = { participants: 1, network: fifo(), maxDecisionRequests: 1 }
const proposer = { value: "v", index: 0, proposers: 1, quorums: majority(["a"]) }
const server = { self: "s1", servers: ["s1"], clients: [], object: register(0) }
const language: any = variables({})
const thresholds = { healthyThreshold: 2, unhealthyThreshold: 2 }

describe.each<[string, (size: number) => unknown]>([
  ["names", (size) => names("n", size)],
  ["subsets", (size) => subsets(["a", "b"], size)],
  ["twoPhaseCommit", (maxDecisionRequests) => twoPhaseCommit({ ...commit, maxDecisionRequests })],
  ["threePhaseCommit", (maxDecisionRequests) => threePhaseCommit({ ...commit, maxDecisionRequests })],
  ["presumedAbort", (maxAnnouncements) => presumedAbort({ ...commit, maxAnnouncements })],
  ["paxosCommit", (ballots) => paxosCommit({ ...commit, F: 0, ballots })],
  ["the index of paxosProposer", (index) => paxosProposer({ ...proposer, index })],
  ["the proposers of paxosProposer", (proposers) => paxosProposer({ ...proposer, proposers })],
  ["redlockClient", (quorum) => redlockClient(["n1", "n2"], quorum, 4)],
  ["ricartAgrawalaNode", (entries) => ricartAgrawalaNode("n1", ["n2"], entries)],
  ["heartbeatSender", (period) => heartbeatSender("watcher", period)],
  ["raftServer", (lease) => raftServer({ ...server, reads: { isRead: () => false, lease } })],
  ["raftClient", (maxSessions) => raftClient({ servers: ["s1"], operations: [], requests: 1, maxSessions })],
  ["haproxyRounds", haproxyRounds],
  ["countingSemaphore", countingSemaphore],
  ["Paxos", (ballots) => Paxos({ acceptors: 1, values: 1, ballots })],
  ["Barrier", (processes) => Barrier({ processes })],
  ["answers", (requests) => answers(language, { requests })],
  ["boundedDecisionRequests", (limit) => boundedDecisionRequests(language, { p1: "coordinator" }, limit)],
  ["boundedOutages", (outages) => boundedOutages(language, outages)],
  [
    "probedByEnvoy",
    (healthyThreshold) => probedByEnvoy(envoyHealthCheck(thresholds), { ...thresholds, healthyThreshold }),
  ],
  ["replicatedService", (requests) => replicatedService(language, { object: register(0), requests })],
  ["tokensGranted", (requests) => tokensGranted(language, ["c1"], requests)],
  ["Huang", (parts) => Huang({ processes: 1, parts })],
  ["StandardRaft", (elections) => StandardRaft({ servers: 1, values: 1, restarts: 0, elections })],
])("%s", (_, define) => {
  it("takes only a whole number as its size", () => {
    expect(() => define(2)).not.toThrow()
    for (const size of [1.5, NaN, -1, "2"]) {
      expect(() => define(size as number)).toThrow(/; expected (a non-negative|an) integer/)
    }
  })
})

it("subsets without a size says how to get all subsets", () => {
  // @ts-expect-error: the size is missing
  expect(() => subsets(["a"])).toThrow("range(0, members.length).flatMap((size) => subsets(members, size))")
})

it.each([[0, 1.5], [0.5, 2], [1, NaN], [3, undefined]])("range(%s, %s) is an error", (from, to) => {
  expect(() => range(from, to!)).toThrow("needs two integers")
})

it("a range may be empty, also up to the maximum of no numbers", () => {
  expect([range(-1, -2), range(1, Math.max())]).toEqual([[], []])
})

it("a limit may be infinite", () => {
  expect(() => twoPhaseCommit({ ...commit, maxDecisionRequests: Infinity })).not.toThrow()
})

it("a clock jumps by whole ticks", () => {
  expect(() => clock({ horizon: 2, jumps: { total: 1, by: [-1, 0.5] } })).toThrow("the jump of a clock is 0.5")
})
