/**
 * What the page of Viewstamped Replication says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { answerOf, isSent, saysWhatIsAsked, serviceWords } from "../../service-telling.ts"

/** What happens in a step. */
type Happening = Parameters<typeof saysWhatIsAsked>[0]

const isReplica = (process: string): boolean => process.startsWith("r")

/** What is in the log of a replica. */
const logOf = (s: any, replica: string): string =>
  s.state[replica].log.map(({ operation }: any) => operation._tag === "Write" ? operation.value : "read").join(", ") ||
  "empty"

const leads = (s: any, replica: string): boolean => {
  const { status, view } = s.state[replica]
  const replicas = Object.keys(s.state).filter(isReplica).toSorted()
  return status._tag === "Normal" && replicas[(view - 1) % replicas.length] === replica
}

/** Somebody has said that there is another view. */
const changing = (happening: Happening): string => {
  const { after, before, from, process } = happening
  if (leads(after, process) && !leads(before, process)) {
    return `${process} has enough logs, and leads view ${after.state[process].view}.`
  }
  if (after.state[process].view > before.state[process].view) {
    return `${process} leaves view ${before.state[process].view}, ${
      isSent(happening, "DoViewChange") ? "and sends its log" : `as ${from} has`
    }.`
  }
  return `${process} knows that ${from} has left the old view.`
}

