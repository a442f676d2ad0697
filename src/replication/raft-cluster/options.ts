/**
 * The options that all servers of a Raft cluster share, with their defaults and checks.
 *
 * @module
 */
import type { SequentialObject } from "../../history/sequential-object.ts"
import { validateFlags } from "../../model/validation/flags.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { PROFILE_KEYS } from "../../system/rules/profile.ts"
import type { RulesOf } from "../../system/rules/settings.ts"
import type { SessionRules } from "../replica-rules.ts"
import type { SessionLimit } from "../sessions.ts"
import type { Replacements } from "./replaceable.ts"
import type { RaftTiming } from "./timing.ts"

/**
 * Reads that bypass the log: ReadIndex, or lease reads (Ongaro 2014, section 6.4).
 *
 * @category Raft
 */
export interface RaftReads {
  /** Whether an operation is read-only. If this throws, or a read changes the state, the result is `OperationFailed`. */
  readonly isRead: (operation: any) => boolean
  /**
   * For how many ticks of the leader's clock a majority's confirmation stays valid; at most {@link longestLease}. By
   * default there is no lease, and each read is confirmed. In a system without a clock, any positive value turns leases
   * on, and the runtime's `milliseconds.lease` is their duration.
   */
  readonly lease?: number
}

/**
 * Bounds on the size of messages and logs.
 *
 * @category Raft
 */
export interface RaftLimits {
  /** The maximum number of entries in one `AppendEntries`. Default: 64. */
  readonly batchEntries?: number
  /**
   * The maximum payload of a message with entries or snapshot data, in bytes of JSON. A larger entry is sent alone.
   * Keep it below the runtime's `messageBytes`, by 1 KiB or more. Default: 256 KiB.
   */
  readonly batchBytes?: number
  /** With `pipelining`, the maximum number of unacknowledged batches per follower. Default: 8. */
  readonly batchesInFlight?: number
  /**
   * A server takes a snapshot when it has applied this many entries since the last one, and either one entry per KiB of
   * that snapshot, or four times its size. Default: 256.
   */
  readonly snapshotEntries?: number | "unbounded"
  /**
   * For how many intervals between automatic snapshots a leader keeps the entries that a follower lacks, in memory. A
   * snapshot transfer that takes longer starts again. Default: 16 with the profile `full`, otherwise 0.
   */
  readonly retention?: number
}

/**
 * The options of Raft's servers. Section numbers refer to Ongaro's dissertation.
 *
 * @category Raft
 */
export interface RaftOptions extends SessionLimit, SessionRules {
  /** The replicated state machine. */
  readonly object: SequentialObject<any, any, any>
  /** The names of all servers, including those that may join later. */
  readonly servers: ReadonlyArray<string>
  /** The initial configuration. Default: all servers. */
  readonly members?: ReadonlyArray<string>
  /**
   * The maximum number of membership changes in a log. It enables the input `change`, which toggles a server's
   * membership. Default: 0.
   */
  readonly changes?: Budget
  /**
   * Whether `changes` also enables the idempotent inputs `addServer` and `removeServer`. Default: true with the profile
   * `full`.
   */
  readonly idempotentChanges?: boolean
  /**
   * Whether a leader catches up a removed server that rejoins under its name with a new disk. `pipelining` implies it.
   * Default: true with the profile `full`.
   */
  readonly catchesUpReplacedDisk?: boolean
  /** Whether a new server catches up as a non-voting learner before it is added (4.2.1). Default: true. */
  readonly learners?: boolean
  /** Whether a server increments its term only if a majority would vote for it (9.6). Default: true. */
  readonly preVote?: boolean
  /** Whether a leader steps down after an election timeout without responses from a majority (6.2). Default: true. */
  readonly checkQuorum?: boolean
  /** Whether a server ignores vote requests while it has a current leader (4.2.3). Default: true. */
  readonly stickyLeader?: boolean
  /**
   * Whether a leader sends each entry once, instead of all unacknowledged ones each time (10.2.2). Default: true with
   * the profile `full`.
   */
  readonly pipelining?: boolean
  /**
   * Whether heartbeats carry no data, and a leader resends entries and snapshots only when a follower reports them
   * missing. Otherwise, data that takes longer than a heartbeat interval to transmit congests its link. Default: true
   * with the profile `full`. A check with unbounded duplication has no default.
   */
  readonly emptyHeartbeats?: boolean
  /**
   * Whether a new leader that has unapplied entries appends a no-op, which commits them (6.4). Otherwise they wait for
   * the next write. With `reads` or `changes`, every new leader appends one regardless. Its `request` is `null`.
   * Default: true. A check with unbounded duplication has no default.
   */
  readonly leaderNoOp?: boolean
  /** Serves read-only operations without appending them to the log. By default they are logged like any other. */
  readonly reads?: RaftReads
  /** The timeouts, which matter only in a system with a clock. Default: `{ heartbeat: 1, election: 2 }`. */
  readonly timing?: RaftTiming
  /**
   * Snapshots are automatic by default. `true` also adds the input `compact`, which takes one on demand; `false` turns
   * them off.
   */
  readonly takesSnapshots?: boolean
  /** Bounds on the size of messages and logs. */
  readonly limits?: RaftLimits
}

