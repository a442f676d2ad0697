/**
 * # Paxos Commit
 *
 * Non-blocking atomic commitment. Follows Gray and Lamport, *Consensus on Transaction Commit* (ACM TODS 31(1), 2006),
 * section 4, and the TLA+ specification `PaxosCommit`.
 *
 * Two-phase commit blocks because only the transaction manager knows the decision. Paxos Commit stores it on `2F + 1`
 * acceptors: the vote of each resource manager (RM), *prepared* or *aborted*, is chosen by its own instance of Paxos.
 * The transaction commits if every instance chooses *prepared*.
 *
 * An RM leads ballot 0 of its own instance, so it can skip phase 1. If it is silent, another leader starts a higher
 * ballot, collects the acceptors' votes, and proposes *aborted* unless *prepared* may already have been chosen. With
 * one acceptor (`F = 0`), this is two-phase commit.
 *
 * As in two-phase commit, messages are never removed from the set, and there are no receive steps: an action is enabled
 * once the messages that it needs have been sent. Leaders are not modelled, since any number of processes may act as
 * leader.
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  majorities,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  set,
  type SetOf,
  struct,
  type StructOf,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { RmState, TCommit } from "./transaction-commit.ts"
import { Abort, Commit } from "./two-phase.ts"

/**
 * The vote of an RM.
 *
 * @category Atomic commitment
 */
export const Val = Schema.Literals(["prepared", "aborted"])
/**
 * The value that an acceptor has voted for, if any.
 *
 * @category Atomic commitment
 */
export const ValOrNone = Schema.Literals(["prepared", "aborted", "none"])

/**
 * A leader starts ballot `bal` in instance `ins`.
 *
 * @category Atomic commitment
 */
export const Phase1a = Schema.TaggedStruct("Phase1a", { ins: Schema.String, bal: Schema.Int })
/**
 * An acceptor promises to take part in no ballot below `mbal`, and reports its latest vote.
 *
 * @category Atomic commitment
 */
export const Phase1b = Schema.TaggedStruct("Phase1b", {
  ins: Schema.String,
  acc: Schema.String,
  mbal: Schema.Int,
  bal: Schema.Int,
  val: ValOrNone,
})
/**
 * The leader of a ballot proposes a value.
 *
 * @category Atomic commitment
 */
export const Phase2a = Schema.TaggedStruct("Phase2a", { ins: Schema.String, bal: Schema.Int, val: Val })
/**
 * An acceptor votes for the proposed value.
 *
 * @category Atomic commitment
 */
export const Phase2b = Schema.TaggedStruct("Phase2b", {
  ins: Schema.String,
  acc: Schema.String,
  bal: Schema.Int,
  val: Val,
})
/**
 * The messages of Paxos Commit.
 *
 * @category Atomic commitment
 */
export const PaxosCommitMsg = Schema.Union([Phase1a, Phase1b, Phase2a, Phase2b, Commit, Abort])

/**
 * The variables of {@link PaxosCommit}.
 *
 * @category Atomic commitment
 */
export type PaxosCommit = {
  readonly rmState: RecordOf<`rm${number}`, typeof RmState>
  readonly aState: RecordOf<
    `rm${number}`,
    RecordOf<
      `a${number}`,
      StructOf<{
        readonly mbal: Schema.Literals<ReadonlyArray<number>>
        readonly bal: Schema.Literals<ReadonlyArray<number>>
        readonly val: typeof ValOrNone
      }>
    >
  >
  readonly messages: SetOf<typeof PaxosCommitMsg.Type>
}

/**
 * Paxos Commit.
 *
 * **Matching TLC's counts.** TLC counts each witness of an existential quantifier as a separate transition. To get the
 * same counts, the witnesses (a ballot and a majority for each RM) are parameters of the actions.
 *
 * | property | formula |
 * |---|---|
 * | `consistent` | `∀ rm1, rm2 ∈ RM : ¬(rmState[rm1] = aborted ∧ rmState[rm2] = committed)` |
 * | `commits` | `PaxosCommit ⇒ TCommit`, with `rmState` mapped to itself |
 * | `mayCommit` | some behaviour leads to `∀ rm : rmState[rm] = committed` |
 *
 * @param constants - `rms` resource managers, `acceptors` acceptors, `ballots` ballots numbered from 0.
 * @category Atomic commitment
 */
