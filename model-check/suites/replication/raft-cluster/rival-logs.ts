/**
 * The two bugs that lose a committed entry to the log of an earlier leader: figure 8 of the paper, and the membership
 * bug of 2015. From empty disks they take too many steps, so these configurations start after the first leaders.
 *
 * They check no lemma. A search ends at its first violation, and a safe change can violate a lemma too.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { dropping, stepsWhen } from "../../restriction.ts"
import { holds } from "../../rows.ts"
import { raftSabotage } from "./sabotage.ts"
import { withoutClients } from "./scenarios.ts"
import { broken, lazyHeartbeats, modelWith, type PropertySet, reaching, safe, type Scenario } from "./service.ts"

const { changesEarly, earlierTermCommitted } = raftSabotage(counter)

const twoMoreTerms = { ...withoutClients, terms: [3, 0, 4] }

/** s1 led term 1 and s3 term 2, both with the vote of s2, and neither replicated its entry. */
const figure8: Scenario = {
  past: {
    s1: { term: 2, votedFor: null, log: [1] },
    s2: { term: 2, votedFor: "s3", log: [] },
    s3: { term: 2, votedFor: "s3", log: [2] },
  },
  // A larger batch would bring the new leader's own entry along with the earlier one.
  options: { limits: { batchEntries: 1 } },
  timers: lazyHeartbeats,
}

/** A witness that s3 can still be elected when a majority stores the entry of term 1. */
const rivalWins: PropertySet = ({ reachable }) => ({
  mayWinAgainstMajority: reachable(({ state }) =>
    state["s3"].role._tag === "Leader" && ["s1", "s2"].every((server) => state[server].log[0]?.term === 1)
  ),
})

const fourServers = { ...withoutClients, terms: [3, 2, 0, 0] }
const follower = { term: 1, votedFor: "s1", log: [1] }

/** s1 led term 1, and removed s2 in an entry that it did not replicate. It has since lost an election. */
const rivalChanges: Scenario = {
  past: {
    s1: { term: 2, votedFor: "s1", log: [1, 1], members: ["s1", "s3", "s4"] },
    s2: follower,
    s3: follower,
    s4: follower,
  },
  changes: 1,
  timers: (model) =>
    dropping(
      stepsWhen(lazyHeartbeats(model), "s1 is removed", "the only new membership change removes s1", {
        "s2.change": (_, { server }) => server === "s1",
      }),
      "s1 and s2 are partitioned from each other",
      (_, { from, to }) => [from, to].every((end) => end === "s1" || end === "s2"),
    ),
}

/** The rows. */
// dprint-ignore
export const withRivalLogs = [
  holds("figure-8", "Two earlier leaders have each left an entry, and both lead again", {
    constants: twoMoreTerms, model: modelWith(figure8, safe, rivalWins),
  }),
  broken("sabotage-figure-8", "A leader commits an earlier term's entry by counting its copies", {
    constants: twoMoreTerms, scenario: figure8, violates: "leaderCompleteness", steps: 13,
    target: "s", bug: earlierTermCommitted,
  }),
  holds("rival-changes", "Two leaders remove each other", {
    constants: fourServers,
    model: modelWith(rivalChanges, safe, reaching({
      mayCommitRemoval: ({ commitIndex, log }) => commitIndex === 3 && log[2].members !== null,
    })),
  }),
  broken("sabotage-changes-early", "A leader changes the membership before its first commit", {
    constants: fourServers, scenario: rivalChanges, violates: "leaderCompleteness", steps: 11,
    target: "s", bug: changesEarly,
  }),
]
