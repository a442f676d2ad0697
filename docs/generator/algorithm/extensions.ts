/**
 * The extensions of the larger algorithms. A page shows the basic algorithm first, and folds each extension.
 *
 * This table assigns whole fields, messages and rules. Where an extension changes a basic rule, the rule's doc comment
 * says how, in a tag: `@extension pre-vote - Instead of becoming a candidate, …`.
 *
 * @module
 */

/** A part of a role that the basic algorithm does not need. */
export interface Extension {
  /** The name by which the tag `@extension` refers to it. */
  readonly id: string
  readonly title: string
  /** Its purpose in one sentence, as Markdown. */
  readonly about: string
  /**
   * What belongs to it: a field, message or timer by its name; a nested field with its parent's name (`Leader.active`);
   * the rules of a file (`reads.ts`); or a file's rule for one event (`election.ts:Confirm`). The most specific wins.
   */
  readonly members: ReadonlyArray<string>
}

const SESSION_EXPIRY: Extension = {
  id: "expiry",
  title: "Session expiry",
  about: "With `maxSessions`, servers forget the least recently used client sessions.",
  members: ["Sessions.expiry"],
}

const CHUNKED_TRANSFER: Extension = {
  id: "chunks",
  title: "Chunked transfer",
  about: "A large state is sent in several messages.",
  members: ["chunks", "Chunk"],
}

const RAFT: ReadonlyArray<Extension> = [
  {
    id: "pre-vote",
    title: "Pre-vote",
    about: "A server increments its term only if it could win, so it cannot depose a leader when it rejoins.",
    members: ["Role.PreCandidate", "RequestPreVote", "PreVote"],
  },
  {
    id: "stickiness",
    title: "Leader stickiness",
    about: "A server that has a current leader ignores candidates.",
    members: ["isLoyal"],
  },
  {
    id: "check-quorum",
    title: "Check-quorum",
    about: "A leader steps down if no majority responds to it.",
    members: ["check-quorum.ts", "Leader.active"],
  },
  {
    id: "flow-control",
    title: "Pipelining and flow control",
    about: "A leader keeps several batches in flight, and probes a follower whose log it does not know.",
    members: ["Leader.probing", "Leader.behind", "Leader.inFlight", "Appended.lastLogIndex"],
  },
  {
    id: "snapshots",
    title: "Snapshots",
    about: "Servers compact their logs, and a leader sends its snapshot to a follower that is too far behind.",
    members: [
      "snapshots.ts",
      "snapshot",
      "recentWrites",
      "retained",
      "Follower.incoming",
      "Leader.transfers",
      "InstallSnapshot",
      "SnapshotChunk",
      "ChunkReceived",
    ],
  },
  {
    id: "membership",
    title: "Membership changes",
    about: "Servers are added and removed one at a time. A new server first catches up as a learner.",
    members: ["membership.ts", "Leader.learner"],
  },
  {
    id: "reads",
    title: "Reads without the log (ReadIndex)",
    about: "A leader responds to a read once a majority has confirmed that it still leads.",
    members: ["reads.ts", "Confirm", "Confirmed", "Leader.asked", "Leader.confirmed", "Leader.reads", "Leader.earlier"],
  },
  {
    id: "leases",
    title: "Leases",
    about: "After a confirmation, a leader responds to reads alone for a while. This needs bounded clock drift.",
    members: ["election.ts:Confirm", "reads.ts:lease", "Leader.lease"],
  },
  SESSION_EXPIRY,
]

const MULTI_PAXOS: ReadonlyArray<Extension> = [
  {
    id: "acknowledged-heartbeats",
    title: "Acknowledged heartbeats",
    about: "A leader retransmits only what a peer reports missing, and only once per round trip.",
    members: [
      "heartbeats.ts",
      "Heartbeat",
      "HeartbeatAck",
      "leader.ts:Chosen",
      "Prepare.keepAlive",
      "Candidate.flipped",
      "Leader.flipped",
    ],
  },
  {
    id: "batches",
    title: "Promises in batches",
    about: "An acceptor with many votes reports them in several messages.",
    members: ["PartialPromise", "Candidate.reportedBelow"],
  },
]

const RECOVERY: Extension = {
  id: "recovery",
  title: "Recovery",
  about: "A replica that has crashed gets its state from the others before it takes part again.",
  members: [
    "restart",
    "recoveries",
    "forced",
    "crashes",
    "DoViewChange.crashes",
    "Status.Recovering",
    "Recovery",
    "RecoveryResponse",
    "Recovered",
  ],
}

const SWITCHOVER: Extension = {
  id: "switchover",
  title: "Planned switchover",
  about: "The operator moves the primary role to a replica, although nothing has failed.",
  members: ["Promote", "HandOver", "TakeOver"],
}

const HEARTBEATS: Extension = {
  id: "heartbeats",
  title: "Heartbeats",
  about: "Servers detect failures by heartbeats, and keep a server with a faulty link out of the view.",
  members: ["heartbeats.ts", "Heartbeat", "Ping", "Pong", "beatsUnanswered", "probation", "applicants"],
}

/** By the name of a role: its extensions, and the name of what remains without them. */
export const EXTENSIONS: {
  readonly [role: string]: { readonly basis?: string; readonly extensions: ReadonlyArray<Extension> }
} = {
  raftServer: { basis: "the algorithm of figure 2 of the paper", extensions: RAFT },
  multiPaxosServer: { extensions: MULTI_PAXOS },
  viewstampedReplica: {
    basis: "normal operation and view changes",
    extensions: [
      RECOVERY,
      { ...CHUNKED_TRANSFER, members: [...CHUNKED_TRANSFER.members, "Heartbeat"] },
      SESSION_EXPIRY,
    ],
  },
  primaryBackupServer: { extensions: [CHUNKED_TRANSFER, SESSION_EXPIRY] },
  chainServer: { extensions: [CHUNKED_TRANSFER, SESSION_EXPIRY] },
  failoverManager: { extensions: [HEARTBEATS, SWITCHOVER] },
  failoverServer: { extensions: [HEARTBEATS, SWITCHOVER, CHUNKED_TRANSFER, SESSION_EXPIRY] },
}

/** The `id` of the extension that has the first of these members. */
export const extensionOf = (
  extensions: ReadonlyArray<Extension>,
  ...members: ReadonlyArray<string>
): string | undefined =>
  members.flatMap((member) => extensions.filter((extension) => extension.members.includes(member)))[0]?.id
