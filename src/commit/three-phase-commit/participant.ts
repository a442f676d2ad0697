/**
 * The participant of three-phase commit, which becomes the backup coordinator when all its predecessors have failed.
 *
 * @module
 */
import { Schema } from "effect"
import { validateLimits } from "../../model/validation/whole-number.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { withEnding } from "../../system/process/ending.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withWitness } from "../../system/process/witness.ts"
import { Decision, TransactionOutcome, Vote } from "../decision.ts"
import { participantEnding } from "../ending.ts"
import { announcement } from "../message.ts"
import { ThreePhaseCommitMessage } from "./message.ts"

/**
 * A participant of three-phase commit. After `Prepare`, the application votes through the input `vote({ yes })`.
 *
 * Its log holds its `vote` and its `decision`.
 *
 * @param participants - the names of all participants, in order of succession: the first leads if the coordinator
 *   fails.
 * @param maxDecisionRequests - the maximum number of decision requests after a recovery. Default: no limit. With
 *   `unbounded`, requests are not counted, which keeps the state space finite.
 *
 * @category Three-phase commit
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { threePhaseParticipant } from "touchstone/commit"
 *
 * const participant = threePhaseParticipant("coordinator", ["p1", "p2"], "p2")
 * const uncertain = { ...participant.start.state, vote: "yes" } as const
 * const reaction = react("p2", participant, uncertain, { _tag: "Timer", timer: "coordinator" }, { now: 0 })
 * reaction._tag === "Next" && reaction.commands.flatMap((command) => command._tag === "Send" ? [[command.to, command.message._tag]] : []) // => [["p1", "TakeOver"]]
 * ```
 */
