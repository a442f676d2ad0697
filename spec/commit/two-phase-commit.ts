/**
 * # Two-phase commit among processes
 *
 * The properties of `src/commit/two-phase-commit.ts` in addition to {@link atomicCommitment}: the conditions under
 * which it blocks. Follows Bernstein, Hadzilacos and Goodman (1987), section 7.4, and Skeen (1981).
 *
 * @module
 */
import type { DeadlockFree, Language, Reachable, State } from "../../src/index.ts"
import { type CommitmentSystem, type CommitmentVariables, participantsOf } from "./atomic-commitment.ts"
import { type InFlightVariables, isInFlight } from "./fail-stop.ts"

/**
 * A witness of blocking. In some run, all participants are up and uncertain (they voted yes and have not decided), and
 * `stopped`, the only process that could inform them, has crashed permanently with no message in flight to them.
 *
 * @category Two-phase commit
 */
export const mayBlock = (
  system: CommitmentSystem & Pick<Language<CommitmentVariables & InFlightVariables>, "reachable">,
  stopped: string,
): Reachable => {
  const Participant = participantsOf(system)
  const model = system.model()
  return system.reachable((s: State<CommitmentVariables & InFlightVariables>) =>
    s.status[stopped] === "stopped" &&
    Participant.every((p) =>
      s.status[p] === "up" && s.vote[p] === "yes" && s.decision[p] === "none" && !isInFlight(model, s, stopped, p)
    )
  )
}

const isUncertain = (s: State<CommitmentVariables>, p: string): boolean =>
  s.vote[p] === "yes" && s.decision[p] === "none"

/**
 * Participants block only if no live process knows the decision. In every terminal state, each live participant has
 * decided, unless the coordinator is not up and all live participants are uncertain. Like {@link nonBlocking}, this
 * says nothing about infinite runs.
 *
 * @category Two-phase commit
 */
export const blocksOnlyIfUncertain = (system: CommitmentSystem, coordinator: string): DeadlockFree => {
  const Participant = participantsOf(system)
  return system.deadlockFree((s) => {
    const up = Participant.filter((p) => s.status[p] === "up")
    return up.every((p) => s.decision[p] !== "none") ||
      (s.status[coordinator] !== "up" && up.every((p) => isUncertain(s, p)))
  })
}

/**
 * Decisions are announced, also after a restart. In every terminal state, each live participant has decided, and the
 * client has received a reply if the coordinator is up.
 *
 * @param system - two-phase commit in which every crashed process recovers.
 * @category Two-phase commit
 */
export const decisionAnnounced = (system: CommitmentSystem, coordinator: string): DeadlockFree => {
  const Participant = participantsOf(system)
  return system.deadlockFree((s) =>
    (s.status[coordinator] !== "up" || s.replies.some({ _tag: "Reply", from: coordinator })) &&
    Participant.every((p) => s.status[p] !== "up" || s.decision[p] !== "none")
  )
}
