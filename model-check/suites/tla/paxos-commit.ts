/**
 * The suite for Paxos Commit, with TLC's counts for `PaxosCommit`, and two seeded bugs.
 *
 * @module
 */
import { PaxosCommit, Phase2a, Phase2b, Val } from "../../../spec/tla/paxos-commit.ts"
import { add, majorities, type Model, names, range, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, symbolic, violated } from "../rows.ts"
import { paxosCommitPage } from "./paxos-commit.page.ts"

const constants = {
  rms: atLeast(1, "resource managers"),
  acceptors: atLeast(1, "acceptors"),
  ballots: atLeast(1, "ballots, numbered from 0"),
}

type Constants = ConstantsOf<typeof constants>

/** The leader of a higher ballot aborts, whatever the acceptors report. */
const ignoresVotes = (constants: Constants): Model<PaxosCommit> => {
  const { acceptors, ballots, rms } = constants
  return variant(PaxosCommit(constants), "PaxosCommit, reported votes ignored", ({ action }) => ({
    actions: {
      phase2a: action(
        { bal: range(1, ballots - 1), rm: names("rm", rms), majority: majorities(names("a", acceptors)) },
        (s, { bal, majority, rm }) =>
          !s.messages.some({ _tag: "Phase2a", ins: rm, bal }) &&
          majority.every((acc) => s.messages.some({ _tag: "Phase1b", ins: rm, acc, mbal: bal })) && {
            messages: add(Phase2a.make({ ins: rm, bal, val: "aborted" })),
          },
      ),
    },
  }))
}

/** An acceptor votes in a ballot although it has joined a higher one. */
const forgetsPromise = (constants: Constants): Model<PaxosCommit> => {
  const { acceptors, ballots, rms } = constants
  return variant(PaxosCommit(constants), "PaxosCommit, a promise not remembered", ({ action }) => ({
    actions: {
      phase2b: action(
        { acc: names("a", acceptors), rm: names("rm", rms), bal: range(0, ballots - 1), val: Val },
        (s, { acc, bal, rm, val }) =>
          s.messages.has(Phase2a.make({ ins: rm, bal, val })) && {
            aState: { [rm]: { [acc]: { mbal: bal, bal, val } } },
            messages: add(Phase2b.make({ ins: rm, acc, bal, val })),
          },
      ),
    },
  }))
}

const base = { rms: 1, acceptors: 3, ballots: 2 }

/** The suite `paxos-commit`. */
export const paxosCommitSuite: Suite = suite({
  name: "tla/paxos-commit",
  page: paxosCommitPage,
  description: "Atomic commitment with one Paxos instance per resource manager",
  source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 4; specification PaxosCommit",
  constants,
  // dprint-ignore
  configurations: [
    holds("1-rm", "One resource manager, three acceptors", { constants: base, model: PaxosCommit }),
    holds("2-rms", "Two resource managers, three acceptors", {
      constants: { ...base, rms: 2 }, model: PaxosCommit, distinct: 1321761, generated: 16959159, depth: 28,
    }),
    symbolic("3-rms", "Three resource managers, three acceptors", {
      constants: { ...base, rms: 3 }, model: PaxosCommit,
    }),
    holds("one-acceptor", "Three resource managers and one acceptor, which is two-phase commit", {
      constants: { ...base, rms: 3, acceptors: 1 }, model: PaxosCommit,
    }),
    violated("sabotage-votes-ignored", "A new leader ignores the reported votes", {
      constants: base, model: ignoresVotes, violates: "commits", steps: 13,
    }),
    violated("sabotage-promise-forgotten", "An acceptor votes in a ballot below its promise", {
      constants: base, model: forgetsPromise, violates: "commits", steps: 13,
    }),
  ],
})