export const threePhaseParticipant = (
  coordinator: string,
  participants: ReadonlyArray<string>,
  self: string,
  maxDecisionRequests: Budget = Infinity,
) => {
  validateLimits({ maxDecisionRequests })
  const succession = [coordinator, ...participants]
  const rank = succession.indexOf(self)
  const successors = succession.slice(rank + 1)
  const others = succession.filter((name) => name !== self)
  const nameAt = (position: number) => succession[position]

  const participant = machine({
    durable: {
      /** Its vote. */
      vote: Vote,
      /** The outcome of the transaction. */
      decision: Decision,
    },
    volatile: {
      /** Whether it has been asked to prepare. */
      asked: Schema.Boolean,
      /** Whether its leader's last instruction was `PreCommit`. */
      preCommitted: Schema.Boolean,
      /** The current leader, as a position in the order of succession. */
      leader: Schema.Int,
      /** While it leads: the participants whose acknowledgement is outstanding. */
      awaited: Schema.Array(Schema.String),
      /** Whether it restarted while uncertain. It then takes no part in deciding. */
      recovering: Schema.Boolean,
      /** The number of decision requests since the last recovery. Stays 0 if they are unbounded. */
      decisionRequests: Schema.Int,
    },
    messages: ThreePhaseCommitMessage,
    timers: [...others, "inquiry"],
    replies: TransactionOutcome,
  })
  const { broadcast, cancelTimer, due, input, next, process, reply, send, setTimer } = participant
  type State = MachineState<typeof participant>

  const unwatch = others.map((name) => cancelTimer(name))
  const isUndecided = (state: State) => state.decision === "none"
  const isLeading = (state: State) => state.leader === rank
  /** Safe because the participant has not voted yes. */
  const abortUnilaterally = (state: State) =>
    next({ ...state, decision: "aborted" }, unwatch, send(coordinator, { _tag: "No" }))
  const abortAndNotify = (state: State, from: string) =>
    andThen(abortUnilaterally(state), (after) => next(after, send(from, { _tag: "Abort" })))
  const learn = (state: State, decision: TransactionOutcome) => {
    if (!isUndecided(state)) return ignore
    return isLeading(state)
      ? conclude(state, decision)
      : next({ ...state, decision }, unwatch, cancelTimer("inquiry"))
  }
  const sendDecision = (state: State, to: string) =>
    state.decision === "none" ? ignore : next(state, send(to, announcement(state.decision)))
  const requestDecision = (state: State) => {
    if (state.decisionRequests === maxDecisionRequests) return next(state)
    const decisionRequests = maxDecisionRequests === "unbounded" ? 0 : state.decisionRequests + 1
    return next(
      { ...state, decisionRequests },
      broadcast(others, { _tag: "DecisionRequest" }),
      decisionRequests === maxDecisionRequests ? [] : setTimer("inquiry"),
    )
  }

  /** Takes over as backup once all predecessors have failed, and moves the successors to its own state. */
  const lead = (state: State) => {
    const leading = { ...state, leader: rank, awaited: successors }
    return successors.length === 0 ? conclude(leading, outcome(leading)) : next(
      leading,
      cancelTimer(nameAt(state.leader)),
      broadcast(successors, { _tag: state.preCommitted ? "PreCommit" : "FallBack" }),
      successors.map((name) => setTimer(name)),
    )
  }
  const outcome = (state: State): TransactionOutcome => state.preCommitted ? "committed" : "aborted"
  const conclude = (state: State, decision: TransactionOutcome) =>
    next(
      { ...state, decision, awaited: [] },
      unwatch,
      broadcast(successors, announcement(decision)),
      reply(decision),
    )
  /** Stops waiting for a participant that has acknowledged or failed. Decides after the last one. */
  const acknowledged = (state: State, from: string) => {
    const awaited = state.awaited.filter((name) => name !== from)
    return awaited.length === 0
      ? conclude(state, outcome(state))
      : next({ ...state, awaited }, cancelTimer(from))
  }
  /** The current leader has failed, so follow the next process in the order of succession. */
  const followNext = (state: State) => {
    const leader = state.leader + 1
    return leader === rank
      ? lead(state)
      : next({ ...state, leader }, send(nameAt(leader), { _tag: "TakeOver" }), setTimer(nameAt(leader)))
  }
  /** Handles `PreCommit` and `FallBack` by adopting the leader's state. Superseded leaders are ignored. */
  const move = (state: State, preCommitted: boolean, from: string) => {
    const leader = succession.indexOf(from)
    if (!isUndecided(state)) return sendDecision(state, from)
    if (leader < state.leader || state.recovering) return ignore
    if (state.vote === "none") return abortAndNotify(state, from)
    return next(
      { ...state, preCommitted, leader },
      cancelTimer(nameAt(state.leader)),
      setTimer(from),
      send(from, { _tag: "Ack" }),
    )
  }
  const rules = process({
    initial: {
      vote: "none",
      decision: "none",
      asked: false,
      preCommitted: false,
      leader: 0,
      awaited: [],
      recovering: false,
      decisionRequests: 0,
    },
    /** Set the coordinator's timer, to wait for `Prepare`. */
    start: (state) => next(state, setTimer(coordinator)),
    receive: {
      /** If it has neither voted nor decided, set `asked` and cancel the timer. */
      Prepare: (state) =>
        isUndecided(state) && state.vote === "none" && !state.asked
          ? next({ ...state, asked: true }, cancelTimer(coordinator))
          : ignore,
      /**
       * If decided, respond with the decision. Ignore the message while `recovering`, or if the sender precedes
       * `leader`. If it has not voted, abort and say so. Otherwise set `preCommitted`, follow and time the sender, and
       * respond `Ack`.
       */
      PreCommit: (state, _, { from }) => move(state, true, from),
      /** As for `PreCommit`, but clear `preCommitted`. */
      FallBack: (state, _, { from }) => move(state, false, from),
      /**
       * Stop awaiting the sender. After the last one, commit if `preCommitted` and abort otherwise, and tell the
       * successors and the client.
       */
      Ack: (state, _, { from }) => state.awaited.includes(from) ? acknowledged(state, from) : ignore,
      /** If undecided, log the commit and cancel the timers. A leader also tells its successors and the client. */
      Commit: (state) => learn(state, "committed"),
      /** If undecided, log the abort and cancel the timers. A leader also tells its successors and the client. */
      Abort: (state) => learn(state, "aborted"),
      /**
       * If decided, respond with the decision. Ignore the message while leading or `recovering`. If it has not voted,
       * abort and say so. Otherwise lead: send its successors `PreCommit` if `preCommitted` and `FallBack` if not, and
       * await and time each. Without successors, decide immediately.
       */
      TakeOver: (state, _, { from }) => {
        if (!isUndecided(state)) return sendDecision(state, from)
        if (isLeading(state) || state.recovering) return ignore
        return state.vote === "yes" ? lead(state) : abortAndNotify(state, from)
      },
      /** If decided, respond with the decision. */
      DecisionRequest: (state, _, { from }) => sendDecision(state, from),
    },
    inputs: {
      /** If `asked`, undecided and without a vote, log and send the vote. After a yes, set the timer; else abort. */
      vote: due(input({ yes: [true, false] }, (state, { yes }) => {
        if (!state.asked || state.vote !== "none" || !isUndecided(state)) return ignore
        return yes
          ? next({ ...state, vote: "yes" }, send(coordinator, { _tag: "Yes" }), setTimer(coordinator))
          : abortUnilaterally({ ...state, vote: "no" })
      })),
    },
    timers: {
      /**
       * If it has not voted, abort. A leader counts the silent successor as acknowledged. Any other moves on to the
       * next process in the order of succession: it leads if that is itself, and otherwise sends it `TakeOver` and
       * times it.
       */
      ...Object.fromEntries(others.map((name) => [name, (state: State) => {
        if (state.vote === "none") return abortUnilaterally(state)
        return isLeading(state) ? acknowledged(state, name) : followNext(state)
      }])),
      /** Send `DecisionRequest` to all others and set the timer again, up to `maxDecisionRequests` times. */
      inquiry: requestDecision,
    },
    /**
     * Announce a logged decision to all others and the client. With only a yes vote, start `recovering` and request the
     * decision. Otherwise abort.
     */
    restart: (state) => {
      // The participant may have crashed before announcing its decision.
      if (state.decision !== "none") {
        return next(state, broadcast(others, announcement(state.decision)), reply(state.decision))
      }
      return state.vote === "yes" ? requestDecision({ ...state, recovering: true }) : abortUnilaterally(state)
    },
    exhausted: (state) => state.recovering && isUndecided(state) && state.decisionRequests === maxDecisionRequests,
    observed: ["asked", "vote", "decision", "recovering"],
  })
  // Without a yes in its log it aborts, and tells the sender, which is right only if the log is complete.
  const witnessed = withWitness(rules, {
    name: coordinator,
    requests: ["PreCommit", "FallBack", "TakeOver", "DecisionRequest"],
    announcements: ["Abort"],
    isSynchronous: true,
    hasMet: ({ vote }) => vote === "yes",
  })
  // An added participant has not voted, so it would abort a committed transaction, and tell a peer that recovers.
  return withSafetyParameters(
    withEnding(withSubjects(witnessed, byTag), participantEnding),
    () => ({ participants: participants.join(", ") }),
  )
}
