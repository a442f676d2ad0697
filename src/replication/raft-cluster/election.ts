/**
 * Leader election: sections 5.2 and 5.4.1 of the paper. Pre-vote (9.6), leader stickiness (4.2.3) and the candidacy of
 * a server that is being removed (4.2.2) are from Ongaro's dissertation.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { checkQuorum } from "./check-quorum.ts"
import { isMajority, mayBeMember, peersOf } from "./members.ts"
import { checkLearner } from "./membership.ts"
import type { Settings } from "./options.ts"
import { replaceable } from "./replaceable.ts"
import { becomeLeader } from "./replication.ts"
import { including, lastIndex, server, type State, type Step, termAt, withField } from "./state.ts"
import { resetElectionTimer, stepDown } from "./timers.ts"

const { broadcast, cancelTimer, next, send } = server

type Position = { readonly lastLogIndex: number; readonly lastLogTerm: number }
type Termed = { readonly term: number }

const positionOf = (state: State): Position => ({
  lastLogIndex: lastIndex(state),
  lastLogTerm: termAt(state, lastIndex(state)),
})

/** The election restriction. A majority stores each committed entry, so a candidate that lacks one cannot win. */
const isUpToDate = ({ lastLogIndex, lastLogTerm }: Position, voter: State): boolean => {
  const own = positionOf(voter)
  return lastLogTerm > own.lastLogTerm || (lastLogTerm === own.lastLogTerm && lastLogIndex >= own.lastLogIndex)
}

/**
 * A server with a current leader ignores vote requests, and their terms too. Otherwise a removed server, which gets
 * no heartbeats, could depose every leader; and a new leader could write while the old one serves lease reads.
 */
export const ignoresCandidates = replaceable(
  "ignoresCandidates",
  (_: Settings, { isLoyal, role }: State): boolean => isLoyal || role._tag === "Leader",
)

/** A message of its leader makes a follower ignore candidates, until its election timer fires. */
export const becomeLoyal = replaceable(
  "becomeLoyal",
  (_: Settings, state: State): State => ({ ...state, isLoyal: true }),
)

/**
 * Starts the next term: the server votes for itself, and requests the votes of the other members.
 *
 * @term become a candidate - Increment `currentTerm`, set `votedFor` to itself, and count its own vote. Send
 *   `RequestVote` to the other members, and restart the election timer. If its own vote is a majority, become the
 *   leader.
 */
export const campaign = (settings: Settings, state: State): Step => {
  const { self } = settings
  const term = state.currentTerm + 1
  return andThen(
    next(
      { ...state, currentTerm: term, votedFor: self, role: { _tag: "Candidate", votes: [self] } },
      broadcast(peersOf(state, self), { _tag: "RequestVote", term, ...positionOf(state) }),
    ),
    (state) => resetElectionTimer(settings, state),
    (state) => tally(settings, state),
  )
}

/** The term stays, so a server that cannot win does not depose the leader when it is reachable again. */
export const preCampaign = replaceable("preCampaign", (settings: Settings, state: State): Step => {
  const { self } = settings
  return andThen(
    next(
      { ...state, role: { _tag: "PreCandidate", votes: [self] } },
      broadcast(peersOf(state, self), { _tag: "RequestPreVote", term: state.currentTerm, ...positionOf(state) }),
    ),
    (state) => resetElectionTimer(settings, state),
    (state) => tally(settings, state),
  )
})

/** With a majority, a pre-candidate becomes a candidate, and a candidate the leader. */
const tally = (settings: Settings, state: State): Step => {
  const { role } = state
  if (!("votes" in role) || !isMajority(state, role.votes)) return next(state)
  return role._tag === "PreCandidate"
    ? campaign(settings, state)
    : andThen(next(state, cancelTimer("election")), (state) => becomeLeader(settings, state))
}

