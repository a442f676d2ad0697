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
import type { Suite } from "../../suite-definition/suite.ts"
import { overriding } from "../../suite-definition/used-constants.ts"
import { amended, configurationRows, omitting, type PropertySource } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
import { type Change, changed, type HandlerOverride, mapCommands, next, send, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { primaryBackupPage } from "./primary-backup.page.ts"
import { sessionRows } from "./primary-backup/sessions.ts"
import { completes, everyPair, joinableFeatures } from "./service-features.ts"
import { dropsJoin, executesAgain, forgetsExpiry, reusesNumbers } from "./service-sabotage.ts"
import {
  busy,
  leaderFailsAfterJoin,
  lostDiskAndRestart,
  lostDiskAndSessions,
  lostDiskAndStop,
  lostDiskAndSuspicion,
  serversAreSlow,
  serversOf,
  serversRestart,
  serversStop,
  type ServiceScenario,
  suspicionAnd,
  transfersOverlap,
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
const restarts = (constants: Constants) => serversRestart(overriding(constants, { failures: 1 }))

/** A client restarts, and the primary stops. */
const clientRestarts: Scenario = {
  counts: true,
  faults: { crashRecovery: { total: 1, of: ["c1"] }, crashStop: { total: 1, of: ["s1"] } },
}
/** Two clients share one session, and a message is duplicated. */
const expires: Scenario = { counts: true, maxSessions: 1, network: unordered({ duplication: 1 }) }
const duplicatesOnce = { network: unordered({ duplication: 1 }) }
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
  // dprint-ignore
  configurations: [
    holds("stops", "The primary or its backup stops permanently", {
      constants: twice, model: modelWith(stops(), safe, answers),
    }),
    holds("stops-unordered", "A server stops, and messages are reordered", {
      constants: twice, model: modelWith(stops(unordered()), safe, answers),
    }),
    // Any message may be redelivered indefinitely, including a copy that the backup has already applied.
    holds("stops-repeated", "A server stops, and messages are duplicated without limit", {
      constants: twice, model: modelWith(stops(unordered({ duplication: "unbounded" })), safe, answers, copies),
    }),
    holds("only-slow", "A slow server is wrongly suspected", {
      constants: base, model: modelWith(slow(), safe, answers),
    }),
    holds("only-slow-twice", "Two wrong suspicions", {
      constants: { ...writes, failures: 2 }, model: modelWith(slow(), safe, answers),
    }),
    holds("only-slow-unordered", "A wrong suspicion, and messages are reordered", {
      constants: base, model: modelWith(slow(unordered()), safe, answers), long: true,
    }),
    holds("restarts", "A server restarts without its state", {
      constants: writes, model: modelWith(restarts, safe, answers, copies), ignores: ["failures"],
    }),
    holds("restarts-read", "A server restarts while a client reads", {
      constants: base, model: modelWith(restarts, safe, answers), long: true,
    }),
    holds("two-backups-slow", "Two backups, and a wrong suspicion", {
      constants: { ...writes, servers: 3 }, model: modelWith(slow(), safe, answers, copies),
    }),
    holds("two-backups-stop", "Two backups, and a server stops", {
      constants: { ...base, servers: 3 }, model: modelWith(stops(), safe, answers),
    }),
    holds("two-of-three-stop", "Two of three servers stop", {
      constants: { ...writes, servers: 3, failures: 2 }, model: modelWith(stops(), safe, answers),
    }),
    holds("two-of-three-stop-unordered", "Two of three servers stop, and messages are reordered", {
      constants: { ...writes, servers: 3, failures: 2 }, model: modelWith(stops(unordered()), safe, answers),
    }),
    // s1 is wrongly removed, so s2 acknowledges a write alone, and then loses it.
    violating("slow-and-restarts", "One of two servers is wrongly suspected, and the other restarts", {
      constants: { ...writes, failures: 2 }, scenario: suspicionAnd("crashRecovery", ["s2"]), ignores: ["failures"],
      violates: "keepsAcknowledged", steps: 7,
    }),
    holds("slow-and-stops-3", "One of three servers is wrongly suspected, and one stops", {
      constants: { ...writes, servers: 3, failures: 2 }, model: modelWith(suspicionAnd("crashStop", ["s2"]), safe),
    }),
    fuzzed("slow-and-restarts-3", "One of three servers is wrongly suspected, and one restarts", {
      constants: { ...writes, servers: 3, failures: 2 },
      model: modelWith(({ servers }) => suspicionAnd("crashRecovery", names("s", servers)), safe),
      fuzz: { walks: 100, depth: 100 }, covers: ["wrongSuspicions + crashRecovery"],
    }),
    holds("idle-and-slow", "Two wrong suspicions among three servers, without requests", {
      constants: { ...idle, servers: 3 }, model: modelWith(slow(), safe, copies),
    }),
    holds("idle-and-slow-unordered", "Two wrong suspicions and reordered messages, without requests", {
      constants: idle, model: modelWith(slow(unordered()), safe, copies),
    }),
    holds("state-in-chunks", "A restart, with a state that exceeds one message", {
      constants: writes, model: modelWith(inChunks, safe, answers, copies), ignores: ["failures"],
    }),
    holds("restarts-between-chunks", "A backup restarts during its state transfer", {
      constants: writes, model: omitting(modelWith(joinsInChunks, safe, answers), "mayTakeOver"),
    }),
    holds("two-transfers", "A joining server restarts, and the chunks of two state transfers are reordered", {
      constants: idle, model: omitting(modelWith(transfersOverlap, safe), "mayTakeOver"), ignores: ["failures"],
    }),
    holds("counter-stops", "A server stops while a client increments a counter", {
      constants: writes, model: modelWith(counts, safe, answers),
    }),
    holds("client-restarts", "A client restarts, and the primary stops", {
      constants: writes, model: modelWith(clientRestarts, safe, finish), covers: ["clientRestart + crashStop"],
    }),
    holds("client-loses-disk", "The primary stops, and a client loses its disk", {
      constants: writes, model: modelWith(lostDiskAndStop, finish), ignores: ["failures"],
      covers: ["retry + crashStop + replacement"],
    }),
    holds("lost-disk-and-sessions", "A client restarts and loses its disk, and a reader competes for its session", {
      constants: { ...base, servers: 1 }, ignores: ["failures"],
      model: modelWith(lostDiskAndSessions, linearizability, finish),
      covers: ["reads + expiry + clientRestart + crashRecovery + replacement"],
    }),
    holds("lost-disk-and-restart", "A client loses its disk, and a joining server restarts", {
      constants: writes, model: modelWith({ ...lostDiskAndRestart, members: ["s1"] }, finish), ignores: ["failures"],
      covers: ["join + serverRestart + replacement"],
    }),
    holds("lost-disk-and-slow", "A client loses its disk, and a server is wrongly suspected; a message is duplicated", {
      constants: writes, model: modelWith(amended(lostDiskAndSuspicion, duplicatesOnce), finish),
      covers: ["wrongSuspicions + duplication + replacement"],
    }),
    holds("sessions-expire", "Two clients compete for one session, and a message is duplicated", {
      constants: expiring, model: modelWith(expires, safe, finish), covers: ["expiry + duplication"],
    }),
    holds("primary-fails-after-join", "The primary stops or restarts just after a new backup has received the state", {
      constants: writes, model: modelWith(afterJoin, safe, answers),
      covers: ["join + crashStop", "join + crashRecovery"],
    }),
    holds("view-service-restarts", "The primary stops after a join, and the view service restarts", {
      constants: writes, model: modelWith(viewsRestart, safe, answers),
    }),
    fuzzed(
      "all-faults-5",
      "Five servers: a join, a stop, restarts of a server and a client, a wrong suspicion, " +
        "duplicates and session expiry",
      {
        constants: { ...twice, servers: 5, writers: 2 },
        model: omitting(modelWith(allFaults, safe, finish), "mayAnswerAll"), fuzz: { walks: 20, depth: 400 },
        covers: everyPair(
          ...Object.keys(joinableFeatures),
          "duplication",
          "crashStop",
          "crashRecovery",
          "wrongSuspicions",
        ),
      },
    ),
    ...sessionRows,
    broken("sabotage-chunks-volatile", "A joining server does not persist the chunks of its state", {
      constants: writes, scenario: joinsInChunks, violates: "nobodyWaits", steps: 10, ignores: ["failures"],
      target: "s", bug: { forgets: ["chunks"] },
    }),
    broken("sabotage-no-deduplication", "Servers execute a retried request again", {
      constants: writes, scenario: counts, violates: "linearizable", steps: 9,
      target: "s", bug: executesAgain("Request", "Copy"),
    }),
    broken("sabotage-numbers-reused", "A restarted client reuses its sequence numbers", {
      constants: writes, scenario: clientRestarts, violates: "linearizable", steps: 10, target: "c", bug: reusesNumbers,
      ignores: ["failures"],
    }),
    configurationRows(services, [finish], {}).broken(
      "sabotage-view-forgotten",
      "A restarted client forgets the current view",
      {
        constants: writes, scenario: clientRestarts, violates: "nobodyWaits", steps: 7,
        target: "c", bug: { forgets: ["view"] },
      },
    ),
    broken("sabotage-expired-executed-again", "A duplicate from an expired session is executed again", {
      constants: expiring, scenario: expires, violates: "linearizable", steps: 10, target: "s", bug: forgetsExpiry,
      ignores: ["failures"],
    }),
    broken("sabotage-view-announced-once", "A crash of the view service loses its announcement of a view", {
      constants: writes, scenario: viewsRestart, violates: "nobodyWaits", steps: 10, ignores: ["failures"],
      target: "views", bug: restartsWithout("NewView"),
    }),
    broken("sabotage-state-queried-once", "A crash of the view service loses its query for the backup's state", {
      constants: writes, scenario: viewsRestart, violates: "nobodyWaits", steps: 9, ignores: ["failures"],
      target: "views", bug: restartsWithout("StateQuery"),
    }),
    broken("sabotage-join-dropped", "A join request that arrives before the state is known to be complete is dropped", {
      constants: writes, scenario: afterJoin, violates: "nobodyWaits", steps: 9, target: "views", bug: dropsJoin,
      ignores: ["failures"],
    }),
    broken(
      "sabotage-complete-lost",
      "The primary's crash loses the report that its backup has the state, and the backup never reports it",
      {
        constants: writes, scenario: afterJoin, violates: "nobodyWaits", steps: 8, ignores: ["failures"],
        target: "s", bug: { receive: { StateQuery: () => ignore } },
      },
    ),
    broken("sabotage-answers-early-stopped", "The primary acknowledges before replicating, then stops", {
      constants: base, scenario: stops(), violates: "linearizable", steps: 10, target: "s", bug: answersEarly,
    }),
    broken("sabotage-answers-early-slow", "The primary acknowledges before replicating, and is wrongly suspected", {
      constants: base, scenario: slow(), violates: "linearizable", steps: 9, target: "s", bug: answersEarly,
    }),
    broken("sabotage-reads-alone-stopped", "The primary serves reads locally, then stops", {
      constants: twice, scenario: stops(), violates: "linearizable", steps: 11, target: "s", bug: readsLocally,
    }),
    broken("sabotage-reads-alone-slow", "The primary serves reads locally, and is wrongly suspected", {
      constants: base, scenario: slow(), violates: "linearizable", steps: 9, target: "s", bug: readsLocally,
    }),
    // A backup accepts a read out of order, so the read returns a value that is not replicated yet.
    broken("sabotage-gap-taken", "A backup applies a request out of order", {
      constants: twice, scenario: stops(unordered()), violates: "linearizable", steps: 14, target: "s",
      bug: {
        receive: {
          Copy: (original, state, message) =>
            original({ ...state, count: Math.max(state.count, message.count - 1) }, message),
        },
      },
    }),
    broken("sabotage-not-fenced", "A backup confirms requests from a deposed primary", {
      constants: base, scenario: slow(), violates: "linearizable", steps: 11, target: "s",
      bug: {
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
      },
    }),
    // One of two backups has the request, and the other one is the next primary.
    broken("sabotage-one-backup-is-enough", "The primary waits for only one of two backups", {
      constants: { ...writes, servers: 3 }, scenario: slow(), violates: "keepsAcknowledged", steps: 7, target: "s",
      bug: {
        receive: {
          Copied: (original, state, message) =>
            original({
              ...state,
              copied: Object.fromEntries(Object.keys(state.copied).map((name) => [name, message.count])),
            }, message),
        },
      },
    }),
    broken("sabotage-promoted-without-state", "A server is promoted before it has received the state", {
      constants: { ...writes, failures: 2 }, scenario: slow(), violates: "keepsAcknowledged", steps: 9,
      target: "everybody", bug: promotedWithoutState,
    }),
    // A primary that also leads the next view keeps counting the confirmations of the previous one.
    broken("sabotage-confirmations-kept", "The primary counts confirmations from an earlier view", {
      constants: { ...idle, failures: 1 }, scenario: slow(), violates: "copiesAreTrue", steps: 2, target: "s",
      bug: {
        receive: { NewView: (original, { copied }) => andThen(original(), (after: any) => next({ ...after, copied })) },
      },
    }),
    broken("sabotage-asks-once", "A client does not retry in the new view", {
      constants: base, scenario: stops(), violates: "answers", steps: 6,
      target: "c", bug: { receive: { NewView: (original) => without(original(), () => true) } },
    }),
    broken("sabotage-everybody-leads", "Every server acts as the primary of a new view", {
      constants: base, scenario: slow(), violates: "onePrimary", steps: 3, target: "s",
      bug: (process, self) =>
        changed(process, {
          receive: {
            NewView: (original, state, message) =>
              original(state, { ...message, view: { ...message.view, members: [self] } }),
          },
        }),
    }),
  ],
})
