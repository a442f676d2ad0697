/**
 * Raft with messages: leader election and log replication for a counter, the extensions of the dissertation, and seeded
 * bugs.
 *
 * @module
 */
import { counter } from "../../../spec/consensus/multi-paxos.ts"
import { fifo } from "../../../src/index.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { suite } from "../shipped-suite.ts"
import { raftClusterPage } from "./raft-cluster.page.ts"
import { withDefaultOptions } from "./raft-cluster/default-options.ts"
import { withDeployedElections } from "./raft-cluster/deployed-elections.ts"
import { withExtensions } from "./raft-cluster/extensions.ts"
import { clientRestart, fuzzedClusters } from "./raft-cluster/fuzzed.ts"
import type { InitialDisks } from "./raft-cluster/initial-disks.ts"
import { atSomeServer, leaderChange, membership, progress, reads } from "./raft-cluster/pairwise.ts"
import { raftSabotage } from "./raft-cluster/sabotage.ts"
import {
  afterCrash,
  base,
  changing,
  deafLeader,
  despiteRedelivery,
  diverged,
  elections,
  extended,
  inLockstep,
  lagging,
  limited,
  removedServer,
  resending,
  seeking,
  selfRemoval,
  unreachableJoiner,
  withoutClients,
  withoutLearners,
} from "./raft-cluster/scenarios.ts"
import {
  again,
  answers,
  awaitingLeader,
  basicElections,
  basicRaft,
  broken,
  catchesUp,
  changes,
  changingTwice,
  constants,
  crashing,
  duplicating,
  fallingBehind,
  lazyHeartbeats,
  leaderDiscovery,
  lemmas,
  linearizability,
  makesProgress,
  modelWith,
  patience,
  retrying,
  safe,
  type Scenario,
  settled,
  simulated,
  simulates,
  timerDurations,
  usesAll,
  violating,
  watched,
} from "./raft-cluster/service.ts"
import { withSlowLinks } from "./raft-cluster/slow-links.ts"

const sabotage = raftSabotage(counter)

/** With four servers, a candidate can have another server's vote and still time out. */
const twoElections = { ...elections, terms: [2, 0, 0, 0] }

/**
 * s1 has committed two entries with s3, which is now unreachable, and has taken a snapshot. s2 has conflicting entries
 * of term 1.
 */
const compacted: InitialDisks = {
  s1: { term: 2, votedFor: "s1", log: [1, 2, 2], compacted: 2 },
  s2: { term: 1, votedFor: "s2", log: [1, 1, 1] },
  s3: { term: 2, votedFor: "s1", log: [1, 2], isDeaf: true },
}

/** The second server has missed two terms. */
const ahead = { term: 2, votedFor: "s1", log: [] }

/** Unbounded duplication, without pipelining and empty heartbeats: see `resending`. */
const repeating: Scenario = { ...duplicating, options: resending }

/** Any server may crash, and no timer is restricted. Only the reduction of obsolete messages makes this tractable. */
const duplicatingAndCrashing = crashing({ ...repeating, obsolete: true, timers: (model) => model })

const features = {
  leaderChange,
  membership,
  reads,
  snapshots: atSomeServer(({ snapshot }) => snapshot.lastIncludedIndex > 0),
  sessionExpiry: atSomeServer(({ sessions }) => (sessions.expiry?.upTo ?? 0) > 0),
  clientRestart,
}

