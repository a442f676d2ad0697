/**
 * Raft: servers that elect leaders and replicate a log, for clients that increment a counter; and ways to break it.
 *
 * @module
 */
import { counter } from "../../../spec/consensus/multi-paxos.ts"
import { fifo } from "../../../src/index.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { raftClusterPage } from "./raft-cluster/page.ts"
import type { Past } from "./raft-cluster/past.ts"
import { raftSabotage } from "./raft-cluster/sabotage.ts"
import {
  achieves,
  answers,
  askingLeaders,
  broken,
  catches,
  changes,
  changingTwice,
  claiming,
  constants,
  crashing,
  fallingBehind,
  inTime,
  lemmas,
  looksLikeOne,
  patience,
  patient,
  repeating,
  retrying,
  safe,
  seek,
  settled,
  simulated,
  simulates,
  violating,
  watched,
} from "./raft-cluster/service.ts"

const sabotage = raftSabotage(counter)

const base = { terms: [1, 0, 0], clients: 1, requests: 1, crashes: 0 }
/** The first two servers lead in turn. */
const changing = { ...base, terms: [1, 2, 0] }
/** The first two servers lead in turn, and nobody asks for anything. */
const undisturbed = { ...changing, clients: 0, requests: 0 }
/** All servers may lead, and nobody asks for anything. */
const elections = { terms: [1, 1, 1], clients: 0, requests: 0, crashes: 0 }

/** What is set aside is used up in a crash: so it is as little as can be. */
const seeking = { numbers: 1 }

/**
 * Like figure 7 of the paper. All have the first entry. The second server has led the second term, and the first one the third, and no other has what they took then. The
 * third server has voted for both.
 */
const diverged: Past = {
  s1: { term: 3, votedFor: "s1", log: [1, 3] },
  s2: { term: 2, votedFor: "s2", log: [1, 2, 2] },
  s3: { term: 3, votedFor: "s1", log: [1] },
}

/** The first server has committed two entries with the third one, which hears nothing any more, and has taken a snapshot. The second one has others, of the first term. */
const compacted: Past = {
  s1: { term: 2, votedFor: "s1", log: [1, 2, 2], compacted: 2 },
  s2: { term: 1, votedFor: "s2", log: [1, 1, 1] },
  s3: { term: 2, votedFor: "s1", log: [1, 2], isDeaf: true },
}

/** The second server has missed two terms. */
const ahead = { term: 2, votedFor: "s1", log: [] }

