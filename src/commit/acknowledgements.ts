/**
 * Acknowledgements for two-phase commit with a payload, as in Gray (1978), and Mohan, Lindsay and Obermarck (1986).
 *
 * A participant acknowledges the outcome once it has applied it, or if it has nothing to undo. The coordinator resends
 * the outcome until it has every acknowledgement, and then logs `finished`, the papers' *end record*. After a restart,
 * a process sends nothing about a transaction that it has finished.
 *
 * **Guarantees** that the coordinator finishes only after every participant has applied its outcome. It eventually does,
 * if all processes recover. **Costs** `n` more messages, and one more forced write.
 *
 * @module
 */
import { Schema } from "effect"
import { untyped } from "../system/process/machine.ts"
import { andThen, type AnyProcess, ignore, type LocalState, type Reaction } from "../system/process/process.ts"
import { announcement } from "./message.ts"

const { broadcast, cancelTimer, due, next, send, setTimer } = untyped

type Handler = (state: any, ...event: ReadonlyArray<any>) => Reaction<any>

/** The fields that a coordinator has with acknowledgements. */
export interface Acknowledgements {
  /** The end record: every participant has applied the outcome. */
  readonly finished?: boolean
  /** The participants that have not acknowledged since the coordinator's last start. */
  readonly unacknowledged?: ReadonlyArray<string>
}

/** The coordinator's timer for resending the outcome. */
const RESEND = "resend"

const isDecided = ({ aborted, committed }: LocalState) => committed || aborted

/** Adds acknowledgements to the coordinator of `twoPhaseCommitWithPayload`. */
export const awaitingAcknowledgements = (rules: AnyProcess, participants: ReadonlyArray<string>): AnyProcess => {
  /** The step that decides also sets the timer. */
  const deciding = (on: Handler): Handler => (state, ...event) =>
    andThen(on(state, ...event), (after) => isDecided(after) ? next(after, setTimer(RESEND)) : ignore)
  return {
    ...rules,
    // A log that was written without acknowledgements lacks the field.
    durable: { ...rules.durable, finished: Schema.optionalKey(Schema.Boolean) },
    volatile: { ...rules.volatile, unacknowledged: Schema.Array(Schema.String) },
    start: { ...rules.start, state: { ...rules.start.state, finished: false, unacknowledged: participants } },
    receive: {
      ...rules.receive,
      Yes: deciding(rules.receive["Yes"]),
      No: deciding(rules.receive["No"]),
      /** If decided, remove the sender from `unacknowledged`. If it was the last, log `finished`, and stop resending. */
      Ack: (state, _, { from }) => {
        if (!isDecided(state) || !state.unacknowledged.includes(from)) return ignore
        const unacknowledged = state.unacknowledged.filter((name: string) => name !== from)
        return unacknowledged.length === 0
          ? next({ ...state, unacknowledged, finished: true }, cancelTimer(RESEND))
          : next({ ...state, unacknowledged })
      },
    },
    timers: {
      ...Object.fromEntries(participants.map((name) => [name, deciding(rules.timers[name])])),
      /** Send the outcome to the participants in `unacknowledged`, and set the timer again. */
      [RESEND]: (state: any) =>
        next(
          state,
          broadcast(state.unacknowledged, announcement(state.committed ? "committed" : "aborted")),
          setTimer(RESEND),
        ),
    },
    /** If `finished`, restore the outcome, and send nothing. Otherwise announce it, and await every acknowledgement. */
    restart: (state, context) =>
      state.finished
        ? next({ ...state, aborted: !state.committed, awaited: [], unacknowledged: [] })
        : deciding(rules.restart)(state, context),
    ending: {
      ...rules.ending!,
      unfinished: (state) =>
        state.work === null || state.finished
          ? undefined
          : rules.ending!.unfinished(state) ?? `awaits the acknowledgement of ${state.unacknowledged.join(", ")}`,
    },
  }
}

/** Adds acknowledgements to a participant of `twoPhaseCommitWithPayload`. */
export const acknowledging = (rules: AnyProcess, coordinator: string): AnyProcess => {
  const isFinished = ({ decision, work }: LocalState) => decision !== "none" && work === null
  const acknowledge = (state: LocalState) =>
    isFinished(state) ? next(state, send(coordinator, { _tag: "Ack" })) : ignore
  /** A repeated outcome is acknowledged again, since the first acknowledgement may be lost. */
  const learning = (on: Handler): Handler => (state, ...event) =>
    state.decision === "none" ? andThen(on(state, ...event), acknowledge) : acknowledge(state)
  const { applied } = rules.inputs
  return {
    ...rules,
    receive: { ...rules.receive, Commit: learning(rules.receive["Commit"]), Abort: learning(rules.receive["Abort"]) },
    inputs: {
      ...rules.inputs,
      /** Also send `Ack`. The application applies every outcome eventually. */
      applied: due({ ...applied, on: (...event) => andThen(applied.on(...event), acknowledge) }),
    },
    restart: (state, context) => isFinished(state) ? ignore : rules.restart(state, context),
    ending: {
      ...rules.ending!,
      respond: (outcome, message, from) =>
        from === coordinator && (message._tag === "Commit" || message._tag === "Abort")
          ? { _tag: "Ack" }
          : rules.ending!.respond(outcome, message, from),
    },
  }
}
