/**
 * The primary-backup suite: crashes, wrong suspicions, joins, client restarts and session expiry, and seeded bugs.
 *
 * @module
 */
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import {
  backupsAreCopies,
  mayTakeOver,
  noPendingOperations,
  primaryBackupProperties,
  restoresRedundancy,
  viewsChange,
} from "../../../spec/replication/index.ts"
import { andThen, fifo, ignore, names, type Network, system, unordered } from "../../../src/index.ts"
import { primaryBackup } from "../../../src/replication/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { amended, configurationRows, omitting, type PropertySource } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { type Change, changed, type HandlerOverride, mapCommands, next, send, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { primaryBackupPage } from "./primary-backup.page.ts"
import { sessionRows } from "./primary-backup/sessions.ts"
import { completes, everyPair, joinableFeatures } from "./service-features.ts"
import { dropsJoin, executesAgain, forgetsExpiry, reusesNumbers } from "./service-sabotage.ts"
import {
  busy,
  leaderFailsAfterJoin,
  serversAreSlow,
  serversOf,
  serversRestart,
  serversStop,
  type ServiceScenario,
  suspicionAnd,
} from "./service-scenarios.ts"
import { answers, chunking, clientsOf, finish, linearizability, retryGhosts, workloadOptions } from "./workload.ts"

const constants = {
  servers: atLeast(1, "servers"),
  writers: atLeast(0, "clients that write"),
  readers: atLeast(0, "clients that read"),
  reads: atLeast(1, "reads per reader"),
  failures: atLeast(0, "server failures or wrong suspicions, sequential or concurrent"),
}

type Constants = ConstantsOf<typeof constants>

/** The network, faults and failure detector of a configuration. */
interface Scenario extends ServiceScenario {
  readonly network?: Network
  /** The servers of the first view. Defaults to all. */
  readonly members?: ReadonlyArray<string>
}

const services = (constants: Constants, scenario: Scenario) => {
  const { detector = "perfect", faults = {}, members, network = fifo() } = scenario
  const { definition } = primaryBackup({
    ...workloadOptions(constants, scenario),
    servers: serversOf(constants),
    ...members && { members },
    network,
    detector,
    faults,
    recording: clientHistoryRecording,
  })
  return system({ ...chunking(definition, scenario), ghosts: retryGhosts(constants, scenario) })
}

type PropertySet = PropertySource<ReturnType<typeof services>, Constants, Scenario>

const safe: PropertySet = (system, constants, scenario) => ({
  ...linearizability(system, constants, scenario),
  ...primaryBackupProperties(system, serversOf(constants)),
  mayTakeOver: mayTakeOver(system, serversOf(constants), {
    restarts: scenario.faults?.crashRecovery !== undefined,
    views: "views",
  }),
  nobodyWaits: noPendingOperations(system, clientsOf(constants)),
  regainsCopies: restoresRedundancy(system, serversOf(constants), "views"),
})

/** Each failure causes at most two view changes: the removal and the rejoin. */
const copies: PropertySet = (system, { failures, servers }) => ({
  ...backupsAreCopies(system, names("s", servers)),
  ...viewsChange(system, { changes: 2 * failures, views: "views" }),
})

const { broken, modelWith, violating } = configurationRows(services, [safe, answers, copies], {})

const stops = (network: Network = fifo()) => amended(serversStop, { network })
const slow = (network: Network = fifo()) => amended(serversAreSlow, { network })
/** A server restarts, and has lost its state. */
const restarts = (constants: Constants) => serversRestart({ ...constants, failures: 1 })

/** A client restarts, and the primary stops. */
const clientRestarts: Scenario = {
  counts: true,
  faults: { crashRecovery: { total: 1, of: ["c1"] }, crashStop: { total: 1, of: ["s1"] } },
}
/** Two clients share one session, and a message is duplicated. */
const expires: Scenario = { counts: true, maxSessions: 1, network: unordered({ duplication: 1 }) }
const inChunks = amended(restarts, { chunkLength: 100, network: unordered() })
/** s2 may restart between two chunks of its first state. */
const joinsInChunks: Scenario = {
  chunkLength: 100,
  members: ["s1"],
  faults: { crashRecovery: { total: 1, of: ["s2"] } },
}
const counts = amended(serversStop, { counts: true })
const afterJoin: Scenario = { ...leaderFailsAfterJoin, members: ["s1"] }
/** The primary stops after s2 has joined, and a crash of the view service may lose its `NewView` or `StateQuery`. */
const viewsRestart: Scenario = {
  ...afterJoin,
  faults: { crashRecovery: { total: 1, of: ["views"] }, crashStop: { total: 1, of: ["s1"] } },
}
const allFaults = (constants: Constants): Scenario => ({
  ...busy(serversOf(constants), constants),
  members: names("s", constants.servers - 1),
  network: unordered({ duplication: 2 }),
  detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 },
})

const base = { servers: 2, writers: 1, readers: 1, reads: 1, failures: 1 }
const twice = { ...base, reads: 2 }
const writes = { ...base, readers: 0 }
const expiring = { ...writes, servers: 1, writers: 2, failures: 0 }
/** No requests: checking only view changes leaves room for more failures. */
const idle = { ...writes, writers: 0, failures: 2 }

