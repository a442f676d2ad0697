/**
 * # Presumed abort
 *
 * The variant of two-phase commit that lets processes forget transactions. A coordinator with no record of a
 * transaction answers that it aborted. An abort therefore needs neither acknowledgements nor a forced log record, and a
 * read-only participant skips the second phase. The coordinator must remember a commit until no participant can query
 * it. Follows Mohan, Lindsay and Obermarck, *Transaction Management in the R\* Distributed Database Management System*
 * (ACM TODS 11(4), 1986), sections 2 and 3.
 *
 * **Guarantees.** All participants with updates reach the same decision, which is the one that the coordinator reports
 * to the client. They commit only if none voted no, and a decision is irrevocable. Every process eventually drops the
 * transaction from memory and no longer needs its log records.
 *
 * **Liveness.** All processes eventually decide and forget, however many messages are lost, provided that crashed
 * processes recover, crashes eventually cease, and each participant votes when asked. A participant that voted yes can
 * block if a condition is not met:
 *
 * | condition | what happens without it | shown by |
 * |---|---|---|
 * | the coordinator recovers | the participant queries no other process | `blocked-forever-2` |
 * | the coordinator eventually stays up | every request is lost while it is down | `never-heard-1` |
 * | a waiting participant retries | the request or the response is lost | `sabotage-asked-once` |
 *
 * **Assumes** that a crash preserves all forced log records and a prefix of the unforced ones. Any network and any
 * number of crashes are tolerated, and safety does not depend on timing.
 *
 * **Does not guarantee** that the client learns of an abort: a coordinator that crashes before committing has no record
 * of the transaction afterwards.
 *
 * | record | written by | when | forced |
 * |---|---|---|---|
 * | *prepare* | participant | before it votes yes | yes |
 * | *commit*, listing the yes voters | coordinator | before it announces the commit | yes |
 * | *commit* | participant | before it acknowledges | yes |
 * | *end* | coordinator | when all have acknowledged | no |
 * | *abort* | both | when they abort | no |
 *
 * A record is unforced if losing it is harmless. If *end* is lost, the commit is announced again, and participants that
 * have forgotten it acknowledge it. If *abort* is lost, a prepared participant queries the coordinator, which answers
 * again. The other records must be forced:
 *
 * | lost record | consequence |
 * |---|---|
 * | *prepare*, after a yes | the participant recovers and aborts, and the others commit |
 * | the coordinator's *commit*, after announcing it to one participant | it recovers with no record, and answers the next request with *abort* |
 * | a participant's *commit*, after its acknowledgement | it recovers as prepared, and queries a forgotten transaction |
 *
 * **Costs**, without failures, for `u` participants that update and vote yes and `r` read-only ones: a commit takes
 * `4u + 2r` messages in 4 rounds (prepare, vote, commit, acknowledgement), with `2u + 2` records of which `2u + 1` are
 * forced. The client receives the decision after 2 rounds and `u + 1` forced writes. If no participant updates, a
 * commit takes `2r` messages and no record. An abort takes 2 messages per participant, plus one for each that voted yes
 * or has not yet voted, and forces only the *prepare* records.
 *
 * | waiting process | action on timeout |
 * |---|---|
 * | participant, for *prepare* | aborts, since it has not voted |
 * | coordinator, for a vote | aborts: no participant can have committed |
 * | prepared participant, for the decision | queries the coordinator |
 * | coordinator, for an acknowledgement | resends the commit to that participant |
 *
 * | log on recovery | action |
 * |---|---|
 * | coordinator: *commit*, no *end* | announces the commit again to all, and awaits all acknowledgements |
 * | coordinator: anything else | forgets the transaction |
 * | participant: *prepare*, neither *commit* nor *abort* | queries the coordinator |
 * | participant: no record | aborts, and rolls back its work |
 * | participant: *commit* or *abort* | forgets the transaction |
 *
 * | message about an unknown transaction | response |
 * |---|---|
 * | decision request | *abort* |
 * | *commit* | an acknowledgement: the participant has committed and forgotten |
 * | *prepare* | *no* |
 *
 * **Differences from the paper.** Decision requests and repeated commit announcements can be bounded, to keep the state
 * space finite. The hierarchy of coordinators and the coordinator's own database writes are omitted. Messages and
 * records carry no transaction identifier, since the processes handle a single transaction.
 *
 * Each timer is named after the process that its owner waits for.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { presumedAbortCoordinator } from "./presumed-abort/coordinator.ts"
import { presumedAbortParticipant } from "./presumed-abort/participant.ts"

export { presumedAbortCoordinator } from "./presumed-abort/coordinator.ts"
export { PresumedAbortMessage } from "./presumed-abort/message.ts"
export { presumedAbortParticipant, PresumedAbortPhase, PresumedAbortVote } from "./presumed-abort/participant.ts"

/** The processes of `presumedAbort`. Its proof uses the same function, with an unknown number of names. */
export const presumedAbortProcesses = <N extends string>(
  participants: ReadonlyArray<N>,
  maxDecisionRequests: Budget,
  maxAnnouncements: Budget,
) =>
  [
    named("coordinator", presumedAbortCoordinator(participants, maxAnnouncements)),
    ...participants.map((name) => named(name, presumedAbortParticipant("coordinator", maxDecisionRequests))),
  ] as const

/**
 * A system that runs presumed abort once: a `coordinator`, and participants `p1`, `p2`, ….
 *
 * @category Presumed abort
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { presumedAbort } from "touchstone/commit"
 *
 * const { definition } = presumedAbort({
 *   participants: 2,
 *   maxDecisionRequests: 1,
 *   maxAnnouncements: 1,
 *   network: unordered({ loss: 1 }),
 * })
 * definition.processes.map(({ name }) => name) // => ["coordinator", "p1", "p2"]
 * ```
 */
export const presumedAbort = (
  definition: {
    /** The number of participants. */
    readonly participants: number
    /** The maximum number of times that each participant requests the decision. */
    readonly maxDecisionRequests: Budget
    /** The maximum number of times that the coordinator repeats its announcement of a commit. */
    readonly maxAnnouncements: Budget
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { faults = {}, maxAnnouncements, maxDecisionRequests, network, participants } = knownOptions(
    "presumedAbort",
    definition,
    ["participants", "maxDecisionRequests", "maxAnnouncements", "network", "faults"],
  )
  const all = names("p", participants)
  return system({
    options: definition,
    name: "presumed abort",
    processes: presumedAbortProcesses(all, maxDecisionRequests, maxAnnouncements),
    network,
    faults,
    symmetric: [all],
  })
}
