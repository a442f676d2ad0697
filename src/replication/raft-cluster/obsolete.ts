/**
 * The messages that a Raft server ignores forever.
 *
 * Only responses qualify. A request of an earlier term is answered with a rejection, which its sender may act on.
 *
 * @module
 */
import type { ObsoleteRule } from "../obsolete.ts"
import type { RaftClusterMessage } from "./message.ts"
import type { State } from "./state.ts"

/**
 * The rule for a server. It survives a crash: the term is durable, and a follower cannot become a candidate or the leader
 * without a new term.
 *
 * @param usesDuplicates - whether old responses matter: as a learner's sign of life, as the response to a probe, or
 *   after `matchIndex` is reset.
 */
export const obsoleteAtRaftServer =
  (usesDuplicates: boolean): ObsoleteRule<State, typeof RaftClusterMessage.Type> =>
  ({ currentTerm, role }, message, { from }) => {
    switch (message._tag) {
      case "Vote":
        if (message.term !== currentTerm) return message.term < currentTerm
        return !message.voteGranted || role._tag !== "Candidate" || role.votes.includes(from)
      case "PreVote":
        return message.term < currentTerm || (message.term === currentTerm && !message.voteGranted)
      case "Appended":
        if (message.term !== currentTerm) return message.term < currentTerm
        if (role._tag !== "Leader") return role._tag !== "Candidate"
        // Check-quorum counts even a duplicate.
        return role.active === undefined && !usesDuplicates && message.index <= role.matchIndex[from]
      case "Confirmed":
      case "ChunkReceived":
        return message.term < currentTerm
      default:
        return false
    }
  }
