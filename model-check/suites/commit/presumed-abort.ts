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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { becomes, somewhere } from "../progress.ts"
import { countingOnRepeats } from "../repeats.ts"
import { stepsWhen } from "../restriction.ts"
import { fuzzed, holds, violated } from "../rows.ts"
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
  // dprint-ignore
  configurations: [
    holds("nothing-fails-2", "No faults", { constants: two, model: nothingFails }),
    holds("nothing-fails-3", "No faults", { constants: three, model: nothingFails }),
    holds("impatient-2", "Premature timeouts", { constants: two, model: prematureTimeouts }),
    holds("impatient-3", "Premature timeouts", { constants: three, model: prematureTimeouts }),
    holds("all-recover-2", "Unbounded crashes; delayed and duplicated messages", {
      constants: two, model: modelWith(retrying("unbounded"), safety),
    }),
    holds("no-crash-2", "Delayed and duplicated messages", { constants: two, model: boundedCrashes(0) }),
    holds("no-crash-3", "Delayed and duplicated messages", { constants: three, model: boundedCrashes(0) }),
    holds("two-crashes-2", "Two crashes; delayed and duplicated messages", {
      constants: two, model: boundedCrashes(2), long: true,
    }),
    holds("crash-3", "One crash; delayed and duplicated messages", {
      constants: three, model: oneCrashWithRetransmission,
    }),
    // One process crashes and participants never send requests. Each participant still receives and acknowledges a
    // commit.
    holds("nobody-asks-2", "One crash; participants never request the decision", {
      constants: two, model: modelWith({ ...retrying(1), asks: 0 }, safety, { commitsAreForgotten }),
    }),
    holds("loses-2", "A message is lost", {
      constants: two,
      model: modelWith({ network: unordered({ loss: 1 }), faults: { crashRecovery: 0 } }, safety, {
        nobodyGivesUp: retriesUntilForgotten,
      }),
    }),
    // The coordinator never retransmits. A participant that requests the decision receives it.
    holds("asks-2", "Two messages are lost; waiting participants retry", {
      constants: two, model: modelWith(losesTwo(2, 0), atomicCommitment, { nonBlocking }),
    }),
    // Participants never send requests. Each still receives and acknowledges a commit.
    holds("announces-2", "Two messages are lost; the coordinator retransmits the commit", {
      constants: two, model: modelWith(losesTwo(0, 2), atomicCommitment, { commitsAreForgotten }),
    }),
    holds("ends-2", "The coordinator crashes and recovers", {
      constants: two, model: termination({ crashRecovery: { total: 1, of: ["coordinator"] } }),
    }),
    holds("ends-lossy-1", "Crashes with recovery; unbounded message loss", {
      constants: one, model: termination({ crashRecovery: 1 }, "unbounded"),
    }),
    holds("fifo-2", "One crash and one lost message on FIFO channels", {
      constants: two, model: fifoFails, covers: ["commit + readOnly + loss + crashRecovery"],
    }),
    holds("participant-stops-2", "A participant crashes permanently", {
      constants: two, model: modelWith(stopping("p1"), safety, { abortsForCause, nonBlocking }),
    }),
    holds("coordinator-stops-2", "The coordinator crashes permanently", {
      constants: two, model: coordinatorStops, covers: ["readOnly + crashStop"],
    }),
    holds("erases-2", "One crash; messages arrive after the records are erased", {
      constants: two, model: erased.modelWith(retrying(1), atomicCommitment, erasing), long: true,
    }),
    holds("erases-lossy-1", "Records are erased; two crashes and unbounded message loss", {
      constants: one,
      model: erased.modelWith(retryingUnder({ crashRecovery: 2 }, "unbounded"), atomicCommitment, erasing),
    }),
    holds("all-faults-1", "One participant under every kind of fault", {
      constants: one, model: allFaults, covers: [`commit + erasure + ${FAULTS}`, `abort + erasure + ${FAULTS}`],
    }),
    fuzzed("stabilizes-2", "Crashes, loss and duplication, until the faults end", {
      constants: two, model: stabilizes, fuzz: RECOVERY_WALKS,
    }),
    fuzzed("erases-stabilizes-2", "Crashes, loss and duplication, until the faults end; records are erased", {
      constants: two, model: erasesAndStabilizes, fuzz: RECOVERY_WALKS,
    }),
    fuzzed("all-faults-4", "Four participants under every kind of fault", {
      constants: { participants: 4 }, model: omitting(allFaults, "mayCommit"), fuzz: { walks: 200, depth: 80 },
      covers: ["readOnly + erasure", "abort + readOnly"],
    }),
    fuzzed("late-faults-4", "Four participants; every kind of fault after all have voted", {
      constants: { participants: 4 }, model: withLateFaults(allFaults), fuzz: { walks: 400, depth: 80 },
    }),
    holds("erases-duplicates-2", "Records are erased, and a message is duplicated", {
      constants: two, model: erasesUnderDuplication, covers: ["readOnly + duplication"],
    }),
    // The coordinator crashes permanently, which blocks the participants.
    violated("blocked-2", "The coordinator crashes permanently", {
      constants: two, model: modelWith(stopping("coordinator"), { nonBlocking }), violates: "nonBlocking", steps: 7,
    }),
    violated("blocked-forever-2", "The coordinator crashes permanently, and participants keep retrying", {
      constants: two, model: undecided({ crashStop: { total: 1, of: ["coordinator"] } }),
      violates: "terminates", steps: 4,
    }),
    violated("never-heard-1", "The coordinator is down whenever a request arrives", {
      constants: one, model: undecided(crashLoop, "unbounded"), violates: "terminates", steps: 8,
    }),
    // The coordinator retransmits a commit only once.
    violated("too-few-announcements-2", "The commit and its only retransmission are lost", {
      constants: two, model: modelWith(losesTwo(0, 1), { commitsAreForgotten }),
      violates: "commitsAreForgotten", steps: 11,
    }),
    broken("sabotage-asked-once", "A participant requests the decision once and never retries", {
      constants: one, scenario: retryingUnder({}, "unbounded"), violates: "terminates", steps: 5,
      target: "everybody", bug: tryingOnce,
    }),
    broken("sabotage-silent-coordinator", "A committing coordinator ignores decision requests", {
      constants: two, scenario: losesTwo(2, 0), violates: "nonBlocking", steps: 13, target: "coordinator",
      bug: {
        receive: { DecisionRequest: (original, state) => state.phase === "committing" ? next(state) : original() },
      },
    }),
    broken("sabotage-unforced-commit", "The coordinator announces a commit before its commit record is forced", {
      constants: two, violates: "agreement", steps: 13, target: "coordinator", bug: unforcing("commitRecord"),
    }),
    broken("sabotage-unforced-prepare", "A participant votes yes before its prepare record is forced", {
      constants: two, violates: "agreement", steps: 10, target: "p", bug: unforcing("prepareRecord"),
    }),
    broken("sabotage-unforced-acknowledgement", "A participant acknowledges before its commit record is forced", {
      constants: two, violates: "nobodyCanAsk", steps: 8, target: "p", bug: unforcing("commitRecord"),
    }),
    broken(
      "sabotage-committed-then-aborted",
      "A participant loses its unforced commit record, requests the decision again, and aborts",
      { constants: two, violates: "stability", steps: 13, target: "p", bug: unforcing("commitRecord") },
    ),
    broken("sabotage-one-ack-missing", "The coordinator forgets a commit after the first acknowledgement", {
      constants: two, scenario: retrying(0), violates: "nobodyCanAsk", steps: 8, target: "coordinator",
      bug: { receive: { Ack: (original, state, _, { from }) => original({ ...state, awaited: [from] }) } },
    }),
    broken(
      "sabotage-hasty-end",
      "The coordinator writes its end record with its commit, and remembers the commit only in memory",
      {
        constants: two, violates: "nobodyCanAsk", steps: 7, target: "coordinator",
        bug: {
          receive: {
            Yes: (original) =>
              andThen(original(), (state) => next(state.commitRecord === null ? state : { ...state, endRecord: true })),
          },
        },
      },
    ),
    broken("sabotage-no-acknowledgement", "A participant does not acknowledge a commit", {
      constants: two, scenario: retrying(0), violates: "allForget", steps: 7,
      target: "p", bug: { receive: { Commit: (original) => without(original(), ({ _tag }) => _tag === "Send") } },
    }),
    broken("sabotage-only-once", "A participant that has forgotten a commit does not acknowledge its retransmission", {
      constants: two, violates: "allForget", steps: 8, target: "p",
      bug: { receive: { Commit: (original, state) => state.phase === "forgotten" ? next(state) : original() } },
    }),
    broken(
      "sabotage-silent-recovery",
      "A coordinator that recovers with a commit record waits for acknowledgements without announcing the commit",
      {
        constants: two, scenario: { faults: { crashRecovery: 1 } }, violates: "nobodyGivesUp", steps: 10,
        target: "coordinator", bug: { restart: (original) => without(original(), () => true) },
      },
    ),
    broken(
      "sabotage-readers-commit",
      "The coordinator sends the commit to read-only participants, and waits for their acknowledgements",
      {
        constants: two, scenario: retrying(0), violates: "onlyUpdatesCommit", steps: 6,
        target: "coordinator", bug: { receive: { ReadOnly: (original, state) => original(state, { _tag: "Yes" }) } },
      },
    ),
    broken(
      "sabotage-forgotten-update",
      "The coordinator treats a yes vote as read-only, and sends that participant no decision",
      {
        constants: two, scenario: retrying(0), violates: "nobodyCanAsk", steps: 8, target: "coordinator",
        bug: {
          receive: {
            Yes: (original, state) => state.prepared.length > 0 ? original(state, { _tag: "ReadOnly" }) : original(),
          },
        },
      },
    ),
    broken("sabotage-presumed-commit", "A coordinator with no record answers decision requests with a commit", {
      constants: two, violates: "validity", steps: 6, target: "coordinator",
      bug: {
        receive: {
          DecisionRequest: (original, state, _, { from }) =>
            state.phase === "forgotten" ? next(state, send(from, { _tag: "Commit" })) : original(),
        },
      },
    }),
    broken("sabotage-no-presumption", "A coordinator with no record ignores decision requests", {
      constants: two, violates: "nonBlocking", steps: 6, target: "coordinator",
      bug: {
        receive: { DecisionRequest: (original, state) => state.phase === "forgotten" ? next(state) : original() },
      },
    }),
    broken(
      "sabotage-hasty-presumption",
      "A coordinator that is still collecting votes answers decision requests with an abort",
      {
        constants: two, scenario: retrying(0), violates: "agreement", steps: 10, target: "coordinator",
        bug: {
          receive: {
            DecisionRequest: (original, state, _, { from }) =>
              state.phase === "voting" ? next(state, send(from, { _tag: "Abort" })) : original(),
          },
        },
      },
    ),
    broken("sabotage-impatient-abort", "A prepared participant aborts when the coordinator does not respond", {
      constants: two, scenario: retrying(0), violates: "agreement", steps: 8,
      target: "p", bug: { timers: { coordinator: (original, state) => original({ ...state, phase: "working" }) } },
    }),
    broken("sabotage-unasked-vote", "A participant votes before it is asked", {
      constants: two, scenario: retrying(0), violates: "votedWhenAsked", steps: 1, target: "p",
      bug: {
        inputs: {
          vote: (original, state) => original(state.phase === "working" ? { ...state, phase: "asked" } : state),
        },
      },
    }),
    broken("sabotage-misheard-vote", "The coordinator treats the last yes vote as a no, although nothing has failed", {
      constants: two, scenario: faultFree, violates: "abortsForCause", steps: 7, target: "coordinator",
      bug: {
        receive: {
          Yes: (original, state) => state.awaited.length === 1 ? original(state, { _tag: "No" }) : original(),
        },
      },
    }),
    broken("sabotage-wrong-answer", "The coordinator reports an aborted transaction to the client as committed", {
      constants: two, scenario: retrying(0), violates: "truthful", steps: 2, target: "coordinator",
      bug: {
        receive: {
          No: (original) =>
            andThen(
              without(original(), ({ _tag }) => _tag === "SendReply"),
              (state) => next(state, reply("committed")),
            ),
        },
      },
    }),
    erased.broken("sabotage-erased-early", "The coordinator erases a commit without waiting for the acknowledgements", {
      constants: two, violates: "agreement", steps: 14, target: "coordinator",
      bug: {
        inputs: {
          forget: (original, state) =>
            original(state.phase === "committing" ? { ...state, phase: "forgotten" } : state),
        },
      },
    }),
    erased.broken("sabotage-erased-in-doubt", "A participant erases a transaction that it has prepared", {
      constants: one, violates: "erasesOnlyDecided", steps: 5, target: "p",
      bug: {
        inputs: {
          forget: (original, state) => original(state.phase === "prepared" ? { ...state, phase: "forgotten" } : state),
        },
      },
    }),
    erased.broken(
      "sabotage-erased-silent",
      "A participant that has erased a commit ignores its retransmission, as after `end` in the runtime",
      {
        constants: one, scenario: retryingUnder({}, "unbounded"), violates: "allErase", steps: 8,
        target: "p", bug: { receive: (original, state) => state.life === "forgotten" ? next(state) : original() },
      },
    ),
    erased.broken("sabotage-name-reused", "The application reuses the name of a transaction", {
      constants: one, violates: "truthful", steps: 8, target: "coordinator",
      bug: {
        inputs: {
          open: (original, state) => original(state.life === "forgotten" ? { ...state, life: "unopened" } : state),
        },
      },
    }),
    broken("sabotage-ack-ignored", "The coordinator ignores acknowledgements, so it never forgets a commit", {
      constants: one, scenario: retryingUnder({}), violates: "forgets", steps: 5,
      target: "coordinator", bug: { receive: { Ack: (_, state) => next(state) } },
    }),
  ],
})
