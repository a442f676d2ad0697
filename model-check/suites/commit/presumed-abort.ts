/**
 * The suite for presumed abort, with crashes that lose unforced log records. The protocol is safe under all faults, and
 * every process eventually forgets the transaction. Seeded bugs follow.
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
  allForget,
  commitsAreForgotten,
  erasing,
  forgets,
  forgetting,
  retriesUntilForgotten,
  withDecisions,
  withErasedDecisions,
} from "../../../spec/commit/presumed-abort.ts"
import { mayBlock } from "../../../spec/commit/two-phase-commit.ts"
import { forgetfulPresumedAbort, presumedAbort } from "../../../src/commit/index.ts"
import {
  andThen,
  type AnyModel,
  type Budget,
  type Faults,
  type Fields,
  fifo,
  type Network,
  type Properties,
  unordered,
} from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { covering, fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { becomes, somewhere } from "../progress.ts"
import { countingOnRepeats } from "../repeats.ts"
import { stepsWhen } from "../restriction.ts"
import { next, reply, send, tryingOnce, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { allDecided, recoveringTo, RECOVERY_WALKS, withLateFaults } from "./fuzzing.ts"
import { presumedAbortPage } from "./presumed-abort.page.ts"
import { bothOutcomes, type Constants, constants, one, three, two } from "./transaction.ts"

/** The network, faults and bounds of a configuration. Fault-free by default. */
interface Scenario extends Timing {
  readonly network?: Network
  readonly faults?: Faults
  /**
   * The maximum number of decision requests (`asks`) and of retransmitted decisions (`announces`) since a process last
   * recovered. Both default to 1.
   */
  readonly asks?: Budget
  readonly announces?: Budget
}

const systemOf = (
  { participants }: Constants,
  { announces = 1, asks = 1, faults = {}, network = unordered() }: Scenario,
) =>
  withDecisions(
    presumedAbort({ participants, maxDecisionRequests: asks, maxAnnouncements: announces, network, faults }),
  )

type System = ReturnType<typeof systemOf>

/** Safety properties, which hold under all faults. */
const safety = (system: System): Properties => ({ ...atomicCommitment(system), ...forgetting(system) })

const completion = { nonBlocking, allForget }

/**
 * Long timeouts: no timer fires while a message is in flight or a vote is pending, and no participant times out before
 * the coordinator has stopped waiting for votes.
 */
const whenQuiet = (model: AnyModel): AnyModel =>
  stepsWhen(
    model,
    "timers when it is quiet",
    "timers fire only when no message is in flight and all have voted; those of participants only after the voting phase",
    {
      timeout: ({ network, phase }, { timer }) =>
        !network.some({ _tag: "Envelope" }) && !Object.values(phase).includes("asked") &&
        (timer.process === "coordinator" || phase.coordinator !== "voting"),
    },
  )

/**
 * Processes that retry until they get a response, under unbounded duplication, reordering and delay. A message that is
 * never delivered counts as lost. `crashRecovery` is the budget of crashes.
 */
const retrying = (crashRecovery: Budget): Scenario => ({
  asks: "unbounded",
  announces: "unbounded",
  network: unordered({ duplication: "unbounded" }),
  faults: { crashRecovery },
})

const { broken, modelWith } = configurationRows(
  systemOf,
  [safety, completion, { abortsForCause, nobodyGivesUp: retriesUntilForgotten, terminates, forgets }],
  retrying(1),
)

/** No message loss, crashes or spurious timeouts. */
const faultFree: Scenario = { asks: 0, announces: 0, timers: failStop }
const nothingFails = modelWith(
  faultFree,
  safety,
  (system, { participants }) => ({
    nobodyElseVotes: onlyParticipantsVote(system, participants),
  }),
  { abortsForCause },
  completion,
)

/** All messages arrive, but timers may fire at any time. */
const prematureTimeouts = modelWith({}, safety, completion)

