/**
 * The participant of presumed abort.
 *
 * @module
 */
import { Schema } from "effect"
import { validateLimits } from "../../model/validation/whole-number.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { withEnding } from "../../system/process/ending.ts"
import { ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { IS_UNCERTAIN } from "../ending.ts"
import { PresumedAbortMessage } from "./message.ts"
import { decrement, RetriesLeft } from "./retries-left.ts"

/**
 * The vote of a presumed-abort participant.
 *
 * @category Presumed abort
 */
export const PresumedAbortVote = Schema.Literals(["yes", "no", "readOnly"])
/**
 * The type of {@link PresumedAbortVote}.
 *
 * @category Presumed abort
 */
export type PresumedAbortVote = typeof PresumedAbortVote.Type

/**
 * The volatile phase of a presumed-abort participant: `working` until it is `asked` to prepare, `prepared` after voting
 * yes, and finally `forgotten`.
 *
 * @category Presumed abort
 */
export const PresumedAbortPhase = Schema.Literals(["working", "asked", "prepared", "forgotten"])
/**
 * The type of {@link PresumedAbortPhase}.
 *
 * @category Presumed abort
 */
export type PresumedAbortPhase = typeof PresumedAbortPhase.Type

/**
 * A participant of presumed abort. After `Prepare`, the application votes through the input `vote({ vote })`, with
 * `readOnly` if it made no changes.
 *
 * @param maxDecisionRequests - the maximum number of decision requests. Default: no limit.
 *
 * @category Presumed abort
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { presumedAbortParticipant } from "touchstone/commit"
 *
 * const participant = presumedAbortParticipant("coordinator")
 * const prepared = { ...participant.start.state, prepareRecord: true, phase: "prepared" } as const
 * const reaction = react(
 *   "p1",
 *   participant,
 *   prepared,
 *   { _tag: "Message", message: { _tag: "Commit" } },
 *   { now: 0, from: "coordinator" },
 * )
 * reaction._tag === "Next" && reaction.state.commitRecord // => true
 * reaction._tag === "Next" && reaction.commands.at(-1) // => { _tag: "Send", to: "coordinator", message: { _tag: "Ack" } }
 * ```
 */
export const presumedAbortParticipant = (coordinator: string, maxDecisionRequests: Budget = "unbounded") => {
  validateLimits({ maxDecisionRequests })
  const participant = machine({
    durable: {
      /** Whether it has voted yes. */
      prepareRecord: Schema.Boolean,
      /** Whether it has committed. */
      commitRecord: Schema.Boolean,
    },
    unforced: {
      /** Whether it has aborted. */
      abortRecord: Schema.Boolean,
    },
    volatile: {
      /** Its progress in the transaction. */
      phase: PresumedAbortPhase,
      /** The remaining decision requests. Reset on recovery. */
      patience: RetriesLeft,
    },
    messages: PresumedAbortMessage,
    timers: [coordinator],
  })
  const { cancelTimer, due, input, next, process, send, setTimer } = participant
  type State = MachineState<typeof participant>

  const sendToCoordinator = (_tag: "Yes" | "No" | "ReadOnly" | "Ack" | "DecisionRequest") => send(coordinator, { _tag })
  /** Rolls the transaction back. */
  const aborted = (state: State): State => ({ ...state, abortRecord: true, phase: "forgotten" })
  const requestDecision = (state: State) => {
    if (state.patience === 0) return next(state)
    return next(
      { ...state, patience: decrement(state.patience) },
      sendToCoordinator("DecisionRequest"),
      setTimer(coordinator),
    )
  }
  const rules = process({
    initial: {
      prepareRecord: false,
      commitRecord: false,
      abortRecord: false,
      phase: "working",
      patience: maxDecisionRequests,
    },
    /** Set the timer, to wait for `Prepare`. */
    start: (state) => next(state, setTimer(coordinator)),
    inputs: {
      /**
       * If asked, send the vote. For yes, first force `prepareRecord`, and set the timer. For no, write `abortRecord`
       * and forget the transaction. For read-only, forget it without a record.
       */
      vote: due(input({ vote: PresumedAbortVote }, (state, { vote }) => {
        if (state.phase !== "asked") return ignore
        switch (vote) {
          case "yes":
            return next(
              { ...state, prepareRecord: true, phase: "prepared" },
              sendToCoordinator("Yes"),
              setTimer(coordinator),
            )
          case "no":
            return next(aborted(state), sendToCoordinator("No"))
          case "readOnly":
            return next({ ...state, phase: "forgotten" }, sendToCoordinator("ReadOnly"))
        }
      })),
    },
    receive: {
      /** If working, become `asked` and cancel the timer. If the transaction is forgotten, respond `No`. */
      Prepare: (state) => {
        switch (state.phase) {
          case "working":
            return next({ ...state, phase: "asked" }, cancelTimer(coordinator))
          case "forgotten":
            return next(state, sendToCoordinator("No"))
          default:
            return ignore
        }
      },
      /** If prepared, force `commitRecord`, forget the transaction, and respond `Ack`. If forgotten, only respond. */
      Commit: (state) => {
        switch (state.phase) {
          case "prepared":
            return next(
              { ...state, commitRecord: true, phase: "forgotten" },
              cancelTimer(coordinator),
              sendToCoordinator("Ack"),
            )
          case "forgotten":
            return next(state, sendToCoordinator("Ack"))
          default:
            return ignore
        }
      },
      /** Unless the transaction is forgotten, write `abortRecord` and forget it. Send no acknowledgement. */
      Abort: (state) => state.phase === "forgotten" ? ignore : next(aborted(state), cancelTimer(coordinator)),
    },
    timers: {
      /**
       * If prepared, send `DecisionRequest` to the coordinator and set the timer again, while `patience` lasts. If it
       * has not voted, abort and send `No`.
       */
      [coordinator]: (state: State) => {
        switch (state.phase) {
          case "prepared":
            return requestDecision(state)
          case "forgotten":
            return ignore
          default:
            return next(aborted(state), sendToCoordinator("No"))
        }
      },
    },
    /** With a logged decision, forget the transaction. With only `prepareRecord`, request the decision. Else abort. */
    restart: (state) => {
      if (state.commitRecord || state.abortRecord) return next({ ...state, phase: "forgotten" })
      return state.prepareRecord ? requestDecision({ ...state, phase: "prepared" }) : next(aborted(state))
    },
    exhausted: ({ patience, phase }) => phase === "prepared" && patience === 0,
    observed: ["phase"],
  })
  return withEnding(withSubjects(rules, byTag), {
    unfinished: ({ phase }) => phase === "prepared" ? IS_UNCERTAIN : undefined,
    outcome: () => "forgotten",
    respond: (_, { _tag }) => _tag === "Commit" ? { _tag: "Ack" } : undefined,
  })
}
