/**
 * The deployed server of Raft with any flow control, for the proof of its logs. This is trusted code. It restates no
 * rule about terms, votes, logs or commitment.
 *
 * A leader may send any part of its log to any follower at any time, as a `Batch`, which the deployed handler of
 * `AppendEntries` receives. The messages of the deployed flow control are lost instead. So the proof assumes that each
 * `AppendEntries` is a batch that its sender could also send after the step, and that no snapshot is sent.
 *
 * @module
 */
import { Schema, Struct } from "effect"
import { isServedAsRead } from "../../../src/history/failed-operation.ts"
import {
  fillWindow,
  sendFromNextIndex,
  sendHeartbeats,
  sendMore,
  sendProbe,
} from "../../../src/replication/raft-cluster/flow-control.ts"
import { RaftClusterMessage, RaftMessage } from "../../../src/replication/raft-cluster/message.ts"
import type { Settings } from "../../../src/replication/raft-cluster/options.ts"
import { batchAfter } from "../../../src/replication/raft-cluster/payload.ts"
import { type Progress, withProgress } from "../../../src/replication/raft-cluster/progress.ts"
import { reconfirmReads } from "../../../src/replication/raft-cluster/reads.ts"
import { raftServer } from "../../../src/replication/raft-cluster/server.ts"
import { applyRequest } from "../../../src/replication/raft-cluster/state-machine.ts"
import { lastIndex, server, type State, type Step } from "../../../src/replication/raft-cluster/state.ts"
import { resetElectionTimer } from "../../../src/replication/raft-cluster/timers.ts"
import { responseTo } from "../../../src/replication/sessions.ts"
import { untyped } from "../../../src/system/process/machine.ts"
import { fitting } from "../../../src/system/process/message-size.ts"
import { type AnyProcess, ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import type { ProofFocus } from "../../../src/system/proof/language.ts"
import { simpleFitting } from "../../simple-fitting.ts"

const Batch = Schema.TaggedStruct("Batch", Struct.omit(RaftMessage.cases.AppendEntries.fields, ["_tag"]))

const messages = Schema.Union([RaftClusterMessage, Batch])

/** A message of the adapted processes. */
export type Message = typeof messages.Type

/** The messages that only snapshots and reads need. */
const UNUSED = ["InstallSnapshot", "SnapshotChunk", "ChunkReceived", "Confirm", "Confirmed"]

/** A deployed server whose batches start at any of the `numbers`, and have any of them as their length. */
export const withAnyBatches = (
  definition: Parameters<typeof raftServer>[0],
  numbers: ReadonlyArray<number>,
): AnyProcess => {
  const deployed: AnyProcess = raftServer(definition)
  const { AppendEntries, ...others } = Struct.omit(deployed.receive, UNUSED) as AnyProcess["receive"]
  const replicate = server.input(
    { to: definition.servers, after: numbers, count: numbers },
    (state, { after, count, to }) => {
      if (state.role._tag !== "Leader" || to === definition.self || after > lastIndex(state)) return ignore
      // Only a snapshot retains entries, and that field is outside the focus.
      const uncompacted = { ...state, retained: undefined } as unknown as State
      const batch = batchAfter({ batchBytes: Infinity } as Settings, uncompacted, after, count)
      return untyped.next(state, untyped.send(to, { ...batch, _tag: "Batch" })) as Step
    },
  )
  return {
    ...deployed,
    messages,
    receive: { ...others, AppendEntries: () => ignore, Batch: AppendEntries },
    inputs: { replicate },
  }
}

const client = machine({ durable: {}, messages })

/** Stands for any client: it sends any operation to any server, with any of the `numbers` as its sequence number. */
export const anyClient = (
  servers: ReadonlyArray<string>,
  operations: ReadonlyArray<string>,
  numbers: ReadonlyArray<number>,
): AnyProcess =>
  client.process({
    initial: {},
    inputs: {
      request: client.input(
        { to: servers, operation: operations, sequence: numbers },
        (state, { operation, sequence, to }) =>
          client.next(state, client.send(to, { _tag: "Request", view: 0, sequence, operation })),
      ),
    },
    receive: { Response: () => ignore, SessionExpired: () => ignore },
  })

const unchanged = (_: Settings, state: State): Step => server.next(state)

const storing = (_: Settings, state: State, progress: Progress): Step => server.next(withProgress(state, progress))

const withMatchIndex: typeof withProgress = (state, { follower, matchIndex }) =>
  state.role._tag === "Leader"
    ? { ...state, role: { ...state.role, matchIndex: { ...state.role.matchIndex, [follower]: matchIndex } } }
    : state

/**
 * Flow control, timers, sessions and reads, as far as the proof tracks them: at most, they store a `matchIndex` that
 * their caller has computed. These definitions agree with the real functions only within the proof's focus.
 */
export const definitions: NonNullable<ProofFocus["definitions"]> = [
  { call: fitting, as: simpleFitting },
  { call: applyRequest, as: (_: Settings, state: State) => state },
  { call: responseTo, as: () => undefined },
  { call: isServedAsRead, as: () => false },
  { call: resetElectionTimer, as: unchanged },
  { call: reconfirmReads, as: unchanged },
  { call: withProgress, as: withMatchIndex },
  { call: sendMore, as: unchanged },
  { call: sendHeartbeats, as: unchanged },
  { call: fillWindow, as: unchanged },
  { call: sendProbe, as: storing },
  { call: sendFromNextIndex, as: storing },
]
