/**
 * The specification page of Viewstamped Replication.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { lastResultOf, narrateInvocation, serviceNarration } from "../service-narration.ts"
import { isSent, onlyIf } from "../step-effects.ts"

/** A step, as passed to narration functions. */
type NarratedEvent = Parameters<typeof narrateInvocation>[0]

const isReplica = (process: string): boolean => process.startsWith("r")

/** Formats the log of a replica. */
const logOf = (s: any, replica: string): ReadonlyArray<string> =>
  s.state[replica].log.map(({ operation }: any) => String(operation.value ?? operation._tag.toLowerCase()))

const leads = (s: any, replica: string): boolean => {
  const { status, view } = s.state[replica]
  const replicas = Object.keys(s.state).filter(isReplica).toSorted()
  return status._tag === "Normal" && replicas[(view - 1) % replicas.length] === replica
}

/** Narrates the receipt of a view-change message. */
const narrateViewChange = (event: NarratedEvent): string => {
  const { after, before, from, process } = event
  if (leads(after, process) && !leads(before, process)) {
    return `${process} receives the ${event.message._tag} of ${from} and starts view ${after.state[process].view}.`
  }
  if (after.state[process].view > before.state[process].view) {
    return `${process} leaves view ${before.state[process].view}, ${
      isSent(event, "DoViewChange") ? "and sends its log" : `following ${from}`
    }.`
  }
  return `${process} learns that ${from} has left the old view.`
}

/** The summary and failure scenarios of Viewstamped Replication. */
export const viewstampedReplicationPage: ProtocolPage = {
  group: "replication",
  keywords: ["VR", "VSR", "TigerBeetle", "view change", "diskless recovery"],
  usedIn: "TigerBeetle's replication protocol is based on it.",
  purpose:
    "Viewstamped Replication (VR) is state machine replication that tolerates f crashes among 2f + 1 replicas, with no disk write on the request path.",
  idea:
    "The primary commits a request once a majority has logged it. If the primary is suspected, a view change gives the next replica the most recent log of a majority. A restarted replica recovers its state from the others.",
  surprise: "The published recovery protocol can lose data after two crashes, even if they never overlap.",
  promises:
    "The service is linearizable and loses no acknowledged write, despite delayed or lost messages and wrong suspicions. A restarted replica eventually recovers.",
  assumes:
    "At most f replicas are down or recovering at a time. Replicas either persist their view number or exchange crash vectors.",
  doesNotPromise: "The log is in memory, so it is lost if a majority crashes at the same time.",
  costs: "With n replicas, each request takes 2n messages and 4 message delays, reads included, and no disk write.",
  good: {
    configuration: "only-slow",
    title: "Without failures, one of two backups completes the quorum",
    reaches: "mayAnswerAll",
  },
  look: (s, process) => {
    if (!isReplica(process)) return s.state[process].waiting ? "waits" : "free"
    return leads(s, process) ? "done" : s.state[process].status._tag === "Normal" ? "free" : "waits"
  },
  looks: { waits: "waiting for a response, a view change or recovery", done: "acts as the primary" },
  state: {
    view: (s, process) => isReplica(process) ? String(s.state[process].view || "none") : "–",
    log: (s, process) => isReplica(process) ? logOf(s, process) : "–",
    answer: (s, process) => isReplica(process) ? "–" : lastResultOf(s, process),
  },
  words: {
    start: "All replicas are in view 1, whose primary is r1.",
    ask: narrateInvocation,
    Response: serviceNarration("primary")["Response"],
    Request: onlyIf(
      (step) => isSent(step, "Prepare"),
      ({ from, process }) => `${process} logs the request of ${from} and sends Prepare.`,
    ),
    Prepare: ({ process }) => `${process} logs the request.`,
    PrepareOk: (event) =>
      isSent(event, "Response")
        ? `${event.process} receives the confirmation of ${event.from}, commits and responds.`
        : `${event.process} receives the confirmation of ${event.from}.`,
    Commit: ({ process }) => `${process} learns the commit number.`,
    timeout: onlyIf(
      (step) => step.timer !== "commit" || isSent(step, "Commit"),
      ({ after, process, timer }) =>
        timer === "commit"
          ? `${process} sends the commit number.`
          : `${process} suspects ${timer} and starts the change to view ${after.state[process].view}.`,
    ),
    StartViewChange: narrateViewChange,
    DoViewChange: narrateViewChange,
    StartView: ({ from, process }) => `${process} receives the log of ${from}.`,
    NewView: ({ message, process }) => `${process} learns that ${message.view.members[0]} is the primary.`,
    Recovery: ({ from, process }) => `${process} sends ${from} its view.`,
    RecoveryResponse: ({ after, process }) =>
      after.state[process].status._tag === "Recovering"
        ? `${process} needs more responses.`
        : `${process} has recovered, in view ${after.state[process].view}.`,
    crash: ({ process }) => `${process} crashes and loses its memory.`,
    restart: (step) => {
      const { process } = step
      return `${process} restarts${isSent(step, "Recovery") ? " and starts recovery" : ""}.`
    },
    stop: ({ process }) => `${process} stops permanently.`,
    Recovered: ({ from, process }) => `${process} learns that ${from} has recovered.`,
    Heartbeat: ({ from, process }) => `${process} learns that ${from} is still receiving a log.`,
    Chunk: ({ process }) => `${process} receives a part of the state.`,
    SessionExpired: serviceNarration("primary")["SessionExpired"],
  },
  claims: {
    supersedes: "once a view has started, no majority works in an earlier one",
    linearizable: "the history is linearizable",
    mayAnswerAll: "all requests can complete",
    oneLogPerView: "the logs within a view are prefixes of each other",
    keepsAcknowledged: "no acknowledged request is lost, and the latest primary has them all",
    committedByMajority: "every executed request is in a majority of the logs",
    onceInLog: "no request is logged twice",
    learns: "all replicas end up executing their whole log",
    nobodyWaits: "no client is waiting in a terminal state",
    answers: "every request eventually completes",
    nobodySuspected: "a running primary is never suspected",
    takesOver: "the backups eventually replace a stopped primary",
  },
  configurations: {
    "two-crashes": {
      story: {
        id: "forgotten-view-change",
        title: "Two crashes that never overlap lose a write",
        why:
          "Each backup announces a view change, crashes, and recovers into the old view. Its earlier messages still count towards the new one.",
        end: "The write of v1 was acknowledged to c1, but the new primary r2 does not have it.",
        helps:
          "Persist the view number, or attach crash vectors to messages so that those of an earlier incarnation are discarded.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-no-round": {
      story: {
        id: "log-too-early",
        title: "Skipping the StartViewChange round loses a write",
        why: "A backup sends its log to the next primary, crashes, and recovers into the old view.",
        end: "The write of v1 was acknowledged to c1, but the new primary has an older log.",
        rule:
          "Send DoViewChange only after f other replicas have left the view. They remember the view change if this replica crashes.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-one-answer": {
      story: {
        id: "one-answer",
        title: "Recovering from a single response loses a write",
        why: "The old primary does not know about the new view, so the recovered replica rejoins the old one.",
        end: "The write of v1 was acknowledged to c1, but the new primary does not have it.",
        rule: "Wait for f + 1 recovery responses. At least one of them knows the latest view.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
  },
  next: {
    "replication/raft-cluster": "a similar design with a durable log and elections",
    "consensus/multi-paxos": "a similar design, whose views are called *ballots*",
    "tla/viewstamped-replication": "a public TLA+ specification of the view change",
  },
}
