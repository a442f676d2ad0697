/**
 * # Presumed abort among processes
 *
 * The properties of `src/commit/presumed-abort.ts` in addition to {@link atomicCommitment}: processes forget a
 * transaction only when that is safe, and eventually do. Follows Mohan, Lindsay and Obermarck, *Transaction Management
 * in the R\* Distributed Database Management System* (1986), sections 2 and 3.
 *
 * A participant forgets whether it was asked, its vote and its decision, and its log can lose them, so the
 * specification tracks them in ghost variables.
 *
 * @module
 */
import { Schema } from "effect"
import {
  Decision,
  type forgetfulPresumedAbort,
  type presumedAbort,
  type presumedAbortParticipant,
} from "../../src/commit/index.ts"
import {
  type DeadlockFree,
  ghost,
  type GhostStep,
  type Liveness,
  type Properties,
  type StateOf,
  system,
} from "../../src/index.ts"
import { participantsOf } from "./atomic-commitment.ts"

type Participant = StateOf<ReturnType<typeof presumedAbortParticipant>>
type Step = GhostStep<Participant>

/** A participant's decision: the last decision record that it has written. */
const decided = (decision: Decision, { before, reaction: { state } }: Step): Decision => {
  if (state.commitRecord && !before.commitRecord) return "committed"
  return state.abortRecord && !before.abortRecord ? "aborted" : decision
}

/**
 * Adds the ghost variables `asked`, `vote` and `decision` to presumed abort, as {@link atomicCommitment} and
 * {@link forgetting} require.
 *
 * @category Presumed abort
 */
export const withDecisions = ({ definition }: Pick<ReturnType<typeof presumedAbort>, "definition">) =>
  system({ ...definition, ghosts: decisionGhosts(participantsAmong(definition.processes)) })

/**
 * The same as {@link withDecisions} for processes that erase their records.
 *
 * @category Presumed abort
 */
export const withErasedDecisions = ({ definition }: Pick<ReturnType<typeof forgetfulPresumedAbort>, "definition">) =>
  system({ ...definition, ghosts: decisionGhosts(participantsAmong(definition.processes)) })

const participantsAmong = <N extends string>(processes: ReadonlyArray<{ readonly name: N }>) =>
  processes.map(({ name }) => name).filter((name): name is Exclude<N, "coordinator"> => name !== "coordinator")

/** The ghosts that record whether each participant was asked, its vote and its decision. */
export const decisionGhosts = <N extends string>(of: ReadonlyArray<N>) => ({
  asked: ghost({
    of,
    schema: Schema.Boolean,
    initial: false,
    next: (asked, { reaction }: Step) => asked || reaction.state.phase === "asked",
  }),
  vote: ghost({
    of,
    schema: Schema.Literals(["none", "yes", "no", "readOnly"]),
    initial: "none",
    next: (vote, { event }: Step) =>
      event._tag === "Input" && event.input === "vote" ? event.args["vote"] as typeof vote : vote,
  }),
  decision: ghost({ of, schema: Decision, initial: "none", next: decided }),
})

/**
 * Presumed abort {@link withDecisions}.
 *
 * @category Presumed abort
 */
export type PresumedAbortWithDecisions = ReturnType<typeof withDecisions>

type ParticipantName = Exclude<PresumedAbortWithDecisions["definition"]["processes"][number]["name"], "coordinator">

/** A state of the model. */
type Observed = Parameters<NonNullable<Parameters<PresumedAbortWithDecisions["model"]>[1]>>[0]

/** Whether a participant that finds these records in its log asks for the decision. */
const isUncertain = ({ abortRecord, commitRecord, prepareRecord }: Participant): boolean =>
  prepareRecord && !commitRecord && !abortRecord

/**
 * The conditions under which presumed abort may forget a transaction.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `nobodyCanAsk` | once the coordinator has forgotten a commit, no participant can request the decision, even after losing its unforced records | `phase[coordinator] = forgotten ∧ up(coordinator) ∧ commitRecord ≠ null ⇒ ∀ p, log ∈ recoverableLogs(p) : ¬uncertain(log)` |
 * | `onlyUpdatesCommit` | the commit record lists only yes voters, each once: read-only participants skip the second phase | `distinct(commitRecord) ∧ ∀ p ∈ commitRecord : vote[p] = yes` |
 * | `mayForgetCommit` | in some run, a commit completes and every process forgets it | |
 * | `mayForgetAbort` | in some run, every process forgets an abort although a participant voted yes | |
 * | `mayOnlyRead` | in some run, the client is notified of a commit that wrote no log record | |
 *
 * @category Presumed abort
 */
