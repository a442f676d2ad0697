/**
 * What the page of Raft says first.
 *
 * @module
 */
import type { RaftLogEntry } from "../../../../src/replication/index.ts"
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isServer = (process: string): boolean => process.startsWith("s")

const entryOf = ({ members, request, term }: RaftLogEntry): string =>
  `${request?.client ?? members?.join("+") ?? "nothing"} in ${term}`

const entriesOf = (s: any, server: string): string => s.state[server].log.map(entryOf).join(", ") || "empty"

/** The page of Raft. */
export const raftClusterPage: ProtocolPage = {
  group: "replication",
  purpose: "A service goes on when a minority of its servers fails, and clients do not notice which.",
  idea:
    "One server leads, and copies a log to the others. An entry of its own term is safe when a majority has it. If the leader is silent, a majority elects another one.",
  surprise: "A server that forgets its vote makes two leaders.",
  promises:
    "Clients see one object, and nothing that was answered is lost. This holds whatever is late, lost or repeated, and whichever servers crash.",
  assumes:
    "In a crash, servers remember their term, their vote and their log. A server that has lost its disk must come back under another name.",
  doesNotPromise:
    "That a client is answered while leaders replace each other, or while a majority is down or out of reach.",
  costs: "With n servers: 2n messages for a request, reads too, and 2 writes to disk one after the other.",
  good: {
    configuration: "lost",
    title: "One message is lost: a majority is enough",
    reaches: "mayAnswerAll",
  },
  look: (s, process) => {
    if (!isServer(process)) return s.state[process].waiting ? "waits" : "free"
    const { role } = s.state[process]
    return role._tag === "Leader" ? "done" : role._tag === "Candidate" ? "waits" : "free"
  },
  looks: { waits: "is a candidate, or waits for an answer", done: "leads" },
  state: {
    term: (s, process) => isServer(process) ? String(s.state[process].currentTerm) : "–",
    vote: (s, process) => isServer(process) ? s.state[process].votedFor ?? "none" : "–",
    log: (s, process) => isServer(process) ? entriesOf(s, process) : "–",
  },
  words: {
    start: "Nobody leads.",
    ask: ({ process }) => `${process} wants to add one.`,
    timeout: ({ after, process, timer }) =>
      timer === "heartbeat"
        ? `${process} says that it is there.`
        : timer === "retry"
        ? `${process} is not answered, and asks ${after.state[process].server}.`
        : `${process} hears no leader, and wants to lead term ${after.state[process].currentTerm}.`,
    RequestVote: ({ after, from, message, process }) =>
      after.state[process].votedFor === from && after.state[process].currentTerm === message.term
        ? `${process} votes for ${from} in term ${message.term}.`
        : `${process} does not vote for ${from}.`,
    Vote: ({ after, before, from, message, process }) => {
      if (!message.voteGranted) return `${process} hears of term ${message.term}.`
      return after.state[process].role._tag === "Leader" && before.state[process].role._tag !== "Leader"
        ? `${process} has a majority, and leads term ${message.term}.`
        : `${process} has the vote of ${from}.`
    },
    NewView: ({ message, process }) => `${process} hears that ${message.view.members[0]} leads.`,
    Request: ({ after, before, from, process }) =>
      after.state[process].log.length > before.state[process].log.length
        ? `${process} takes the request of ${from} into its log.`
        : `${process} does not take the request of ${from} again.`,
    AppendEntries: ({ after, before, from, message, process }) => {
      if (after.state[process].log.length > before.state[process].log.length) return `${process} has the entry, too.`
      return message.term < after.state[process].currentTerm
        ? `${process} refuses: ${from} leads no more.`
        : `${process} hears that ${from} is there.`
    },
    Appended: ({ after, before, from, message, process }) => {
      if (after.state[process].commitIndex > before.state[process].commitIndex) {
        return `A majority has the entry, so ${process} answers.`
      }
      return message.success
        ? `${process} knows what ${from} has.`
        : `${process} learns that ${from} does not go along.`
    },
    Response: ({ message, process }) => `${process} has its answer: ${message.result}.`,
    change: ({ after, args, before, process }) => {
      const verb = after.state[process].log.at(-1).members.includes(args["server"]) ? "adds" : "removes"
      return before.state[process].role._tag === "Leader" ? `${process} ${verb} ${args["server"]}.` : undefined
    },
    compact: ({ process }) => `${process} replaces applied entries by a snapshot.`,
    InstallSnapshot: ({ from, process }) => `${process} is behind, and takes the snapshot of ${from}.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} is back.`,
    wipe: ({ process }) => `${process} is lost, and its disk with it.`,
    replace: ({ process }) => `A new, empty server takes the name ${process}.`,
    lose: ({ message, process }) => `“${message._tag}” to ${process} is lost.`,
  },
  labels: { AppendEntries: "Append", NewView: "I lead" },
  claims: {
    answers: "every client is answered in the end",
    electionSafety: "each term has one leader",
    leaderAppendOnly: "a leader only adds to its log",
    logMatching: "logs that agree in one place agree before it",
    leaderCompleteness: "a leader has all that is safe",
    stateMachineSafety: "all apply the same",
    runsOnce: "what is asked twice is done once",
    linearizable: "clients see one object",
    achievesWhileLed: "a leader that lasts answers every client",
    refinesRaft: "the servers do what the abstract Raft does",
    committedThere: "what is safe here is safe there",
  },
  configurations: {
    "one-leader": { fails: "Messages late or repeated" },
    "answered-in-the-end": { fails: "Messages late or repeated, and no other server wants to lead" },
    "client-seeks": { fails: "The same, and clients find the leader themselves" },
    "client-asks-another": { fails: "The client asks a server first that does not lead" },
    "client-crashes": { fails: "A client crashes" },
    "leader-change": { fails: "Another server takes over" },
    "split-vote": { fails: "All want to lead at once" },
    "leads-again": { fails: "Two servers replace each other" },
    rivals: { fails: "Two servers replace each other, and no client asks for anything" },
    "falls-behind": { fails: "A server hears nothing until there is another leader" },
    "falls-behind-snapshot": { fails: "The same, and the leader has cut its log" },
    repeated: { fails: "Another server takes over, messages late or repeated" },
    "later-log-leads": { fails: "Logs differ, and the one with the latest entry leads" },
    "longer-log-leads": { fails: "Logs differ, and a longer one with older entries leads" },
    "logs-differ": { fails: "Logs differ, and all want to lead" },
    "candidate-behind": { fails: "A server that has missed two terms wants to lead" },
    "crash-repeated": { fails: "The leader crashes and leads again, messages late or repeated" },
    "answer-lost": { fails: "A request or its answer is lost, and the client asks again" },
    "snapshot-repeated": { fails: "A server with other entries is given a snapshot, messages late or repeated" },
    "snapshot-late": { fails: "The same, and that server wants to lead" },
    "entries-repeated": { fails: "Logs are cut, messages late or repeated" },
    "terms-repeated": { fails: "Two servers replace each other, messages late or repeated" },
    "members-compacted": { fails: "Members change, and logs are cut" },
    "client-waits": { fails: "Time passes while a client waits" },
    crash: { fails: "A server crashes" },
    joins: { fails: "A server joins" },
    leaves: { fails: "Servers leave and come back, the leader too" },
    "every-tick": { fails: "Time passes" },
    "members-change": { fails: "Another server takes over, and members change twice" },
    snapshots: { fails: "A server crashes, and logs are cut" },
    "snapshots-leader-change": { fails: "Another server takes over, and logs are cut" },
    lost: { fails: "A message is lost" },
    "sabotage-term-forgotten": { fails: "A server forgets its term in a crash" },
    "sabotage-log-forgotten": { fails: "A server forgets its log in a crash" },
    "sabotage-vote-forgotten": {
      fails: "A server forgets its vote in a crash",
      story: {
        id: "vote-forgotten",
        title: "A forgotten vote, and two lead",
        why: "A server has voted, crashes, and does not know that any more. So it votes again.",
        end: "Two servers lead in the same term.",
        rule: "Write the vote to the disk before it is sent.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "sabotage-numbers-forgotten": { fails: "A client forgets in a crash how it has numbered its requests" },
    "disk-lost": { fails: "A server comes back without its disk" },
    "sabotage-any-log-wins": { fails: "A server votes for any log" },
    "sabotage-answered-early": {
      story: {
        id: "answered-early",
        title: "The leader answers before a majority has it",
        why: "The entry is in one log alone, and then another server leads.",
        end: "The client was told something that never happened.",
        rule: "Answer when a majority has the entry.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-changes-at-once": {
      story: {
        id: "changes-at-once",
        title: "Two members leave at once, and two lead",
        why: "The leader goes on alone. The others have not heard of that, and elect another leader.",
        end: "The new leader does not have what the old one has committed.",
        rule: "Change the members one at a time, each when the last change is committed.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "sabotage-applied-twice": {
      story: {
        id: "applied-twice",
        title: "A client asks again, and it happens twice",
        why: "It was not answered, and asks the new leader. Now its request is in the log twice.",
        end: "The counter has gone up by two.",
        rule: "Number the requests, and remember the last answer to each client.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
  },
  next: {
    "replication/raft": "the same without messages, with more terms and changes of the members",
    "consensus/multi-paxos": "does the same, and lets any server lead that asks a majority first",
  },
}
