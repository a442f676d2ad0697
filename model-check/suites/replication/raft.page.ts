/**
 * The specification page of the abstract Raft.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** `s1, s2 and s3` */
const listed = (names: ReadonlyArray<string>): string =>
  names.length < 2 ? names.join() : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`

/** The terms of the entries of a log. */
const termsOf = (log: ReadonlyArray<any>): string => log.map(({ term }) => term).join(" ") || "empty"

/** The page of the abstract Raft. */
export const raftPage: ProtocolPage = {
  group: "replication",
  purpose:
    "An abstract model of Raft's leader election, log replication and membership changes. It has no messages, so it can be checked over more elections.",
  idea:
    "A *term* is a numbered period with at most one elected leader. Only the leader appends entries and replicates them. An entry of its term is committed once a majority stores it.",
  surprise: "An entry that a majority stores can still be lost, unless it is from the leader's own term.",
  promises: "Each term has at most one leader. Committed entries never change, and every later leader has them.",
  assumes:
    "Term, vote and log survive a crash, and no server is Byzantine. An election, or the update of a follower, is one atomic step.",
  doesNotPromise: "There may be no leader, since votes can split. Without a majority, nothing is committed.",
  good: {
    configuration: "3-terms",
    title: "A new leader commits its predecessor's entry",
    reaches: ({ committed, leaders: [first, second] }) =>
      first?.server !== second?.server && committed[0]?.term === 1 && committed[1]?.term === 2,
  },
  state: {
    leads: ({ leaders }) => {
      const last = Math.max(0, ...leaders.map(({ term }: any) => term))
      const leading = leaders.filter(({ term }: any) => term === last).map(({ server }: any) => server)
      return last === 0 ? "nobody" : `${listed(leading)} in term ${last}`
    },
    "terms in the logs": ({ log }) => Object.keys(log).map((server) => `${server}: ${termsOf(log[server])}`).join(", "),
    committed: ({ committed }) => committed.length === 0 ? "nothing" : termsOf(committed),
  },
  words: {
    start: "All logs are empty.",
    win: ({ args }) => `${args["s"]} wins term ${args["t"]}. ${listed(args["voters"])} vote for it.`,
    take: ({ after, args }) => `${args["s"]} appends an entry of term ${after.term[args["s"]]}.`,
    change: ({ after, args: { s, server } }) =>
      after.log[s].at(-1).members.includes(server)
        ? `${s} adds ${server} to the configuration.`
        : `${s} removes ${server} from the configuration.`,
    update: ({ args }) => `${args["s"]} replicates its log to ${args["f"]}.`,
    commit: ({ args }) => `${args["s"]} commits its entries.`,
  },
  claims: {
    electionSafety: "each term has at most one leader",
    logMatching: "logs that agree on an entry agree on all earlier ones",
    leaderCompleteness: "a new leader has every committed entry",
    stateMachineSafety: "committed entries never change",
    rivalChangeCommitted: "a membership change can commit while a rival one is in another log",
  },
  configurations: {
    "earlier-term-committed": {
      story: {
        id: "committed-and-lost",
        title: "An entry on a majority is overwritten",
        why:
          "The entry is from an earlier term, so a server whose last entry has a later term can still win. This is figure 8 of the paper.",
        end: "s2 is elected, and will overwrite an entry that s1 has committed.",
        rule: "Count replicas only for entries of the leader's own term. Earlier entries are committed with them.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "two-votes": {
      story: {
        id: "split-brain",
        title: "A double vote elects two leaders",
        why: "A server that forgets its vote in a crash has the same effect.",
        end: "s1 and s2 lead the same term: split brain.",
        rule: "Vote once per term, and persist the vote before sending it.",
        troubles: ["Split brain: two leaders"],
      },
    },
    "any-log-wins": {
      story: {
        id: "empty-leader",
        title: "A server without the data is elected",
        why: "A majority votes for it, although one voter has an entry that it lacks.",
        end: "s3 leads with an empty log, and a committed entry is lost.",
        rule: "Vote only for a log that is at least as up to date as the voter's.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "change-before-commit": {
      story: {
        id: "two-majorities",
        title: "Two membership changes create disjoint majorities",
        why: "Two leaders remove each other. One has a majority with s3, and the other with s4.",
        end: "s2 commits an entry that s1, the leader of a later term, lacks.",
        rule: "Commit an entry of the leader's own term before any membership change. Raft had this bug until 2015.",
        troubles: ["Split brain: two leaders"],
      },
    },
  },
  next: {
    "replication/raft-cluster": "the runnable implementation, with messages",
    "replication/primary-backup": "simpler, if a view service chooses the primary",
  },
}