export const forgetting = (system: PresumedAbortWithDecisions): Properties => {
  const { always, reachable } = system
  const Participant = participantsOf(system) as ReadonlyArray<ParticipantName>
  const hasForgotten = (s: Observed, name: "coordinator" | ParticipantName): boolean =>
    s.phase[name] === "forgotten" && s.status[name] === "up"
  /** The logs that a participant can recover: all its records, or only some of them. */
  const logs = (s: Observed, p: ParticipantName): ReadonlyArray<Participant> => {
    const log = s.state[p]
    const lost = s.unforced.where({ _tag: "Unforced", process: p })
    return [log, ...lost.map(({ before }) => ({ ...log, ...before }))]
  }
  const isUnwritten = ({ state: { coordinator, ...participants } }: Observed): boolean =>
    coordinator.commitRecord === null && !coordinator.abortRecord && !coordinator.endRecord &&
    Participant.every((p) => !Object.values(participants[p]).includes(true))
  const isForgotten = (s: Observed): boolean =>
    hasForgotten(s, "coordinator") && Participant.every((p) => hasForgotten(s, p))
  return {
    nobodyCanAsk: always(
      { p: Participant },
      (s, { p }) =>
        !hasForgotten(s, "coordinator") || s.state.coordinator.commitRecord === null ||
        !logs(s, p).some((log) => isUncertain(log)),
    ),
    onlyUpdatesCommit: always((s) => {
      const recipients = s.state.coordinator.commitRecord ?? []
      return new Set(recipients).size === recipients.length &&
        recipients.every((p) => s.vote[p as ParticipantName] === "yes")
    }),
    mayForgetCommit: reachable((s) =>
      isForgotten(s) && s.state.coordinator.endRecord && Participant.every((p) => s.decision[p] === "committed")
    ),
    mayForgetAbort: reachable((s) =>
      isForgotten(s) && s.state.coordinator.abortRecord && Participant.every((p) => s.decision[p] === "aborted") &&
      Participant.some((p) => s.vote[p] === "yes")
    ),
    mayOnlyRead: reachable((s) =>
      isForgotten(s) && isUnwritten(s) && s.replies.some({ _tag: "Reply", value: "committed" }) &&
      Participant.every((p) => s.vote[p] === "readOnly")
    ),
  }
}

/**
 * In every terminal state, no live process has the transaction in memory. Like {@link nonBlocking}, this says nothing
 * about infinite runs.
 *
 * @category Presumed abort
 */
export const allForget = ({ deadlockFree, definition }: PresumedAbortWithDecisions): DeadlockFree =>
  deadlockFree((s) =>
    definition.processes.every(({ name }) => s.phase[name] === "forgotten" || s.status[name] !== "up")
  )

/**
 * Eventually, and from then on, no live process has the transaction in memory. This also covers infinite runs.
 *
 * @category Presumed abort
 */
export const forgets = ({ definition, eventuallyAlways }: PresumedAbortWithDecisions): Liveness =>
  eventuallyAlways((s) =>
    definition.processes.every(({ name }) => s.phase[name] === "forgotten" || s.status[name] !== "up")
  )

/**
 * {@link allForget} for committed transactions only. Use it when participants never request the decision.
 *
 * @category Presumed abort
 */
export const commitsAreForgotten = ({ deadlockFree, definition }: PresumedAbortWithDecisions): DeadlockFree =>
  deadlockFree((s) =>
    s.state.coordinator.commitRecord === null ||
    definition.processes.every(({ name }) => s.phase[name] === "forgotten" || s.status[name] !== "up")
  )

/**
 * In every terminal state, each live process has forgotten the transaction or has used all its retries. With unbounded
 * retries this equals {@link allForget}.
 *
 * @category Presumed abort
 */
export const retriesUntilForgotten = ({ deadlockFree, definition }: PresumedAbortWithDecisions): DeadlockFree =>
  deadlockFree((s) =>
    definition.processes.every(({ name }) =>
      s.phase[name] === "forgotten" || s.status[name] !== "up" || s.state[name].patience === 0
    )
  )

/**
 * The properties of processes that erase their records, in addition to {@link atomicCommitment}.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `erasesOnlyDecided` | a participant erases its records only if it has decided or is read-only | `∀ p : life[p] = forgotten ⇒ decision[p] ≠ none ∨ vote[p] = readOnly` |
 * | `allErase` | eventually, and from then on, no process has the transaction open | |
 * | `mayEraseCommit` | in some run, the transaction commits and no process keeps a record of it | |
 *
 * @category Presumed abort
 */
export const erasing = (system: ReturnType<typeof withErasedDecisions>): Properties => {
  const { always, definition, eventuallyAlways, reachable } = system
  const Participant = participantsOf(system) as ReadonlyArray<ParticipantName>
  const all = definition.processes.map(({ name }) => name)
  return {
    erasesOnlyDecided: always(
      { p: Participant },
      (s, { p }) => s.life[p] !== "forgotten" || s.decision[p] !== "none" || s.vote[p] === "readOnly",
    ),
    allErase: eventuallyAlways((s) => all.every((name) => s.life[name] !== "open")),
    mayEraseCommit: reachable((s) =>
      all.every((name) => s.life[name] === "forgotten") && Participant.every((p) => s.decision[p] === "committed")
    ),
  }
}