/** The keys of {@link RaftOptions}. */
export const RAFT_KEYS = [
  "object",
  "servers",
  "members",
  "changes",
  "learners",
  "preVote",
  "checkQuorum",
  "stickyLeader",
  "pipelining",
  "emptyHeartbeats",
  "leaderNoOp",
  "reads",
  "timing",
  "takesSnapshots",
  "limits",
  "maxSessions",
  "idempotentChanges",
  "catchesUpReplacedDisk",
  "reportsHighestSequence",
  ...PROFILE_KEYS,
] as const

/** The keys of the options that are objects themselves. */
export const NESTED_RAFT_KEYS = {
  reads: ["isRead", "lease"],
  timing: ["heartbeat", "election", "jitter"],
  limits: ["batchEntries", "batchBytes", "batchesInFlight", "snapshotEntries", "retention"],
} as const

/** The options of one server. */
export interface ServerOptions extends RaftOptions {
  readonly self: string
  /** The clients to which a new leader announces itself. */
  readonly clients: ReadonlyArray<string>
  /** The last term in which the server may be a candidate. */
  readonly terms?: Budget | undefined
  /** Whether a follower answers a request with `NotLeader`. */
  readonly leaderHints?: boolean
}

/**
 * Whether a leader acts on the rejection of an acknowledged entry. It may report a gap in a pipeline, or a server that
 * has rejoined with a new disk. With neither feature, `matchIndex` only increases, as in figure 2 of the paper.
 */
export const resetsMatchIndex = ({ changes = 0 }: RaftOptions, rules: RulesOf<"raftServer">): boolean =>
  rules.pipelining || (rules.catchesUpReplacedDisk && changes !== 0)

/** Checks the options of a server, and fills in the defaults. */
export const settingsOf = (options: ServerOptions, rules: RulesOf<"raftServer">, replacements: Replacements) => {
  const { changes = 0, limits = {}, reads, servers, takesSnapshots, terms = "unbounded" } = options
  const { election, heartbeat, jitter = Math.max(election - 1, 0) } = options.timing ?? { heartbeat: 1, election: 2 }
  const { batchBytes = 2 ** 18, batchEntries = 64, batchesInFlight = 8, snapshotEntries = 256 } = limits
  const interval = snapshotEntries === "unbounded"
    ? Infinity
    : wholeNumber("limits.snapshotEntries", snapshotEntries, 1)
  validateFlags(rules, ["learners", "preVote", "checkQuorum", "stickyLeader", "pipelining"])
  return {
    self: options.self,
    servers,
    members: options.members ?? servers,
    clients: options.clients,
    object: options.object,
    maxSessions: options.maxSessions,
    lastTerm: atMost("terms", terms),
    changes: atMost("changes", changes),
    replacements,
    reportsHighestSequence: rules.reportsHighestSequence,
    leaderHints: options.leaderHints === true,
    isRead: reads?.isRead,
    lease: wholeNumber("reads.lease", reads?.lease ?? 0),
    heartbeat: wholeNumber("timing.heartbeat", heartbeat),
    election: wholeNumber("timing.election", election),
    jitter: wholeNumber("the jitter of the election timeout", jitter, 0),
    compactsOnDemand: takesSnapshots === true,
    batchEntries: wholeNumber("limits.batchEntries", batchEntries, 1),
    batchBytes: wholeNumber("limits.batchBytes", batchBytes, 3),
    batchesInFlight: wholeNumber("limits.batchesInFlight", batchesInFlight, 1),
    retention: wholeNumber("limits.retention", rules["limits.retention"], 0),
    snapshotEntries: takesSnapshots === false ? Infinity : interval,
  }
}

/** The options of a server, with all defaults. */
export type Settings = ReturnType<typeof settingsOf>