/** The suite `replication/raft-cluster`. */
export const raftClusterSuite: Suite = suite({
  name: "replication/raft-cluster",
  description: "Servers that elect leaders and replicate a log by Raft, for clients that increment a counter",
  source: "Ongaro and Ousterhout, In search of an understandable consensus algorithm (2014)",
  constants,
  page: raftClusterPage,
  unreachable: {
    "s3.change": "the third server does not lead where members change",
    ...Object.fromEntries(
      ["s1", "s2", "s3"].map((server) => [`${server}.compactAndCrash`, "who takes a snapshot sends nothing"]),
    ),
    "s1 receives InstallSnapshot": "the first server leads where another one falls behind a snapshot",
    ...Object.fromEntries(
      ["Confirm is sent", "Confirmed is sent", ...["s1", "s2", "s3"].map((server) => `${server}: timer lease`)]
        .map((event) => [event, "reads go through the log here; replication/raft-reads has the others"]),
    ),
  },
  configurations: [
    holds("one-leader", { ...base, requests: 2 }, claiming(repeating, safe), 24418, 294128, 27),
    holds("answered-in-the-end", base, claiming(repeating, answers), 6310, 57056, 21),
    holds(
      "client-seeks",
      { ...base, terms: [1, 2] },
      claiming({ ...repeating, seeking }, safe, seek),
      4226,
      34281,
      25,
    ),
    // The client asks the first server, and the second one leads.
    holds(
      "client-asks-another",
      { ...base, terms: [0, 1] },
      claiming({ ...repeating, seeking }, safe, seek),
      52,
      241,
      14,
    ),
    // A request that its client has forgotten may come after the next one, and is not executed then.
    holds(
      "client-crashes",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      claiming(crashing({ ...repeating, seeking, of: ["c1"] }), looksLikeOne, seek),
      860,
      4215,
      19,
    ),
    // It gives its next request the number of one that was answered before it had crashed.
    broken(
      "sabotage-numbers-forgotten",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      "linearizable",
      12,
      "c",
      { forgets: ["reserved"] },
      crashing({ ...repeating, seeking, of: ["c1"] }),
    ),
    holds("leader-change", changing, claiming({ timers: simulated }, safe, achieves, simulates), 135298, 555773, 40),
    holds(
      "split-vote",
      { ...base, terms: [1, 1, 1] },
      claiming({ timers: simulated }, safe, achieves, simulates),
      3763,
      11367,
      25,
    ),
    holds(
      "leads-again",
      { ...base, terms: [3, 2], clients: 2 },
      claiming({ timers: simulated }, safe, achieves, simulates),
      134228,
      454224,
      46,
    ),
    // Nobody asks for anything: a leader that hears of a later term follows, and may lead again.
    holds("rivals", { ...elections, terms: [2, 2, 0] }, claiming(watched, safe, lemmas, settled), 7522, 24253, 20),
    holds(
      "falls-behind",
      { ...changing, requests: 2 },
      claiming({ isWatched: true, timers: fallingBehind(2) }, safe, lemmas, achieves, catches),
      4395,
      15983,
      44,
    ),
    holds(
      "falls-behind-snapshot",
      { ...changing, requests: 2 },
      claiming({ isWatched: true, takesSnapshots: true, timers: fallingBehind(2) }, safe, lemmas, achieves, catches),
      13660,
      55011,
      46,
    ),
    holds(
      "repeated",
      { ...base, terms: [1, 2] },
      claiming({ ...repeating, isWatched: true }, safe, lemmas),
      2524,
      19102,
      25,
    ),
    holds(
      "later-log-leads",
      { ...base, terms: [4, 0, 0] },
      claiming({ ...watched, past: diverged, timers: askingLeaders }, safe, lemmas, settled, achieves),
      591,
      1457,
      27,
    ),
    holds(
      "longer-log-leads",
      { ...base, terms: [0, 4, 0] },
      claiming({ ...watched, past: diverged, timers: askingLeaders }, safe, lemmas, settled, achieves),
      876,
      2072,
      33,
    ),
    holds(
      "logs-differ",
      { ...undisturbed, terms: [4, 4, 4] },
      claiming({ ...watched, past: diverged }, safe, lemmas, settled),
      2403,
      7493,
      23,
    ),
    holds(
      "candidate-behind",
      { ...undisturbed, terms: [0, 1, 0] },
      claiming({ ...watched, past: { s1: ahead, s3: ahead } }, safe, lemmas, settled),
      10,
      14,
      6,
    ),
    holds(
      "crash-repeated",
      { ...base, terms: [2, 0], crashes: 1 },
      claiming(crashing({ ...repeating, isWatched: true, of: ["s1"], timers: (model) => model }), safe, lemmas),
      9132,
      83908,
      30,
    ),
    holds(
      "answer-lost",
      { ...base, terms: [1] },
      claiming({ network: fifo({ loss: 1 }), seeking, timers: retrying }, looksLikeOne, seek, answers),
      16,
      23,
      7,
    ),
    holds(
      "snapshot-repeated",
      { ...base, terms: [3, 0, 0] },
      claiming({ ...repeating, isWatched: true, takesSnapshots: true, past: compacted }, safe, lemmas),
      249,
      1840,
      23,
    ),
    holds(
      "snapshot-late",
      { ...undisturbed, terms: [3, 4, 0] },
      claiming({ ...repeating, isWatched: true, past: compacted }, safe, lemmas),
      1120,
      7669,
      22,
    ),
    holds(
      "entries-repeated",
      { ...base, terms: [1, 0], requests: 2 },
      claiming({ ...repeating, isWatched: true, takesSnapshots: true }, safe, lemmas),
      266,
      1934,
      21,
    ),
    holds(
      "terms-repeated",
      { ...undisturbed, terms: [3, 2] },
      claiming({ ...repeating, isWatched: true }, safe, lemmas),
      3274,
      18681,
      19,
    ),
    holds(
      "members-compacted",
      { ...undisturbed, terms: [2, 2] },
      claiming(
        { ...watched, members: ["s1"], changes: 2, takesSnapshots: true, timers: changingTwice },
        safe,
        lemmas,
        changes,
      ),
      557,
      1541,
      18,
    ),
    holds(
      "client-waits",
      { ...base, terms: [1], requests: 3 },
      claiming(
        { ...repeating, isWatched: true, clock: {}, seeking: { numbers: 2, patience: 3 } },
        looksLikeOne,
        seek,
        patience,
      ),
      65,
      175,
      17,
    ),
    holds(
      "crash",
      { ...base, terms: [2, 0, 0], crashes: 1 },
      claiming(crashing(), safe, achieves),
      15745,
      50677,
      37,
    ),
    holds("lost", { ...base }, claiming({ ...watched, network: fifo({ loss: 1 }) }, safe, lemmas), 849, 2422, 25),
    holds(
      "snapshots-leader-change",
      changing,
      claiming({ takesSnapshots: true, timers: patient }, safe, achieves),
      118224,
      506948,
      43,
    ),
    holds(
      "snapshots",
      { ...base, terms: [2, 0, 0], crashes: 1 },
      claiming(crashing({ takesSnapshots: true }), safe, achieves),
      22779,
      73677,
      39,
    ),
    holds(
      "joins",
      base,
      claiming({ ...watched, members: ["s1", "s2"], changes: 1 }, safe, lemmas, changes, achieves),
      545,
      1139,
      24,
    ),
    holds(
      "leaves",
      { ...undisturbed, terms: [1, 0, 0] },
      claiming({ ...watched, changes: 2 }, safe, lemmas, changes, achieves),
      470,
      939,
      23,
    ),
    holds("every-tick", { ...undisturbed, terms: [1] }, claiming({ clock: {} }, safe, inTime), 5, 6, 5),
    holds("members-change", undisturbed, claiming({ changes: 2, timers: patient }, safe, changes), 67606, 208707, 35),
    broken(
      "sabotage-changes-at-once",
      undisturbed,
      "leaderCompleteness",
      8,
      "s",
      sabotage.changesAtOnce,
      { changes: 2 },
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
      21,
      "s",
      sabotage.notConsistent,
      crashing({ of: ["s1"] }),
    ),
    // What harm that does takes more terms; but the abstract Raft commits nothing then.
    broken(
      "sabotage-earlier-term-committed",
      { ...base, terms: [2, 0], crashes: 1 },
      "committedThere",
      15,
      "s",
      sabotage.earlierTermCommitted,
      crashing({ of: ["s1"], timers: simulated }),
    ),
    broken("sabotage-answered-early", { ...changing, requests: 2 }, "linearizable", 14, "s", sabotage.answeredEarly),
    broken("sabotage-nobody-told", base, "answers", 7, "s", sabotage.nobodyTold, repeating),
    broken("sabotage-applied-twice", { ...base, terms: [1, 2] }, "runsOnce", 21, "s", sabotage.appliedTwice),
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
  ],
})
