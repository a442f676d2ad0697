/**
 * The participant of Paxos Commit: a two-phase commit participant that proposes its vote to the acceptors.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { withEnding } from "../../system/process/ending.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { participantEnding } from "../ending.ts"
import { participantBehaviour, participantLog, participantMemory } from "../participant.ts"
import { parametersOf, PaxosCommitMessage, type PaxosCommitRoles, type Value } from "./message.ts"

/**
 * A participant of Paxos Commit (a *resource manager* in the paper). After `Prepare`, the application votes through the
 * input `vote({ yes })`.
 *
 * Its log holds its `vote` and its `decision`.
 *
 * @param roles - the names of the processes.
 * @param maxDecisionRequests - the maximum number of times that it queries the leaders. Default: no limit. With
 *   `unbounded`, requests are not counted, which keeps the state space finite.
 *
 * @category Paxos Commit
 * @example
 * ```ts
 * import { paxosCommitParticipant } from "touchstone/commit"
 * import { react } from "touchstone"
 *
 * const participant = paxosCommitParticipant({ leaders: ["l1"], acceptors: ["a1"], participants: ["p1"] }, "p1")
 * const asked = { ...participant.start.state, asked: true }
 * const reaction = react("p1", participant, asked, { _tag: "Input", input: "vote", args: { yes: true } }, { now: 0 })
 * reaction._tag === "Next" && reaction.state.vote // => "yes"
 * ```
 */
export const paxosCommitParticipant = (
  roles: PaxosCommitRoles,
  self: string,
  maxDecisionRequests: Budget = Infinity,
) => {
  const { acceptors, leaders } = knownOptions("paxosCommitParticipant", roles, ["leaders", "acceptors", "participants"])
  const first = leaders[0]
  const participant = machine({
    durable: participantLog,
    volatile: participantMemory,
    messages: PaxosCommitMessage,
    timers: [first],
  })
  const { broadcast, process } = participant
  /** A participant leads ballot 0 of its own instance, so it skips phase 1. */
  const propose = (value: Value) => broadcast(acceptors, { _tag: "Phase2a", ballot: 0, values: { [self]: value } })
  const { behaviour, receive } = participantBehaviour(participant, first, maxDecisionRequests, {
    voteYes: propose("prepared"),
    voteNo: propose("aborted"),
    requestDecision: broadcast(leaders, { _tag: "DecisionRequest" }),
  })
  return withSafetyParameters(
    withEnding(withSubjects(process({ ...behaviour, receive }), byTag), participantEnding),
    () => parametersOf(roles),
  )
}
