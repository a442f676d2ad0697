/**
 * The participant of Paxos Commit: a two-phase commit participant that proposes its vote to the acceptors.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { validateLimits } from "../../model/validation/whole-number.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { withEnding } from "../../system/process/ending.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { Decision, type TransactionOutcome, Vote } from "../decision.ts"
import { participantEnding } from "../ending.ts"
import { parametersOf, PaxosCommitMessage, type PaxosCommitRoles, type Value } from "./message.ts"

/**
 * A participant of Paxos Commit (a *resource manager* in the paper). After `Prepare`, the application votes through the
 * input `vote({ yes })`.
 *
 * Its log holds its `vote` and its `decision`.
 *
 * @param roles - the names of the processes.
 * @param maxDecisionRequests - the maximum number of times that it queries the leaders. Default: no limit. With
 *   `unbounded`, requests are not counted, which keeps the state space finite.
 *
 * @category Paxos Commit
 * @example
 * ```ts
 * import { paxosCommitParticipant } from "touchstone/commit"
 * import { react } from "touchstone"
 *
 * const participant = paxosCommitParticipant({ leaders: ["l1"], acceptors: ["a1"], participants: ["p1"] }, "p1")
 * const asked = { ...participant.start.state, asked: true }
 * const reaction = react("p1", participant, asked, { _tag: "Input", input: "vote", args: { yes: true } }, { now: 0 })
 * reaction._tag === "Next" && reaction.state.vote // => "yes"
 * ```
 */
export const paxosCommitParticipant = (
  roles: PaxosCommitRoles,
  self: string,
  maxDecisionRequests: Budget = Infinity,
) => {
  validateLimits({ maxDecisionRequests })
  const { acceptors, leaders } = knownOptions("paxosCommitParticipant", roles, ["leaders", "acceptors", "participants"])
  const first = leaders[0]
  const participant = machine({
    durable: {
      /** Its vote. After a yes, it must be able to commit, even after a crash. */
      vote: Vote,
      /** The outcome of the transaction. It never changes once it is set. */
      decision: Decision,
    },
    volatile: {
      /** Whether it has been asked to prepare. */
      asked: Schema.Boolean,
      /** The number of decision requests since the last recovery. Stays 0 if they are unbounded. */
      decisionRequests: Schema.Int,
    },
    messages: PaxosCommitMessage,
    timers: [first],
  })
  const { broadcast, cancelTimer, due, input, next, process, setTimer } = participant
  type State = MachineState<typeof participant>

  /**
   * A participant leads ballot 0 of its own instance, so it skips phase 1.
   *
   * @term propose - Send `Phase2a` for ballot 0 of its own instance to all acceptors.
   */
  const propose = (value: Value) => broadcast(acceptors, { _tag: "Phase2a", ballot: 0, values: { [self]: value } })
  /**
   * Aborts unilaterally, which is safe because the participant has not voted yes.
   *
   * @term abort - Log `decision` as aborted, cancel the timer, and *propose* `aborted`. This leaves `vote` as it is.
   */
  const abort = (state: State) => next({ ...state, decision: "aborted" }, cancelTimer(first), propose("aborted"))
  const requestDecision = (state: State) => {
    if (state.decisionRequests === maxDecisionRequests) return next(state)
    const decisionRequests = maxDecisionRequests === "unbounded" ? 0 : state.decisionRequests + 1
    return next(
      { ...state, decisionRequests },
      broadcast(leaders, { _tag: "DecisionRequest" }),
      decisionRequests === maxDecisionRequests ? [] : setTimer(first),
    )
  }
  const learn = (state: State, decision: TransactionOutcome) =>
    state.decision === "none" ? next({ ...state, decision }, cancelTimer(first)) : ignore
  const rules = process({
    initial: { vote: "none", decision: "none", asked: false, decisionRequests: 0 },
    /** Set the timer, to wait for `Prepare`. */
    start: (state) => next(state, setTimer(first)),
    inputs: {
      /**
       * If it is `asked`, and has neither voted nor decided, log the vote. For a yes, *propose* `prepared`, and unless
       * `maxDecisionRequests` is 0, set the timer to wait for the decision. For a no, *abort*.
       */
      vote: due(input({ yes: [true, false] }, (state, { yes }) => {
        if (!state.asked || state.vote !== "none" || state.decision !== "none") return ignore
        if (!yes) return abort({ ...state, vote: "no" })
        return next({ ...state, vote: "yes" }, propose("prepared"), maxDecisionRequests === 0 ? [] : setTimer(first))
      })),
    },
    receive: {
      /**
       * If it is not yet `asked`, and has neither voted nor decided, set `asked` and cancel the timer. The application
       * may now vote.
       */
      Prepare: (state) =>
        state.decision === "none" && state.vote === "none" && !state.asked
          ? next({ ...state, asked: true }, cancelTimer(first))
          : ignore,
      /** If undecided, log `decision` as committed, and cancel the timer. */
      Commit: (state) => learn(state, "committed"),
      /** If undecided, log `decision` as aborted, and cancel the timer. */
      Abort: (state) => learn(state, "aborted"),
    },
    timers: {
      /**
       * If it has not voted, *abort*. If it voted yes, it must not decide alone. Unless `decisionRequests` has reached
       * `maxDecisionRequests`, increment it, and send `DecisionRequest` to all leaders. Set the timer again if a
       * further request is allowed.
       */
      [first]: (state: State) => state.vote === "yes" ? requestDecision(state) : abort(state),
    },
    /**
     * Without a logged yes vote, *abort*, even if it has aborted before. With one but no decision, resend the vote, and
     * request the decision as on a timeout.
     */
    restart: (state) => {
      // The participant may have crashed between logging its vote and sending it.
      if (state.vote !== "yes") return abort(state)
      return state.decision === "none" ? andThen(next(state, propose("prepared")), requestDecision) : ignore
    },
    exhausted: ({ decision, decisionRequests, vote }) =>
      vote === "yes" && decision === "none" && decisionRequests === maxDecisionRequests,
    observed: ["asked", "vote", "decision"],
  })
  return withSafetyParameters(
    withEnding(withSubjects(rules, byTag), participantEnding),
    () => parametersOf(roles),
  )
}
