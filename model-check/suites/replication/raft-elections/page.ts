/**
 * What the page of the elections of Raft says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the elections of Raft among servers that are only partly connected. */
export const raftElectionsPage: ProtocolPage = {
  group: "replication",
  purpose: "Find out whether a service keeps a leader when some of its servers cannot reach each other.",
  idea:
    "A server that hears no leader asks for votes in a new term. A server that hears of a newer term than the leader's leaves that leader.",
  surprise: "A majority is up and connected, and the service has no leader for more than a moment.",
  promises: "With both repairs: if some server reaches a majority, there is a leader in the end, and it stays.",
  assumes: "A link works both ways or not at all. No server asks for votes while it hears a leader.",
  doesNotPromise: "That the leader can be elected where logs differ: here all logs are alike.",
  state: {
    leads: ({ leads }) => Object.keys(leads).filter((server) => leads[server]).join(", ") || "nobody",
    terms: ({ term }) => Object.keys(term).map((server) => `${server}: ${term[server]}`).join(", "),
  },
  words: {
    ask: ({ after, args }) =>
      after.leads[args["s"]]
        ? `${args["s"]} hears no leader, asks for votes, and is elected.`
        : `${args["s"]} hears no leader, and asks for votes. It reaches no majority.`,
    heartbeat: ({ after, args }) =>
      after.leads[args["s"]]
        ? `${args["f"]} follows ${args["s"]}.`
        : `${args["s"]} hears from ${args["f"]} of a newer term, and steps down.`,
    stepDown: ({ args }) => `${args["s"]} reaches no majority, and steps down.`,
  },
  claims: { ledInTheEnd: "there is a leader in the end, and it stays" },
  configurations: {
    outsiders: {
      fails: "Two servers reach only one other each",
      story: {
        id: "no-lasting-leader",
        title: "Two outsiders depose every leader",
        why: "One of them does not hear the leader, whichever server leads. Then the others hear of a newer term.",
        end: "Leaders come and go for ever.",
        rule: "Begin a new term only if a majority would vote for you.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    row: { fails: "Four servers in a row" },
    star: { fails: "All reach one server, and no other" },
    "star-only-pre-vote": {
      fails: "The same, with one repair of two",
      story: {
        id: "useless-leader",
        title: "A leader without a majority is never replaced",
        why: "The server in the middle hears it, and so votes for no other server.",
        end: "A server leads, and can do nothing.",
        rule: "A leader that does not reach a majority steps down.",
      },
    },
    "outsiders-only-check-quorum": { fails: "Two servers reach only one other each, with one repair of two" },
    "outsiders-repaired": { fails: "Two servers reach only one other each, with both repairs" },
    "row-repaired": { fails: "Four servers in a row, with both repairs" },
    "star-repaired": { fails: "All reach one server, and no other, with both repairs" },
  },
  next: { "replication/raft-cluster": "what the servers do between elections" },
}
