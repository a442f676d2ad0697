/**
 * # Lemmas about the votes of Multi-Paxos
 *
 * The invariants of Lamport's Voting specification, for every slot. Unlike the refinement of `slot-votes.ts`, they need
 * no bound on ballots or slots, so they suit long random walks.
 *
 * @module
 */
import type { QuorumSystem, SlotVote } from "../../src/consensus/index.ts"
import type { Language, Properties, State } from "../../src/index.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { asLemma } from "../lemma.ts"
import type { SlotVoteVariables } from "./slot-votes.ts"

/**
 * The lemmas, for a service with the history of votes.
 *
 * | property | meaning |
 * |---|---|
 * | `logIsChosen` | a quorum has voted for each entry of a log, in one ballot |
 * | `promisesAreKept` | a promise never decreases, and a server votes only in the ballot that it has promised |
 * | `votesAreSafe` | no other entry has a vote in the same ballot, or can still be chosen in a lower one |
 */
export const voteLemmas = (
  { always, step }: Pick<Language<SlotVoteVariables>, "always" | "step">,
  { members: servers, phase2 }: QuorumSystem,
): Properties => {
  type Observed = State<SlotVoteVariables>
  const votesIn = ({ cast }: Observed, slot: number) =>
    servers.flatMap((name) => cast[name].filter((vote) => vote.slot === slot))
  const hasCast = ({ cast }: Observed, name: string, { ballot, slot }: SlotVote): boolean =>
    cast[name].some((vote) => vote.slot === slot && vote.ballot === ballot)
  const newVotes = (before: Observed, after: Observed, name: string) =>
    after.cast[name].filter((vote) => !hasCast(before, name, vote))
  const isQuorum = (isIn: (name: string) => boolean): boolean => phase2.some((quorum) => quorum.every(isIn))
  return {
    logIsChosen: always(
      { server: servers },
      (s, { server }) =>
        s.log[server].every((entry, slot) =>
          votesIn(s, slot).some((vote) => isSameValue(vote.entry, entry) && isQuorum((name) => hasCast(s, name, vote)))
        ),
    ),
    promisesAreKept: asLemma(step(
      { server: servers },
      (before, after, { server }) =>
        after.promised[server] >= before.promised[server] &&
        newVotes(before, after, server).every(({ ballot }) => ballot === after.promised[server]),
    )),
    votesAreSafe: asLemma(step(
      { server: servers },
      (before, after, { server }) =>
        newVotes(before, after, server).every(({ ballot, entry, slot }) =>
          votesIn(after, slot).every((rival) =>
            rival.ballot > ballot || isSameValue(rival.entry, entry) ||
            (rival.ballot < ballot &&
              !isQuorum((name) => hasCast(after, name, rival) || after.promised[name] <= rival.ballot))
          )
        ),
    )),
  }
}
