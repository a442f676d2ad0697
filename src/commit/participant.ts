/**
 * The participant that two-phase commit and Paxos Commit share. The protocols differ only in where it sends its vote
 * and its decision requests.
 *
 * A participant may abort unilaterally until it votes yes. After that it is *uncertain*, and can only request the
 * decision. A participant that is asked to vote eventually does.
 *
 * @module
 */
import { Schema } from "effect"
import type { Budget } from "../system/faults/budget.ts"
import type { Behaviour, Machine } from "../system/process/machine.ts"
import { andThen, type Command, ignore, type Tagged } from "../system/process/process.ts"
import { Decision, type TransactionOutcome, Vote } from "./decision.ts"

/** The durable state of a participant. */
export const participantLog = {
  /** Its vote. After a yes, it must be able to commit, even after a crash. */
  vote: Vote,
  /** The outcome of the transaction. It never changes once it is set. */
  decision: Decision,
} as const

/** The volatile state of a participant. */
export const participantMemory = {
  /** Whether it has been asked to prepare. */
  asked: Schema.Boolean,
  /** The number of decision requests since the last recovery. Stays 0 if they are unbounded. */
  decisionRequests: Schema.Int,
} as const

/** The state of a participant. */
export interface ParticipantState {
  readonly vote: Vote
  readonly decision: Decision
  readonly asked: boolean
  readonly decisionRequests: number
}

/** The protocol-specific messages of a participant, each as a list of commands. */
export interface ParticipantCommands<C extends Command> {
  /** Sends a yes vote. Repeated after recovering in the uncertain state, before the decision request. */
  readonly voteYes: ReadonlyArray<C>
  /** Sends a no vote, also after a unilateral abort. Repeated after a recovery. */
  readonly voteNo: ReadonlyArray<C>
  readonly requestDecision: ReadonlyArray<C>
}

/**
 * The behaviour of a participant, independent of the message format.
 *
 * @param machine - the constructors of its reactions.
 * @param waitsFor - the process that requests the vote and announces the decision. The timer is named after it.
 * @param maxDecisionRequests - the maximum number of decision requests; `unbounded` retries until the decision arrives.
 * @param commands - the protocol's messages.
 * @returns the behaviour, and `abort`, the reaction for a unilateral abort.
 */
export const participantBehaviour = <M extends Tagged>(
  { cancelTimer, due, input, next, setTimer }: Machine<ParticipantState, M, string, never>,
  waitsFor: string,
  maxDecisionRequests: Budget,
  commands: ParticipantCommands<Command<M, string, never>>,
) => {
  type State = ParticipantState

  /**
   * Aborts unilaterally, which is safe because the participant has not voted yes.
   *
   * @term abort - Log `decision` as aborted, cancel the timer, and send a no vote. This leaves `vote` as it is.
   */
  const abort = (state: State) => next({ ...state, decision: "aborted" }, cancelTimer(waitsFor), commands.voteNo)
  const requestDecision = (state: State) => {
    if (state.decisionRequests === maxDecisionRequests) return next(state)
    const decisionRequests = maxDecisionRequests === "unbounded" ? 0 : state.decisionRequests + 1
    return next(
      { ...state, decisionRequests },
      commands.requestDecision,
      decisionRequests === maxDecisionRequests ? [] : [setTimer(waitsFor)],
    )
  }
  const learn = (state: State, decision: TransactionOutcome) =>
    state.decision === "none" ? next({ ...state, decision }, cancelTimer(waitsFor)) : ignore
  const recoverUncertain = (state: State) => andThen(next(state, commands.voteYes), requestDecision)

  const behaviour = {
    initial: { vote: "none", decision: "none", asked: false, decisionRequests: 0 },
    /** Set the timer, to wait for `Prepare`. */
    start: (state) => next(state, setTimer(waitsFor)),
    inputs: {
      /**
       * If it is `asked`, and has neither voted nor decided, log the vote. For a yes, send it, and unless
       * `maxDecisionRequests` is 0, set the timer to wait for the decision. For a no, *abort*.
       */
      vote: due(input({ yes: [true, false] }, (state, { yes }) => {
        if (!state.asked || state.vote !== "none" || state.decision !== "none") return ignore
        return yes
          ? next({ ...state, vote: "yes" }, commands.voteYes, maxDecisionRequests !== 0 ? [setTimer(waitsFor)] : [])
          : abort({ ...state, vote: "no" })
      })),
    },
    timers: {
      /**
       * If it has not voted, *abort*. If it voted yes, it must not decide alone. Unless `decisionRequests` has reached
       * `maxDecisionRequests`, increment it, and send `DecisionRequest` to all other processes that have a rule for it.
       * Set the timer again if a further request is allowed.
       */
      [waitsFor]: (state: State) => state.vote === "yes" ? requestDecision(state) : abort(state),
    },
    /**
     * Without a logged yes vote, *abort*, even if it has aborted before. With one but no decision, resend the vote, and
     * request the decision as on a timeout.
     */
    restart: (state) => {
      // The participant may have crashed between logging its vote and sending it.
      if (state.vote !== "yes") return abort(state)
      return state.decision === "none" ? recoverUncertain(state) : ignore
    },
    exhausted: ({ decision, decisionRequests, vote }) =>
      vote === "yes" && decision === "none" && decisionRequests === maxDecisionRequests,
    observed: ["asked", "vote", "decision"],
  } as const satisfies Partial<Behaviour<State, M, string, "asked" | "vote" | "decision">>
  const receive = {
    /**
     * If it is not yet `asked`, and has neither voted nor decided, set `asked` and cancel the timer. The application
     * may now vote.
     */
    Prepare: (state: State) =>
      state.decision === "none" && state.vote === "none" && !state.asked
        ? next({ ...state, asked: true }, cancelTimer(waitsFor))
        : ignore,
    /** If undecided, log `decision` as committed, and cancel the timer. */
    Commit: (state: State) => learn(state, "committed"),
    /** If undecided, log `decision` as aborted, and cancel the timer. */
    Abort: (state: State) => learn(state, "aborted"),
  }
  return { abort, behaviour, receive }
}
