/**
 * # Paxos Commit
 *
 * Non-blocking atomic commitment that tolerates the failure of `F` acceptors and `F` leaders. Follows Gray and Lamport,
 * *Consensus on Transaction Commit* (ACM TODS 31(1), 2006), sections 4 and 5.
 *
 * One instance of Paxos per participant chooses that participant's vote, *prepared* or *aborted*. The transaction
 * commits if and only if every instance chooses *prepared*, and aborts as soon as one chooses *aborted*, in any ballot.
 * The decision is therefore stored by `2F + 1` *acceptors* instead of one coordinator. Each participant leads ballot 0
 * of its own instance, and proposes its vote without phase 1. If it does not respond, one of the *leaders* starts a
 * higher ballot in all instances. That leader collects what the acceptors have accepted, and proposes the most recently
 * accepted value in each instance, or *aborted* if there is none. Ballots above 0 are assigned to the leaders
 * round-robin, so no ballot has two leaders.
 *
 * **Guarantees.** All processes reach the same decision, which is the one that the leader reports to the client. They
 * commit only if all participants voted yes, and a decision is irrevocable. With `F + 1` leaders, every live
 * participant learns the decision, provided that at most `F` acceptors and `F` leaders are down and premature timeouts
 * are not too frequent.
 *
 * **Liveness.** Every participant that does not crash permanently eventually decides, provided also that each
 * participant votes when asked and that lost messages are retransmitted. Participants can block if a condition is not
 * met:
 *
 * | condition | what happens without it | shown by |
 * |---|---|---|
 * | with `F = 0` the leader stays up | the acceptor knows the decision, and no process asks it | `blocked-forever-1-F0` |
 * | at most `F` acceptors crash permanently | no ballot reaches a majority | `two-acceptors-stop-1-F1` |
 * | another leader takes over | prepared participants query leaders that do not know the decision | `sabotage-idle-successor` |
 *
 * **Assumes** that processes write their log before they send, and read it on recovery. Messages may be lost,
 * duplicated, reordered and delayed, processes may crash any number of times, and safety does not depend on timing.
 * With `F = 0` the protocol is two-phase commit with the coordinator's log on another node: it blocks while the only
 * acceptor or the only leader is down.
 *
 * **Costs**, for `n` participants and no failures: `n(2F + 3) + 2F + 1` messages in 4 rounds (prepare; each vote to
 * each acceptor; one message from each acceptor to the leader for all instances; the decision), plus one to each other
 * leader. The client receives the decision after 3 rounds and `n + 2F + 1` forced writes (one per yes vote and one per
 * acceptor); the participants force `n` more to log the decision. An abort takes the same messages and rounds, plus
 * `2F + 1` messages for each further *no*, and does not wait for outstanding votes. The paper reaches `n + F + 1`
 * forced writes (section 5) by co-locating leaders and acceptors and using only `F + 1` acceptors in ballot 0. These
 * optimisations are not implemented.
 *
 * **Differences from the paper.** A waiting participant sends `DecisionRequest`, up to `maxDecisionRequests` times. The
 * number of ballots can be bounded. The paper lets any process lead; here there are `F + 1` fixed leaders, the number
 * that the guarantee needs. A leader starts its ballot in all instances, including those whose value it already knows.
 *
 * **Not implemented**: transaction identifiers in messages, since the processes handle a single transaction; rejection
 * of a ballot that is too low (the leader times out instead, once for each of its ballots below the highest promise);
 * garbage collection of the acceptors' state.
 *
 * A decision request that arrives before the leader knows the decision is answered only if the network keeps it pending
 * or the participant retries. On a network that drops ignored messages, a participant with a bounded number of requests
 * can block.
 *
 * | waiting process | action on timeout |
 * |---|---|
 * | participant that has not voted, for the first leader | aborts, and proposes *aborted* |
 * | prepared participant, for the decision | queries the leaders |
 * | first leader, for a participant's vote | starts a ballot |
 * | leader that has started a ballot, for the acceptors | starts its next ballot |
 * | another leader, for the first one | starts a ballot |
 *
 * | recovering process | action |
 * |---|---|
 * | acceptor | keeps its promise and accepted values; proposals that it had not yet accepted are lost, like messages |
 * | leader | starts its next ballot |
 * | participant that has not voted | aborts, and proposes *aborted* |
 * | participant that voted no | resends its vote |
 * | prepared participant | proposes the same vote again, and queries the leaders |
 *
 * Each timer is named after the process that its owner waits for. The exception is `ballot`, on which a leader abandons
 * its current ballot.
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
import { paxosCommitAcceptor } from "./paxos-commit/acceptor.ts"
import { paxosCommitLeader } from "./paxos-commit/leader.ts"
import { paxosCommitParticipant } from "./paxos-commit/participant.ts"

export { paxosCommitAcceptor } from "./paxos-commit/acceptor.ts"
export { paxosCommitLeader } from "./paxos-commit/leader.ts"
export { PaxosCommitMessage, type PaxosCommitRoles } from "./paxos-commit/message.ts"
export { paxosCommitParticipant } from "./paxos-commit/participant.ts"

/**
 * A system that runs Paxos Commit once: leaders `l1`, `l2`, …, acceptors `a1`, `a2`, …, and participants `p1`, `p2`, ….
 *
 * @category Paxos Commit
 * @example
 * ```ts
 * import { paxosCommit } from "touchstone/commit"
 * import { unordered } from "touchstone"
 *
 * const { definition } = paxosCommit({ participants: 2, F: 1, ballots: 2, maxDecisionRequests: 0, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["l1", "l2", "a1", "a2", "a3", "p1", "p2"]
 * ```
 */
export const paxosCommit = (
  definition: {
    /** The number of participants. */
    readonly participants: number
    /** How many of the `2F + 1` acceptors, and of the `F + 1` leaders, may be down. */
    readonly F: number
    /** The number of ballots, including ballot 0. */
    readonly ballots: number
    /** The maximum number of times that each participant requests the decision. */
    readonly maxDecisionRequests: Budget
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
    /** The failure detector, which decides when a timeout may fire. */
    readonly detector?: DetectorKind | Detector
  },
) => {
  const { F, ballots, detector, faults = {}, maxDecisionRequests, network, participants } = knownOptions(
    "paxosCommit",
    definition,
    ["participants", "F", "ballots", "maxDecisionRequests", "network", "faults", "detector"],
  )
  const roles = {
    leaders: names("l", F + 1),
    acceptors: names("a", 2 * F + 1),
    participants: names("p", participants),
  }
  return system({
    options: definition,
    name: "Paxos Commit",
    processes: [
      ...roles.leaders.map((name) => named(name, paxosCommitLeader(roles, name, ballots))),
      ...roles.acceptors.map((name) => named(name, paxosCommitAcceptor(roles))),
      ...roles.participants.map((name) => named(name, paxosCommitParticipant(roles, name, maxDecisionRequests))),
    ],
    network,
    faults,
    symmetric: [roles.acceptors, roles.participants],
    ...(detector !== undefined && { detector }),
  })
}
