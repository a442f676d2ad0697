/**
 * The variants of a Multi-Paxos server with a rule turned off, for cheaper models and for the files of earlier releases.
 * Each function takes a deployed role, and replaces the handlers that the options change.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { ignore } from "../../system/process/process.ts"
import type { RulesOf } from "../../system/rules/settings.ts"
import { prepareFor } from "./heartbeats.ts"
import { server, type State } from "./state.ts"

const { broadcast, next, send, setTimer } = server

type Role = MachineRole<typeof server>
type Rules = RulesOf<"multiPaxosServer">

/** A candidate that times out gives up its ballot, and starts a higher one. */
const raisingBallots = (leader: Role): Role => ({
  ...leader,
  timers: {
    election: (state, context) => leader.timers!.election!({ ...state, role: { _tag: "Follower" } }, context),
  },
})

/** The leader role under these rules. */
export const leaderVariant = (deployed: Role, rules: Rules): Role => {
  // Without nacks, a timeout is the only sign that a ballot is too low.
  const leader = rules.acknowledgedHeartbeats && rules.sendsNacks ? deployed : raisingBallots(deployed)
  if (rules.acknowledgedHeartbeats && rules.pacedRetransmission) return leader
  return { ...leader, receive: { ...leader.receive, Chosen: () => ignore } }
}

/** A plain heartbeat repeats everything to every peer: `Prepare`, each open `Accept`, and `Chosen` for the whole log. */
const plainHeartbeat = (peers: ReadonlyArray<string>) => (state: State) => {
  const { log, role } = state
  if (role._tag === "Follower") return ignore
  const { ballot } = role
  const repeated = [setTimer("heartbeat"), ...peers.map((peer) => send(peer, prepareFor(role, peer)))]
  if (role._tag === "Candidate") return next(state, repeated)
  return next(
    state,
    repeated,
    role.proposals.flatMap(({ entry, slot }) => broadcast(peers, { _tag: "Accept", ballot, slot, entry })),
    log.flatMap((entry, slot) => broadcast(peers, { _tag: "Chosen", slot, entry })),
  )
}

/** A heartbeat without a mark, so that every acknowledgement causes a retransmission. */
const unpacedHeartbeat = (peers: ReadonlyArray<string>) => (state: State) =>
  state.role._tag === "Follower"
    ? ignore
    : next(state, setTimer("heartbeat"), broadcast(peers, { _tag: "Heartbeat", chosen: state.log.length }))

/** The heartbeats under these rules. */
export const heartbeatsVariant = (deployed: Role, rules: Rules, peers: ReadonlyArray<string>): Role => {
  if (!rules.acknowledgedHeartbeats) return { ...deployed, timers: { heartbeat: plainHeartbeat(peers) } }
  return rules.pacedRetransmission ? deployed : { ...deployed, timers: { heartbeat: unpacedHeartbeat(peers) } }
}

/** The acceptor role under these rules. Without nacks, it ignores a ballot that is too low. */
export const acceptorVariant = (deployed: Role, { sendsNacks }: Rules): Role =>
  sendsNacks ? deployed : {
    receive: {
      Prepare: (state, prepare, context) =>
        prepare.ballot < state.promised ? ignore : deployed.receive!.Prepare!(state, prepare, context),
      Accept: (state, accept, context) =>
        accept.ballot < state.promised ? ignore : deployed.receive!.Accept!(state, accept, context),
    },
  }
