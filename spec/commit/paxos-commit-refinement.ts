/**
 * # Refinement of the Paxos Commit specification
 *
 * Relates `src/commit/paxos-commit.ts` to the public specification {@link PaxosCommit}: processes send only messages
 * that the specification allows, and decide only chosen values. Follows Gray and Lamport, *Consensus on Transaction
 * Commit* (2006), section 4 and appendix A.3.
 *
 * The specification never removes a message from its set `messages`. Processes do not remember what they sent, so a
 * {@link ghost} variable records it.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Decision,
  type paxosCommit,
  PaxosCommitMessage,
  type PaxosCommitRoles,
  type Vote,
} from "../../src/commit/index.ts"
import {
  type Always,
  encode,
  ghost,
  type GhostStep,
  type Language,
  type Properties,
  type RecordOf,
  type Refines,
  type State,
  system,
  variant,
} from "../../src/index.ts"
import type { Command } from "../../src/system/process/process.ts"
import { PaxosCommit, type PaxosCommitMsg, Phase1a, Phase1b, Phase2a, Phase2b, type Val } from "../tla/paxos-commit.ts"
import { Abort, Commit } from "../tla/two-phase.ts"
import { Voting } from "../tla/voting.ts"

type Message = typeof PaxosCommitMessage.Type
type SpecMessage = typeof PaxosCommitMsg.Type
type Value = typeof Val.Type

/** The values that an instance can choose, in the order of the values of {@link Voting}. */
const VALUES: ReadonlyArray<Value> = ["prepared", "aborted"]

const isRecordedSend = (command: Command): command is Command & { readonly message: Message } =>
  command._tag === "Send" && !["Prepare", "DecisionRequest"].includes(command.message._tag)

/**
 * A ghost variable with every message about ballots, values and decisions that each process has sent.
 *
 * @category Paxos Commit
 */
export const sentMessageHistory = (processes: ReadonlyArray<string>) =>
  ghost({
    of: processes,
    schema: Schema.Array(PaxosCommitMessage),
    initial: [],
    next: (sent, { reaction: { commands } }: GhostStep<unknown>) => {
      const all = new Map(
        [...sent, ...commands.filter(isRecordedSend).map(({ message }) => message)].map((one) => [encode(one), one]),
      )
      return all.size === sent.length ? sent : [...all.keys()].toSorted().map((key) => all.get(key) as Message)
    },
  })

/**
 * Adds the history of sent messages to Paxos Commit, as {@link decidedIsChosen}, {@link instanceVotes} and
 * {@link refinesPaxosCommit} require.
 *
 * @category Paxos Commit
 */
export const withMessages = ({ definition }: Pick<ReturnType<typeof paxosCommit>, "definition">) =>
  system({ ...definition, ghosts: { said: sentMessageHistory(definition.processes.map(({ name }) => name)) } })

/**
 * The observed state of the processes, and the messages that they have sent.
 *
 * @category Paxos Commit
 */
export type SentMessageVariables = {
  readonly said: RecordOf<string, Schema.Schema<ReadonlyArray<Message>>>
  readonly promised: RecordOf<string, Schema.Schema<number>>
  readonly vote: RecordOf<string, typeof Vote>
  readonly decision: RecordOf<string, typeof Decision>
}

type Observed = State<SentMessageVariables>

/** The votes that an acceptor has ever cast in an instance. */
const votesOf = (s: Observed, acceptor: string, instance: string) =>
  (s.said[acceptor] ?? []).flatMap((message) =>
    message._tag === "Phase2b" && message.values[instance] !== undefined
      ? [{ ballot: message.ballot, value: message.values[instance] }]
      : []
  )

/**
 * Only chosen values are decided: a leader announces a commit only if every instance has chosen *prepared*, and an
 * abort only if some instance has chosen *aborted*. A value is chosen when a majority of the acceptors has voted for it
 * in one ballot.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `decidedIsChosen` | a leader announces only what was chosen | `(Commit ∈ said ⇒ ∀ p : Chosen(p, prepared)) ∧ (Abort ∈ said ⇒ ∃ p : Chosen(p, aborted))` |
 *
 * @param language - the property constructors of a system built by {@link withMessages}.
 * @param roles - the names of the processes.
 * @category Paxos Commit
 */