export const PaxosCommit = (constants: {
  readonly rms: number
  readonly acceptors: number
  readonly ballots: number
}): Model<PaxosCommit> => {
  const { acceptors, ballots, rms } = knownOptions("PaxosCommit", constants, ["rms", "acceptors", "ballots"])
  wholeNumber("ballots", ballots)
  const RM = names("rm", rms)
  const Acceptor = names("a", acceptors)
  const Majority = majorities(Acceptor)
  const Ballot = range(0, ballots - 1)
  const higher = range(1, ballots - 1)
  const { action, always, model, reachable, refines } = variables({
    rmState: record(RM, RmState),
    /** Per instance and acceptor: the highest ballot that it has joined, and its latest vote. */
    aState: record(
      RM,
      record(
        Acceptor,
        struct({ mbal: Schema.Literals(Ballot), bal: Schema.Literals([-1, ...Ballot]), val: ValOrNone }),
      ),
    ),
    messages: set(PaxosCommitMsg),
  })

  /** Only to match TLC's counts: a ballot, and a majority of acceptors that may have voted in it. */
  const witnesses = Ballot.flatMap((bal) => Majority.map((majority) => ({ bal, majority })))
  /** Only to match TLC's counts: one such witness per RM. */
  const commitWitnesses = RM.reduce<ReadonlyArray<{ readonly [rm: string]: (typeof witnesses)[number] }>>(
    (partial, rm) => partial.flatMap((chosen) => witnesses.map((witness) => ({ ...chosen, [rm]: witness }))),
    [{}],
  )

  return model({
    name: "PaxosCommit",
    initial: {
      rmState: () => "working",
      aState: () => () => ({ mbal: 0, bal: -1, val: "none" }),
      messages: [],
    },
    actions: {
      /** An RM leads ballot 0 of its own instance, and skips phase 1. */
      rmPrepare: action({ rm: RM }, (s, { rm }) =>
        s.rmState[rm] === "working" && {
          rmState: { [rm]: "prepared" },
          messages: add(Phase2a.make({ ins: rm, bal: 0, val: "prepared" })),
        }),

      rmChooseToAbort: action({ rm: RM }, (s, { rm }) =>
        s.rmState[rm] === "working" && {
          rmState: { [rm]: "aborted" },
          messages: add(Phase2a.make({ ins: rm, bal: 0, val: "aborted" })),
        }),

      rmRcvCommit: action(
        { rm: RM },
        (s, { rm }) => s.messages.has(Commit.make({})) && { rmState: { [rm]: "committed" } },
      ),

      rmRcvAbort: action({ rm: RM }, (s, { rm }) => s.messages.has(Abort.make({})) && { rmState: { [rm]: "aborted" } }),

      /** A leader that times out starts a higher ballot. Doing so twice is harmless. */
      phase1a: action({ bal: higher, rm: RM }, (_, { bal, rm }) => ({
        messages: add(Phase1a.make({ ins: rm, bal })),
      })),

      /** With the promises of a majority, the leader must propose the latest vote that they report. */
      phase2a: action({ bal: higher, rm: RM, majority: Majority }, (s, { bal, majority, rm }) => {
        if (s.messages.some({ _tag: "Phase2a", ins: rm, bal })) return false
        let latest = -1
        let val: typeof Val.Type = "aborted"
        for (const acc of majority) {
          const [promise] = s.messages.where({ _tag: "Phase1b", ins: rm, acc, mbal: bal })
          if (promise === undefined) return false
          if (promise.bal > latest && promise.val !== "none") {
            latest = promise.bal
            val = promise.val
          }
        }
        return { messages: add(Phase2a.make({ ins: rm, bal, val })) }
      }),

      /** Every instance has chosen *prepared*. */
      decideCommit: action({ decided: commitWitnesses }, (s, { decided }) =>
        RM.every((rm) => {
          const { bal, majority } = decided[rm]
          return majority.every((acc) => s.messages.has(Phase2b.make({ ins: rm, acc, bal, val: "prepared" })))
        }) && { messages: add(Commit.make({})) }),

      /** Some instance has chosen *aborted*. */
      decideAbort: action(
        { rm: RM, decided: witnesses },
        (s, { decided: { bal, majority }, rm }) =>
          majority.every((acc) => s.messages.has(Phase2b.make({ ins: rm, acc, bal, val: "aborted" }))) && {
            messages: add(Abort.make({})),
          },
      ),

      /** An acceptor joins a higher ballot, and reports its latest vote. */
      phase1b: action(
        { acc: Acceptor, rm: RM, bal: higher },
        (s, { acc, bal, rm }) =>
          s.messages.has(Phase1a.make({ ins: rm, bal })) && s.aState[rm][acc].mbal < bal && {
            aState: { [rm]: { [acc]: { mbal: bal } } },
            messages: add(
              Phase1b.make({ ins: rm, acc, mbal: bal, bal: s.aState[rm][acc].bal, val: s.aState[rm][acc].val }),
            ),
          },
      ),

      /** An acceptor votes, unless it has joined a higher ballot. */
      phase2b: action(
        { acc: Acceptor, rm: RM, bal: Ballot, val: Val },
        (s, { acc, bal, rm, val }) =>
          s.messages.has(Phase2a.make({ ins: rm, bal, val })) && s.aState[rm][acc].mbal <= bal && {
            aState: { [rm]: { [acc]: { mbal: bal, bal, val } } },
            messages: add(Phase2b.make({ ins: rm, acc, bal, val })),
          },
      ),
    },
    properties: {
      consistent: always(
        { rm1: RM, rm2: RM },
        (s, { rm1, rm2 }) => !(s.rmState[rm1] === "aborted" && s.rmState[rm2] === "committed"),
      ),
      commits: refines(TCommit({ rms }), { rmState: (s) => s.rmState }),
      mayCommit: reachable((s) => RM.every((rm) => s.rmState[rm] === "committed")),
    },
  })
}
