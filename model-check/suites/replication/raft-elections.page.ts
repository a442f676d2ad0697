/**
 * The specification page of Raft's elections.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page of the elections of Raft among servers that are only partly connected. */
export const raftElectionsPage: ProtocolPage = {
  group: "replication",
  keywords: ["PreVote", "CheckQuorum", "partial partition"],
  usedIn: "etcd's `PreVote` and `CheckQuorum` options.",
  purpose:
    "Pre-vote and check-quorum keep a Raft leader in office under a partial network partition, where plain Raft can lose every leader.",
  idea:
    "A *term* is a numbered period with at most one leader. A server that cannot reach the leader campaigns in a new term, and that term deposes the leader. Pre-vote prevents such campaigns; check-quorum removes a leader without a majority.",
  surprise: "A majority is up and connected, yet no leader lasts.",
  promises: "With pre-vote and check-quorum, if some server reaches a majority, there is eventually a stable leader.",
  assumes: "A link works in both directions or not at all. No server campaigns while it can reach a leader.",
  doesNotPromise: "Diverging logs may keep a well-connected server from winning; this model has no logs.",
  state: {
    leads: ({ leads }) => Object.keys(leads).filter((server) => leads[server]).join(", ") || "nobody",
    terms: ({ term }) => Object.keys(term).map((server) => `${server}: ${term[server]}`).join(", "),
  },
  words: {
    ask: ({ after, args }) =>
      after.leads[args["s"]]
        ? `${args["s"]} times out, campaigns, and is elected.`
        : `${args["s"]} times out and campaigns, but reaches no majority.`,
    heartbeat: ({ after, args }) =>
      after.leads[args["s"]]
        ? `${args["f"]} follows ${args["s"]}.`
        : `${args["s"]} learns of a later term from ${args["f"]}, and steps down.`,
    stepDown: ({ args }) => `${args["s"]} reaches no majority, and steps down.`,
  },
  claims: { ledInTheEnd: "there is eventually a stable leader" },
  configurations: {
    outsiders: {
      story: {
        id: "no-lasting-leader",
        title: "Two poorly connected servers depose every leader",
        why:
          "Whichever server leads, one of the two cannot reach it. That one campaigns, and its higher term spreads to the leader.",
        end: "Leaders are elected and deposed forever.",
        rule: "Pre-vote: start a new term only if a majority would vote for the candidate.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "star-only-pre-vote": {
      story: {
        id: "useless-leader",
        title: "A leader without a majority is never replaced",
        why: "The central server still receives its heartbeats, and so rejects every pre-vote.",
        end: "The leader stays in office, and can commit nothing.",
        rule: "Check-quorum: a leader that cannot reach a majority steps down.",
      },
    },
  },
  next: { "replication/raft-cluster": "the runnable implementation, with logs, pre-vote and check-quorum" },
}