/** After finitely many crashes, every process decides and forgets the transaction. */
const boundedCrashes = (crashes: number) => modelWith(retrying(crashes), safety, completion)
const oneCrashWithRetransmission = modelWith(
  retrying(1),
  (system) => countingOnRepeats({ ...safety(system), nonBlocking: nonBlocking(system), allForget: allForget(system) }),
)

/** FIFO channels, with one lost message and one crash-recovery. */
const fifoFails = modelWith({ network: fifo({ loss: 1 }), faults: { crashRecovery: 1 } }, safety, {
  nobodyGivesUp: retriesUntilForgotten,
})

/** Two lost messages, bounded requests and retransmissions, and no premature timeouts. */
const losesTwo = (asks: number, announces: number): Scenario => ({
  asks,
  announces,
  network: unordered({ loss: 2 }),
  timers: whenQuiet,
})

/** One process crashes permanently, and the others detect it. */
const stopping = (stops: string): Scenario => ({
  faults: { crashStop: { total: 1, of: [stops] } },
  timers: failStop,
})

/** Safety holds, but participants may block. */
const coordinatorStops = modelWith(stopping("coordinator"), safety, {
  abortsForCause,
  mayBlock: (system) => mayBlock(system, "coordinator"),
})

/** Unbounded retries under the given faults and loss budget. */
const retryingUnder = (faults: Faults, loss: Budget = 0): Scenario => ({
  ...retrying(0),
  network: unordered({ loss, duplication: "unbounded" }),
  faults,
})

/** Every process that recovers and stays up eventually decides and forgets the transaction. */
const termination = (faults: Faults, loss?: Budget) => modelWith(retryingUnder(faults, loss), { terminates, forgets })

/** Termination fails if the coordinator crashes permanently, or is down whenever a request arrives. */
const undecided = (faults: Faults, loss?: Budget) => modelWith(retryingUnder(faults, loss), { terminates })

/** The coordinator may crash and recover infinitely often. */
const crashLoop: Faults = { crashRecovery: { total: "unbounded", of: ["coordinator"] } }

/** Turns the given durable fields into unforced ones, which a crash may lose. */
const unforcing = (...fields: ReadonlyArray<string>) => ({ durable, unforced }: AnyProcess): Partial<AnyProcess> => {
  const select = (all: Fields, isListed: boolean) =>
    Object.fromEntries(Object.entries(all).filter(([field]) => fields.includes(field) === isListed))
  return { durable: select(durable, false), unforced: { ...unforced, ...select(durable, true) } }
}

/** The same protocol among processes that erase their records. Late and repeated messages reach them afterwards. */
const erased = configurationRows(
  (
    { participants }: Constants,
    { announces = "unbounded", asks = "unbounded", faults = {}, network = unordered() }: Scenario,
  ) =>
    withErasedDecisions(
      forgetfulPresumedAbort({
        participants,
        maxDecisionRequests: asks,
        maxAnnouncements: announces,
        network,
        faults,
      }),
    ),
  [atomicCommitment, erasing],
  retrying(0),
)

/** Every kind of fault, for processes that erase their records. */
const allFaults = erased.modelWith(
  {
    asks: 1,
    announces: 0,
    network: unordered({ loss: 1, duplication: 1 }),
    faults: { crashStop: 1, crashRecovery: 1 },
  },
  atomicCommitment,
)
const erasesUnderDuplication = erased.modelWith(
  { asks: 0, announces: 0, network: unordered({ duplication: 1 }), timers: failStop },
  atomicCommitment,
)
const FAULTS = "loss + duplication + crashStop + crashRecovery"

/** After the faults end, all decide and forget. */
const stabilizes = modelWith(
  {
    ...recoveringTo((s) => allDecided(s) && Object.values(s.phase).every((phase) => phase === "forgotten")),
    asks: "unbounded",
    announces: "unbounded",
  },
  safety,
)