/** The primary answers before its backups have the request. */
const answersEarly: Change = {
  receive: {
    Request: (original, _, { sequence }, { from }) =>
      andThen(original(), (state: any) => {
        const { [from]: last } = state.sessions.answers
        return next(state, last?.sequence === sequence ? send(from, { _tag: "Response", ...last }) : [])
      }),
  },
}

/** The primary serves reads without confirmation from its backups. */
const readsLocally: Change = {
  receive: {
    Request: (original, state, { operation, sequence }, { from }) => {
      if (state.sessions === null || operation._tag !== "Read") return original()
      const result = { _tag: "ReadOk", value: state.sessions.object }
      return next(state, send(from, { _tag: "Response", sequence, result }))
    },
  },
}

/**
 * The view service may promote a joining server before its state transfer, and that server starts from the initial
 * state.
 */
const promotedWithoutState = (process: AnyProcess, name: string): AnyProcess => {
  const joins: HandlerOverride = (original) =>
    andThen(original(), (state: any) => next({ ...state, sessions: state.sessions ?? { object: "v0", answers: {} } }))
  const promotes: HandlerOverride = (original) =>
    andThen(original(), (state: any) => next({ view: { ...state.view, complete: state.view.members } }))
  if (name === "views") return changed(process, { receive: { Join: promotes } })
  return name.startsWith("s") ? changed(process, { receive: { NewView: joins } }) : process
}

/** A restarted process does not repeat a message that its crash may have lost. */
const restartsWithout = (tag: string): Change => ({
  restart: (original) => without(original(), ({ message }) => message?._tag === tag),
})

