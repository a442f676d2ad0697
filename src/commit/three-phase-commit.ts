/**
 * # Three-phase commit
 *
 * Two-phase commit with a phase in between, so that no process can have committed while a participant is still uncertain. So the
 * participants can decide without the coordinator. After Skeen, *Nonblocking Commit Protocols* (SIGMOD 1981), with its central termination
 * protocol; timeouts and recovery after Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987),
 * section 7.5.
 *
 * **Promises.** No two processes decide differently, nor otherwise than the coordinator tells the client; they commit only if all have voted yes; a
 * decision is never taken back; and as long as there is one participant that has never failed, every participant that is up decides.
 *
 * **Assumes** that messages are not lost, that processes are *fail-stop* (a timer fires only for a process that has
 * failed, and while it is down none of its messages is still on its way), and that the network never falls apart. Where two parts of a
 * network believe each other dead, one may commit and the other abort. Two-phase commit and Paxos Commit assume none of this.
 *
 * **In the end** every participant that does not stop has decided, whichever processes crash, as long as one participant never fails and
 * each one that is asked for its vote votes. Participants may wait for ever where one of the assumptions is missing:
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | no message is lost | its sender is up, so the process that waits for it goes on waiting | `message-lost-2` |
 * | the detector tells a process that has come back from one that has never failed | no participant leads in its place | `recovered-unnoticed-2` |
 * | one participant never fails | all come back and ask, and none knows the decision | `all-failed-1` |
 *
 * What *has failed* is not what is down: a process that comes back takes no part in the termination protocol, so the processes that wait
 * for it must find out that it has been away. With a detector that knows only which processes are down, one crash and a quick recovery
 * block all others. A question that arrives before the decision is known is answered only if it waits there, or if the process asks again.
 *
 * **A total failure.** If all processes have failed, those that recover only ask each other, and are blocked until one comes back that
 * knows the decision. They could do better: the one that failed last could have been leading when it failed, so that what its log and its
 * state say is what a leader would decide, and it may decide alone. To know that it was the last, each process would have to log which
 * others were up, and wait until all of these are back (Skeen, *Determining the Last Process to Fail*, ACM TOCS 3(1), 1985), and it would
 * have to log that it is pre-committed. This is not offered here.
 *
 * **Costs**, for `n` participants, if nothing fails: `5n` messages in 5 rounds (prepare, vote, pre-commit, ack, commit). The client hears the decision
 * after 4 rounds and `n + 1` forced writes (each yes, and the decision of the coordinator); `n` more are the decisions in the logs of the
 * participants. A participant does not force that it is pre-committed: after a crash it does not lead any more. An abort takes `3n`
 * messages in 3 rounds.
 *
 * | a process waits for | when it has stopped |
 * |---|---|
 * | participant that has not voted, for the coordinator | it aborts |
 * | coordinator, for a vote | it aborts |
 * | coordinator or backup, for an acknowledgement | it does without |
 * | participant that has voted yes, for the one that leads | the next participant in line leads |
 *
 * The *backup* that leads moves all participants behind it to its own state, pre-committed or not, and when they have
 * acknowledged this decides: to commit from the one, to abort from the other. The participants before it in line have
 * stopped. Without the first of the two steps the next backup could decide otherwise, after this one has decided and stopped.
 *
 * A process that recovers without a decision only asks, for the others may have decided without it; it does not lead. A participant that
 * recovers without a vote aborts. A process that recovers with a decision announces it, for it may have crashed before it did.
 *
 * **Not in the papers**: a process that has recovered asks again whenever its timer `inquiry` fires, so many times as it may.
 *
 * **Not offered**: a network that falls apart. Skeen's *A Quorum-Based Commit Protocol* (1982) and the enhanced three-phase commit of
 * Keidar and Dolev (1998) commit or abort only with a quorum, and so are safe there; {@link paxosCommit} is too. Nor is there an
 * identifier of the transaction in the messages: one transaction is all that the processes know of.
 *
 * A timer is named after the process that its owner waits for, apart from `inquiry`.
 *
 * @module
 */
import { names } from "../model/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Budget } from "../system/budget.ts"
import type { Detector, DetectorKind } from "../system/detector.ts"
import type { Faults } from "../system/fault.ts"
import type { Network } from "../system/network.ts"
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
 * @param definition - `participants`: how many; `maxDecisionRequests`: how often a process that has recovered asks for the decision,
 *   without end unless given; the `network`; the `faults` and the `detector`, of which there are none unless given.
 *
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
  { detector, faults = {}, maxDecisionRequests, network, participants }: {
    readonly participants: number
    readonly maxDecisionRequests?: Budget
    readonly network: Network
    readonly faults?: Faults
    readonly detector?: DetectorKind | Detector
  },
) => {
  const all = names("p", participants)
  return system({
    name: "three-phase commit",
    processes: threePhaseCommitProcesses(all, maxDecisionRequests),
    network,
    faults,
    ...(detector !== undefined && { detector }),
  })
}
