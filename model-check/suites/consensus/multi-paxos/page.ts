/**
 * What the page of Multi-Paxos says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isClient = (process: string): boolean => process.startsWith("c")

const roleOf = (s: any, process: string): string => s.state[process].role._tag

/** What a client has asked for, as it stands in a log. */
const called = (entry: any): string => entry._tag === "Noop" ? "nothing" : `${entry.client}.${entry.sequence}`

/** The page of Multi-Paxos. */
export const multiPaxosPage: ProtocolPage = {
  group: "consensus",
  purpose: "Several servers keep the same data, and answer like a single one, although some of them crash.",
  idea:
    "They agree on one request after the other, and write them into a log. One of them leads: it asks a majority once, and then only for votes.",
  surprise: "A leader asks for permission once, and then only for votes.",
  promises:
    "Clients cannot tell the servers from a single one. Each request is done once, and logs never contradict each other.",
  assumes: "Servers remember in a crash what they have promised and voted. Messages may be lost, late or repeated.",
  doesNotPromise: "An answer while two servers disturb each other, or a majority is down.",
  costs: "With n servers that stay the same: 4 rounds of messages for each request, and 4n − 2 messages.",
  good: {
    configuration: "client-crashes",
    title: "When nothing fails: a majority is enough",
    reaches: (s) => s.state.c1.asked !== null && !s.state.c1.waiting && s.status.c1 === "up",
  },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, ...all.filter((process) => !isClient(process)), ...others]
  },
  look: (s, process) =>
    isClient(process)
      ? s.state[process].waiting ? "waits" : "free"
      : roleOf(s, process) === "Leader"
      ? "done"
      : "free",
  looks: { waits: "waits for its answer", done: "leads" },
  state: {
    log: (s, process) => isClient(process) ? "–" : s.state[process].log.map(called).join(", ") || "empty",
    value: (s, process) => isClient(process) ? "–" : String(s.state[process].applied.object),
  },
  labels: { Response: "Answer", Accept: "Vote?", Accepted: "Vote", Prepare: "May I lead?", Promise: "Yes" },
  words: {
    start: "Nobody leads, and the value is 0.",
    ask: ({ after, process }) => `${process} asks to add 1. This is ${process}.${after.state[process].asked.sequence}.`,
    Request: ({ after, before, from, message, process }) => {
      const request = `${from}.${message.sequence}`
      if (roleOf(after, process) !== "Leader") return `${process} does not lead, and drops ${request}.`
      return after.state[process].role.proposals.length > before.state[process].role.proposals.length
        ? `${process} asks for votes for ${request}.`
        : `${process} knows ${request} already.`
    },
    Prepare: ({ after, before, from, process }) =>
      after.state[process].promised === before.state[process].promised
        ? `${process} has promised that, or more.`
        : roleOf(before, process) === "Leader"
        ? `${process} leads no more, and follows ${from}.`
        : `${process} will follow ${from}.`,
    Promise: ({ after, from, process }) =>
      roleOf(after, process) === "Leader"
        ? `${process} has a majority, and leads.`
        : `${process} has the promise of ${from}.`,
    Accept: ({ after, message, process }) =>
      after.state[process].votes.some(({ ballot, slot }: any) => ballot === message.ballot && slot === message.slot)
        ? `${process} votes for ${called(message.entry)}.`
        : `${process} refuses: it follows another.`,
    Accepted: ({ after, before, from, process }) => {
      const [was, is] = [before.state[process].log, after.state[process].log]
      return is.length > was.length
        ? `${called(is.at(-1))} has a majority: it is done.`
        : `${process} has the vote of ${from}.`
    },
    Chosen: ({ message, process }) => `${process} hears that ${called(message.entry)} is done.`,
    Response: ({ after, before, message, process }) =>
      before.state[process].waiting && !after.state[process].waiting
        ? `${process} hears that the value is ${message.result}.`
        : `${process} has its answer already.`,
    Preempted: ({ process }) => `${process} hears that another leads.`,
    timeout: ({ process, timer }) =>
      timer === "election"
        ? `${process} hears of no leader, and wants to lead.`
        : timer === "retry"
        ? `${process} asks again.`
        : `${process} repeats what may be lost.`,
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} is back.`,
    lose: ({ message, process }) => `“${message._tag}” to ${process} is lost.`,
  },
  claims: {
    linearizable: "they answer like a single server",
    prefixAgreement: "logs never contradict each other",
    everybodyIsAnswered: "everybody is answered in the end",
    answers: "everybody is answered",
    answersWhileLed: "a server that leads answers",
    learnsWhileLed: "a server that follows learns",
    allIsAnswered: "every question is answered",
    validity: "only what was asked for is in a log",
    logIsChosen: "only what a majority wants is in a log",
    "votes in slot 0": "votes are safe",
    grows: "a log only grows",
    toldAlike: "a client hears the same answer again",
    heardOnce: "each vote counts once",
    outbidGivesUp: "a server that is outbid gives up",
    promisesNoMore: "promises say no more than they must",
    oneVoteKept: "one vote is kept for each place",
    keptAhead: "nothing is kept for longer than necessary",
  },
  configurations: {
    "one-leader": { fails: "One server leads; messages late or repeated" },
    "leader-change": { fails: "Another server takes over" },
    "three-leaders": { fails: "All three want to lead" },
    "two-entries": { fails: "Two requests want the same place" },
    "two-entries-asked-of-all": { fails: "Two requests want the same place, and all servers know them" },
    "two-operations": { fails: "Some add, and some subtract" },
    gaps: { fails: "A place in the log stays empty" },
    "one-vote-chooses": { fails: "One vote is enough, but all must promise" },
    "one-vote-remembered": { fails: "The same, and a server crashes" },
    "request-twice": { fails: "A request stands in the log twice" },
    crash: { fails: "A server crashes and comes back" },
    "two-entries-crash": { fails: "Two requests want the same place, and a server crashes" },
    stop: { fails: "A server stops for ever" },
    "five-servers": { fails: "Two of five servers stop for ever" },
    "leader-stops": { fails: "The leader stops for ever" },
    "leads-again": { fails: "The leader crashes, and leads again" },
    "client-crashes": { fails: "A client crashes, and asks again" },
    dropped: { fails: "Two messages are lost" },
    fifo: { fails: "A message is lost; messages stay in order" },
    outbid: { fails: "Two want to lead, and hear of each other" },
    "outbid-ballots": { fails: "Three want to lead, and hear of each other" },
    "outbid-entries": { fails: "Two requests, two leaders" },
    "outbid-crash": { fails: "Two want to lead, and a server crashes" },
    "outbid-unaided": { fails: "Two want to lead, and nothing is repeated" },
    "outbid-loss": { fails: "Two messages are lost while a server wants to lead" },
    "answered-in-the-end": { fails: "Messages are lost again and again" },
    "outbid-forever": {
      fails: "Two servers want to lead again and again",
      story: {
        id: "outbid-forever",
        title: "Two servers outbid each other for ever",
        why: "Each takes the lead before the other has done anything with it. So no request ever gets its votes.",
        end: "They begin again, and c1 has no answer.",
        helps: "Wait for a random time before you want to lead, and longer while another server leads.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-votes-ignored": {
      story: {
        id: "new-leader-forgets",
        title: "A new leader forgets: an update is lost",
        why: "It hears of an older vote when it takes over, and ignores it. Another request gets the same place.",
        end: "Two requests have added 1, and the value is 1.",
        rule: "A new leader must first propose again what it hears of.",
        troubles: ["Acknowledged writes are lost", "Updates are lost"],
      },
    },
    "sabotage-answers-forgotten": {
      story: {
        id: "done-twice",
        title: "A request arrives twice, and is done twice",
        why: "The client asks until it is answered. The servers do not remember what they have answered.",
        end: "c1 has added 1 once, and the value is 2.",
        rule: "Number the requests, and remember the last answer to each client.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-gaps-skipped": {
      story: {
        id: "gap-skipped",
        title: "A server skips a gap in its log",
        why: "It hears of the second request first, and does not wait for the one before.",
        end: "s1 and s3 have different logs.",
        rule: "Do a request only when all before it are done.",
      },
    },
  },
  next: {
    "consensus/single-decree-paxos": "how they agree on a single value",
    "lock/leader-election": "leaders by a clock, and what that costs",
  },
}