/** The suite `replication/raft-cluster`. */
export const raftClusterSuite: Suite = suite({
  name: "replication/raft-cluster",
  description:
    "Raft with messages: leader election, log replication, snapshots and membership changes, for a replicated counter",
  source:
    "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), and Ongaro, Consensus: Bridging Theory and Practice (2014)",
  constants,
  page: raftClusterPage,
  unreachable: {
    ...Object.fromEntries(
      ["s3.change", "s3.addServer", "s3.removeServer"]
        .map((input) => [input, "s3 never leads in a configuration with membership changes"]),
    ),
    ...Object.fromEntries(
      ["s1", "s2", "s3"].map((server) => [`${server}.compactAndCrash`, "taking a snapshot sends nothing"]),
    ),
    "s1 receives InstallSnapshot": "s1 is the leader wherever a follower needs a snapshot",
    ...Object.fromEntries(
      [
        "s1 receives SnapshotChunk",
        "s3 receives SnapshotChunk",
        "s2 receives ChunkReceived",
        "s3 receives ChunkReceived",
      ]
        .map((event) => [event, "in the exhaustive configurations, chunks go from s1 to s2"]),
    ),
    ...Object.fromEntries(
      [
        ...[
          "Vote",
          "PreVote",
          "RequestPreVote",
          "Appended",
          "InstallSnapshot",
          "SnapshotChunk",
          "ChunkReceived",
          "Request",
        ]
          .map((message) => `s4 receives ${message}`),
        ...["election", "heartbeat", "lease"].map((timer) => `s4: timer ${timer}`),
        "s4.change",
      ].map((event) => [event, "in the exhaustive configurations, s4 only votes and stores entries"]),
    ),
    "c2 receives NotLeader": "the exhaustive configuration with leader hints has one client",
    ...Object.fromEntries(
      ["Confirm is sent", "Confirmed is sent", ...["s1", "s2", "s3"].map((server) => `${server}: timer lease`)]
        .map((event) => [event, "replication/raft-reads checks the reads that bypass the log"]),
    ),
  },
  pairwise: { features, progress, excluded: { replacement: { violated: "disk-lost" } } },
  configurations: [
    holds("one-leader", { ...base, requests: 2 }, modelWith(repeating, safe)),
    holds("answered-in-the-end", base, modelWith(repeating, answers)),
    holds("client-seeks", { ...base, terms: [1, 2] }, modelWith({ ...repeating, seeking }, safe, leaderDiscovery)),
    // The client starts with s1, but s2 leads.
    holds(
      "client-asks-another",
      { ...base, terms: [0, 1] },
      withDeployedElections((options) => modelWith({ ...duplicating, options, seeking }, safe, leaderDiscovery)),
    ),
    // A request from before the crash may arrive after a later one, and is then skipped.
    holds(
      "client-crashes",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      modelWith(crashing({ ...duplicating, seeking, of: ["c1"] }), linearizability, leaderDiscovery),
    ),
    // After a hint that led nowhere, the client tries the successor of the hinted server.
    broken("sabotage-hint-cycle", { ...base, terms: [0, 1] }, "escapesHints", 8, "c", {
      timers: { retry: (original, state) => original({ ...state, redirectedBy: state.server }) },
    }, { ...duplicating, isWatched: true, seeking: { ...seeking, hints: true } }),
    // A restarted client reuses the sequence number of a request that completed before the crash.
    broken(
      "sabotage-numbers-forgotten",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      "linearizable",
      12,
      "c",
      { forgets: ["reserved"] },
      crashing({ ...duplicating, seeking, of: ["c1"] }),
    ),
    holds("leader-change", changing, modelWith({ timers: simulated }, safe, makesProgress, simulates)),
    holds(
      "refines-after-crash",
      { ...base, terms: [2, 0], crashes: 1 },
      modelWith(crashing({ of: ["s1"], timers: simulated }), safe, simulates),
    ),
    holds(
      "split-vote",
      { ...base, terms: [1, 1, 1] },
      modelWith({ timers: simulated }, safe, makesProgress, simulates),
    ),
    holds(
      "leads-again",
      { ...base, terms: [3, 2], clients: 2 },
      modelWith({ timers: simulated }, safe, makesProgress, simulates),
    ),
    // Without clients: a leader that sees a later term steps down, and may be re-elected.
    holds("rivals", { ...elections, terms: [2, 2, 0] }, modelWith(watched, safe, lemmas, settled)),
    holds(
      "falls-behind",
      { ...changing, requests: 2 },
      modelWith({ isWatched: true, timers: fallingBehind(2) }, safe, lemmas, makesProgress, catchesUp),
    ),
    holds(
      "falls-behind-snapshot",
      { ...changing, requests: 2 },
      modelWith(
        { isWatched: true, takesSnapshots: true, timers: fallingBehind(2) },
        safe,
        lemmas,
        makesProgress,
        catchesUp,
      ),
    ),
    holds("repeated", { ...base, terms: [1, 2] }, modelWith({ ...repeating, isWatched: true }, safe, lemmas)),
    holds(
      "later-log-leads",
      { ...base, terms: [4, 0, 0] },
      modelWith({ ...watched, past: diverged, timers: awaitingLeader }, safe, lemmas, settled, makesProgress),
    ),
    holds(
      "longer-log-leads",
      { ...base, terms: [0, 4, 0] },
      modelWith({ ...watched, past: diverged, timers: awaitingLeader }, safe, lemmas, settled, makesProgress),
    ),
    holds(
      "logs-differ",
      { ...withoutClients, terms: [4, 4, 4] },
      modelWith({ ...watched, past: diverged }, safe, lemmas, settled),
    ),
    holds(
      "candidate-behind",
      { ...withoutClients, terms: [0, 1, 0] },
      modelWith({ ...watched, past: { s1: ahead, s3: ahead } }, safe, lemmas, settled),
    ),
    holds(
      "crash-repeated",
      { ...base, terms: [2, 0], crashes: 1 },
      modelWith(crashing({ ...repeating, isWatched: true, of: ["s1"], timers: (model) => model }), safe, lemmas),
    ),
    holds(
      "answer-lost",
      { ...base, terms: [1] },
      withDeployedElections((options) =>
        modelWith(
          { options, network: fifo({ loss: 1 }), seeking, timers: retrying },
          linearizability,
          leaderDiscovery,
          answers,
        )
      ),
    ),
    holds(
      "snapshot-repeated",
      { ...base, terms: [3, 0, 0] },
      modelWith({ ...repeating, isWatched: true, takesSnapshots: true, past: compacted }, safe, lemmas),
    ),
    holds(
      "snapshot-late",
      { ...withoutClients, terms: [3, 4, 0] },
      modelWith({ ...repeating, isWatched: true, past: compacted }, safe, lemmas),
    ),
    holds(
      "entries-repeated",
      { ...base, terms: [1, 0], requests: 2 },
      modelWith({ ...duplicating, isWatched: true, takesSnapshots: true }, safe, lemmas),
    ),
    holds(
      "terms-repeated",
      { ...withoutClients, terms: [3, 2] },
      modelWith({ ...duplicating, isWatched: true }, safe, lemmas),
    ),
    holds(
      "members-compacted",
      { ...withoutClients, terms: [2, 2] },
      modelWith(
        { ...watched, ...withoutLearners, members: ["s1"], changes: 2, takesSnapshots: true, timers: changingTwice },
        safe,
        lemmas,
        changes,
      ),
    ),
    holds(
      "client-waits",
      { ...base, terms: [1], requests: 3 },
      withDeployedElections((options) =>
        modelWith(
          { ...duplicating, options, isWatched: true, clock: {}, seeking: { numbers: 2, retryTimeout: 3 } },
          linearizability,
          leaderDiscovery,
          patience,
        )
      ),
    ),
    holds("crash", { ...base, terms: [2, 0, 0], crashes: 1 }, modelWith(crashing(), safe, makesProgress)),
    holds("lost", { ...base }, modelWith({ ...watched, network: fifo({ loss: 1 }) }, safe, lemmas)),
    {
      ...holds(
        "snapshots-leader-change",
        changing,
        modelWith({ takesSnapshots: true, timers: lazyHeartbeats }, safe, makesProgress),
      ),
      long: true,
    },
    holds(
      "snapshots",
      { ...base, terms: [2, 0, 0], crashes: 1 },
      modelWith(crashing({ takesSnapshots: true }), safe, makesProgress),
    ),
    holds(
      "joins",
      base,
      modelWith(
        { ...watched, ...withoutLearners, members: ["s1", "s2"], changes: 1 },
        safe,
        lemmas,
        changes,
        makesProgress,
      ),
    ),
    holds(
      "leaves",
      { ...withoutClients, terms: [1, 0, 0] },
      modelWith({ ...watched, ...withoutLearners, changes: 2 }, safe, lemmas, changes, makesProgress),
    ),
    holds(
      "every-tick",
      { ...withoutClients, terms: [1] },
      withDeployedElections((options) => modelWith({ options, clock: {} }, safe, timerDurations)),
    ),
    holds(
      "members-change",
      withoutClients,
      modelWith({ ...withoutLearners, changes: 2, timers: lazyHeartbeats }, safe, changes),
    ),
    covering(
      holds(
        "leader-crashes",
        { ...changing, crashes: 1 },
        modelWith(crashing({ of: ["s1"], timers: afterCrash }), safe, makesProgress),
      ),
      "leaderChange + crashRecovery",
    ),
    {
      ...covering(
        holds("crash-two-candidates", { ...changing, crashes: 1 }, modelWith(crashing(), safe, makesProgress)),
        "leaderChange + crashRecovery",
      ),
      long: true,
    },
    {
      ...holds(
        "three-terms-crash",
        { ...base, terms: [3, 0, 0], requests: 2, crashes: 1 },
        modelWith(crashing(), safe, makesProgress, usesAll),
      ),
      long: true,
    },
    {
      ...holds(
        "three-terms-crash-two-candidates",
        { ...base, terms: [3, 1, 0], requests: 2, crashes: 1 },
        // The largest search has only the rules of figure 2, which keep it within the nightly run.
        modelWith(crashing({ options: basicRaft }), safe, makesProgress, usesAll),
      ),
      long: true,
    },
    {
      ...holds(
        "crash-repeated-3",
        { ...base, terms: [2, 0, 0], crashes: 1 },
        modelWith(duplicatingAndCrashing, safe, usesAll),
      ),
      long: true,
    },
    ...withExtensions,
    ...fuzzedClusters(),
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
    violating("disk-lost", elections, "electionSafety", 8, { faults: { replacement: { total: 1, of: ["s3"] } } }),
    holds("four-servers-vote", twoElections, modelWith(watched, safe, lemmas)),
    broken(
      "sabotage-stale-vote-counted",
      twoElections,
      "countsCurrentVotes",
      4,
      "s",
      sabotage.staleVoteCounted,
      watched,
    ),
    broken("sabotage-votes-kept", twoElections, "countsCurrentVotes", 4, "s", sabotage.votesKept, watched),
    holds(
      "rejections-repeated",
      { ...base, terms: [1, 0], requests: 2 },
      modelWith({ ...duplicating, options: despiteRedelivery, isWatched: true, takesSnapshots: true }, safe, lemmas),
    ),
    holds(
      "no-op-repeated",
      { ...base, terms: [1, 2] },
      modelWith({ ...duplicating, options: { ...resending, leaderNoOp: true }, isWatched: true }, safe, lemmas),
    ),
    ...withDefaultOptions,
    ...withSlowLinks,
  ],
})
