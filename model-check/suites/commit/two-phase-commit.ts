/**
 * The suite for two-phase commit. The protocol is safe under all faults. It blocks if the coordinator stays down and no
 * participant knows the decision. Seeded bugs follow.
 *
 * @module
 */
import { abortsForCause, atomicCommitment, nonBlocking, terminates } from "../../../spec/commit/atomic-commitment.ts"
import { failStop } from "../../../spec/commit/fail-stop.ts"
import { boundedDecisionRequests, coordinatorWaits, participantsWait } from "../../../spec/commit/timer-discipline.ts"
import { blocksOnlyIfUncertain, decisionAnnounced, mayBlock } from "../../../spec/commit/two-phase-commit.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { andThen, type Budget, type Faults, fifo, type Network, unordered } from "../../../src/index.ts"
import { covering, fuzzed, holds, type Suite, symbolic, violated } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type PropertySource, type Timing } from "../configuration-rows.ts"
import { somewhere } from "../progress.ts"
import { next, reply, send, tryingOnce, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { allDecided, recoveringTo, RECOVERY_WALKS, withLateFaults } from "./fuzzing.ts"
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
import { twoPhaseCommitPage } from "./two-phase-commit.page.ts"

/** The network, faults and bounds of a configuration. Fault-free by default. */
interface Scenario extends Timing {
  readonly network?: Network
  readonly faults?: Faults
  /** The maximum number of decision requests per participant (default 1). */
  readonly asks?: Budget
}

const systemOf = ({ participants }: Constants, { asks = 1, faults = {}, network = unordered() }: Scenario) =>
  twoPhaseCommit({ participants, maxDecisionRequests: asks, network, faults })

type PropertySet = PropertySource<ReturnType<typeof systemOf>, Constants, Scenario>

/** Safety properties, which hold under all faults. */
const safety: PropertySet = (system, _, { asks = 1 }) => ({
  ...atomicCommitment(system),
  participantsWait: participantsWait(system, "coordinator", asks),
  coordinatorWaits: coordinatorWaits(system, "coordinator"),
})

/** Participants block only if no live process knows the decision. */
const onlyUncertain: PropertySet = { blocksOnlyIfUncertain: (system) => blocksOnlyIfUncertain(system, "coordinator") }

const announced: PropertySet = { everybodyIsTold: (system) => decisionAnnounced(system, "coordinator") }

/**
 * A participant respects its request budget, and can exhaust it. Requires that it sends requests in one incarnation
 * only.
 */
const requestBudget: PropertySet = (system, _, { asks = 1 }) =>
  boundedDecisionRequests(system, { p1: "coordinator" }, asks as number)

const { broken, modelWith } = configurationRows(
  systemOf,
  [safety, announced, onlyUncertain, { abortsForCause, nonBlocking, terminates }],
  { faults: { crashRecovery: 1 } },
)

/** No message loss, crashes or spurious timeouts. */
const nothingFails = modelWith({ timers: failStop }, safety, { abortsForCause, nonBlocking })

/** All messages arrive, but timers may fire at any time. */
const prematureTimeouts = modelWith({}, safety, { nonBlocking })

/**
 * Messages are duplicated, reordered and delayed, any number of them; those that are never delivered are lost.
 * Processes crash and recover any number of times.
 */
const allRecover = modelWith(
  { network: unordered({ duplication: "unbounded" }), faults: { crashRecovery: "unbounded" } },
  safety,
)

/** FIFO channels, with one lost message and one crash-recovery. */
const fifoFails = modelWith({ network: fifo({ loss: 1 }), faults: { crashRecovery: 1 } }, safety)

/** A request that arrives too early stays in flight, so a single request models retrying until there is a response. */
const retainingNetwork = ({ duplication = 0, loss = 0 } = {}) => unordered({ loss, duplication, ignored: "kept" })

/** A process that crashes will restart. */
const recovering = (network: Network, crashRecovery: number, asks = 1) =>
  modelWith(
    { network, faults: { crashRecovery }, asks },
    safety,
    { nonBlocking },
    announced,
    ...crashRecovery === 0 || asks === 0 ? [requestBudget] : [],
  )

/** Processes are fail-stop, and a participant recovers. The coordinator does not block on it. */
const participantCrashes: Scenario = {
  network: retainingNetwork(),
  faults: { crashRecovery: { total: 1, of: ["p1"] } },
  timers: failStop,
}

/** One process crashes permanently, and the others detect it. */
const stopping = (stops: string, network = unordered()): Scenario => ({
  network,
  faults: { crashStop: { total: 1, of: [stops] } },
  timers: failStop,
})
const participantStops = modelWith(stopping("p1"), safety, { abortsForCause, nonBlocking })

/** Safety holds, but participants may block. */
const coordinatorStops = modelWith(stopping("coordinator"), safety, {
  abortsForCause,
  mayBlock: (system) => mayBlock(system, "coordinator"),
})

/** The coordinator crashes permanently, and early requests stay in flight. */
const uncertain = modelWith(stopping("coordinator", retainingNetwork()), safety, onlyUncertain)

const blocking = modelWith(stopping("coordinator"), safety, { nonBlocking })

/**
 * Participants retry until they learn the decision, under unbounded duplication and at most `loss` lost messages.
 * Termination depends on which processes recover, and how long they stay up.
 */
const unboundedRetries = (faults: Faults, loss: Budget = 0): Scenario => ({
  network: unordered({ loss, duplication: "unbounded" }),
  faults,
  asks: "unbounded",
})

/** The coordinator may crash and recover infinitely often. */
const coordinatorCrashLoop: Faults = { crashRecovery: { total: "unbounded", of: ["coordinator"] } }

/** Every kind of fault, with timers that can fire at any time. */
const allFaults = modelWith(
  { network: unordered({ loss: 1, duplication: 1 }), faults: { crashStop: 1, crashRecovery: 1 } },
  safety,
)
const ALL_FEATURES = "decisionRequest + loss + duplication + crashStop + crashRecovery"

/** The suite `two-phase-commit`. */
export const twoPhaseCommitSuite: Suite = suite({
  name: "commit/two-phase-commit",
  aliases: ["two-phase-commit", "2pc"],
  description: "Two-phase commit with process crashes, message loss and duplication",
  source: "Gray, Notes on Data Base Operating Systems (1978); Bernstein, Hadzilacos and Goodman (1987), chapter 7",
  page: twoPhaseCommitPage,
  constants,
  pairwise: {
    features: { ...outcomeFeatures, decisionRequest: somewhere(({ decisionRequests }) => decisionRequests > 0) },
    progress: resolvesDoubt,
    excluded: bothOutcomes,
  },
  configurations: [
    holds("nothing-fails-2", two, nothingFails),
    holds("nothing-fails-3", three, nothingFails),
    holds("impatient-2", two, prematureTimeouts),
    { ...holds("impatient-3", three, prematureTimeouts), long: true },
    holds("all-recover-2", two, allRecover),
    holds("all-recover-3", three, allRecover),
    holds("fifo-2", two, fifoFails),
    holds("recovers-2", two, recovering(retainingNetwork({ loss: 1 }), 1)),
    holds("two-crashes-2", two, recovering(retainingNetwork(), 2)),
    holds("recovers-duplicated-2", two, recovering(retainingNetwork({ duplication: 1 }), 1)),
    holds("asks-again-2", two, recovering(retainingNetwork({ loss: 2 }), 0, 2)),
    holds("recovers-1", one, recovering(retainingNetwork(), 1, 2)),
    holds("never-asks-2", two, recovering(retainingNetwork(), 1, 0)),
    holds(
      "participant-back-2",
      two,
      modelWith(participantCrashes, safety, { nonBlocking }, announced, { abortsForCause }),
    ),
    holds("participant-stops-2", two, participantStops),
    holds("participant-stops-3", three, participantStops),
    // `truthful` reads the decisions of all participants in one call, which is too much for symbolic search.
    symbolic("participant-stops-10", { participants: 10 }, omitting(participantStops, "truthful")),
    holds("coordinator-stops-2", two, coordinatorStops),
    holds("coordinator-stops-3", three, coordinatorStops),
    holds("uncertain-2", two, uncertain),
    holds("uncertain-3", three, uncertain),
    holds("ends-2", two, modelWith(unboundedRetries(coordinatorCrashLoop), { terminates })),
    holds("ends-lossy-1", one, modelWith(unboundedRetries(coordinatorCrashLoop, "unbounded"), { terminates })),
    covering(
      holds("all-faults-1", one, allFaults),
      `commit + ${ALL_FEATURES}`,
      `abort + ${ALL_FEATURES}`,
    ),
    holds("all-faults-2", two, allFaults),
    fuzzed(
      "stabilizes-4",
      { participants: 4 },
      modelWith({ ...recoveringTo(allDecided), asks: "unbounded" }, safety),
      RECOVERY_WALKS,
    ),
    fuzzed(
      "all-faults-4",
      { participants: 4 },
      omitting(allFaults, "mayCommit"),
      { walks: 200, depth: 70 },
      "abort + crashStop + crashRecovery",
    ),
    fuzzed("late-faults-4", { participants: 4 }, withLateFaults(allFaults), { walks: 200, depth: 70 }),
    // The coordinator crashes permanently, which blocks the participants.
    violated("blocked-2", two, blocking, "nonBlocking", 9),
    violated("blocked-3", three, blocking, "nonBlocking", 16),
    violated(
      "blocked-forever-2",
      two,
      modelWith(unboundedRetries({ crashStop: { total: 1, of: ["coordinator"] } }), { terminates }),
      "terminates",
      7,
    ),
    violated(
      "never-up-together-1",
      one,
      modelWith(unboundedRetries({ crashRecovery: "unbounded" }), { terminates }),
      "terminates",
      9,
    ),
    violated("asked-too-early-2", two, recovering(unordered({ loss: 1 }), 1), "nonBlocking", 11),
    violated("asked-too-seldom-2", two, recovering(retainingNetwork({ loss: 3 }), 0), "nonBlocking", 8),
    // The coordinator commits while one vote is outstanding.
    broken("sabotage-one-vote-missing", two, "validity", 4, "coordinator", {
      receive: {
        Yes: (original, state, _, { from }) =>
          state.awaited.length === 2 ? original({ ...state, awaited: [from] }) : original(),
      },
    }),
    // The coordinator announces a commit before its commit record is durable.
    broken("sabotage-unlogged-commit", two, "agreement", 10, "coordinator", { forgets: ["committed"] }),
    // A coordinator that recovers without a record commits.
    broken("sabotage-presumed-commit", two, "validity", 3, "coordinator", {
      restart: (original, state) => original({ ...state, committed: true }),
    }),
    // A coordinator that has committed responds that it aborted.
    broken("sabotage-second-thoughts", two, "agreement", 10, "coordinator", {
      receive: {
        DecisionRequest: (original, state) =>
          state.committed ? original({ ...state, committed: false, aborted: true }) : original(),
      },
    }),
    broken("sabotage-forgotten-vote", two, "agreement", 9, "p", { forgets: ["vote"] }),
    // A participant that voted yes aborts when the coordinator does not respond.
    broken("sabotage-impatient-abort", two, "agreement", 8, "p", {
      timers: { coordinator: (original, state) => original({ ...state, vote: "none" }) },
    }),
    // An uncertain participant answers decision requests with an abort.
    broken("sabotage-bad-advice", two, "agreement", 10, "p", {
      receive: {
        DecisionRequest: (original, state, _, { from }) =>
          state.decision === "none" && state.vote === "yes" ? next(state, send(from, { _tag: "Abort" })) : original(),
      },
    }),
    broken("sabotage-forgotten-decision", two, "stability", 2, "p", { forgets: ["decision"] }),
    // The coordinator reports a commit to the client before any participant has voted.
    broken("sabotage-hasty-answer", two, "truthful", 1, "coordinator", {
      start: (original) => andThen(original(), (state) => next(state, reply("committed"))),
    }),
    // A participant that has decided ignores decision requests.
    broken("sabotage-silent-peer", two, "blocksOnlyIfUncertain", 7, "p", {
      receive: { DecisionRequest: (_, state) => next(state) },
    }, stopping("coordinator", retainingNetwork())),
    // A participant that crashed before sending its no vote does not resend it on recovery.
    broken("sabotage-silent-restart", two, "nonBlocking", 6, "p", {
      restart: (original, state) => state.decision === "none" ? original() : next(state),
    }, participantCrashes),
    // A coordinator that recovers with a commit record notifies the participants but not the client.
    broken("sabotage-forgotten-client", two, "everybodyIsTold", 6, "coordinator", {
      restart: (original) => without(original(), ({ _tag }) => _tag === "SendReply"),
    }, { faults: { crashRecovery: { total: 1, of: ["coordinator"] } } }),
    // A participant requests the decision once and never retries.
    broken("sabotage-asked-once", one, "terminates", 5, "p", tryingOnce, unboundedRetries({}, "unbounded")),
    // A participant votes before it is asked.
    broken("sabotage-unasked-vote", two, "votedWhenAsked", 1, "p", {
      inputs: { vote: (original, state) => original({ ...state, asked: true }) },
    }),
    // The coordinator treats the last yes vote as a no, although nothing has failed.
    broken("sabotage-misheard-vote", two, "abortsForCause", 7, "coordinator", {
      receive: { Yes: (original, state) => state.awaited.length === 1 ? original(state, { _tag: "No" }) : original() },
    }, { timers: failStop }),
  ],
})