/** The suite `replication/primary-backup`. */
export const primaryBackupSuite: Suite = suite({
  name: "replication/primary-backup",
  page: primaryBackupPage,
  aliases: ["primary-backup"],
  description:
    "A register or counter replicated by a primary and its backups, with a view service that appoints the primary",
  source:
    "Alsberg and Day, A principle for resilient sharing of distributed resources (1976); Budhiraja, Marzullo, Schneider and Toueg, The primary-backup approach (1993)",
  constants,
  unreachable: {
    "s3 receives Chunk": "chunked transfers are explored with two servers",
    "c3 receives NewView": "three clients are explored exhaustively only without a view change",
    "s3 receives StateQuery": "a leader fails during a join only with two servers, or in a fuzzed configuration",
  },
  pairwise: { features: joinableFeatures, progress: completes },
  configurations: [
    holds("stops", twice, modelWith(stops(), safe, answers)),
    holds("stops-unordered", twice, modelWith(stops(unordered()), safe, answers)),
    // Any message may be redelivered indefinitely, including a copy that the backup has already applied.
    holds("stops-repeated", twice, modelWith(stops(unordered({ duplication: "unbounded" })), safe, answers, copies)),
    holds("only-slow", base, modelWith(slow(), safe, answers)),
    holds("only-slow-twice", { ...writes, failures: 2 }, modelWith(slow(), safe, answers)),
    { ...holds("only-slow-unordered", base, modelWith(slow(unordered()), safe, answers)), long: true },
    holds("restarts", writes, modelWith(restarts, safe, answers, copies)),
    { ...holds("restarts-read", base, modelWith(restarts, safe, answers)), long: true },
    holds("two-backups-slow", { ...writes, servers: 3 }, modelWith(slow(), safe, answers, copies)),
    holds("two-backups-stop", { ...base, servers: 3 }, modelWith(stops(), safe, answers)),
    holds("two-of-three-stop", { ...writes, servers: 3, failures: 2 }, modelWith(stops(), safe, answers)),
    holds(
      "two-of-three-stop-unordered",
      { ...writes, servers: 3, failures: 2 },
      modelWith(stops(unordered()), safe, answers),
    ),
    // s1 is wrongly removed, so s2 acknowledges a write alone, and then loses it.
    violating(
      "slow-and-restarts",
      { ...writes, failures: 2 },
      "keepsAcknowledged",
      7,
      suspicionAnd("crashRecovery", ["s2"]),
    ),
    holds(
      "slow-and-stops-3",
      { ...writes, servers: 3, failures: 2 },
      modelWith(suspicionAnd("crashStop", ["s2"]), safe),
    ),
    fuzzed(
      "slow-and-restarts-3",
      { ...writes, servers: 3, failures: 2 },
      modelWith(({ servers }) => suspicionAnd("crashRecovery", names("s", servers)), safe),
      { walks: 100, depth: 100 },
      "wrongSuspicions + crashRecovery",
    ),
    holds("idle-and-slow", { ...idle, servers: 3 }, modelWith(slow(), safe, copies)),
    holds("idle-and-slow-unordered", idle, modelWith(slow(unordered()), safe, copies)),
    holds("state-in-chunks", writes, modelWith(inChunks, safe, answers, copies)),
    holds("restarts-between-chunks", writes, omitting(modelWith(joinsInChunks, safe, answers), "mayTakeOver")),
    holds("counter-stops", writes, modelWith(counts, safe, answers)),
    covering(
      holds("client-restarts", writes, modelWith(clientRestarts, safe, finish)),
      "clientRestart + crashStop",
    ),
    covering(
      holds("sessions-expire", expiring, modelWith(expires, safe, finish)),
      "expiry + duplication",
    ),
    covering(
      holds("primary-fails-after-join", writes, modelWith(afterJoin, safe, answers)),
      "join + crashStop",
      "join + crashRecovery",
    ),
    holds("view-service-restarts", writes, modelWith(viewsRestart, safe, answers)),
    fuzzed(
      "all-faults-5",
      { ...twice, servers: 5, writers: 2 },
      omitting(modelWith(allFaults, safe, finish), "mayAnswerAll"),
      { walks: 20, depth: 400 },
      ...everyPair(...Object.keys(joinableFeatures), "duplication", "crashStop", "crashRecovery", "wrongSuspicions"),
    ),
    ...sessionRows,
    broken("sabotage-chunks-volatile", writes, "nobodyWaits", 10, "s", { forgets: ["chunks"] }, joinsInChunks),
    broken("sabotage-no-deduplication", writes, "linearizable", 9, "s", executesAgain("Request", "Copy"), counts),
    broken("sabotage-numbers-reused", writes, "linearizable", 10, "c", reusesNumbers, clientRestarts),
    configurationRows(services, [finish], {}).broken("sabotage-view-forgotten", writes, "nobodyWaits", 7, "c", {
      forgets: ["view"],
    }, clientRestarts),
    broken("sabotage-expired-executed-again", expiring, "linearizable", 10, "s", forgetsExpiry, expires),
    broken(
      "sabotage-view-announced-once",
      writes,
      "nobodyWaits",
      10,
      "views",
      restartsWithout("NewView"),
      viewsRestart,
    ),
    broken(
      "sabotage-state-queried-once",
      writes,
      "nobodyWaits",
      9,
      "views",
      restartsWithout("StateQuery"),
      viewsRestart,
    ),
    broken("sabotage-join-dropped", writes, "nobodyWaits", 9, "views", dropsJoin, afterJoin),
    broken(
      "sabotage-complete-lost",
      writes,
      "nobodyWaits",
      8,
      "s",
      { receive: { StateQuery: () => ignore } },
      afterJoin,
    ),
    broken("sabotage-answers-early-stopped", base, "linearizable", 10, "s", answersEarly, stops()),
    broken("sabotage-answers-early-slow", base, "linearizable", 9, "s", answersEarly, slow()),
    broken("sabotage-reads-alone-stopped", twice, "linearizable", 11, "s", readsLocally, stops()),
    broken("sabotage-reads-alone-slow", base, "linearizable", 9, "s", readsLocally, slow()),
    // A backup accepts a read out of order, so the read returns a value that is not replicated yet.
    broken("sabotage-gap-taken", twice, "linearizable", 14, "s", {
      receive: {
        Copy: (original, state, message) =>
          original({ ...state, count: Math.max(state.count, message.count - 1) }, message),
      },
    }, stops(unordered())),
    // A server keeps acknowledging requests from the primary of an earlier view.
    broken("sabotage-not-fenced", base, "linearizable", 11, "s", {
      receive: {
        Copy: (original, state, message) =>
          mapCommands(
            original(state, { ...message, view: state.view.number, count: state.count + 1 }),
            (commands) =>
              commands.map((command) => ({
                ...command,
                message: { ...command.message, view: message.view, count: message.count },
              })),
          ),
      },
    }, slow()),
    // One of two backups has the request, and the other one is the next primary.
    broken("sabotage-one-backup-is-enough", { ...writes, servers: 3 }, "keepsAcknowledged", 7, "s", {
      receive: {
        Copied: (original, state, message) =>
          original({
            ...state,
            copied: Object.fromEntries(Object.keys(state.copied).map((name) => [name, message.count])),
          }, message),
      },
    }, slow()),
    broken(
      "sabotage-promoted-without-state",
      { ...writes, failures: 2 },
      "keepsAcknowledged",
      9,
      "everybody",
      promotedWithoutState,
      slow(),
    ),
    // A primary that also leads the next view keeps counting the confirmations of the previous one.
    broken("sabotage-confirmations-kept", { ...idle, failures: 1 }, "copiesAreTrue", 2, "s", {
      receive: { NewView: (original, { copied }) => andThen(original(), (after: any) => next({ ...after, copied })) },
    }, slow()),
    // A client does not retry in a new view.
    broken("sabotage-asks-once", base, "answers", 6, "c", {
      receive: { NewView: (original) => without(original(), () => true) },
    }, stops()),
    // Every server acts as the primary of a new view.
    broken(
      "sabotage-everybody-leads",
      base,
      "onePrimary",
      3,
      "s",
      (process, self) =>
        changed(process, {
          receive: {
            NewView: (original, state, message) =>
              original(state, { ...message, view: { ...message.view, members: [self] } }),
          },
        }),
      slow(),
    ),
  ],
})
