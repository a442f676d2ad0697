/**
 * What each starter finds of the seeded bugs of its suite. The names lack their prefix `sabotage-`.
 *
 * @module
 */
import { Record } from "effect"
import { reusesNumbers } from "../../model-check/suites/replication/service-sabotage.ts"
import { type Change, withBug } from "../../model-check/suites/sabotage.ts"
import { multiPaxos, type QuorumSystem, singleDecreePaxos, unanimous } from "../../src/consensus/index.ts"
import { ignore } from "../../src/index.ts"
import { failoverByHeartbeats, raftCluster } from "../../src/replication/index.ts"
import type { Processes, SystemDefinition } from "../../src/system/blueprint.ts"

type Definition = SystemDefinition<Processes>
type Seeding = (reference: Definition) => Definition
/** Given the options of the reference, returns those to replace. */
type Override = (options: any) => object

interface Expectation {
  /** The number of bugs that the starter finds. */
  readonly found: number
  /** The runs for each role that suffice with the seeds of CI. The complete run makes all those of the starter. */
  readonly runsInCi?: number
  /** The bugs that their rows do not seed by `sabotage` or `withBug`. */
  readonly seeded?: { readonly [bug: string]: Seeding }
  /** The bugs that change no output of the starter's configuration, by reason. */
  readonly inapplicable?: { readonly [reason: string]: ReadonlyArray<string> }
  /** The bugs that most seeds miss, each with the case that it needs. */
  readonly missed?: { readonly [bug: string]: string }
}

const byOptions = (
  build: (options: any) => { readonly definition: Definition },
  bugs: { readonly [bug: string]: Override },
): Expectation["seeded"] & {} =>
  Record.map(bugs, (override): Seeding => ({ options }) => build({ ...options, ...override(options) }).definition)

const inClients = (change: Change): Seeding => (reference) => ({
  ...reference,
  processes: withBug(reference.processes, { target: "c", change }),
})

const smaller = (quorums: QuorumSystem["phase1"]) => quorums.map((quorum) => quorum.slice(1))
const promiseMissing: Override = ({ quorums }) => ({ quorums: { ...quorums, phase1: smaller(quorums.phase1) } })
const voteMissing: Override = ({ quorums }) => ({ quorums: { ...quorums, phase2: smaller(quorums.phase2) } })

const PAXOS: { readonly [bug: string]: Override } = {
  "promise-missing": promiseMissing,
  "vote-missing": voteMissing,
  "all-awaited": ({ quorums }) => ({ quorums: unanimous(quorums.members) }),
  "silent-refusal": () => ({ sendsNacks: false }),
}

const SET_OF_PROMISES = { "a quorum is a set, so a duplicate in the list of promises has no effect": ["counted-twice"] }

