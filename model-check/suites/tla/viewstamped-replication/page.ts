/**
 * What the page of the specification of view changes says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** `1: v1, 2: empty` */
const logs = ({ rep_log }: any): string =>
  Object.keys(rep_log).map((r) => `${r}: ${rep_log[r].map(({ operation }: any) => operation).join(", ") || "empty"}`)
    .join("; ")

const views = ({ rep_view_number }: any): string =>
  Object.keys(rep_view_number).map((r) => `${r}: ${rep_view_number[r]}`).join(", ")

/** The page of the specification of view changes. */
export const viewstampedReplicationSpecificationPage: ProtocolPage = {
  group: "specifications",
  purpose: "Replicas agree on another primary when theirs is silent, and lose nothing.",
  idea:
    "Views are numbered, and replicas are the primary in turn. A replica that is left without a primary asks the others to go on to the next view, with the logs of a majority.",
  surprise: "A replica that hears of a far later view goes on by one. Still, all meet in the end.",
  promises: "What was acknowledged is in the logs of a majority. All replicas come to the same view in the end.",
  assumes: "No replica crashes, and messages arrive in the end.",
  doesNotPromise:
    "Anything when a replica crashes. For that, see [Viewstamped Replication](replication/viewstamped-replication) with its recovery.",
  good: {
    configuration: "3-replicas",
    title: "A value is asked for, and acknowledged",
    reaches: ({ aux_client_acked }) => [...aux_client_acked].length === 1,
  },
  state: { views, logs },
  words: {
    start: "All replicas are in view 1, whose primary is replica 1.",
    ReceiveClientRequest: ({ args: { r, v } }) => `Replica ${r} is asked for ${v}, and sends copies.`,
    ReceivePrepareMsg: ({ args: { m } }) => `Replica ${m.dest} has ${m.message.operation}, too.`,
    ReceivePrepareOkMsg: ({ args: { m } }) => `Replica ${m.dest} knows that ${m.source} has it.`,
    ExecuteOp: ({ args: { r = 1 } }) => `Replica ${r} acknowledges it.`,
    TimerSendSVC: ({ after, args: { r } }) =>
      `Replica ${r} hears nothing of the primary, and begins view ${after.rep_view_number[r]}.`,
    ReceiveHigherSVC: ({ after, args: { m } }) => `Replica ${m.dest} goes on to view ${after.rep_view_number[m.dest]}.`,
    ReceiveMatchingSVC: ({ args: { m } }) => `Replica ${m.dest} knows that ${m.source} is in its view.`,
    ResendSVC: ({ args: { peer, r } }) => `Replica ${r} tells ${peer} again.`,
    SendDVC: ({ args: { r } }) => `Replica ${r} gives its log to the new primary.`,
    ReceiveHigherDVC: ({ after, args: { m } }) => `Replica ${m.dest} goes on to view ${after.rep_view_number[m.dest]}.`,
    ReceiveMatchingDVC: ({ args: { m } }) => `Replica ${m.dest} has the log of ${m.source}.`,
    SendSV: ({ args: { r } }) => `Replica ${r} has enough logs, and is the primary.`,
    ReceiveSV: ({ args: { m } }) => `Replica ${m.dest} takes the log of ${m.source}.`,
  },
  claims: {
    NoLogDivergence: "logs agree on what is acknowledged",
    AcknowledgedWritesExistOnMajority: "what is acknowledged, most replicas have",
    NoReplicaMoreThanOneViewAheadOfMajority: "no replica is two views ahead of most others",
    ConvergenceToView: "all meet in one view",
    OpEventuallyAllOrNothing: "in the end all have a value, or none has",
  },
  configurations: {
    "3-replicas": { fails: "A replica takes the primary for dead" },
    "begins-early": { fails: "A replica goes on to the next view before all have heard of this one" },
    "2-view-changes": { fails: "Replicas take the primary for dead twice" },
    "sabotage-alone": {
      fails: "The primary does not wait for its backups",
      story: {
        id: "alone",
        title: "The primary acknowledges what it alone has",
        why: "It does not wait until another replica has the value. If it fails now, the value is gone.",
        end: "The client believes that v1 is safe, and only replica 1 has it.",
        rule: "Acknowledge what a majority has.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-unheard": { fails: "No replica follows to the next view" },
  },
  next: {
    "replication/viewstamped-replication": "the same as code that you can run, with crashes",
    "replication/raft-cluster": "how others elect a leader",
  },
}
