/**
 * The text of the specification page for view changes in Viewstamped Replication.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** `1: v1, 2: empty` */
const logs = ({ rep_log }: any): string =>
  Object.keys(rep_log).map((r) => `${r}: ${rep_log[r].map(({ operation }: any) => operation).join(", ") || "empty"}`)
    .join("; ")

const views = ({ rep_view_number }: any): string =>
  Object.keys(rep_view_number).map((r) => `${r}: ${rep_view_number[r]}`).join(", ")

/** The page for view changes in Viewstamped Replication. */
export const viewstampedReplicationSpecificationPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Vanlightly's TLA+ specification of the view change: replicas replace a silent primary without losing acknowledged operations.",
  idea:
    "Views are numbered, and the primary rotates. A replica that times out starts a change to the next view, whose primary collects the logs of a majority.",
  surprise: "A replica that learns of a much later view advances by only one, and the replicas still converge.",
  promises: "Every acknowledged value is in the logs of a majority. All replicas eventually reach the same view.",
  assumes: "No replica crashes, and messages are eventually delivered.",
  doesNotPromise:
    "Crashes are not modelled. See [Viewstamped Replication](replication/viewstamped-replication) for the recovery protocol.",
  good: {
    configuration: "3-replicas",
    title: "A value is requested and acknowledged",
    reaches: ({ aux_client_acked }) => [...aux_client_acked].length === 1,
  },
  state: { views, logs },
  words: {
    start: "All replicas are in view 1, whose primary is replica 1.",
    ReceiveClientRequest: ({ args: { r, v } }) => `Replica ${r} receives a request for ${v}, and sends Prepare.`,
    ReceivePrepareMsg: ({ args: { m } }) => `Replica ${m.dest} appends ${m.message.operation}.`,
    ReceivePrepareOkMsg: ({ args: { m } }) => `Replica ${m.dest} receives PrepareOk from ${m.source}.`,
    ExecuteOp: ({ args: { r = 1 } }) => `Replica ${r} acknowledges it.`,
    TimerSendSVC: ({ after, args: { r } }) => `Replica ${r} times out, and starts view ${after.rep_view_number[r]}.`,
    ReceiveHigherSVC: ({ after, args: { m } }) =>
      `Replica ${m.dest} advances to view ${after.rep_view_number[m.dest]}.`,
    ReceiveMatchingSVC: ({ args: { m } }) => `Replica ${m.dest} learns that ${m.source} is in its view.`,
    ResendSVC: ({ args: { peer, r } }) => `Replica ${r} resends StartViewChange to ${peer}.`,
    SendDVC: ({ args: { r } }) => `Replica ${r} sends its log to the new primary.`,
    ReceiveHigherDVC: ({ after, args: { m } }) =>
      `Replica ${m.dest} advances to view ${after.rep_view_number[m.dest]}.`,
    ReceiveMatchingDVC: ({ args: { m } }) => `Replica ${m.dest} receives the log of ${m.source}.`,
    SendSV: ({ args: { r } }) => `Replica ${r} starts its view as the primary.`,
    ReceiveSV: ({ args: { m } }) => `Replica ${m.dest} adopts the log of ${m.source}.`,
  },
  claims: {
    NoLogDivergence: "logs agree on committed operations",
    AcknowledgedWritesExistOnMajority: "a majority has every acknowledged value",
    NoReplicaMoreThanOneViewAheadOfMajority: "no replica is two views ahead of a majority",
    ConvergenceToView: "all replicas eventually reach the same view",
    OpEventuallyAllOrNothing: "eventually all replicas have a value, or none has",
  },
  configurations: {
    "sabotage-alone": {
      story: {
        id: "alone",
        title: "The primary acknowledges an unreplicated value",
        why: "The primary does not wait until another replica has the value. If it fails now, the value is lost.",
        end: "v1 is acknowledged, but only replica 1 has it.",
        rule: "Acknowledge a value only when a majority has it.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
  },
  next: {
    "replication/viewstamped-replication": "a runnable implementation that tolerates crashes",
    "replication/raft-cluster": "leader election by votes",
  },
}
