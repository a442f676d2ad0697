/**
 * The coordinator of presumed abort.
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
import { TransactionOutcome } from "../decision.ts"
import { IS_UNDECIDED } from "../ending.ts"
import { PresumedAbortMessage } from "./message.ts"
import { decrement, RetriesLeft } from "./retries-left.ts"

/**
 * The coordinator of presumed abort. It starts by asking all participants to vote.
 *
 * Its volatile phase is `voting`, then `committing` until all participants have acknowledged, and finally `forgotten`.
 * It replies `committed` or `aborted` to the client, and repeats the reply if it recovers with a commit record.
 *
 * @param maxAnnouncements - the maximum number of times that it resends a commit to participants that have not
 *   acknowledged. Default: no limit.
 *
 * @category Presumed abort
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { presumedAbortCoordinator } from "touchstone/commit"
 *
 * const coordinator = presumedAbortCoordinator(["p1"])
 * const forgetful = { ...coordinator.start.state, phase: "forgotten" } as const
 * const reaction = react(
 *   "coordinator",
 *   coordinator,
 *   forgetful,
 *   { _tag: "Message", message: { _tag: "DecisionRequest" } },
 *   { now: 0, from: "p1" },
 * )
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "p1", message: { _tag: "Abort" } }]
 * ```
 */
