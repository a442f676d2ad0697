/**
 * The suite for three-phase commit. The protocol does not block if processes are fail-stop and the network is not
 * partitioned. Without either assumption, two participants can decide differently. A recovered process takes no further
 * part, and learns the decision from the others. Seeded bugs follow.
 *
 * @module
 */
import {
  abortsForCause,
  atomicCommitment,
  nonBlocking,
  onlyParticipantsVote,
  terminates,
} from "../../../spec/commit/atomic-commitment.ts"
import { failStop } from "../../../spec/commit/fail-stop.ts"
import {
  allDecideAfterRecovery,
  blocksOnlyAfterTotalFailure,
  clientIsNotified,
  learnsAfterRecovery,
  mayBlockAfterTotalFailure,
} from "../../../spec/commit/three-phase-commit.ts"
import { boundedDecisionRequests, threePhaseCommitTimers } from "../../../spec/commit/timer-discipline.ts"
import { threePhaseCommit, threePhaseParticipant } from "../../../src/commit/index.ts"
import { andThen, type Budget, fifo, ignore, names, type Network, unordered } from "../../../src/index.ts"
import { covering, fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { whenQuiet } from "../consensus/timers.ts"
import { somewhere } from "../progress.ts"
import { type HandlerOverride, next, reply, setTimer, tryingOnce, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { RECOVERY_WALKS } from "./fuzzing.ts"
import { threePhaseCommitPage } from "./three-phase-commit.page.ts"
import {
  bothOutcomes,
  type Constants,
  constants,
  one,
  outcomeFeatures,
  resolvesDoubt,
  three,
  two,
} from "./transaction.ts"

/** The network, faults and bounds of a configuration. Fault-free by default. */
interface Scenario extends Timing, Omit<Parameters<typeof threePhaseCommit>[0], "participants" | "network"> {
  readonly network?: Network
}

const systemOf = ({ participants }: Constants, { timers: _timers, ...scenario }: Scenario) =>
  threePhaseCommit({ participants, network: unordered(), ...scenario })

type PropertySet = PropertySource<ReturnType<typeof systemOf>, Constants, Scenario>

/** Safety properties, which hold under all tolerated faults. */
const safety: PropertySet = (system, _, { maxDecisionRequests }) => ({
  ...atomicCommitment(system),
  ...threePhaseCommitTimers(system, "coordinator", maxDecisionRequests),
})

/** Recovered processes learn the decision. */
const learning: PropertySet = (system) => learnsAfterRecovery(system, "coordinator")

/** A process blocks only after a total failure. */
const limitedBlocking: PropertySet = {
  blocksOnlyAfterTotalFailure: (system) => blocksOnlyAfterTotalFailure(system, "coordinator"),
}

const clientNotified: PropertySet = { clientIsTold: (system) => clientIsNotified(system, "coordinator") }

const deciding: PropertySet = { allDecideOnceBack: (system) => allDecideAfterRecovery(system, "coordinator") }

/** Recovered processes can send as many decision requests as the budget allows. */
const requestBudget: PropertySet = (system, _, { maxDecisionRequests = 0 }) =>
  boundedDecisionRequests(system, { p1: "coordinator", coordinator: "p1" }, maxDecisionRequests as number)

const { again, broken, modelWith } = configurationRows(
  systemOf,
  [safety, learning, limitedBlocking, clientNotified, deciding, { abortsForCause, nonBlocking, terminates }],
  { faults: { crashStop: 2 }, detector: "failStop" },
)

/** Processes are fail-stop, and any `crashStop` of them may crash. */
const stops = (crashStop: number, network: Network = unordered()): Scenario => ({
  network,
  faults: { crashStop },
  detector: "failStop",
})

/** The first participant may reply to the client in place of the coordinator. */
const backupReplies: PropertySet = {
  mayTellInstead: ({ reachable }) => reachable((s) => s.replies.some({ _tag: "Reply", from: "p1" })),
}

const stopping = (crashStop: number, network?: Network) =>
  modelWith(stops(crashStop, network), ...crashStop > 0 ? [backupReplies] : [], safety, (system, { participants }) => ({
    nobodyElseVotes: onlyParticipantsVote(system, participants),
  }), { abortsForCause, nonBlocking })

/**
 * Fail-stop processes with at most `crashRecovery` recoveries. Waiting for a process that recovers unnoticed may block.
 * Fail-stop timing is applied to the model rather than the system, so the timer `inquiry`, which watches no process,
 * never fires: a recovered process sends only one request.
 */
const recovering = (crashRecovery: number) =>
  modelWith({ faults: { crashRecovery }, timers: failStop }, safety, { abortsForCause }, learning)

/**
 * At most `total` processes crash and recover, once each, and stay suspected. A recovered process sends at most
 * `maxDecisionRequests` requests; one that arrives too early stays in flight.
 */
const fails = (total: number, maxDecisionRequests: Budget = 1): Scenario => ({
  maxDecisionRequests,
  network: unordered({ ignored: "kept" }),
  faults: { crashRecovery: { total, each: 1 } },
  detector: { kind: "failStop", recovered: "suspected" },
})
/** All processes crash, then query each other without bound, each time after the previous response. */
const allRetry: Scenario = {
  ...fails(2, "unbounded"),
  network: unordered(),
  timers: (model) => whenQuiet(model),
}
const allFail = ({ participants }: Constants) => fails(participants + 1)

const afterRecovery = [safety, learning, { abortsForCause }, limitedBlocking]

/** At most `total` processes crash and recover, and the others proceed without them. */
const failed = (total: number, asks = 1) =>
  modelWith(fails(total, asks), ...afterRecovery, clientNotified, requestBudget)

/**
 * An early request is dropped and not retried, so the coordinator may never learn the decision to report to the client.
 */
const failedFifo = modelWith({ ...fails(1), network: fifo() }, ...afterRecovery)

/** Total failure: safety holds, but processes may block. */
const totalFailure = modelWith(allFail, ...afterRecovery, clientNotified, deciding, {
  mayBlock: (system) => mayBlockAfterTotalFailure(system, "coordinator"),
})

/** The only property that is violated. */
const agreement: PropertySet = (system) => ({ agreement: atomicCommitment(system)["agreement"] })

const partitioned = (network: Network) => modelWith({ network, detector: "failStop" }, agreement)

const unnoticed = modelWith({ ...fails(1), detector: { kind: "failStop", recovered: "trusted" } }, limitedBlocking)

const mute: HandlerOverride = (original) => without(original(), () => true)

/** Every kind of fault that the protocol tolerates. */
const allFaults = modelWith(
  {
    ...fails(1),
    network: unordered({ duplication: 1 }),
    faults: { crashStop: 1, crashRecovery: { total: 1, each: 1 } },
  },
  safety,
)
const ALL_FEATURES = "termination + duplication + crashStop + crashRecovery"

/** The suite `three-phase-commit`. */
export const threePhaseCommitSuite: Suite = suite({
  name: "commit/three-phase-commit",
  page: threePhaseCommitPage,
  aliases: ["three-phase-commit", "3pc"],
  description:
    "Three-phase commit and its termination protocol, with fail-stop processes and with its assumptions violated",
  unreachable: {
    "p1 receives FallBack": "only the coordinator precedes p1, and the coordinator never sends FallBack",
    "p3 receives Ack": "the last participant has no successors to lead",
    "p3 receives TakeOver": "the last participant has no successor that could follow it",
  },
  source: "Skeen, Nonblocking Commit Protocols (1981); Bernstein, Hadzilacos and Goodman (1987), section 7.5",
  constants,
  pairwise: {
    features: { ...outcomeFeatures, termination: somewhere(({ leader }) => leader > 0) },
    progress: resolvesDoubt,
    excluded: { ...bothOutcomes, loss: { violated: "message-lost-2" }, partitions: { violated: "partition-2" } },
  },
  configurations: [
    holds("nothing-fails-2", two, stopping(0)),
    holds("nothing-fails-3", three, stopping(0)),
    holds("one-stops-2", two, stopping(1)),
    holds("one-stops-3", three, stopping(1)),
    holds("one-stops-fifo-3", three, stopping(1, fifo())),
    holds("two-stop-2", two, stopping(2)),
    holds("two-stop-3", three, stopping(2)),
    holds("recover-2", two, recovering(2)),
    holds("recover-3", three, recovering(1)),
    holds("three-stop-3", three, stopping(3)),
    holds("one-stops-duplicated-2", two, stopping(1, unordered({ duplication: 1 }))),
    holds("failed-once-2", two, failed(1, 2)),
    holds("failed-once-3", three, failed(1)),
    holds("failed-once-asking-again-3", three, failed(1, 2)),
    // A recovered process sends no decision requests, so the coordinator may never reply to the client.
    holds("failed-never-asking-1", one, modelWith(fails(1, 0), safety, requestBudget)),
    holds("failed-once-fifo-2", two, failedFifo),
    holds("failed-twice-2", two, failed(2)),
    holds("total-failure-1", one, totalFailure),
    holds("total-failure-2", two, totalFailure),
    // Termination depends on which processes fail, and on the guarantees of the network and the failure detector.
    holds("ends-2", two, modelWith(stops(2), { terminates })),
    holds("ends-after-recovery-2", two, modelWith(fails(1), { terminates })),
    covering(
      holds("all-faults-1", one, allFaults),
      `commit + ${ALL_FEATURES}`,
      `abort + ${ALL_FEATURES}`,
    ),
    holds("all-faults-2", two, allFaults),
    fuzzed("two-recover-4", { participants: 4 }, modelWith(fails(2), safety, limitedBlocking), RECOVERY_WALKS),
    fuzzed(
      "all-faults-4",
      { participants: 4 },
      allFaults,
      { walks: 200, depth: 70 },
      "abort + crashStop + crashRecovery",
    ),
    // The detector reports only which processes are down, so a process that waits for a quickly recovered one blocks.
    violated("recovered-unnoticed-2", two, unnoticed, "blocksOnlyAfterTotalFailure", 4),
    violated("message-lost-2", two, modelWith(stops(0, unordered({ loss: 1 })), { terminates }), "terminates", 4),
    // After one timeout, a participant sets no timer for the next leader.
    broken("sabotage-unwatched-leader", two, "terminates", 5, "everybody", tryingOnce),
    // The network is partitioned, and each side suspects the processes on the other.
    violated("partition-2", two, partitioned(unordered({ partitions: 1 })), "agreement", 13),
    violated("partition-fifo-2", two, partitioned(fifo({ partitions: 1 })), "agreement", 13),
    // Nothing fails, but timers may fire at any time.
    violated("impatient-2", two, modelWith({}, agreement), "agreement", 11),
    // The coordinator skips the pre-commit phase, and commits as soon as it has all votes.
    broken("sabotage-no-pre-commit", two, "agreement", 12, "coordinator", ({ receive, restart }) => ({
      receive: {
        ...receive,
        Yes: (state, message, context) =>
          state.phase === "voting" && state.awaited.length === 1
            ? restart({ ...state, decision: "committed" }, context)
            : receive["Yes"](state, message, context),
      },
    })),
    // The coordinator commits after the first acknowledgement.
    broken("sabotage-one-ack-missing", two, "agreement", 15, "coordinator", {
      receive: {
        Ack: (original, state, _, { from }) =>
          state.awaited.length === 2 ? original({ ...state, awaited: [from] }) : original(),
      },
    }),
    // A backup decides immediately, without first moving its successors to its own state.
    broken(
      "sabotage-hasty-backup",
      two,
      "agreement",
      11,
      "p1",
      () => threePhaseParticipant("coordinator", names("p", 1), "p1"),
    ),
    // A participant acknowledges `FallBack` but stays pre-committed.
    broken("sabotage-no-fall-back", two, "agreement", 13, "p", {
      receive: {
        FallBack: (original, state) => state.preCommitted ? original(state, { _tag: "PreCommit" }) : original(),
      },
    }),
    // A backup commits even if it is not pre-committed.
    broken("sabotage-optimist", two, "validity", 6, "p", {
      timers: (original, state) => original({ ...state, preCommitted: true }),
    }),
    // A participant votes before it is asked.
    broken("sabotage-unasked-vote", two, "votedWhenAsked", 1, "p", {
      inputs: { vote: (original, state) => original({ ...state, asked: true }) },
    }, { detector: "failStop" }),
    // The coordinator reports a commit to the client as soon as it has all votes.
    broken("sabotage-hasty-answer", two, "truthful", 11, "coordinator", {
      receive: {
        Yes: (original) =>
          andThen(original(), (state) => state.phase === "preCommitted" ? next(state, reply("committed")) : ignore),
      },
    }),
    // A recovered coordinator that learns the decision does not reply to the client.
    broken("sabotage-mute-coordinator", two, "clientIsTold", 5, "coordinator", {
      receive: { Commit: mute, Abort: mute },
      restart: (original) => without(original(), ({ _tag }) => _tag === "SendReply"),
    }, fails(1)),
    // The coordinator does not persist its decision. After a total failure, no process knows what the client received.
    broken(
      "sabotage-forgetful-coordinator",
      two,
      "allDecideOnceBack",
      11,
      "coordinator",
      { forgets: ["decision"] },
      allFail,
    ),
    // A process that decided and then crashed does not announce the decision on recovery.
    broken("sabotage-silent-restart", two, "blocksOnlyAfterTotalFailure", 10, "everybody", {
      restart: (original, state) => state.decision === "none" ? original() : next(state),
    }, fails(3)),
    // A recovered process aborts when its request times out.
    broken("sabotage-impatient-inquiry", two, "agreement", 13, "p", {
      timers: {
        inquiry: (original, state) => state.decision === "none" ? next({ ...state, decision: "aborted" }) : original(),
      },
    }, fails(1, 2)),
    // A recovered participant rejoins the protocol as if it had not crashed.
    broken("sabotage-unaware-of-crash", two, "agreement", 15, "p", {
      restart: (_, state) =>
        next(state, state.vote === "yes" && state.decision === "none" ? [setTimer("coordinator")] : []),
    }, { faults: { crashRecovery: 2 }, detector: "failStop" }),
    violated("all-failed-1", one, modelWith(allRetry, { terminates }), "terminates", 5),
    // A participant forgets its decision in a crash.
    broken("sabotage-forgotten-decision", one, "stability", 3, "p", { forgets: ["decision"] }, fails(1)),
    // No process watches a new leader, so a second crash blocks the survivor.
    again("sabotage-unwatched-leader-blocks", "sabotage-unwatched-leader", {}, "nonBlocking", 5),
    // The coordinator treats a yes vote as a no, although nothing has failed.
    broken("sabotage-misheard-vote", two, "abortsForCause", 4, "coordinator", {
      receive: { Yes: (original, state) => original(state, { _tag: "No" }) },
    }, stops(0)),
  ],
})
