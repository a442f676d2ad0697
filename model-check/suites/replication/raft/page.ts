/**
 * What the page of Raft says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** `s1, s2 and s3` */
const listed = (names: ReadonlyArray<string>): string =>
  names.length < 2 ? names.join() : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`

/** The terms of the entries of a log. */
const termsOf = (log: ReadonlyArray<any>): string => log.map(({ term }) => term).join(" ") || "empty"

/** The page of Raft. */
export const raftPage: ProtocolPage = {
  group: "replication",
  purpose: "Several servers keep the same log, so that others can go on when one fails.",
  idea:
    "The servers elect a leader for each term. Only the leader adds entries, and copies them to the others. What a majority has is committed.",
  surprise: "An entry that a majority has can still be lost, unless it is of the leader's own term.",
  promises: "A term has at most one leader. What is committed stays, and every later leader has it.",
  assumes:
    "Servers remember their term, their vote and their log in a crash. Nobody lies. Here, an election or a copy is one step, without messages.",
  doesNotPromise: "That there is always a leader: votes can be split. Without a majority, nothing is committed.",
  good: {
    configuration: "3-terms",
    title: "A leader fails, and the next one goes on",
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
    take: ({ after, args }) => `${args["s"]} adds an entry of term ${after.term[args["s"]]}.`,
    change: ({ after, args: { s, server } }) =>
      after.log[s].at(-1).members.includes(server)
        ? `${s} makes ${server} a member.`
        : `${s} removes ${server} from the members.`,
    update: ({ args }) => `${args["f"]} copies from ${args["s"]}.`,
    commit: ({ args }) => `${args["s"]} commits what a majority has.`,
  },
  claims: {
    electionSafety: "a term has one leader",
    logMatching: "logs are the same up to an equal entry",
    leaderCompleteness: "a new leader has all that is committed",
    stateMachineSafety: "what is committed stays",
  },
  configurations: {
    "3-terms": { fails: "Up to three elections" },
    "4-terms": { fails: "Up to four elections" },
    changes: { fails: "Members leave and come back" },
    "fifth-server": { fails: "A fifth server becomes a member" },
    "fifth-server-3-terms": { fails: "The same, with three elections" },
    "earlier-term-committed": {
      fails: "A leader commits an entry of an earlier term",
      story: {
        id: "committed-and-lost",
        title: "A majority has it, and it is lost",
        why: "The entry is of an earlier term. So a server with a later entry may still win.",
        end: "s2 leads, and will overwrite what s1 has committed.",
        rule: "Count copies only of entries of your own term. What stands before them is committed with them.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "two-votes": {
      fails: "A server votes twice in a term",
      story: {
        id: "split-brain",
        title: "One votes twice, and there are two leaders",
        why: "A server that forgets its vote in a crash does the same.",
        end: "s1 and s2 lead in the same term: split brain.",
        rule: "Vote once in each term, and write it to the disk before you say so.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "any-log-wins": {
      fails: "A server votes for a log that lacks what it has",
      story: {
        id: "empty-leader",
        title: "A server without the data becomes the leader",
        why: "A majority has voted for it, although one of them has an entry that it lacks.",
        end: "s3 leads with an empty log. What was committed is lost.",
        rule: "Vote only for a log that is as up to date as your own.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "change-before-commit": {
      fails: "A leader changes the members before it has committed anything",
      story: {
        id: "two-majorities",
        title: "Two leaders change the members, and disagree",
        why: "Each removes the other. One has a majority with s3, and the other with s4.",
        end: "s2 commits an entry that s1, the leader of a later term, does not have.",
        rule: "Commit an entry of your own term before you change the members. Raft had this mistake until 2015.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "two-changes-at-once": { fails: "A leader makes two changes of the members at once" },
  },
  next: {
    "replication/raft-cluster": "the same with its messages, as code that you can run",
    "replication/primary-backup": "simpler, if a view service says which server leads",
  },
}
