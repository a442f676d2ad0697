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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { whenQuiet } from "../consensus/timers.ts"
import { somewhere } from "../progress.ts"
import { fuzzed, holds, violated } from "../rows.ts"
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
import { voteRows } from "./votes.ts"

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
  // dprint-ignore
  configurations: [
    holds("nothing-fails-2", "No faults", { constants: two, model: stopping(0) }),
    holds("nothing-fails-3", "No faults", { constants: three, model: stopping(0) }),
    holds("one-stops-2", "One process crashes permanently", { constants: two, model: stopping(1) }),
    holds("one-stops-3", "One process crashes permanently", { constants: three, model: stopping(1) }),
    holds("one-stops-fifo-3", "One process crashes permanently; FIFO channels", {
      constants: three, model: stopping(1, fifo()),
    }),
    holds("two-stop-2", "Two processes crash permanently", { constants: two, model: stopping(2) }),
    holds("two-stop-3", "Two processes crash permanently", { constants: three, model: stopping(2) }),
    holds("recover-2", "Any process crashes and recovers", { constants: two, model: recovering(2) }),
    holds("recover-3", "Any process crashes and recovers", { constants: three, model: recovering(1) }),
    holds("three-stop-3", "Three processes crash permanently", { constants: three, model: stopping(3) }),
    holds("one-stops-duplicated-2", "One process crashes permanently; one message is duplicated", {
      constants: two, model: stopping(1, unordered({ duplication: 1 })),
    }),
    holds("failed-once-2", "One process crashes and recovers", { constants: two, model: failed(1, 2) }),
    holds("failed-once-3", "One process crashes and recovers", { constants: three, model: failed(1) }),
    holds("failed-once-asking-again-3", "One process crashes, recovers and requests the decision twice", {
      constants: three, model: failed(1, 2),
    }),
    // A recovered process sends no decision requests, so the coordinator may never reply to the client.
    holds("failed-never-asking-1", "One process crashes, recovers and sends no request", {
      constants: one, model: modelWith(fails(1, 0), safety, requestBudget),
    }),
    holds("failed-once-fifo-2", "One process crashes and recovers; FIFO channels", {
      constants: two, model: failedFifo,
    }),
    holds("failed-twice-2", "Two processes crash and recover", { constants: two, model: failed(2) }),
    holds("total-failure-1", "All processes crash and recover", { constants: one, model: totalFailure }),
    holds("total-failure-2", "All processes crash and recover", { constants: two, model: totalFailure }),
    // Termination depends on which processes fail, and on the guarantees of the network and the failure detector.
    holds("ends-2", "Two processes crash permanently; the others eventually decide", {
      constants: two, model: modelWith(stops(2), { terminates }),
    }),
    holds("ends-after-recovery-2", "One process crashes and recovers; all eventually decide", {
      constants: two, model: modelWith(fails(1), { terminates }),
    }),
    holds("all-faults-1", "One participant; crashes, recoveries and duplicated messages", {
      constants: one, model: allFaults, covers: [`commit + ${ALL_FEATURES}`, `abort + ${ALL_FEATURES}`],
    }),
    holds("all-faults-2", "Two participants; crashes, recoveries and duplicated messages", {
      constants: two, model: allFaults,
    }),
    fuzzed("two-recover-4", "Four participants; two processes crash and recover", {
      constants: { participants: 4 }, model: modelWith(fails(2), safety, limitedBlocking), fuzz: RECOVERY_WALKS,
    }),
    fuzzed("all-faults-4", "Four participants; crashes, recoveries and duplicated messages", {
      constants: { participants: 4 }, model: allFaults, fuzz: { walks: 200, depth: 70 },
      covers: ["abort + crashStop + crashRecovery"],
    }),
    violated(
      "recovered-unnoticed-2",
      "The detector reports only which processes are down, so a process that waits for a quickly recovered one blocks",
      { constants: two, model: unnoticed, violates: "blocksOnlyAfterTotalFailure", steps: 4 },
    ),
    violated("message-lost-2", "One message is lost", {
      constants: two, model: modelWith(stops(0, unordered({ loss: 1 })), { terminates }),
      violates: "terminates", steps: 4,
    }),
    broken("sabotage-unwatched-leader", "After one timeout, a participant sets no timer for the next leader", {
      constants: two, violates: "terminates", steps: 5, target: "everybody", bug: tryingOnce,
    }),
    // The network is partitioned, and each side suspects the processes on the other.
    violated("partition-2", "A network partition", {
      constants: two, model: partitioned(unordered({ partitions: 1 })), violates: "agreement", steps: 13,
    }),
    violated("partition-fifo-2", "A network partition on FIFO channels", {
      constants: two, model: partitioned(fifo({ partitions: 1 })), violates: "agreement", steps: 13,
    }),
    // Nothing fails, but timers may fire at any time.
    violated("impatient-2", "A slow process is wrongly suspected", {
      constants: two, model: modelWith({}, agreement), violates: "agreement", steps: 11,
    }),
    broken(
      "sabotage-no-pre-commit",
      "The coordinator skips the pre-commit phase, and commits as soon as it has all votes",
      {
        constants: two, violates: "agreement", steps: 12, target: "coordinator",
        bug: ({ receive, restart }) => ({
          receive: {
            ...receive,
            Yes: (state, message, context) =>
              state.phase === "voting" && state.awaited.length === 1
                ? restart({ ...state, decision: "committed" }, context)
                : receive["Yes"](state, message, context),
          },
        }),
      },
    ),
    broken("sabotage-one-ack-missing", "The coordinator commits after the first acknowledgement", {
      constants: two, violates: "agreement", steps: 15, target: "coordinator",
      bug: {
        receive: {
          Ack: (original, state, _, { from }) =>
            state.awaited.length === 2 ? original({ ...state, awaited: [from] }) : original(),
        },
      },
    }),
    broken(
      "sabotage-hasty-backup",
      "A backup decides immediately, without first moving its successors to its own state",
      {
        constants: two, violates: "agreement", steps: 11,
        target: "p1", bug: () => threePhaseParticipant("coordinator", names("p", 1), "p1"),
      },
    ),
    broken("sabotage-no-fall-back", "A participant acknowledges `FallBack` but stays pre-committed", {
      constants: two, violates: "agreement", steps: 13, target: "p",
      bug: {
        receive: {
          FallBack: (original, state) => state.preCommitted ? original(state, { _tag: "PreCommit" }) : original(),
        },
      },
    }),
    broken("sabotage-optimist", "A backup commits even if it is not pre-committed", {
      constants: two, violates: "validity", steps: 6,
      target: "p", bug: { timers: (original, state) => original({ ...state, preCommitted: true }) },
    }),
    broken("sabotage-unasked-vote", "A participant votes before it is asked", {
      constants: two, scenario: { detector: "failStop" }, violates: "votedWhenAsked", steps: 1,
      target: "p", bug: { inputs: { vote: (original, state) => original({ ...state, asked: true }) } },
    }),
    broken("sabotage-hasty-answer", "The coordinator reports a commit to the client as soon as it has all votes", {
      constants: two, violates: "truthful", steps: 11, target: "coordinator",
      bug: {
        receive: {
          Yes: (original) =>
            andThen(original(), (state) => state.phase === "preCommitted" ? next(state, reply("committed")) : ignore),
        },
      },
    }),
    broken(
      "sabotage-mute-coordinator",
      "A recovered coordinator that learns the decision does not reply to the client",
      {
        constants: two, scenario: fails(1), violates: "clientIsTold", steps: 5, target: "coordinator",
        bug: {
          receive: { Commit: mute, Abort: mute },
          restart: (original) => without(original(), ({ _tag }) => _tag === "SendReply"),
        },
      },
    ),
    broken("sabotage-forgetful-coordinator", "The coordinator does not persist its decision", {
      // After a total failure, no process knows what the client received.
      constants: two, scenario: allFail, violates: "allDecideOnceBack", steps: 11,
      target: "coordinator", bug: { forgets: ["decision"] },
    }),
    broken(
      "sabotage-silent-restart",
      "A process that decided and then crashed does not announce the decision on recovery",
      {
        constants: two, scenario: fails(3), violates: "blocksOnlyAfterTotalFailure", steps: 10, target: "everybody",
        bug: { restart: (original, state) => state.decision === "none" ? original() : next(state) },
      },
    ),
    broken("sabotage-impatient-inquiry", "A recovered process aborts when its request times out", {
      constants: two, scenario: fails(1, 2), violates: "agreement", steps: 13, target: "p",
      bug: {
        timers: {
          inquiry: (original, state) =>
            state.decision === "none" ? next({ ...state, decision: "aborted" }) : original(),
        },
      },
    }),
    broken("sabotage-unaware-of-crash", "A recovered participant rejoins the protocol as if it had not crashed", {
      constants: two, scenario: { faults: { crashRecovery: 2 }, detector: "failStop" },
      violates: "agreement", steps: 15, target: "p",
      bug: {
        restart: (_, state) =>
          next(state, state.vote === "yes" && state.decision === "none" ? [setTimer("coordinator")] : []),
      },
    }),
    violated("all-failed-1", "All processes have crashed and recovered", {
      constants: one, model: modelWith(allRetry, { terminates }), violates: "terminates", steps: 5,
    }),
    broken("sabotage-forgotten-decision", "A participant forgets its decision in a crash", {
      constants: one, scenario: fails(1), violates: "stability", steps: 3, target: "p", bug: { forgets: ["decision"] },
    }),
    again(
      "sabotage-unwatched-leader-blocks",
      "No process watches a new leader, so a second crash blocks the survivor",
      { repeats: "sabotage-unwatched-leader", violates: "nonBlocking", steps: 5 },
    ),
    broken("sabotage-misheard-vote", "The coordinator treats a yes vote as a no, although nothing has failed", {
      constants: two, scenario: stops(0), violates: "abortsForCause", steps: 4,
      target: "coordinator", bug: { receive: { Yes: (original, state) => original(state, { _tag: "No" }) } },
    }),
    ...voteRows(one, (constants) => systemOf(constants, fails(1))),
  ],
})
