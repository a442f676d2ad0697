/**
 * # Proof of single-decree Paxos
 *
 * Agreement for any number of proposers and acceptors, and any quorums that intersect. The central lemma,
 * `proposalsAreSafe`, is the invariant of Lamport's `Voting` specification: below a proposal, no other value has been
 * or can be chosen. The other lemmas connect it to the messages and the local states.
 *
 * @module
 */
import type { PaxosVote } from "../../src/consensus/single-decree-paxos.ts"
import { singleDecreePaxosProcesses } from "../../src/consensus/single-decree-paxos/constructors.ts"
import type { ProofLanguage, Unknowns, ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/**
 * The proof that single-decree Paxos is safe for any number of proposers and acceptors.
 *
 * @category Proofs
 */
export const singleDecreePaxosProof: Proof = proof(
  { name: "consensus/single-decree-paxos", module: import.meta.url },
  (any) => {
    const proposers = any.names("p", "proposers")
    const acceptors = any.names("a", "acceptors")
    const quorums = any.quorums("quorums", acceptors)
    const proposal = any.choice("proposal", proposers, any.names("v", "values"))
    const rounds = any.budgets("rounds", proposers)
    const language = any.system({
      processes: singleDecreePaxosProcesses(
        proposers,
        (p) => ({ value: proposal(p), rounds: rounds(p) }),
        quorums,
        any.fixed("sendsNacks", true),
      ),
    })
    return singleDecreeStatements(any, language, { proposers, acceptors, quorums }, (_, p) => proposal(p))
  },
)

type Language = ProofLanguage<ReturnType<typeof singleDecreePaxosProcesses<`p${number}`, `a${number}`>>, {}>

interface Roles {
  readonly proposers: ReadonlyArray<`p${number}`>
  readonly acceptors: ReadonlyArray<`a${number}`>
  readonly quorums: { readonly phase2: ReadonlyArray<ReadonlyArray<`a${number}`>> }
}

/** The claims and lemmas, whether the `proposal` of a proposer is a constant or part of its state. */
export const singleDecreeStatements = (
  any: Unknowns,
  { always, lemma }: Language,
  { acceptors, proposers, quorums }: Roles,
  proposal: (s: any, proposer: `p${number}`) => string | null,
) => {
  type View = ViewOf<typeof always>
  type Acceptor = (typeof acceptors)[number]

  const isProposed = (s: View, ballot: number, value: string) =>
    s.sent("Accept").some((accept) => accept.ballot === ballot && accept.value === value)
  const isGenuine = (s: View, vote: PaxosVote | null) => vote === null || isProposed(s, vote.ballot, vote.value)
  const hasVoted = (s: View, a: Acceptor, ballot: number) =>
    s.sent("Accepted", { from: a }).some((accepted) => accepted.ballot === ballot)
  /** The acceptor has promised `ballot`, and below that ballot it has cast no vote later than `vote`. */
  const covers = (s: View, a: Acceptor, ballot: number, vote: PaxosVote | null) =>
    s.state(a).promised >= ballot &&
    s.sent("Accepted", { from: a }).every((cast) =>
      cast.ballot >= ballot || (vote !== null && cast.ballot <= vote.ballot)
    )

  return {
    agreement: always(
      "No two proposers decide differently.",
      (s) =>
        proposers.every((p) =>
          proposers.every((q) =>
            s.state(p).decided === null || s.state(q).decided === null || s.state(p).decided === s.state(q).decided
          )
        ),
    ),
    validity: always(
      "A proposer decides only the value of some proposer.",
      (s) =>
        proposers.every((p) =>
          s.state(p).decided === null || proposers.some((q) => proposal(s, q) === s.state(p).decided)
        ),
    ),
    decidedIsChosen: always(
      "A proposer decides only a value for which a quorum has voted in one ballot.",
      (s) =>
        proposers.every((p) =>
          s.state(p).decided === null ||
          s.sent("Accept").some(({ ballot, value }) =>
            value === s.state(p).decided &&
            quorums.phase2.some((quorum) => quorum.every((a) => hasVoted(s, a, ballot)))
          )
        ),
    ),
    proposalsAreValid: lemma(
      "Each proposal has the value of some proposer.",
      (s) => s.sent("Accept").every(({ value }) => proposers.some((p) => proposal(s, p) === value)),
    ),
    ballotsAreOwn: lemma(
      "A proposer leads only its own ballots, and none above the highest that it knows.",
      (s) =>
        proposers.every((p, index) => {
          const { highest, phase } = s.state(p)
          return highest >= -1 &&
            (phase._tag === "Idle" ||
              (phase.ballot >= 0 && phase.ballot <= highest && phase.ballot % proposers.length === index))
        }),
    ),
    ballotsAreFresh: lemma(
      "A proposer prepares only ballots above all those in which it has proposed.",
      (s) =>
        s.sent("Accept").every(({ ballot }) =>
          ballot >= 0 && proposers.every((p, index) => {
            const { highest, phase } = s.state(p)
            return ballot % proposers.length !== index ||
              (ballot <= highest && (phase._tag !== "Preparing" || ballot < phase.ballot))
          })
        ),
    ),
    oneValuePerBallot: lemma(
      "At most one value is proposed in a ballot.",
      (s) =>
        s.sent("Accept").every((one) =>
          s.sent("Accept").every((other) => one.ballot !== other.ballot || one.value === other.value)
        ),
    ),
    votesAreProposed: lemma(
      "An acceptor's stored vote was proposed, in a ballot no higher than its promise.",
      (s) =>
        acceptors.every((a) => {
          const { promised, vote } = s.state(a)
          return isGenuine(s, vote) && (vote === null || vote.ballot <= promised)
        }),
    ),
    latestVoteIsStored: lemma("An acceptor stores its latest vote.", (s) =>
      acceptors.every((a) => {
        const { vote } = s.state(a)
        return s.sent("Accepted", { from: a }).every(({ ballot }) => vote !== null && ballot <= vote.ballot)
      })),
    promisesAreKept: lemma(
      "A promise reports its sender's latest vote below the ballot, and no such vote follows.",
      (s) =>
        acceptors.every((a) =>
          s.sent("Promise", { from: a }).every(({ ballot, vote }) => covers(s, a, ballot, vote) && isGenuine(s, vote))
        ),
    ),
    highestVoteIsKnown: lemma(
      "In phase 1, a proposer knows the highest vote of the acceptors that have promised.",
      (s) =>
        proposers.every((p) => {
          const { phase } = s.state(p)
          return phase._tag !== "Preparing" ||
            (isGenuine(s, phase.highest) &&
              acceptors.every((a) => !phase.promised.includes(a) || covers(s, a, phase.ballot, phase.highest)))
        }),
    ),
    countedVotesWereCast: lemma(
      "In phase 2, a proposer counts only votes that were cast for its proposal.",
      (s) =>
        proposers.every((p) => {
          const { phase } = s.state(p)
          return phase._tag !== "Proposing" ||
            (isProposed(s, phase.ballot, phase.value) &&
              acceptors.every((a) => !phase.accepted.includes(a) || hasVoted(s, a, phase.ballot)))
        }),
    ),
    proposalsAreSafe: lemma(
      "Each ballot below a proposal has the same value, or every quorum has a member that has passed it without voting.",
      (s) =>
        s.sent("Accept").every(({ ballot, value }) =>
          any.below(ballot).every((lower) =>
            isProposed(s, lower, value) ||
            quorums.phase2.every((quorum) => quorum.some((a) => s.state(a).promised > lower && !hasVoted(s, a, lower)))
          )
        ),
    ),
  }
}
