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
import { machine } from "../system/process/shipped-machine.ts"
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

const isDecided = ({ aborted, committed }: LocalState) => committed || aborted

/** A step that decides also sets the timer `resend`. */
const deciding = (on: Handler): Handler => (state, ...event) =>
  andThen(on(state, ...event), (after) => isDecided(after) ? next(after, setTimer("resend")) : ignore)

/**
 * With the option `acknowledgements`, the coordinator also has this state and these rules, and sets the timer `resend`
 * when it decides.
 *
 * @role acknowledgementRules - The coordinator with acknowledgements
 */
const acknowledgementRules = (participants: ReadonlyArray<string>, announceAgain: Handler): AnyProcess => {
  const { process } = machine({
    durable: {
      /** The end record: every participant has applied the outcome. A log without acknowledgements lacks it. */
      finished: Schema.optionalKey(Schema.Boolean),
    },
    volatile: {
      /** The participants whose acknowledgement is outstanding. */
      unacknowledged: Schema.Array(Schema.String),
    },
    messages: Schema.TaggedUnion({
      /** The participant has applied the outcome. */
      Ack: {},
    }),
    timers: ["resend"],
  })
  return process({
    initial: { finished: false, unacknowledged: participants },
    receive: {
      /** If decided, remove the sender from `unacknowledged`. If it was the last, log `finished`, and stop resending. */
      Ack: (state, _, { from }) => {
        if (!isDecided(state) || !state.unacknowledged.includes(from)) return ignore
        const unacknowledged = state.unacknowledged.filter((name) => name !== from)
        return unacknowledged.length === 0
          ? next({ ...state, unacknowledged, finished: true }, cancelTimer("resend"))
          : next({ ...state, unacknowledged })
      },
    },
    timers: {
      /** Send the outcome to the participants in `unacknowledged`, and set the timer again. */
      resend: (state: any) =>
        next(
          state,
          broadcast(state.unacknowledged, announcement(state.committed ? "committed" : "aborted")),
          setTimer("resend"),
        ),
    },
    /** If `finished`, restore the outcome, and send nothing. Otherwise announce it, and await every acknowledgement. */
    restart: (state: any, context) =>
      state.finished
        ? next({ ...state, aborted: !state.committed, awaited: [], unacknowledged: [] })
        : announceAgain(state, context),
  })
}

/** Adds acknowledgements to the coordinator of `twoPhaseCommitWithPayload`. */
export const awaitingAcknowledgements = (rules: AnyProcess, participants: ReadonlyArray<string>): AnyProcess => {
  const added = acknowledgementRules(participants, deciding(rules.restart))
  return {
    ...rules,
    durable: { ...rules.durable, ...added.durable },
    volatile: { ...rules.volatile, ...added.volatile },
    start: { ...rules.start, state: { ...rules.start.state, ...added.start.state } },
    receive: {
      ...rules.receive,
      ...added.receive,
      Yes: deciding(rules.receive["Yes"]),
      No: deciding(rules.receive["No"]),
    },
    timers: {
      ...Object.fromEntries(participants.map((name) => [name, deciding(rules.timers[name])])),
      ...added.timers,
    },
    restart: added.restart,
    // It would otherwise finish a commit that a removed participant has not applied.
    beforeChange: ({ committed, finished }) =>
      committed && !finished ? "wait until every participant has acknowledged its commits" : undefined,
    ending: {
      ...rules.ending!,
      unfinished: (state) =>
        state.work === null || state.finished
          ? undefined
          : rules.ending!.unfinished(state) ?? `awaits the acknowledgement of ${state.unacknowledged.join(", ")}`,
    },
  }
}

/**
 * With the option `acknowledgements`, a participant with a payload also has these rules. It has *finished* once it has
 * decided and has no payload.
 *
 * @role acknowledging - A participant with acknowledgements
 */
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
    receive: {
      ...rules.receive,
      /** Learn the outcome as before. If it has then finished, send `Ack`. */
      Commit: learning(rules.receive["Commit"]),
      /** As for `Commit`. */
      Abort: learning(rules.receive["Abort"]),
    },
    inputs: {
      ...rules.inputs,
      /** Also send `Ack`. The application applies every outcome eventually. */
      applied: due({ ...applied, on: (...event) => andThen(applied.on(...event), acknowledge) }),
    },
    /** If it has finished, send nothing. Otherwise recover as before. */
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