/** The rules for terms, which apply before any other rule, and the rules for elections. */
export const election = (settings: Settings): ReadonlyArray<MachineRole<typeof server>> => {
  const { lastTerm, leaderHints, lease, self } = settings
  const wait = (state: State) => resetElectionTimer(settings, state)

  /** If `term > currentTerm`, adopt it, clear `votedFor`, and become a follower. */
  const seeTerm = (state: State, { term }: Termed) =>
    term <= state.currentTerm ? ignore : stepDown(settings, { ...state, currentTerm: term, votedFor: null })

  /**
   * If `term > currentTerm`, adopt it, clear `votedFor`, and become a follower.
   *
   * @extension stickiness - As the leader, or while `isLoyal`, do not respond, and ignore the request's `term`.
   * @extension leases - While `isLoyal`, do not respond, and ignore the request's `term`.
   */
  const seeCandidate = (state: State, message: Termed) =>
    ignoresCandidates(settings, state) ? ignore : seeTerm(state, message)

  /**
   * If `term` is current, become a follower, or only restart the election timer if it is one already. With
   * `leaderHints`, store the sender in `leader`.
   *
   * @extension stickiness - If `term` is current, first set `isLoyal`. While `isLoyal`, the election timer runs even if
   *   `currentTerm` has reached `terms`.
   */
  const follow = (state: State, { term }: Termed, { from: leader }: { readonly from: string }) => {
    // A deposed leader must not postpone an election.
    if (term < state.currentTerm) return ignore
    const role = state.role._tag === "Follower" ? state.role : { _tag: "Follower" } as const
    return wait(becomeLoyal(settings, { ...state, role: leaderHints ? { ...role, leader } : role }))
  }

  /**
   * A server whose removal is not known to be committed may have the only log that can win, so it still campaigns
   * (figure 4.6). `isMajority` does not count its own vote.
   */
  const mayCampaign = (state: State): boolean => state.currentTerm < lastTerm && mayBeMember(state, self)

  const count =
    (phase: "PreCandidate" | "Candidate") =>
    (
      state: State,
      { term, voteGranted }: Termed & { readonly voteGranted: boolean },
      { from: voter }: { readonly from: string },
    ) => {
      const { currentTerm, role } = state
      // A vote counts only in its own phase and term, and once.
      if (role._tag !== phase || term !== currentTerm || !voteGranted || role.votes.includes(voter)) return ignore
      return tally(settings, { ...state, role: { ...role, votes: including(role.votes, voter) } })
    }

  return [
    {
      receive: {
        RequestVote: seeCandidate,
        Vote: seeTerm,
        AppendEntries: seeTerm,
        Appended: seeTerm,
        InstallSnapshot: seeTerm,
        Confirm: seeTerm,
        Confirmed: seeTerm,
        // This is the sender's current term, not the one that it would start.
        RequestPreVote: seeCandidate,
        PreVote: seeTerm,
        SnapshotChunk: seeTerm,
        ChunkReceived: seeTerm,
      },
    },
    {
      /** Start the election timer. */
      start: wait,
      receive: {
        /**
         * If `term < currentTerm`, respond with a `Vote` that is not granted. Otherwise, if `votedFor` is null or the
         * candidate, and the candidate's log is at least as up to date, set `votedFor`, grant the `Vote`, and restart
         * the election timer. In any other case, do not respond. A log is *at least as up to date* if its last entry
         * has a later term, or the same term and at least the same index.
         *
         * @extension pre-vote - A pre-candidate that grants the vote becomes a follower.
         */
        RequestVote: (state, message, { from: candidate }) => {
          const { currentTerm, role, votedFor } = state
          const vote = (voteGranted: boolean) => send(candidate, { _tag: "Vote", term: currentTerm, voteGranted })
          if (ignoresCandidates(settings, state)) return ignore
          // The rejection tells the candidate the current term.
          if (message.term < currentTerm) return next(state, vote(false))
          // One vote per term gives at most one leader per term. A rejection would tell the candidate nothing.
          if (!isUpToDate(message, state) || (votedFor !== null && votedFor !== candidate)) return ignore
          // The voter gives the candidate a whole timeout to win, and does not compete with it meanwhile.
          const voter: State = role._tag === "PreCandidate" ? { ...state, role: { _tag: "Follower" } } : state
          return andThen(next({ ...voter, votedFor: candidate }, vote(true)), wait)
        },
        /**
         * As a candidate of this `term`, add the sender of a granted vote to `votes`. With a majority of the members,
         * become the leader.
         *
         * @extension check-quorum - A new leader sets `active` to itself, and restarts the election timer instead of
         *   cancelling it.
         * @extension membership - If `changes` is not 0, a new leader always appends a no-op.
         * @extension reads - With `reads`, a new leader always appends a no-op.
         */
        Vote: count("Candidate"),
        /**
         * If `term < currentTerm`, respond with a `PreVote` that is not granted. Otherwise grant the `PreVote` if the
         * candidate's log is at least as up to date, and do not respond if it is not. Change no state and no timer.
         */
        RequestPreVote: (state, message, { from: candidate }) => {
          const { currentTerm: term } = state
          const vote = (voteGranted: boolean) => next(state, send(candidate, { _tag: "PreVote", term, voteGranted }))
          if (ignoresCandidates(settings, state)) return ignore
          // Without this rejection, a server with the best log but an old term could never start an election.
          if (message.term < term) return vote(false)
          // The server has not voted in the next term, and a pre-vote is neither recorded nor exclusive.
          return isUpToDate(message, state) ? vote(true) : ignore
        },
        /**
         * As a pre-candidate of this `term`, add the sender of a granted pre-vote to `votes`. With a majority of the
         * members, become a candidate.
         */
        PreVote: count("PreCandidate"),
        AppendEntries: follow,
        InstallSnapshot: follow,
        SnapshotChunk: follow,
        // A confirmation grants a lease, which is safe only if the follower grants no vote until it has expired.
        /** With leases, if `term` is current, become a follower, set `isLoyal`, and restart the election timer. */
        Confirm: (state, message, context) =>
          lease > 0 ? follow({ ...state, isLoyal: true }, message, context) : ignore,
      },
      timers: {
        /**
         * Unless it is the leader, clear `leader`, and become a candidate.
         *
         * @extension pre-vote - Instead of becoming a candidate, keep the term and `votedFor`, and become a
         *   pre-candidate with only itself in `votes`. Send `RequestPreVote` to the other members, and restart the
         *   election timer. If its own vote is a majority, become a candidate.
         * @extension stickiness - Unless it is the leader, first clear `isLoyal`. If `currentTerm` has reached `terms`,
         *   start no election.
         * @extension check-quorum - As the leader, become a follower unless a majority of the members is `active`.
         *   Otherwise reset `active` to itself, and restart the election timer.
         * @extension membership - As the leader, drop a `learner` that `isSlow` and not `isActive`. For any other
         *   learner, set `isSlow` and clear `isActive`. The leader's election timer runs while it has a learner. A
         *   non-leader that is in neither the committed configuration nor a later one only restarts the timer.
         * @extension leases - Unless it is the leader, first clear `isLoyal`.
         */
        election: (given) => {
          if (given.role._tag === "Leader") {
            return andThen(checkQuorum(settings, given), (state) => wait(checkLearner(state)))
          }
          // The leader has been silent for a whole timeout, or the election has no winner.
          const role = given.role._tag === "Follower" ? withField(given.role, "leader", undefined) : given.role
          const state = { ...given, role, isLoyal: false }
          if (!mayCampaign(state)) return wait(state)
          return preCampaign(settings, state)
        },
      },
    },
  ]
}
