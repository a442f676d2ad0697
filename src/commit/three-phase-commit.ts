/**
 * # Three-phase commit
 *
 * Two-phase commit with an added pre-commit phase, so that no process can commit while a participant is still
 * uncertain. The participants can therefore decide without the coordinator. Follows Skeen, *Nonblocking Commit
 * Protocols* (SIGMOD 1981), with its centralised termination protocol. Timeouts and recovery follow Bernstein,
 * Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.5.
 *
 * **Guarantees.** All processes reach the same decision, which is the one that the coordinator reports to the client.
 * They commit only if all participants voted yes, and a decision is irrevocable. Every live participant decides,
 * provided that one participant has never failed.
 *
 * **Assumes** no message loss, no network partitions, and *fail-stop* processes: a timer fires only for a process that
 * has failed, and only when none of its messages is still in flight. If the two sides of a partition suspect each
 * other, one may commit while the other aborts. Two-phase commit and Paxos Commit need none of these assumptions.
 *
 * **Liveness.** Every participant that does not crash permanently eventually decides, whichever processes crash,
 * provided that one participant never fails and each votes when asked. Participants can block if a condition is not
 * met:
 *
 * | condition | what happens without it | shown by |
 * |---|---|---|
 * | no message is lost | the sender is up, so the receiver never times out | `message-lost-2` |
 * | the failure detector distinguishes a recovered process from one that never failed | no participant takes over from it | `recovered-unnoticed-2` |
 * | one participant never fails | all recover and request the decision, which none of them knows | `all-failed-1` |
 *
 * A process that *has failed* need not be down. A recovered process does not join the termination protocol, so the
 * processes that wait for it must learn that it crashed. With a detector that reports only which processes are
 * currently down, one crash and a quick recovery block all the others. A decision request that arrives before the
 * decision is known is answered only if the network keeps it pending or the sender retries.
 *
 * **Total failure.** If all processes have failed, those that recover only query each other, and block until one that
 * knows the decision recovers. A better protocol exists: the last process to fail could have been the leader, so its
 * state determines the decision and it may decide alone. To identify that process, each would have to log which others
 * were up and wait for all of them to recover (Skeen, *Determining the Last Process to Fail*, ACM TOCS 3(1), 1985), and
 * also log the pre-commit state. This is not implemented.
 *
 * **Costs**, for `n` participants and no failures: `5n` messages in 5 rounds (prepare, vote, pre-commit, ack, commit).
 * The client receives the decision after 4 rounds and `n + 1` forced writes (each yes vote, and the coordinator's
 * decision); the participants force `n` more to log the decision. The pre-commit state is not forced, because a
 * participant never leads after a crash. An abort takes `3n` messages in 3 rounds.
 *
 * | waiting process | action when the other process fails |
 * |---|---|
 * | participant that has not voted, for the coordinator | aborts |
 * | coordinator, for a vote | aborts |
 * | coordinator or backup, for an acknowledgement | proceeds without it |
 * | participant that voted yes, for the leader | follows the next participant in the order of succession |
 *
 * A *backup* coordinator first moves all later participants to its own state, pre-committed or not; the earlier ones
 * have failed. When they have acknowledged, it commits if it is pre-committed, and aborts otherwise. Without the first
 * step, this backup could decide and crash, and the next one could decide differently.
 *
 * A process that recovers undecided only requests the decision and never leads, since the others may have decided
 * without it. A participant that recovers without a vote aborts. A process that recovers with a decision announces it,
 * since it may have crashed before doing so.
 *
 * **Differences from the papers.** A recovered process repeats its request whenever its timer `inquiry` fires, up to
 * the limit.
 *
 * **Not implemented**: partition tolerance. Skeen's *A Quorum-Based Commit Protocol* (1982) and the enhanced
 * three-phase commit of Keidar and Dolev (1998) decide only with a quorum, and so are safe under partitions, as is
 * {@link paxosCommit}. Messages carry no transaction identifier, since the processes handle a single transaction.
 *
 * Each timer except `inquiry` is named after the process that its owner waits for.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Detector, DetectorKind } from "../system/environment/detector.ts"
import type { Network } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { threePhaseCoordinator } from "./three-phase-commit/coordinator.ts"
import { threePhaseParticipant } from "./three-phase-commit/participant.ts"

export { threePhaseCoordinator } from "./three-phase-commit/coordinator.ts"
export { ThreePhaseCommitMessage } from "./three-phase-commit/message.ts"
export { threePhaseParticipant } from "./three-phase-commit/participant.ts"

/** The processes of `threePhaseCommit`. Its proof uses the same function, with an unknown number of names. */
export const threePhaseCommitProcesses = <N extends string>(
  participants: ReadonlyArray<N>,
  maxDecisionRequests: Budget | undefined,
) =>
  [
    named("coordinator", threePhaseCoordinator(participants, maxDecisionRequests)),
    ...participants.map((name) =>
      named(name, threePhaseParticipant("coordinator", participants, name, maxDecisionRequests))
    ),
  ] as const

/**
 * A system that runs three-phase commit once: a `coordinator`, and participants `p1`, `p2`, ….
 *
 * @category Three-phase commit
 * @example
 * ```ts
 * import { fifo } from "touchstone"
 * import { threePhaseCommit } from "touchstone/commit"
 *
 * const { definition } = threePhaseCommit({ participants: 2, network: fifo() })
 * definition.processes.map(({ name }) => name) // => ["coordinator", "p1", "p2"]
 * ```
 */
export const threePhaseCommit = (
  definition: {
    /** The number of participants. */
    readonly participants: number
    /** The maximum number of times that a recovered process requests the decision. Unlimited by default. */
    readonly maxDecisionRequests?: Budget
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
    /** The failure detector, which decides when a timeout may fire. */
    readonly detector?: DetectorKind | Detector
  },
) => {
  const { detector, faults = {}, maxDecisionRequests, network, participants } = knownOptions(
    "threePhaseCommit",
    definition,
    ["participants", "maxDecisionRequests", "network", "faults", "detector"],
  )
  const all = names("p", participants)
  return system({
    options: definition,
    name: "three-phase commit",
    processes: threePhaseCommitProcesses(all, maxDecisionRequests),
    network,
    faults,
    ...(detector !== undefined && { detector }),
  })
}
