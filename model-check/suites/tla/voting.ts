/**
 * The suite for voting, with TLC's counts for `Voting`, and quorums that do not intersect.
 *
 * @module
 */
import { type ConsensusConstants, Voting } from "../../../spec/tla/voting.ts"
import { type Model, names } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { votingPage } from "./voting.page.ts"

/** Any single acceptor is a quorum. */
const anyQuorum = (constants: ConsensusConstants): Model<Voting> =>
  Voting(constants, names("a", constants.acceptors).map((acceptor) => [acceptor]))

const constants = {
  acceptors: atLeast(1, "acceptors"),
  values: atLeast(1, "values that can be chosen"),
  ballots: atLeast(1, "ballots, numbered from 0"),
}

/** The suite `voting`. */
export const votingSuite: Suite = suite({
  name: "tla/voting",
  page: votingPage,
  description: "The abstract algorithm behind Paxos, without messages",
  source: "Lamport, The Paxos algorithm, or how to win a Turing Award (2019); specification Voting",
  constants,
  // dprint-ignore
  configurations: [
    holds("2-ballots", "Two ballots", {
      constants: { acceptors: 3, values: 2, ballots: 2 }, model: Voting, distinct: 599, depth: 11,
    }),
    holds("3-ballots", "Three ballots", {
      constants: { acceptors: 3, values: 2, ballots: 3 }, model: Voting, distinct: 6752, generated: 41017, depth: 16,
    }),
    violated("sabotage-disjoint-quorums", "A single acceptor is a quorum", {
      constants: { acceptors: 3, values: 2, ballots: 3 }, model: anyQuorum, violates: "chooses", steps: 3,
    }),
  ],
})