export const presumedAbortCoordinator = (
  participants: ReadonlyArray<string>,
  maxAnnouncements: Budget = "unbounded",
) => {
  validateLimits({ maxAnnouncements })
  const coordinator = machine({
    durable: {
      /** The participants that voted yes, and so must acknowledge. */
      commitRecord: Schema.NullOr(Schema.Array(Schema.String)),
    },
    unforced: {
      /** Whether it has aborted. */
      abortRecord: Schema.Boolean,
      /** Whether all participants have acknowledged the commit. */
      endRecord: Schema.Boolean,
    },
    volatile: {
      /** Whether it awaits votes, acknowledgements, or nothing. */
      phase: Schema.Literals(["voting", "committing", "forgotten"]),
      /** The participants whose vote or acknowledgement is outstanding. */
      awaited: Schema.Array(Schema.String),
      /** The participants that have voted yes. */
      prepared: Schema.Array(Schema.String),
      /** The remaining retransmissions of the commit. Reset on recovery. */
      patience: RetriesLeft,
    },
    messages: PresumedAbortMessage,
    timers: participants,
    replies: TransactionOutcome,
  })
  const { broadcast, cancelTimer, next, process, reply, send, setTimer } = coordinator
  type State = MachineState<typeof coordinator>

  const cancelTimers = participants.map((name) => cancelTimer(name))
  const without = (names: ReadonlyArray<string>, name: string) => names.filter((other) => other !== name)

  /** The volatile state of a coordinator that has forgotten the transaction. */
  const forgetting = { phase: "forgotten", awaited: [], prepared: [] } as const
  /** Sends `Abort` to the participants that are prepared or have not voted. The others have already finished. */
  const abort = (state: State, except?: string) =>
    next(
      { ...state, ...forgetting, abortRecord: true },
      cancelTimers,
      broadcast(without([...state.prepared, ...state.awaited], except ?? ""), { _tag: "Abort" }),
      reply("aborted"),
    )
  const announce = (state: State, commitRecord: ReadonlyArray<string>) =>
    next(
      { ...state, commitRecord, phase: "committing", awaited: commitRecord, prepared: [] },
      cancelTimers,
      broadcast(commitRecord, { _tag: "Commit" }),
      commitRecord.map((name) => setTimer(name)),
      reply("committed"),
    )
  const counted = (state: State, from: string, prepared: ReadonlyArray<string>) => {
    const awaited = without(state.awaited, from)
    if (awaited.length > 0) return next({ ...state, awaited, prepared }, cancelTimer(from))
    // If all participants are read-only, there is nothing to commit or to log.
    return prepared.length > 0
      ? announce(state, prepared)
      : next({ ...state, ...forgetting }, cancelTimers, reply("committed"))
  }
  const hasNotVoted = ({ awaited, phase }: State, name: string) => phase === "voting" && awaited.includes(name)
  const onTimeout = (name: string) => (state: State) => {
    if (state.phase === "voting") return abort(state)
    // The coordinator is committing, because it has no timers once it has forgotten the transaction.
    if (state.patience === 0) return ignore
    return next({ ...state, patience: decrement(state.patience) }, send(name, { _tag: "Commit" }), setTimer(name))
  }
  const rules = process({
    initial: {
      commitRecord: null,
      abortRecord: false,
      endRecord: false,
      phase: "voting",
      awaited: participants,
      prepared: [],
      patience: maxAnnouncements,
    },
    /** Send `Prepare` to all participants, and set a timer for each. */
    start: (state) =>
      next(state, broadcast(participants, { _tag: "Prepare" }), participants.map((name) => setTimer(name))),
    receive: {
      /**
       * If this vote is awaited, add the sender to `prepared`. After the last vote, force `commitRecord`, send `Commit`
       * to the prepared participants, await and time their acknowledgements, and reply to the client.
       */
      Yes: (state, _, { from }) =>
        hasNotVoted(state, from) ? counted(state, from, [...state.prepared, from].toSorted()) : ignore,
      /**
       * Count the vote as for `Yes`, but leave the sender out of `prepared`. If all participants are read-only, reply
       * *committed* and forget the transaction, without a log record.
       */
      ReadOnly: (state, _, { from }) => hasNotVoted(state, from) ? counted(state, from, state.prepared) : ignore,
      /**
       * While voting, write `abortRecord`, send `Abort` to the others that are prepared or have not voted, reply to the
       * client, and forget the transaction.
       */
      No: (state, _, { from }) => state.phase === "voting" ? abort(state, from) : ignore,
      /**
       * While committing, stop awaiting the sender. After the last one, write `endRecord` and forget the transaction.
       */
      Ack: (state, _, { from }) => {
        if (state.phase !== "committing") return ignore
        const awaited = without(state.awaited, from)
        return awaited.length > 0
          ? next({ ...state, awaited }, cancelTimer(from))
          : next({ ...state, ...forgetting, endRecord: true }, cancelTimer(from))
      },
      /**
       * While committing, respond `Commit`. If the transaction is forgotten, presume that it aborted: respond `Abort`.
       */
      DecisionRequest: (state, _, { from }) => {
        switch (state.phase) {
          case "voting":
            return ignore
          case "committing":
            return next(state, send(from, { _tag: "Commit" }))
          case "forgotten":
            return next(state, send(from, { _tag: "Abort" }))
        }
      },
    },
    /** If a participant's vote is overdue, abort. If its `Ack` is overdue, resend `Commit` while `patience` lasts. */
    timers: Object.fromEntries(participants.map((name) => [name, onTimeout(name)])),
    /** With a `commitRecord` but no `endRecord`, announce the commit again. Otherwise forget the transaction. */
    restart: (state) =>
      state.commitRecord !== null && !state.endRecord
        ? announce(state, state.commitRecord)
        : next({ ...state, ...forgetting }),
    exhausted: ({ patience, phase }) => phase === "committing" && patience === 0,
    observed: ["phase"],
  })
  return withEnding(withSubjects(rules, byTag), {
    unfinished: ({ awaited, phase }) => {
      if (phase === "voting") return IS_UNDECIDED
      return phase === "committing" ? `awaits the acknowledgement of ${awaited.join(", ")}` : undefined
    },
    outcome: () => "forgotten",
    // An earlier release may have ended it while it was committing, so nothing can be presumed then.
    respond: (outcome, { _tag }) => _tag === "DecisionRequest" && outcome !== "" ? { _tag: "Abort" } : undefined,
  })
}