export const decidedIsChosen = (
  { always }: Pick<Language<SentMessageVariables>, "always">,
  { acceptors, leaders, participants }: PaxosCommitRoles,
): Always => {
  const isChosen = (s: Observed, instance: string, value: Value): boolean => {
    const votes = acceptors.map((acceptor) => votesOf(s, acceptor, instance))
    return votes.flat().some((chosen) =>
      chosen.value === value &&
      votes.filter((cast) => cast.some((vote) => encode(vote) === encode(chosen))).length > acceptors.length / 2
    )
  }
  return always({ leader: leaders }, (s, { leader }) =>
    (s.said[leader] ?? []).every(({ _tag }) => {
      if (_tag === "Commit") return participants.every((p) => isChosen(s, p, "prepared"))
      return _tag !== "Abort" || participants.some((p) => isChosen(s, p, "aborted"))
    }))
}

/**
 * Each instance refines the abstract algorithm {@link Voting | Voting}, started with all acceptors in ballot 0. There
 * is one property per participant, such as `votes of p1`.
 *
 * @param language - the property constructors of a system built by {@link withMessages}.
 * @param roles - the names of the processes.
 * @param ballots - the number of ballots.
 * @category Paxos Commit
 */
export const instanceVotes = (
  { refines }: Pick<Language<SentMessageVariables>, "refines">,
  { acceptors, participants }: PaxosCommitRoles,
  ballots: number,
): Properties => {
  const joined = variant(
    Voting({ acceptors: acceptors.length, values: VALUES.length, ballots }),
    "Voting, ballot 0 joined",
    () => ({ initial: [{ votes: () => [], maxBal: () => 0 }] }),
  )
  return Object.fromEntries(participants.map((p) => [
    `votes of ${p}`,
    refines(joined, {
      maxBal: (s) => (a) => s.promised[a] ?? 0,
      votes: (s) => (a) =>
        votesOf(s, a, p).map(({ ballot, value }) => ({ bal: ballot, val: `v${VALUES.indexOf(value) + 1}` as const })),
    }),
  ]))
}

/** A message of an acceptor or a leader about one instance, in terms of {@link PaxosCommit}. */
const toSpecMessages = (
  from: string,
  message: Message,
  participant: string,
  ins: string,
): ReadonlyArray<SpecMessage> => {
  switch (message._tag) {
    case "Phase1a":
      return [Phase1a.make({ ins, bal: message.ballot })]
    case "Phase1b": {
      const { ballot: bal, value: val } = message.accepted[participant] ?? { ballot: -1, value: "none" }
      return [Phase1b.make({ ins, acc: from, mbal: message.ballot, bal, val })]
    }
    case "Phase2a":
      return [Phase2a.make({ ins, bal: message.ballot, val: message.values[participant] })]
    case "Phase2b":
      return [Phase2b.make({ ins, acc: from, bal: message.ballot, val: message.values[participant] })]
    case "Commit":
      return [Commit.make({})]
    case "Abort":
      return [Abort.make({})]
    default:
      return []
  }
}

/**
 * With one participant, Paxos Commit refines the public specification {@link PaxosCommit} step by step.
 *
 * With more participants, an acceptor votes and a leader starts a ballot in all instances in one step, which takes
 * several steps in the specification. {@link instanceVotes} checks each instance separately in that case.
 *
 * @param language - the property constructors of a system built by {@link withMessages}.
 * @param roles - the names of the processes, with one participant.
 * @param ballots - the number of ballots.
 * @category Paxos Commit
 */
export const refinesPaxosCommit = (
  { refines }: Pick<Language<SentMessageVariables>, "refines">,
  { acceptors, participants: [participant = "p1"] }: PaxosCommitRoles,
  ballots: number,
): Refines => {
  const lastVote = (s: Observed, acceptor: string) =>
    votesOf(s, acceptor, participant).toSorted((one, other) => one.ballot - other.ballot).at(-1)
  const rm = "rm1"
  return refines(PaxosCommit({ rms: 1, acceptors: acceptors.length, ballots }), {
    rmState: (s) => () => {
      const decision = s.decision[participant]
      if (decision !== "none" && decision !== undefined) return decision
      return s.vote[participant] === "yes" ? "prepared" : "working"
    },
    aState: (s) => () => (a) => {
      const { ballot: bal, value: val } = lastVote(s, a) ?? { ballot: -1, value: "none" } as const
      return { mbal: s.promised[a] ?? 0, bal, val }
    },
    messages: (s) =>
      Object.entries(s.said).flatMap(([from, messages]) =>
        messages.flatMap((message) => toSpecMessages(from, message, participant, rm))
      ),
  })
}