/** After the faults end, every process may erase its records. */
const erasesAndStabilizes = erased.modelWith(
  recoveringTo(({ life, phase }) =>
    Object.keys(life).every((name) => life[name] !== "open" || phase[name] === "forgotten")
  ),
  atomicCommitment,
  (system) => ({ erasesOnlyDecided: erasing(system)["erasesOnlyDecided"] }),
)

const isErased = ({ life }: AnyState): boolean => life === "forgotten"

/** The suite `presumed-abort`. */
export const presumedAbortSuite: Suite = suite({
  name: "commit/presumed-abort",
  page: presumedAbortPage,
  aliases: ["presumed-abort"],
  description: "Presumed abort with crashes that lose unforced log records",
  source:
    "Mohan, Lindsay and Obermarck, Transaction Management in the R* Distributed Database Management System (1986)",
  constants,
  pairwise: {
    features: {
      commit: (s) => Object.values(s.decision).includes("committed"),
      abort: (s) => Object.values(s.decision).includes("aborted"),
      readOnly: (s) => Object.values(s.vote).includes("readOnly"),
      erasure: somewhere(isErased),
    },
    // A prepared participant decides, or a process erases its records.
    progress: (before, after) =>
      becomes(isErased)(before, after) ||
      Object.keys(after.decision).some((p) => after.vote[p] === "yes" && before.decision[p] !== after.decision[p]),
    excluded: bothOutcomes,
  },
  configurations: [
    holds("nothing-fails-2", two, nothingFails),
    holds("nothing-fails-3", three, nothingFails),
    holds("impatient-2", two, prematureTimeouts),
    holds("impatient-3", three, prematureTimeouts),
    holds("all-recover-2", two, modelWith(retrying("unbounded"), safety)),
    holds("no-crash-2", two, boundedCrashes(0)),
    holds("no-crash-3", three, boundedCrashes(0)),
    { ...holds("two-crashes-2", two, boundedCrashes(2)), long: true },
    holds("crash-3", three, oneCrashWithRetransmission),
    // One process crashes and participants never send requests. Each participant still receives and acknowledges a
    // commit.
    holds("nobody-asks-2", two, modelWith({ ...retrying(1), asks: 0 }, safety, { commitsAreForgotten })),
    holds(
      "loses-2",
      two,
      modelWith({ network: unordered({ loss: 1 }), faults: { crashRecovery: 0 } }, safety, {
        nobodyGivesUp: retriesUntilForgotten,
      }),
    ),
    // The coordinator never retransmits. A participant that requests the decision receives it.
    holds("asks-2", two, modelWith(losesTwo(2, 0), atomicCommitment, { nonBlocking })),
    // Participants never send requests. Each still receives and acknowledges a commit.
    holds("announces-2", two, modelWith(losesTwo(0, 2), atomicCommitment, { commitsAreForgotten })),
    holds("ends-2", two, termination({ crashRecovery: { total: 1, of: ["coordinator"] } })),
    holds("ends-lossy-1", one, termination({ crashRecovery: 1 }, "unbounded")),
    covering(holds("fifo-2", two, fifoFails), "commit + readOnly + loss + crashRecovery"),
    holds("participant-stops-2", two, modelWith(stopping("p1"), safety, { abortsForCause, nonBlocking })),
    covering(holds("coordinator-stops-2", two, coordinatorStops), "readOnly + crashStop"),
    {
      ...holds("erases-2", two, erased.modelWith(retrying(1), atomicCommitment, erasing)),
      long: true,
    },
    holds(
      "erases-lossy-1",
      one,
      erased.modelWith(retryingUnder({ crashRecovery: 2 }, "unbounded"), atomicCommitment, erasing),
    ),
    covering(
      holds("all-faults-1", one, allFaults),
      `commit + erasure + ${FAULTS}`,
      `abort + erasure + ${FAULTS}`,
    ),
    fuzzed("stabilizes-2", two, stabilizes, RECOVERY_WALKS),
    fuzzed("erases-stabilizes-2", two, erasesAndStabilizes, RECOVERY_WALKS),
    fuzzed(
      "all-faults-4",
      { participants: 4 },
      omitting(allFaults, "mayCommit"),
      { walks: 200, depth: 80 },
      "readOnly + erasure",
      "abort + readOnly",
    ),
    fuzzed("late-faults-4", { participants: 4 }, withLateFaults(allFaults), { walks: 400, depth: 80 }),
    covering(holds("erases-duplicates-2", two, erasesUnderDuplication), "readOnly + duplication"),
    // The coordinator crashes permanently, which blocks the participants.
    violated("blocked-2", two, modelWith(stopping("coordinator"), { nonBlocking }), "nonBlocking", 7),
    violated("blocked-forever-2", two, undecided({ crashStop: { total: 1, of: ["coordinator"] } }), "terminates", 4),
    violated("never-heard-1", one, undecided(crashLoop, "unbounded"), "terminates", 8),
    // The coordinator retransmits a commit only once.
    violated(
      "too-few-announcements-2",
      two,
      modelWith(losesTwo(0, 1), { commitsAreForgotten }),
      "commitsAreForgotten",
      11,
    ),
    // A participant requests the decision once and never retries.
    broken("sabotage-asked-once", one, "terminates", 5, "everybody", tryingOnce, retryingUnder({}, "unbounded")),
    // A committing coordinator ignores decision requests.
    broken("sabotage-silent-coordinator", two, "nonBlocking", 13, "coordinator", {
      receive: { DecisionRequest: (original, state) => state.phase === "committing" ? next(state) : original() },
    }, losesTwo(2, 0)),
    // The coordinator announces a commit before its commit record is forced.
    broken("sabotage-unforced-commit", two, "agreement", 13, "coordinator", unforcing("commitRecord")),
    // A participant votes yes before its prepare record is forced.
    broken("sabotage-unforced-prepare", two, "agreement", 10, "p", unforcing("prepareRecord")),
    // A participant acknowledges before its commit record is forced.
    broken("sabotage-unforced-acknowledgement", two, "nobodyCanAsk", 8, "p", unforcing("commitRecord")),
    // With the same bug, a participant that has committed requests the decision again, and aborts.
    broken("sabotage-committed-then-aborted", two, "stability", 13, "p", unforcing("commitRecord")),
    // The coordinator forgets a commit after the first acknowledgement.
    broken("sabotage-one-ack-missing", two, "nobodyCanAsk", 8, "coordinator", {
      receive: { Ack: (original, state, _, { from }) => original({ ...state, awaited: [from] }) },
    }, retrying(0)),
    // The coordinator writes its end record with its commit, and remembers the commit only in memory.
    broken("sabotage-hasty-end", two, "nobodyCanAsk", 7, "coordinator", {
      receive: {
        Yes: (original) =>
          andThen(original(), (state) => next(state.commitRecord === null ? state : { ...state, endRecord: true })),
      },
    }),
    // A participant does not acknowledge a commit.
    broken("sabotage-no-acknowledgement", two, "allForget", 7, "p", {
      receive: { Commit: (original) => without(original(), ({ _tag }) => _tag === "Send") },
    }, retrying(0)),
    // A participant that has forgotten a commit does not acknowledge its retransmission.
    broken("sabotage-only-once", two, "allForget", 8, "p", {
      receive: { Commit: (original, state) => state.phase === "forgotten" ? next(state) : original() },
    }),
    // A coordinator that recovers with a commit record waits for acknowledgements without announcing the commit.
    broken("sabotage-silent-recovery", two, "nobodyGivesUp", 10, "coordinator", {
      restart: (original) => without(original(), () => true),
    }, { faults: { crashRecovery: 1 } }),
    // The coordinator sends the commit to read-only participants, and waits for their acknowledgements.
    broken("sabotage-readers-commit", two, "onlyUpdatesCommit", 6, "coordinator", {
      receive: { ReadOnly: (original, state) => original(state, { _tag: "Yes" }) },
    }, retrying(0)),
    // The coordinator treats a yes vote as read-only, and sends that participant no decision.
    broken("sabotage-forgotten-update", two, "nobodyCanAsk", 8, "coordinator", {
      receive: {
        Yes: (original, state) => state.prepared.length > 0 ? original(state, { _tag: "ReadOnly" }) : original(),
      },
    }, retrying(0)),
    // A coordinator with no record answers decision requests with a commit.
    broken("sabotage-presumed-commit", two, "validity", 6, "coordinator", {
      receive: {
        DecisionRequest: (original, state, _, { from }) =>
          state.phase === "forgotten" ? next(state, send(from, { _tag: "Commit" })) : original(),
      },
    }),
    // A coordinator with no record ignores decision requests.
    broken("sabotage-no-presumption", two, "nonBlocking", 6, "coordinator", {
      receive: { DecisionRequest: (original, state) => state.phase === "forgotten" ? next(state) : original() },
    }),
    // A coordinator that is still collecting votes answers decision requests with an abort.
    broken("sabotage-hasty-presumption", two, "agreement", 10, "coordinator", {
      receive: {
        DecisionRequest: (original, state, _, { from }) =>
          state.phase === "voting" ? next(state, send(from, { _tag: "Abort" })) : original(),
      },
    }, retrying(0)),
    // A prepared participant aborts when the coordinator does not respond.
    broken("sabotage-impatient-abort", two, "agreement", 8, "p", {
      timers: { coordinator: (original, state) => original({ ...state, phase: "working" }) },
    }, retrying(0)),
    // A participant votes before it is asked.
    broken("sabotage-unasked-vote", two, "votedWhenAsked", 1, "p", {
      inputs: { vote: (original, state) => original(state.phase === "working" ? { ...state, phase: "asked" } : state) },
    }, retrying(0)),
    // The coordinator treats the last yes vote as a no, although nothing has failed.
    broken("sabotage-misheard-vote", two, "abortsForCause", 7, "coordinator", {
      receive: { Yes: (original, state) => state.awaited.length === 1 ? original(state, { _tag: "No" }) : original() },
    }, faultFree),
    // The coordinator reports an aborted transaction to the client as committed.
    broken("sabotage-wrong-answer", two, "truthful", 2, "coordinator", {
      receive: {
        No: (original) =>
          andThen(without(original(), ({ _tag }) => _tag === "SendReply"), (state) => next(state, reply("committed"))),
      },
    }, retrying(0)),
    // The coordinator erases a commit without waiting for the acknowledgements.
    erased.broken("sabotage-erased-early", two, "agreement", 14, "coordinator", {
      inputs: {
        forget: (original, state) => original(state.phase === "committing" ? { ...state, phase: "forgotten" } : state),
      },
    }),
    // A participant erases a transaction that it has prepared.
    erased.broken("sabotage-erased-in-doubt", one, "erasesOnlyDecided", 5, "p", {
      inputs: {
        forget: (original, state) => original(state.phase === "prepared" ? { ...state, phase: "forgotten" } : state),
      },
    }),
    // A participant that has erased a commit ignores its retransmission, as after `end` in the runtime.
    erased.broken("sabotage-erased-silent", one, "allErase", 8, "p", {
      receive: (original, state) => state.life === "forgotten" ? next(state) : original(),
    }, retryingUnder({}, "unbounded")),
    // The application reuses the name of a transaction.
    erased.broken("sabotage-name-reused", one, "truthful", 8, "coordinator", {
      inputs: {
        open: (original, state) => original(state.life === "forgotten" ? { ...state, life: "unopened" } : state),
      },
    }),
    // The coordinator ignores acknowledgements, so it never forgets a commit.
    broken(
      "sabotage-ack-ignored",
      one,
      "forgets",
      5,
      "coordinator",
      { receive: { Ack: (_, state) => next(state) } },
      retryingUnder({}),
    ),
  ],
})
