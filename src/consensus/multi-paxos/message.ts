/**
 * The messages and log entries of Multi-Paxos.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * An entry of the log: a client's operation, or a no-op that fills a gap.
 *
 * @category Multi-Paxos
 */
export const LogEntry = Schema.TaggedUnion({
  Operation: { client: Schema.String, sequence: Schema.Int, operation: Schema.Json },
  Noop: {},
})
/**
 * The type of {@link LogEntry}.
 *
 * @category Multi-Paxos
 */
export type LogEntry = typeof LogEntry.Type

/**
 * A vote for an entry in a ballot.
 *
 * @category Multi-Paxos
 */
export const SlotVote = Schema.Struct({ slot: Schema.Int, ballot: Schema.Int, entry: LogEntry })
/**
 * The type of {@link SlotVote}.
 *
 * @category Multi-Paxos
 */
export type SlotVote = typeof SlotVote.Type

/** An entry that is chosen. */
export const ChosenEntry = Schema.Struct({ slot: Schema.Int, entry: LogEntry })
/** The type of {@link ChosenEntry}. */
export type ChosenEntry = typeof ChosenEntry.Type

/** What a leader or candidate had sent to a peer before a heartbeat. */
export const Mark = Schema.Struct({
  /** An alternating bit, which flips with each retransmission to this peer. */
  bit: Schema.Boolean,
  /** A leader's open proposals were below this slot. A candidate had requested the votes from this slot on. */
  slot: Schema.Int,
})
/** The type of {@link Mark}. */
export type Mark = typeof Mark.Type

/**
 * The messages of Multi-Paxos.
 *
 * @category Multi-Paxos
 */
export const LogMessage = Schema.TaggedUnion({
  /** A client's request, with its sequence number. */
  Request: { sequence: Schema.Int, operation: Schema.Json },
  /** The response to the request with this sequence number. */
  Response: { sequence: Schema.Int, result: Schema.Json },
  /** Phase 1a, from this slot on. For earlier slots, the candidate has the outcome or the receiver's votes. */
  Prepare: {
    ballot: Schema.Int,
    slot: Schema.Int,
    /** The sender only asserts its ballot, and needs no `Promise`. */
    keepAlive: Schema.optionalKey(Schema.Literal(true)),
  },
  /** Phase 1b: a server promises, and reports its latest vote in each of these slots. */
  Promise: { ballot: Schema.Int, votes: Schema.Array(SlotVote) },
  /** Phase 1b, if the votes exceed one batch: those below `slot`. Another `Prepare` requests the rest. */
  PartialPromise: { ballot: Schema.Int, votes: Schema.Array(SlotVote), slot: Schema.Int },
  /** Phase 2a, for one slot. */
  Accept: { ballot: Schema.Int, slot: Schema.Int, entry: LogEntry },
  /** Phase 2b, for one slot. */
  Accepted: { ballot: Schema.Int, slot: Schema.Int },
  /** A nack of a `Prepare` or an `Accept`: the server has promised this higher ballot. */
  Preempted: { ballot: Schema.Int },
  /** An entry is chosen. */
  Chosen: { slot: Schema.Int, entry: LogEntry },
  /** A leader or candidate has this many entries in its log. The response echoes the `mark`. */
  Heartbeat: { chosen: Schema.Int, mark: Schema.optionalKey(Mark) },
  /** The response to a `Heartbeat`, with the slots from `start` to before `end` that the server has not applied. */
  HeartbeatAck: {
    missing: Schema.optionalKey(Schema.Struct({ start: Schema.Int, end: Schema.Int })),
    mark: Schema.optionalKey(Mark),
  },
})
