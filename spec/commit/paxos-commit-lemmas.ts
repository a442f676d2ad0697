/**
 * # Step lemmas of Paxos Commit
 *
 * The rules about ballots that Paxos Commit shares with the other kinds of Paxos.
 *
 * @module
 */
import type { paxosCommitAcceptor, paxosCommitLeader, PaxosCommitRoles } from "../../src/commit/index.ts"
import { inBallot, Value, type Values } from "../../src/commit/paxos-commit/message.ts"
import type { Properties, StateOf } from "../../src/index.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { ballotLemmas, type BallotSystem, sends } from "../consensus/ballot-lemmas.ts"

type Acceptor = StateOf<ReturnType<typeof paxosCommitAcceptor>>
type Leader = StateOf<ReturnType<typeof paxosCommitLeader>>

/**
 * The {@link ballotLemmas} of Paxos Commit. `acceptsProposals` is about the leaders' ballots, since an acceptor buffers
 * the votes of ballot 0. A leader also learns from the votes of an earlier ballot, but counts them in that ballot.
 */
export const paxosCommitLemmas = (
  system: BallotSystem,
  { acceptors, leaders, participants }: PaxosCommitRoles,
): Properties => {
  const valuesBy = (valueOf: (participant: string) => Value): Values =>
    Object.fromEntries(participants.map((name) => [name, valueOf(name)]))
  const unanimous = Value.literals.map((value) => valuesBy(() => value))
  const oneAborts = participants.map((one) => valuesBy((name) => name === one ? "aborted" : "prepared"))
  const votesIn = ({ accepts }: Leader, ballot: number): number =>
    Object.values(accepts).flatMap((votes) => Object.values(votes)).filter((vote) => vote.ballot === ballot).length
  return ballotLemmas<Acceptor, Leader>(system, {
    acceptors,
    leaders,
    accepts: ({ accepted }, ballot, receive) => {
      if (ballot === 0) return true
      // A ballot has one proposal, so only a duplicate can follow a vote.
      const hasVoted = participants.every((name) => accepted[name]?.ballot === ballot)
      return (hasVoted ? [valuesBy((name) => accepted[name].value)] : [...unanimous, ...oneAborts]).every((values) => {
        const reaction = receive({ _tag: "Phase2a", ballot, values })
        return sends(reaction, { _tag: "Phase2b", ballot, values }) &&
          isSameValue(reaction.state.accepted, inBallot(ballot, values))
      })
    },
    tally: ({ ballot, promises }) => ({ ballot, counted: Object.keys(promises) }),
    disregards: (leader, ballot, receive) =>
      receive({ _tag: "Phase1b", ballot, accepted: {} })._tag === "Ignored" &&
      unanimous.every((values) => {
        const reaction = receive({ _tag: "Phase2b", ballot, values })
        if (reaction._tag !== "Next") return true
        return reaction.state.decision === "none"
          ? votesIn(reaction.state, leader.ballot) === votesIn(leader, leader.ballot)
          : votesIn(leader, ballot) + 1 > acceptors.length / 2
      }),
  })
}
