/**
 * Raft's log entries and messages: the RPCs of figures 2 and 13 of the paper, as requests and responses.
 *
 * @module
 */
import { Schema } from "effect"
import { ServiceMessage } from "../client.ts"
import { ClientRequest, Sessions } from "../sessions.ts"
import { ViewMessage } from "../view-service.ts"

/**
 * A log entry: a client's request, a new configuration (`members`), or a no-op if both are `null`. `term` is that of
 * the leader that appended it.
 *
 * @category Raft
 */
export const RaftLogEntry = Schema.Struct({
  term: Schema.Int,
  request: Schema.NullOr(ClientRequest),
  members: Schema.NullOr(Schema.Array(Schema.String)),
})
/**
 * The type of {@link RaftLogEntry}.
 *
 * @category Raft
 */
export type RaftLogEntry = typeof RaftLogEntry.Type

/** Replaces the entries up to an index: the state machine with its client sessions, and the configuration. */
export const RaftSnapshot = Schema.Struct({
  lastIncludedIndex: Schema.Int,
  lastIncludedTerm: Schema.Int,
  sessions: Sessions,
  members: Schema.Array(Schema.String),
})
/** The type of {@link RaftSnapshot}. */
export type RaftSnapshot = typeof RaftSnapshot.Type

/**
 * The messages between Raft servers. `term` is always the sender's current term. Log indexes start at 1, as in the paper.
 *
 * @category Raft
 */
export const RaftMessage = Schema.TaggedUnion({
  /** A candidate requests a vote, and says how up to date its log is. */
  RequestVote: { term: Schema.Int, lastLogIndex: Schema.Int, lastLogTerm: Schema.Int },
  /** The response to `RequestVote`. */
  Vote: { term: Schema.Int, voteGranted: Schema.Boolean },
  /** The leader sends the entries after `prevLogIndex`. Without entries, this is a heartbeat. */
  AppendEntries: {
    term: Schema.Int,
    prevLogIndex: Schema.Int,
    prevLogTerm: Schema.Int,
    entries: Schema.Array(RaftLogEntry),
    leaderCommit: Schema.Int,
  },
  /**
   * The response to entries or a snapshot. On success, the follower's log matches the leader's up to `index`. Otherwise
   * it has no matching entry at `index`.
   */
  Appended: {
    term: Schema.Int,
    success: Schema.Boolean,
    index: Schema.Int,
    /** In a rejection, the end of the follower's log, if it is far behind. */
    lastLogIndex: Schema.optionalKey(Schema.Int),
  },
  /** The leader sends a snapshot that fits into one message, in place of entries that it has discarded. */
  InstallSnapshot: { term: Schema.Int, snapshot: RaftSnapshot },
  /** The leader checks that it still leads, in read round number `asked` of its term. */
  Confirm: { term: Schema.Int, asked: Schema.Int },
  /** The response to `Confirm`: the follower knows of no later term. */
  Confirmed: { term: Schema.Int, asked: Schema.Int },
  /** A pre-candidate asks whether it would get a vote in the term after `term`. */
  RequestPreVote: { term: Schema.Int, lastLogIndex: Schema.Int, lastLogTerm: Schema.Int },
  /** The response to `RequestPreVote`. It does not bind the sender. */
  PreVote: { term: Schema.Int, voteGranted: Schema.Boolean },
  /**
   * A part of a larger snapshot: its JSON text from `offset` on. `done` marks the last chunk. Without `data`, this is a
   * heartbeat that follows the chunk at `offset`.
   */
  SnapshotChunk: {
    term: Schema.Int,
    lastIncludedIndex: Schema.Int,
    lastIncludedTerm: Schema.Int,
    offset: Schema.Int,
    data: Schema.String,
    done: Schema.Boolean,
  },
  /**
   * The response to a chunk that does not complete the snapshot: the `offset` that the follower needs next. The
   * response to a heartbeat also says whether the chunk before it `isMissing`.
   */
  ChunkReceived: {
    term: Schema.Int,
    lastIncludedIndex: Schema.Int,
    offset: Schema.Int,
    isMissing: Schema.optionalKey(Schema.Boolean),
  },
})

/** A follower's response to a client's request: the server that it believes to be the leader. */
export const NotLeader = Schema.TaggedStruct("NotLeader", { sequence: Schema.Int, leader: Schema.String })

/** All messages of a Raft cluster. */
export const RaftClusterMessage = Schema.Union([ServiceMessage, ViewMessage, RaftMessage, NotLeader])
