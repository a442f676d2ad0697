/**
 * # Three-phase commit among processes
 *
 * The properties of `src/commit/three-phase-commit.ts` in addition to {@link atomicCommitment}: when it blocks, and
 * what a recovered process can learn, given that it only requests the decision. Follows Bernstein, Hadzilacos and
 * Goodman (1987), section 7.5, and Skeen, *Determining the Last Process to Fail* (ACM TOCS 3(1), 1985).
 *
 * @module
 */
import type { Schema } from "effect"
import type { TransactionOutcome } from "../../src/commit/index.ts"
import type { DeadlockFree, Language, Properties, Reachable, RecordOf, State } from "../../src/index.ts"
import { type CommitmentSystem, type CommitmentVariables, participantsOf } from "./atomic-commitment.ts"

/**
 * The observed state of the participants and the coordinator, including which of them recovered undecided.
 *
 * @category Three-phase commit
 */
export type RecoveryVariables = CommitmentVariables & {
  readonly recovering: RecordOf<string, Schema.Schema<boolean>>
  readonly phase: RecordOf<string, Schema.Schema<"voting" | "preCommitted" | "recovering">>
}

type Observed = State<RecoveryVariables>

/**
 * A system of three-phase commit.
 *
 * @category Three-phase commit
 */
export type ThreePhaseCommitSystem = CommitmentSystem & Pick<Language<RecoveryVariables>, "reachable" | "deadlockFree">

const OUTCOMES: ReadonlyArray<TransactionOutcome> = ["committed", "aborted"]

/**
 * Witnesses that a process that recovers undecided can learn the decision. There is one per process and outcome, such
 * as `mayLearn committed p1`. The coordinator must also reply to the client.
 *
 * @param system - three-phase commit.
 * @category Three-phase commit
 */
export const learnsAfterRecovery = (system: ThreePhaseCommitSystem, coordinator: string): Properties =>
  Object.fromEntries(
    [...participantsOf(system), coordinator].flatMap((name) =>
      OUTCOMES.map((outcome) => [
        `mayLearn ${outcome} ${name}`,
        system.reachable((s: Observed) =>
          s.decision[name] === outcome && (name === coordinator
            ? s.phase[name] === "recovering" && s.replies.some({ _tag: "Reply", from: name, value: outcome })
            : s.recovering[name] === true)
        ),
      ])
    ),
  )

/** Whether a process has recovered without knowing the decision, so that it can only request it. */
const isRecoveredUndecided = (s: Observed, coordinator: string, name: string): boolean =>
  s.decision[name] === "none" && (name === coordinator ? s.phase[name] === "recovering" : s.recovering[name] === true)

/**
 * The protocol blocks only after a total failure. In every terminal state, each live participant has decided, unless
 * all live processes, including the coordinator, recovered without knowing the decision. One participant that never
 * fails is thus enough. Like {@link nonBlocking}, this says nothing about infinite runs.
 *
 * @param system - three-phase commit.
 * @category Three-phase commit
 */
export const blocksOnlyAfterTotalFailure = (system: ThreePhaseCommitSystem, coordinator: string): DeadlockFree => {
  const Participant = participantsOf(system)
  return system.deadlockFree((s: Observed) => {
    const up = Participant.filter((p) => s.status[p] === "up")
    return up.every((p) => s.decision[p] !== "none") ||
      [...up, ...s.status[coordinator] === "up" ? [coordinator] : []].every((name) =>
        isRecoveredUndecided(s, coordinator, name)
      )
  })
}

/**
 * In every terminal state in which a live process has decided, the client has received a reply.
 *
 * @param system - three-phase commit, whose coordinator recovers from crashes.
 * @category Three-phase commit
 */
export const clientIsNotified = (system: ThreePhaseCommitSystem, coordinator: string): DeadlockFree => {
  const all = [coordinator, ...participantsOf(system)]
  return system.deadlockFree((s: Observed) =>
    s.replies.size > 0 || all.every((name) => s.status[name] !== "up" || s.decision[name] === "none")
  )
}

/**
 * Decisions survive crashes, including a total failure. In every terminal state in which all processes are up and the
 * client has received a reply, all processes know the decision.
 *
 * @param system - three-phase commit in which recovering processes request the decision, and early requests stay
 *   pending.
 * @category Three-phase commit
 */
export const allDecideAfterRecovery = (system: ThreePhaseCommitSystem, coordinator: string): DeadlockFree => {
  const all = [coordinator, ...participantsOf(system)]
  return system.deadlockFree((s: Observed) =>
    s.replies.size === 0 || all.some((name) => s.status[name] !== "up") ||
    all.every((name) => s.decision[name] !== "none")
  )
}

/**
 * A witness of blocking after a total failure: in some run, every process has crashed and recovered, and none knows the
 * decision.
 *
 * @param system - three-phase commit.
 * @category Three-phase commit
 */
export const mayBlockAfterTotalFailure = (system: ThreePhaseCommitSystem, coordinator: string): Reachable => {
  const all = [coordinator, ...participantsOf(system)]
  return system.reachable((s: Observed) =>
    all.every((name) => s.status[name] === "up" && isRecoveredUndecided(s, coordinator, name))
  )
}
