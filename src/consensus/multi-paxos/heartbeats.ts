/**
 * The heartbeats of Multi-Paxos, which the papers leave out. They keep followers from starting an election, and
 * retransmit whatever may have been lost.
 *
 * A plain heartbeat repeats everything to every peer. An *acknowledged* heartbeat sends a subset of the same messages,
 * and only to the peers that respond. Its cost does not grow with the log, and a server that can send but not receive
 * delays no election.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { fitting } from "../../system/process/message-size.ts"
import { ignore } from "../../system/process/process.ts"
import { server, type State } from "./state.ts"

const { broadcast, next, send, setTimer } = server

/** Repeats the latest `Prepare` to a peer. */
const prepare = (role: Exclude<State["role"], { readonly _tag: "Follower" }>, peer: string) => {
  const resumed = role._tag === "Candidate" ? role.reportedBelow?.[peer] : undefined
  return send(peer, { _tag: "Prepare", ballot: role.ballot, slot: resumed ?? role.slot })
}

/** The rules for sending and acknowledging heartbeats. */
export const heartbeats = ({ acknowledgedHeartbeats, batchBytes, peers }: {
  readonly peers: ReadonlyArray<string>
  readonly acknowledgedHeartbeats: boolean
  readonly batchBytes: number
}): MachineRole<typeof server> => ({
  timers: {
    /**
     * As a leader or candidate, broadcast `Heartbeat`, and set the timer again. With plain heartbeats, broadcast
     * `Prepare` instead, and as the leader also every open `Accept` and `Chosen` for the whole log.
     */
    heartbeat: (state) => {
      const { log, role } = state
      if (role._tag === "Follower") return ignore
      if (acknowledgedHeartbeats) {
        return next(state, setTimer("heartbeat"), broadcast(peers, { _tag: "Heartbeat", chosen: log.length }))
      }
      const { ballot } = role
      const repeated = [setTimer("heartbeat"), ...peers.map((peer) => prepare(role, peer))]
      if (role._tag === "Candidate") return next(state, repeated)
      return next(
        state,
        repeated,
        role.proposals.flatMap(({ entry, slot }) => broadcast(peers, { _tag: "Accept", ballot, slot, entry })),
        log.flatMap((entry, slot) => broadcast(peers, { _tag: "Chosen", slot, entry })),
      )
    },
  },
  receive: {
    /** Reply `HeartbeatAck` with the slots below `chosen` that `log` lacks. Leave the timer `election` running. */
    Heartbeat: (state, { chosen }, { from }) => {
      const start = state.log.length
      return next(state, send(from, { _tag: "HeartbeatAck", ...start < chosen && { missing: { start, end: chosen } } }))
    },
    /**
     * As a leader or candidate, repeat `Prepare` to the sender. As the leader, also send a batch of `Accept` for the
     * proposals that lack its vote, and a batch of `Chosen` for the `missing` slots.
     */
    HeartbeatAck: (state, { missing }, { from }) => {
      const { log, role } = state
      if (role._tag === "Follower") return ignore
      if (role._tag === "Candidate") return next(state, prepare(role, from))
      const { ballot, proposals } = role
      const { end, start } = missing ?? { start: 0, end: 0 }
      return next(
        state,
        prepare(role, from),
        fitting(proposals.filter(({ accepted }) => !accepted.includes(from)), batchBytes)
          .map(({ entry, slot }) => send(from, { _tag: "Accept", ballot, slot, entry })),
        fitting(log.slice(start, end), batchBytes)
          .map((entry, index) => send(from, { _tag: "Chosen", slot: start + index, entry })),
      )
    },
  },
})
