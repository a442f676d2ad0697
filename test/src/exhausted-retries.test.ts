import { expect, it } from "vitest"
import {
  paxosCommitParticipant,
  presumedAbortCoordinator,
  presumedAbortParticipant,
  threePhaseCoordinator,
  threePhaseParticipant,
  twoPhaseParticipant,
} from "../../src/commit/index.ts"
import { majority, multiPaxosServer, paxosProposer } from "../../src/consensus/index.ts"
import { register } from "../../src/index.ts"
import { leaderElectionCandidate } from "../../src/lock/index.ts"
import { keyedClient } from "../../src/service/index.ts"
import type { AnyProcess } from "../../src/system/process/process.ts"

const quorums = majority(["s1"])
const roles = { leaders: ["l1"], acceptors: ["a1"], participants: ["p1"] }
const lease = { duration: 3, renewDeadline: 1, retryPeriod: 1, timeout: 3, expiryBy: "change" } as const
const uncertain = { vote: "yes", decision: "none", decisionRequests: 2 }
const decided = [{ decision: "committed" }, { decision: "aborted" }, { decisionRequests: 1 }]

/** A process, the state fields in which its retries are exhausted, and changes that each make that false. */
const cases: { readonly [who: string]: readonly [AnyProcess, object, ReadonlyArray<object>] } = {
  "a participant of two-phase commit": [
    twoPhaseParticipant("c", [], 2),
    uncertain,
    [...decided, { vote: "none" }, { vote: "no" }],
  ],
  "a participant of Paxos Commit": [paxosCommitParticipant(roles, "p1", 2), uncertain, [{ vote: "no" }, ...decided]],
  "a participant of three-phase commit": [
    threePhaseParticipant("c", ["p1"], "p1", 2),
    { ...uncertain, recovering: true },
    [...decided, { recovering: false }],
  ],
  "a coordinator of three-phase commit": [
    threePhaseCoordinator(["p1"], 2),
    { phase: "recovering", decision: "none", decisionRequests: 2 },
    [...decided, { phase: "voting" }, { phase: "preCommitted" }],
  ],
  "a participant with presumed abort": [
    presumedAbortParticipant("c", 2),
    { phase: "prepared", patience: 0 },
    [{ patience: 1 }, { phase: "working" }, { phase: "asked" }, { phase: "forgotten" }],
  ],
  "a coordinator with presumed abort": [
    presumedAbortCoordinator(["p1"], 2),
    { phase: "committing", patience: 0 },
    [{ patience: 1 }, { phase: "voting" }, { phase: "forgotten" }],
  ],
  "a proposer of Paxos": [
    paxosProposer({ value: "v1", index: 0, proposers: 1, quorums, rounds: 2 }),
    { begun: 2, decided: null },
    [{ begun: 1 }, { decided: "v1" }],
  ],
  "a server of Multi-Paxos": [
    multiPaxosServer({ self: "s1", quorums, object: register(0), rounds: 2 }),
    { begun: 2, role: { _tag: "Follower" } },
    [{ begun: 1 }, { role: { _tag: "Leader", ballot: 0, slot: 0, proposals: [] } }],
  ],
  "a client with an idempotency key": [
    keyedClient({ service: "s", key: "k", request: null, attempts: 2 }),
    { attempts: 2, answer: { _tag: "InProgress", key: "k" } },
    [{ attempts: 1 }, { answer: { _tag: "KeyReused", key: "k" } }],
  ],
  "a candidate for a lease": [
    leaderElectionCandidate("c1", "store", lease, 2),
    { updates: 2 },
    [{ updates: 1 }, { phase: "holding" }],
  ],
}

it.each(Object.entries(cases))(
  "%s reports when its retries are exhausted",
  (_, [{ exhausted, start }, used, others]) => {
    expect(exhausted?.({ ...start.state, ...used })).toBe(true)
    for (const other of others) expect(exhausted?.({ ...start.state, ...used, ...other })).toBe(false)
  },
)

it("a Multi-Paxos server that never leads is not exhausted", () => {
  const { exhausted, start } = multiPaxosServer({ self: "s1", quorums, object: register(0), rounds: 0 })
  expect(exhausted?.(start.state)).toBe(false)
})
