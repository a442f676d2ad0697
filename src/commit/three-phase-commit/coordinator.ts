/**
 * The coordinator of three-phase commit.
 *
 * @module
 */
import { Schema } from "effect"
import { validateLimits } from "../../model/validation/whole-number.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { ignore } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { Decision, TransactionOutcome } from "../decision.ts"
import { announcement } from "../message.ts"
import { ThreePhaseCommitMessage } from "./message.ts"

/**
 * The coordinator of three-phase commit. It starts by asking all participants to vote, and replies `committed` or
 * `aborted` to the client.
 *
 * Its log holds its `decision`.
 *
 * @param participants - the names of the participants, in order of succession.
 * @param maxDecisionRequests - the maximum number of decision requests after a recovery. Default: no limit. With
 *   `unbounded`, requests are not counted, which keeps the state space finite.
 *
 * @category Three-phase commit
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { threePhaseCoordinator } from "touchstone/commit"
 *
 * const coordinator = threePhaseCoordinator(["p1"])
 * const reaction = react(
 *   "coordinator",
 *   coordinator,
 *   coordinator.start.state,
 *   { _tag: "Message", message: { _tag: "Yes" } },
 *   { now: 0, from: "p1" },
 * )
 * reaction._tag === "Next" && reaction.commands.flatMap((command) => command._tag === "Send" ? [command.message._tag] : []) // => ["PreCommit"]
 * ```
 */
export const threePhaseCoordinator = (
  participants: ReadonlyArray<string>,
  maxDecisionRequests: Budget = Infinity,
) => {
  validateLimits({ maxDecisionRequests })
  const coordinator = machine({
    durable: {
      /** The outcome of the transaction. */
      decision: Decision,
    },
    volatile: {
      /** Whether it awaits votes, acknowledgements, or the others' decision after a crash. */
      phase: Schema.Literals(["voting", "preCommitted", "recovering"]),
      /** The participants whose vote or acknowledgement is outstanding. */
      awaited: Schema.Array(Schema.String),
      /** The number of decision requests since the last recovery. Stays 0 if they are unbounded. */
      decisionRequests: Schema.Int,
    },
    messages: ThreePhaseCommitMessage,
    timers: [...participants, "inquiry"],
    replies: TransactionOutcome,
  })
  const { broadcast, cancelTimer, next, process, reply, send, setTimer } = coordinator
  type State = MachineState<typeof coordinator>

  const watch = participants.map((name) => setTimer(name))
  const unwatch = participants.map((name) => cancelTimer(name))
  const decide = (state: State, decision: TransactionOutcome) =>
    next(
      { ...state, decision, awaited: [] },
      unwatch,
      broadcast(participants, announcement(decision)),
      reply(decision),
    )
  const without = (state: State, from: string) => state.awaited.filter((name) => name !== from)
  /** Stops waiting for a participant that has acknowledged or failed. Commits after the last one. */
  const acknowledged = (state: State, from: string) => {
    const awaited = without(state, from)
    return awaited.length === 0 ? decide(state, "committed") : next({ ...state, awaited }, cancelTimer(from))
  }
  const learn = (state: State, decision: TransactionOutcome) =>
    state.decision === "none" && state.phase === "recovering"
      ? next({ ...state, decision }, cancelTimer("inquiry"), reply(decision))
      : ignore
  const requestDecision = (state: State) => {
    if (state.decisionRequests === maxDecisionRequests) return next(state)
    const decisionRequests = maxDecisionRequests === "unbounded" ? 0 : state.decisionRequests + 1
    return next(
      { ...state, decisionRequests },
      broadcast(participants, { _tag: "DecisionRequest" }),
      decisionRequests === maxDecisionRequests ? [] : setTimer("inquiry"),
    )
  }
  const rules = process({
    initial: { decision: "none", phase: "voting", awaited: participants, decisionRequests: 0 },
    /** Send `Prepare` to all participants, and set a timer for each. */
    start: (state) => next(state, broadcast(participants, { _tag: "Prepare" }), watch),
    receive: {
      /**
       * While voting, stop awaiting the sender. After the last vote, send `PreCommit` to all, and await and time each.
       */
      Yes: (state, _, { from }) => {
        if (state.phase !== "voting" || !state.awaited.includes(from)) return ignore
        const awaited = without(state, from)
        if (awaited.length > 0) return next({ ...state, awaited }, cancelTimer(from))
        return next(
          { ...state, phase: "preCommitted", awaited: participants },
          broadcast(participants, { _tag: "PreCommit" }),
          watch,
        )
      },
      /** While voting and undecided, log the abort, send `Abort` to all, and reply to the client. */
      No: (state) => state.phase === "voting" && state.decision === "none" ? decide(state, "aborted") : ignore,
      /**
       * Stop awaiting the sender. After the last one, log the commit, send `Commit` to all, and reply to the client.
       */
      Ack: (state, _, { from }) => state.awaited.includes(from) ? acknowledged(state, from) : ignore,
      /** If recovering and undecided, log the commit, and reply to the client. */
      Commit: (state) => learn(state, "committed"),
      /** If recovering and undecided, log the abort, and reply to the client. */
      Abort: (state) => learn(state, "aborted"),
      /** If decided, respond with the decision. */
      DecisionRequest: (state, _, { from }) =>
        state.decision === "none" ? ignore : next(state, send(from, announcement(state.decision))),
    },
    timers: {
      /** If a participant's vote is overdue, abort. If its `Ack` is overdue, continue as if it had arrived. */
      ...Object.fromEntries(participants.map((name) => [
        name,
        (state: State) => state.phase === "voting" ? decide(state, "aborted") : acknowledged(state, name),
      ])),
      /** Send `DecisionRequest` to all participants and set the timer again, up to `maxDecisionRequests` times. */
      inquiry: requestDecision,
    },
    /** Announce a logged decision again. Without one, start `recovering` and ask the participants: never decide. */
    restart: (state) =>
      state.decision === "none"
        ? requestDecision({ ...state, phase: "recovering", awaited: [] })
        : decide(state, state.decision),
    exhausted: ({ decision, decisionRequests, phase }) =>
      phase === "recovering" && decision === "none" && decisionRequests === maxDecisionRequests,
    observed: ["phase", "decision"],
  })
  return withSafetyParameters(withSubjects(rules, byTag), () => ({ participants: participants.join(", ") }))
}