/** The expectations, by protocol. */
export const EXPECTATIONS: { readonly [protocol: string]: Expectation } = {
  "balance/round-robin": { found: 7 },
  "balance/uniform-random": { found: 5 },
  "commit/two-phase-commit": {
    found: 18,
    inapplicable: {
      "a run has no input that the reference rejects": ["unasked-vote"],
      "the variant with payloads and acknowledgements": [
        "payload-replaced",
        "payload-unlogged",
        "payload-forgotten",
        "payload-erased-early",
        "payload-erased-on-restart",
        "payload-untimed",
        "payload-sampled",
        "falsy-payload-replaced",
        "finished-early",
        "finished-unlogged",
        "acknowledged-once",
        "resent-once",
      ],
    },
  },
  "consensus/multi-paxos": {
    found: 50,
    seeded: byOptions(multiPaxos, {
      ...PAXOS,
      "two-promises-of-five": promiseMissing,
      "heartbeats-unacknowledged": () => ({ acknowledgedHeartbeats: false }),
      "promise-too-large": () => ({ batchBytes: Infinity }),
    }),
    inapplicable: { ...SET_OF_PROMISES, "every server is a contact": ["contacts-ignored"] },
    missed: {
      "applied-twice": "two leaders have one request chosen in different slots",
      "lowest-vote-taken": "a third leader collects two different votes for one slot",
    },
  },
  "consensus/single-decree-paxos": {
    found: 33,
    runsInCi: 100,
    seeded: byOptions(singleDecreePaxos, {
      ...PAXOS,
      "disjoint-quorums": (options) => voteMissing(promiseMissing(options)),
      "proposal-unsafe": promiseMissing,
      "vote-assumed": voteMissing,
      "value-invented": ({ proposals }) => ({ proposals: proposals.map((one: object) => ({ ...one, value: "v0" })) }),
    }),
    inapplicable: {
      ...SET_OF_PROMISES,
      "the variant whose values are inputs": ["value-volatile", "value-replaced", "value-sampled"],
    },
  },
  "lock/optimistic-lock": { found: 9 },
  "lock/pessimistic-lock": {
    found: 21,
    seeded: {
      "extends-once": inClients({
        inputs: { extend: (original, { asked, extension }) => asked > extension ? ignore : original() },
      }),
    },
  },
  "replication/failover": {
    found: 14,
    seeded: byOptions(failoverByHeartbeats, {
      "deaf-primary-stays": () => ({
        yieldsWhenUnanswered: false,
        checksReception: false,
        dataCountsAsHeartbeat: false,
      }),
      "deaf-replica-promoted": () => ({ checksReception: false }),
      "deaf-joiner-stays": () => ({ checksReception: false }),
    }),
    inapplicable: { "the operator belongs to the model, and is not ported": ["other-promoted"] },
  },
  "replication/raft-cluster": {
    found: 27,
    seeded: byOptions(raftCluster, {
      "removed-disrupts": () => ({ preVote: false, stickyLeader: false }),
      "no-check-quorum": () => ({ checkQuorum: false }),
      "unbounded-messages": ({ limits }) => ({ limits: { ...limits, batchEntries: 64, batchBytes: 2 ** 18 } }),
      "no-op-omitted": () => ({ leaderNoOp: false }),
      "entries-resent": () => ({ pipelining: false }),
      "no-retention": ({ limits }) => ({ limits: { ...limits, retention: 0 } }),
      "heartbeat-resends": () => ({ emptyHeartbeats: false }),
      "heartbeat-resends-snapshot": () => ({ emptyHeartbeats: false }),
    }),
    inapplicable: {
      "the membership is fixed": [
        "removed-never-campaigns",
        "joined-never-campaigns",
        "no-catch-up",
        "changes-at-once",
        "change-repeated",
        "learner-counted",
        "other-removed",
      ],
      "every snapshot takes several chunks, so InstallSnapshot is never sent": ["suffix-dropped"],
      "there is no clock": ["equal-timeouts"],
      "clients seek the leader, so it announces nothing": ["nobody-told"],
      "sessions never expire, so clients open none": ["session-opened-early"],
      "the runtime repairs a new disk, and no handler changes": ["client-disk-blank"],
    },
    missed: {
      "missing-chunk-ignored": "a heartbeat reveals that a chunk of a snapshot was lost",
    },
  },
  "replication/redundant-workers": {
    found: 3,
    inapplicable: { "the reference's workers never send an empty key": ["empty-key-ignored"] },
  },
  "service/circuit-breaker": {
    found: 11,
    seeded: { "ids-reused": inClients(reusesNumbers) },
    missed: { "late-answer-counts": "a success is delayed until the breaker has opened and cooled down" },
  },
  "service/deadline": {
    found: 3,
    inapplicable: { "there is one caller, and its request is null": ["falsy-request-lost", "first-caller-served"] },
  },
  "service/idempotency-key": { found: 11, inapplicable: { "the keys are meant to be global": ["keys-not-scoped"] } },
  "service/retry-budget": { found: 9 },
  "service/saga": {
    found: 11,
    inapplicable: { "deferring a message has the outputs of ignoring it": ["waiting-blocks-channel"] },
  },
  "service/transactional-outbox": { found: 9 },
}
