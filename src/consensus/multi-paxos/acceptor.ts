/**
 * The acceptor of Multi-Paxos. It votes slot by slot as in single-decree Paxos, but one promise covers all slots.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { fitting } from "../../system/process/message-size.ts"
import type { SlotVote } from "./message.ts"
import { server, type State } from "./state.ts"

const { next, send } = server

/** Merges two lists of votes, keeping the vote with the highest ballot in each slot. */
export const withVotes = (votes: ReadonlyArray<SlotVote>, more: ReadonlyArray<SlotVote>): ReadonlyArray<SlotVote> => {
  const highest = new Map<number, SlotVote>()
  for (const vote of [...votes, ...more]) {
    const known = highest.get(vote.slot)
    if (known === undefined || vote.ballot > known.ballot) highest.set(vote.slot, vote)
  }
  return [...highest.values()].toSorted((one, other) => one.slot - other.slot)
}

/**
 * The acceptor role of a server.
 *
 * @param batchBytes - the size limit of the votes in one message.
 */
export const acceptor = (batchBytes: number): MachineRole<typeof server> => {
  const nack = (state: State, from: string) => next(state, send(from, { _tag: "Preempted", ballot: state.promised }))

  return {
    receive: {
      /**
       * If `ballot < promised`, respond `Preempted` with `promised`. Otherwise set `promised` to `ballot`, and unless a
       * vote has this ballot, respond `Promise` with the votes from `slot` on.
       *
       * @extension batches - If the votes exceed `batchBytes`, reply `PartialPromise` with the first batch instead.
       * @extension acknowledged-heartbeats - With `keepAlive`, send no `Promise`.
       */
      Prepare: (state, { ballot, keepAlive, slot }, { from }) => {
        if (ballot < state.promised) return nack(state, from)
        const after = { ...state, promised: ballot }
        // If it has voted in this ballot, the leader is past phase 1 and this is a heartbeat. Otherwise its promise may
        // have been lost.
        if (keepAlive || state.votes.some((vote) => vote.ballot === ballot)) return next(after)
        const votes = state.votes.filter((vote) => vote.slot >= slot)
        const batch = fitting(votes, batchBytes)
        if (batch.length === votes.length) return next(after, send(from, { _tag: "Promise", ballot, votes }))
        return next(
          after,
          send(from, { _tag: "PartialPromise", ballot, votes: batch, slot: votes[batch.length].slot }),
        )
      },
      /**
       * If `ballot < promised`, respond `Preempted` with `promised`. Otherwise set `promised` to `ballot`, replace any
       * lower vote in this slot, and respond `Accepted`.
       */
      Accept: (state, { ballot, entry, slot }, { from }) =>
        ballot < state.promised ? nack(state, from) : next(
          { ...state, promised: ballot, votes: withVotes(state.votes, [{ slot, ballot, entry }]) },
          send(from, { _tag: "Accepted", ballot, slot }),
        ),
    },
  }
}
