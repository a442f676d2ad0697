/**
 * Configurations in which Raft lacks one rule, each with the property that it then violates.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { raftSabotage } from "./sabotage.ts"
import {
  base,
  changing,
  deafLeader,
  elections,
  extended,
  inLockstep,
  lagging,
  limited,
  removedServer,
  selfRemoval,
  unreachableJoiner,
  withoutClients,
  withoutLearners,
} from "./scenarios.ts"
import {
  again,
  basicElections,
  broken,
  crashing,
  duplicating,
  lazyHeartbeats,
  simulated,
  violating,
} from "./service.ts"

const sabotage = raftSabotage(counter)

/** The configurations, for the suite `replication/raft-cluster`. */
export const withSeededBugs = [
  broken(
    "sabotage-removed-never-campaigns",
    selfRemoval,
    "achievesWhileLed",
    9,
    "s",
    sabotage.removedNeverCampaigns,
    crashing({ of: ["s1"], changes: 1 }),
  ),
  violating("sabotage-removed-disrupts", { ...withoutClients, terms: [1, 0, 2] }, "leaderStays", 14, {
    ...removedServer,
    options: basicElections,
  }),
  violating("sabotage-no-check-quorum", changing, "nobodyWaits", 16, {
    ...deafLeader,
    options: { ...extended, checkQuorum: false },
  }),
  violating("sabotage-equal-timeouts", { ...withoutClients, terms: [3, 3] }, "splitVotesEnd", 45, inLockstep(0)),
  violating("sabotage-no-catch-up", { ...base, terms: [1, 0] }, "nobodyWaits", 6, unreachableJoiner(false)),
  violating("sabotage-unbounded-messages", { ...withoutClients, terms: [2, 0] }, "messagesAreBounded", 7, {
    ...limited,
    options: {},
    past: { ...lagging, s1: { term: 1, votedFor: "s1", log: [1, 1, 1] } },
    timers: lazyHeartbeats,
  }),
  broken(
    "sabotage-changes-at-once",
    withoutClients,
    "leaderCompleteness",
    8,
    "s",
    sabotage.changesAtOnce,
    { ...withoutLearners, changes: 2 },
  ),
  broken(
    "sabotage-vote-forgotten",
    { ...elections, crashes: 1 },
    "electionSafety",
    8,
    "s",
    sabotage.voteForgotten,
    crashing({ of: ["s3"] }),
  ),
  broken("sabotage-any-log-wins", changing, "leaderCompleteness", 14, "s", sabotage.anyLogWins),
  broken(
    "sabotage-not-consistent",
    { ...base, terms: [2, 0], crashes: 1 },
    "stateMachineSafety",
    19,
    "s",
    sabotage.notConsistent,
    crashing({ of: ["s1"] }),
  ),
  // A follower skips the consistency check, so its log agrees on an entry but not on the earlier ones.
  again("sabotage-not-consistent-logs", "sabotage-not-consistent", {}, "logMatching", 15),
  // Losing an entry takes more terms, but the refinement fails immediately.
  broken(
    "sabotage-earlier-term-committed",
    { ...base, terms: [2, 0], crashes: 1 },
    "committedThere",
    17,
    "s",
    sabotage.earlierTermCommitted,
    crashing({ of: ["s1"], timers: simulated }),
  ),
  broken(
    "sabotage-entry-replaced",
    { ...base, terms: [1, 0], clients: 2 },
    "leaderAppendOnly",
    9,
    "s",
    sabotage.entryReplaced,
  ),
  broken("sabotage-answered-early", { ...changing, requests: 2 }, "linearizable", 14, "s", sabotage.answeredEarly),
  broken("sabotage-nobody-told", base, "answers", 7, "s", sabotage.leaderUnannounced, duplicating),
  broken("sabotage-applied-twice", { ...base, terms: [1, 2] }, "runsOnce", 19, "s", sabotage.appliedTwice),
  broken(
    "sabotage-snapshot-without-answers",
    { ...base, terms: [1, 2], crashes: 1 },
    "linearizable",
    24,
    "s",
    sabotage.snapshotWithoutAnswers,
    crashing({ takesSnapshots: true }),
  ),
  broken(
    "sabotage-log-forgotten",
    { ...changing, crashes: 1 },
    "leaderCompleteness",
    16,
    "s",
    sabotage.logForgotten,
    crashing({ of: ["s3"] }),
  ),
  broken(
    "sabotage-term-forgotten",
    { ...elections, crashes: 1 },
    "electionSafety",
    8,
    "s",
    sabotage.termForgotten,
    crashing({ of: ["s3"] }),
  ),
]
