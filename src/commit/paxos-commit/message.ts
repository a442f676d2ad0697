/**
 * The messages and roles of Paxos Commit.
 *
 * @module
 */
import { Schema } from "effect"
import { setOf } from "../../system/process/safety-parameters.ts"
import { commitmentMessages } from "../message.ts"

/**
 * The names of the processes of Paxos Commit. The first leader starts the protocol.
 *
 * @category Paxos Commit
 */
export interface PaxosCommitRoles {
  /** The names of the leaders. */
  readonly leaders: ReadonlyArray<string>
  /** The names of the acceptors. */
  readonly acceptors: ReadonlyArray<string>
  /** The names of the participants. */
  readonly participants: ReadonlyArray<string>
}

/** The value that an instance of Paxos chooses. */
export const Value = Schema.Literals(["prepared", "aborted"])
/** The type of {@link Value}. */
export type Value = typeof Value.Type

/** The value that an acceptor has accepted in an instance, with its ballot. */
export const Accepted = Schema.Struct({ ballot: Schema.Int, value: Value })
/** The type of {@link Accepted}. */
export type Accepted = typeof Accepted.Type

/** One value per instance, keyed by participant. */
export const Values = Schema.Record(Schema.String, Value)
/** The type of {@link Values}. */
export type Values = typeof Values.Type
/** An acceptor's accepted values, keyed by participant. */
export const Acceptances = Schema.Record(Schema.String, Accepted)
/** The type of {@link Acceptances}. */
export type Acceptances = typeof Acceptances.Type

/** Marks values as accepted in a ballot. */
export const inBallot = (ballot: number, values: Values): Acceptances =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { ballot, value }]))

/**
 * The messages of Paxos Commit.
 *
 * @category Paxos Commit
 */
export const PaxosCommitMessage = Schema.TaggedUnion({
  ...commitmentMessages,
  /** A leader starts a ballot, in all instances. */
  Phase1a: { ballot: Schema.Int },
  /** An acceptor promises to reject lower ballots, and reports its accepted values. */
  Phase1b: { ballot: Schema.Int, accepted: Acceptances },
  /** The leader of a ballot proposes values. In ballot 0, each participant proposes for its own instance. */
  Phase2a: { ballot: Schema.Int, values: Values },
  /** An acceptor has accepted values. */
  Phase2b: { ballot: Schema.Int, values: Values },
})

/** The safety parameters of every process. The order of the leaders assigns their ballots. */
export const parametersOf = ({ acceptors, leaders, participants }: PaxosCommitRoles) => ({
  acceptors: setOf(acceptors),
  leaders: leaders.join(", "),
  participants: setOf(participants),
})
