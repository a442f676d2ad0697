/**
 * # Timers and decision requests in commit protocols
 *
 * In a commit protocol, each timer is set exactly while its owner expects a message. A process that waits for the
 * decision requests it up to its retry limit, and no more.
 *
 * @module
 */
import type {
  paxosCommitLeader,
  PaxosCommitRoles,
  threePhaseCoordinator,
  threePhaseParticipant,
  twoPhaseCoordinator,
  twoPhaseParticipant,
} from "../../src/commit/index.ts"
import type { Always, BagOf, Budget, Envelope, Language, Properties, StateOf } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { asLemma } from "../lemma.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"
import { type CommitmentSystem, participantsOf } from "./atomic-commitment.ts"

/**
 * A participant of two-phase commit or Paxos Commit has its timer set exactly while it expects a message: `Prepare` at
 * first, and after voting yes the decision, as long as it has requests left.
 *
 * @param system - one of these protocols.
 * @param waitsFor - the name of the coordinator, or of the first leader.
 * @param maxDecisionRequests - the limit on each participant's decision requests.
 * @category Timers
 */
export const participantsWait = (
  system: CommitmentSystem & TimerLanguage,
  waitsFor: string,
  maxDecisionRequests: Budget,
): Always => {
  validateLimits({ maxDecisionRequests })
  return waits(
    system,
    participantsOf(system),
    ({ asked, decision, decisionRequests, vote }: StateOf<ReturnType<typeof twoPhaseParticipant>>) => {
      const expectsMessage = vote === "yes" ? decisionRequests !== maxDecisionRequests : vote === "none" && !asked
      return decision === "none" && expectsMessage ? [waitsFor] : []
    },
  )
}

/**
 * The coordinator of two-phase commit has a timer for exactly those participants whose vote is outstanding.
 *
 * @param system - two-phase commit.
 * @category Timers
 */
export const coordinatorWaits = (system: TimerLanguage, coordinator: string): Always =>
  waits(system, [coordinator], ({ awaited }: StateOf<ReturnType<typeof twoPhaseCoordinator>>) => awaited)

/**
 * A Paxos Commit leader that has started a ballot has its timer set exactly while it is undecided and has another
 * ballot available. Before its first ballot, it may have timers for other processes.
 *
 * @param system - Paxos Commit.
 * @param roles - the names of the processes.
 * @param ballots - the number of ballots.
 * @category Timers
 */
export const leadersWait = (system: TimerLanguage, { leaders }: PaxosCommitRoles, ballots: number): Always => {
  validateLimits({ ballots })
  return waits(
    system,
    leaders,
    ({ ballot, decision }: StateOf<ReturnType<typeof paxosCommitLeader>>, name, { timers }) => {
      if (decision !== "none") return []
      if (ballot > 0) return ballot + leaders.length < ballots ? ["ballot"] : []
      return timers.where({ _tag: "Timer", process: name }).map(({ timer }) => timer).filter((timer) =>
        timer !== "ballot"
      )
    },
  )
}

/**
 * The timers of an undecided process in three-phase commit. A leader waits for the later participants whose vote or
 * acknowledgement is outstanding. A follower waits for the leader until it is asked to vote, and again after voting
 * yes. A recovered process waits to repeat its request.
 *
 * @param system - three-phase commit.
 * @param maxDecisionRequests - the limit on a recovered process's decision requests. Default: no limit.
 * @category Timers
 */
export const threePhaseCommitTimers = (
  system: CommitmentSystem & TimerLanguage,
  coordinator: string,
  maxDecisionRequests: Budget = Infinity,
): Properties => {
  validateLimits({ maxDecisionRequests })
  const Participant = participantsOf(system)
  const line = [coordinator, ...Participant]
  const asks = ({ decisionRequests }: { readonly decisionRequests: number }) =>
    decisionRequests === maxDecisionRequests ? [] : ["inquiry"]
  return {
    coordinatorWaits: waits(system, [coordinator], (local: StateOf<ReturnType<typeof threePhaseCoordinator>>) => {
      if (local.decision !== "none") return []
      return local.phase === "recovering" ? asks(local) : local.awaited
    }),
    participantsWait: waits(system, Participant, (local: StateOf<ReturnType<typeof threePhaseParticipant>>, name) => {
      if (local.decision !== "none") return []
      if (local.recovering) return asks(local)
      const leader = line[local.leader]
      if (leader === name) return local.awaited
      return local.vote === "yes" || !local.asked ? [leader] : []
    }),
  }
}

/**
 * A process sends decision requests up to its limit and no more. `asksNoMore p1` bounds the requests in flight. If the
 * limit is positive, `mayAskSoOften p1` shows that the bound is reached.
 *
 * @param system - a protocol on an unordered network, in which no process sends requests both before and after a crash.
 * @param asks - for each requesting process, one of its receivers.
 * @param maxDecisionRequests - the limit.
 * @category Timers
 */
export const boundedDecisionRequests = (
  { always, reachable }: Pick<Language<{ readonly network: BagOf<Envelope> }>, "always" | "reachable">,
  asks: { readonly [asking: string]: string },
  maxDecisionRequests: number,
): Properties => {
  validateLimits({ maxDecisionRequests })
  return Object.fromEntries(
    Object.entries(asks).flatMap(([from, to]) => {
      const request = { _tag: "Envelope", from, to, message: { _tag: "DecisionRequest" } } as const
      const properties = {
        [`asksNoMore ${from}`]: asLemma(always((s) => s.network.count(request) <= maxDecisionRequests)),
        ...maxDecisionRequests > 0 && {
          [`mayAskSoOften ${from}`]: reachable((s) => s.network.count(request) === maxDecisionRequests),
        },
      }
      return Object.entries(properties)
    }),
  )
}