/** The page of Viewstamped Replication. */
export const viewstampedReplicationPage: ProtocolPage = {
  group: "replication",
  purpose: "A service goes on when a minority of its servers fails, and no request waits for a disk.",
  idea:
    "A primary copies each request to its backups, and answers when a majority has it. If it is silent, the next replica asks a majority for their logs, and leads with the newest.",
  surprise: "As published it can lose data: two replicas crash, one after the other, and each of them comes back.",
  promises:
    "Clients see one server, and nothing that was acknowledged is lost. This holds whatever is late or lost, and whichever replica is taken for dead.",
  assumes:
    "Only a minority has failed at a time. Either each replica keeps its view on a disk, or the others know which replicas have crashed.",
  doesNotPromise: "Anything when a majority crashes at once: what they knew was in memory.",
  costs:
    "With n replicas: 2n messages for each request, also for reads. The client waits for 4, one after the other, and for no disk.",
  good: {
    configuration: "only-slow",
    title: "When nothing fails: one backup of two is enough",
    reaches: "mayAnswerAll",
  },
  look: (s, process) => {
    if (!isReplica(process)) return s.state[process].waiting ? "waits" : "free"
    return leads(s, process) ? "done" : s.state[process].status._tag === "Normal" ? "free" : "waits"
  },
  looks: { waits: "waits: for an answer, a new view or the state", done: "believes that it is the primary" },
  state: {
    view: (s, process) => isReplica(process) ? String(s.state[process].view || "none") : "–",
    log: (s, process) => isReplica(process) ? logOf(s, process) : "–",
    answer: (s, process) => isReplica(process) ? "–" : answerOf(s, process),
  },
  words: {
    start: "All are in view 1, whose primary is r1.",
    ask: saysWhatIsAsked,
    Response: serviceWords("primary")["Response"]!,
    Request: ({ from, process }) => `${process} logs the request of ${from}, and sends copies.`,
    Prepare: ({ process }) => `${process} has it, too.`,
    PrepareOk: (happening) =>
      isSent(happening, "Response")
        ? `${happening.process} knows that a majority has it, and answers.`
        : `${happening.process} knows that ${happening.from} has it.`,
    Commit: ({ process }) => `${process} hears that a majority has it.`,
    timeout: ({ after, process, timer }) =>
      timer === "commit"
        ? `${process} tells what a majority has.`
        : `${process} takes ${timer} for dead, and begins view ${after.state[process].view}.`,
    StartViewChange: changing,
    DoViewChange: changing,
    StartView: ({ from, process }) => `${process} takes the log of ${from}.`,
    NewView: ({ message, process }) => `${process} hears that ${message.view.members[0]} is the primary.`,
    Recovery: ({ from, process }) => `${process} sends ${from} its view.`,
    RecoveryResponse: ({ after, process }) =>
      after.state[process].status._tag === "Recovering"
        ? `${process} waits for another answer.`
        : `${process} takes part again, in view ${after.state[process].view}.`,
    crash: ({ process }) => `${process} crashes, and forgets everything.`,
    restart: ({ process }) => `${process} is back. It asks the others for the state.`,
    stop: ({ process }) => `${process} stops for ever.`,
  },
  labels: {
    StartViewChange: "leave view",
    DoViewChange: "my log",
    StartView: "new view",
    RecoveryResponse: "state",
    PrepareOk: "has it",
  },
  claims: {
    supersedes: "no majority goes back to an earlier view",
    linearizable: "clients see one server",
    mayAnswerAll: "all can be answered",
    oneLogPerView: "each view has one log",
    keepsAcknowledged: "what was acknowledged is kept",
    committedByMajority: "what was done, a majority has",
    onceInLog: "what is asked twice is done once",
    learns: "all learn what is done",
    nobodyWaits: "no client waits in vain",
    answers: "everybody is answered in the end",
    nobodySuspected: "no replica that is up is taken for dead",
    takesOver: "another one takes over in the end",
  },
  configurations: {
    undisturbed: { fails: "Nothing" },
    stops: { fails: "A replica stops for ever" },
    "majority-stops": { fails: "Two of three replicas stop for ever" },
    "writes-again": { fails: "Nothing, and a client writes twice" },
    "next-view": { fails: "The second replica takes over, messages late or repeated" },
    "two-views": { fails: "Two wrong suspicions, and no client asks for anything" },
    "only-slow": { fails: "The primary is slow, and taken for dead" },
    "slow-again": { fails: "This happens twice, messages late or repeated" },
    "read-while-slow": { fails: "The primary is taken for dead, and a client reads" },
    "three-views": { fails: "Three primaries, one after the other, are taken for dead" },
    restarts: { fails: "A replica crashes, and comes back" },
    "backups-restart": { fails: "Both backups crash, one after the other" },
    "five-undisturbed": { fails: "Nothing, with five replicas" },
    "five-slow": { fails: "The primary of five is taken for dead" },
    "one-crash": { fails: "The primary is taken for dead, and a backup crashes" },
    "one-crash-of-any": { fails: "The primary is taken for dead, and any replica crashes" },
    "two-crashes": {
      fails: "Both backups crash, one after the other, and remember nothing",
      story: {
        id: "forgotten-view-change",
        title: "Two crashes, never at once, lose a write",
        why: "Each has said that it leaves the view, crashes, and forgets that. Its old messages still count.",
        end: "c1 was told that v1 is written. Now r2 leads, and has never heard of it.",
        helps:
          "Write the number of the view to the disk. Or let messages say which replicas have crashed, so that older messages do not count.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "two-crashes-view-on-disk": { fails: "The same, but the number of the view is on the disk" },
    "two-crashes-crash-vectors": { fails: "The same, but the others know which replicas have crashed" },
    "restarts-view-on-disk": { fails: "A replica restarts, and has the number of its view on its disk" },
    "five-next-view": { fails: "One of five replicas stops, and another one leads" },
    "views-forgotten": { fails: "Both backups crash, one after the other, while nobody asks for anything" },
    "views-on-disk": { fails: "The same, but the number of the view is on the disk" },
    "crashes-known": { fails: "The same, but the others know which replicas have crashed" },
    "by-heartbeats": { fails: "Time passes, and the primary speaks now and then" },
    "by-heartbeats-stops": { fails: "The primary stops, and is not heard of for a while" },
    "too-short": { fails: "Backups do not wait long enough for the primary" },
    "sabotage-no-round": {
      fails: "A replica gives away its log at once",
      story: {
        id: "log-too-early",
        title: "A log given too early loses a write",
        why: "A backup gives its log to the next primary, crashes, and goes on in the old view.",
        end: "c1 was told that v1 is written. The new primary has the log of before.",
        rule: "Give away the log only when enough others have left the view, too. They remember it for you.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-one-answer": {
      fails: "A replica that comes back believes the first answer",
      story: {
        id: "one-answer",
        title: "A replica believes one answer, and is wrong",
        why: "The old primary does not know of the new view. So the replica that has crashed helps it again.",
        end: "c1 was told that v1 is written. The new primary does not have it.",
        rule: "Ask a majority before you take part again: one of them knows the last view.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-not-fenced": { fails: "Replicas go on to help the old primary" },
    "sabotage-missed-view": { fails: "The new primary takes the log of a replica that has missed a view" },
    "sabotage-minority-has-it": { fails: "The primary answers when two of five replicas have it" },
    "sabotage-logged-twice": { fails: "The primary takes a request again that it has" },
    "sabotage-silent-primary": { fails: "The primary does not tell its backups what is done" },
    "sabotage-clients-not-told": { fails: "Clients do not hear which replica is the new primary" },
  },
  next: {
    "replication/raft-cluster": "the same with a disk, and elections",
    "consensus/multi-paxos": "the same with ballots",
    "tla/viewstamped-replication": "its view changes in a public specification",
  },
}
