/**
 * The Viewstamped Replication suite: failed and wrongly suspected primaries, the bug in the published recovery with two
 * fixes, and seeded bugs.
 *
 * Safety across view changes is checked on a network that delays, duplicates and loses messages. Liveness is checked on
 * one that delivers each message once.
 *
 * @module
 */
import { andThen, defer, ignore, unordered } from "../../../src/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { omitting } from "../configuration-rows.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { changed, type HandlerOverride, next, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { completes, everyPair, serviceFeatures } from "./service-features.ts"
import { reusesNumbers } from "./service-sabotage.ts"
import { viewstampedReplicationPage } from "./viewstamped-replication.page.ts"
import {
  allFaults,
  answers,
  backupsCrash,
  backupsRestart,
  base,
  breakingLemma,
  broken,
  byHeartbeats,
  constants,
  crashesDetected,
  crashing,
  deafPrimary,
  duplicating,
  lastRestarts,
  learns,
  lemmas,
  modelWith,
  onlySecondTimesOut,
  overlapping,
  recoveriesInChunks,
  responsesLost,
  restartingClient,
  safe,
  supersedes,
  viewsSettle,
  violating,
  watched,
  withLostDisk,
  withoutCommitMessages,
} from "./viewstamped-replication/service.ts"
import { finish, linearizability } from "./workload.ts"

const slow = { ...base, suspicions: 1 }
const twoCrashes = { ...slow, crashes: 2 }
/** Two crashes, without requests. */
const idleCrashes = { ...twoCrashes, writers: 0 }

const unacknowledged = { acknowledgedHeartbeats: false } as const

const primaryStops = { recordsRetries: true, faults: { crashStop: { total: 1, of: ["r1"] } } }
const restartAndDuplicate = {
  network: unordered({ duplication: 1 }),
  faults: { crashRecovery: { total: 1, each: 1, of: ["r3"] } },
}

const threeRestart = { ...base, replicas: 5, writers: 0, crashes: 3, recovery: "viewOnDisk" } as const
const recovering = { ...slow, writers: 0, crashes: 1, recovery: "viewOnDisk" } as const

/** f other replicas, which form a majority together with this one. */
const fOthers = (self: string, all: ReadonlyArray<string>): ReadonlyArray<string> => {
  const others = all.filter((name) => name.startsWith("r") && name !== self)
  return others.slice(0, others.length / 2)
}

/** Seeded bug: a replica sends `DoViewChange` without waiting for f `StartViewChange` messages. */
const withoutRound = (process: AnyProcess, self: string, all: ReadonlyArray<string>): AnyProcess => {
  const receiveFrom = (other: string) => (state: any) =>
    state.status._tag === "ViewChange"
      ? process.receive["StartViewChange"](state, { view: state.view }, { now: 0, from: other })
      : ignore
  const withoutWaiting: HandlerOverride = (original) => andThen(original(), ...fOthers(self, all).map(receiveFrom))
  return changed(process, {
    timers: withoutWaiting,
    receive: { StartViewChange: withoutWaiting, DoViewChange: withoutWaiting },
  })
}

/** Seeded bug: a recovering replica adopts the first log that it receives, without waiting for a quorum. */
const recoversFromOneResponse = (process: AnyProcess, self: string, all: ReadonlyArray<string>): AnyProcess =>
  changed(process, {
    receive: {
      RecoveryResponse: (original, state, message) => {
        if (state.status._tag !== "Recovering") return ignore
        const responses = fOthers(self, all).map((_, index) => [`nobody${index + 1}`, { ...message, state: null }])
        return original({ ...state, status: { ...state.status, responses: Object.fromEntries(responses) } })
      },
    },
  })

/** Seeded bug: a replica treats every message as belonging to its current view. */
const ignoringView: HandlerOverride = (original, state, message) => original(state, { ...message, view: state.view })

/** Seeded bug: the new primary adopts the log of a replica that missed the previous view. */
const adoptsStaleLog: HandlerOverride = (original, state, message) => {
  const own = state.status.lastNormal ?? state.view
  return original(state, { ...message, lastNormal: message.lastNormal < own ? own + 1 : message.lastNormal })
}

/** Seeded bug: a replica that abandons a view change keeps the `DoViewChange` messages that it has counted. */
const keepsVotes: HandlerOverride = (original, { status: { given } }) =>
  andThen(original(), (after: any) =>
    after.status._tag === "ViewChange"
      ? next({ ...after, status: { ...after.status, given: { ...given, ...after.status.given } } })
      : ignore)

/** Events among five replicas that need a view change beyond the second view. */
const laterViewEvents = ["r1", "r2", "r3", "r4", "r5"].flatMap((replica) => [
  ...["r2", "r3", "r4", "r5"].filter((primary) => primary !== replica && (replica > "r3" || primary > "r3"))
    .map((primary) => `${replica}: timer ${primary}`),
  ...replica > "r3"
    ? [
      `${replica}: timer commit`,
      ...["Request", "PrepareOk", "DoViewChange"].map((message) => `${replica} receives ${message}`),
    ]
    : [],
])

/** The suite `replication/viewstamped-replication`. */
export const viewstampedReplicationSuite: Suite = suite({
  name: "replication/viewstamped-replication",
  description:
    "A register or counter replicated by Viewstamped Replication, whose diskless recovery is unsafe as published",
  source:
    "Liskov and Cowling, Viewstamped Replication Revisited (2012); Michael, Ports, Sharma and Szekeres, Recovering Shared Objects Without Stable Storage (2017)",
  constants,
  page: viewstampedReplicationPage,
  unreachable: Object.fromEntries([
    ...["r4", "r5"].map((name) => [`${name} receives Chunk`, "chunked transfers are explored with three replicas"]),
    ...["r1", "r2"].map((
      name,
    ) => [`${name} receives Heartbeat`, "with a clock, chunks are explored only as r2 replaces the stopped r1"]),
    ...laterViewEvents.map((name) => [name, "five replicas are explored exhaustively only up to the second view"]),
    ...["r1", "r2"].map((
      name,
    ) => [`${name} receives Recovered`, "of five replicas, it restarts only in fuzzed configurations"]),
  ]),
  pairwise: { features: serviceFeatures, progress: completes },
  // dprint-ignore
  configurations: [
    holds("undisturbed", "No faults", {
      constants: { ...base, readers: 1 }, model: modelWith({}, safe, answers, learns),
    }),
    holds("stops", "A replica stops permanently", {
      constants: { ...base, stops: 1 }, model: modelWith(watched({}), safe, lemmas, answers, learns),
    }),
    holds("state-in-chunks", "A restart, with a state that exceeds one message", {
      constants: { ...base, crashes: 1 },
      model: modelWith((constants) => ({ ...crashesDetected(constants), chunkLength: 120 }), safe, answers),
    }),
    holds("two-transfers", "A replica restarts twice, and the chunks of two responses are reordered", {
      constants: { ...base, writers: 0 }, model: modelWith(recoveriesInChunks, safe, viewsSettle),
      ignores: ["crashes", "stops"],
    }),
    violating("majority-stops", "Two of three replicas stop", {
      constants: { ...base, stops: 2 }, scenario: {}, violates: "answers", steps: 4,
    }),
    holds("writes-again", "No faults, two writes", {
      constants: base, model: modelWith(watched({ writes: 2 }), safe, lemmas, answers, learns),
    }),
    holds("next-view", "One view change, with delayed and duplicated messages", {
      constants: slow, model: modelWith(watched({ ...duplicating, timers: onlySecondTimesOut }), safe, lemmas),
    }),
    holds("two-views", "Two wrong suspicions, without requests", {
      constants: { ...base, writers: 0, suspicions: 2 }, model: modelWith(watched(duplicating), safe, lemmas),
    }),
    holds("only-slow", "A slow primary is wrongly suspected", {
      constants: slow, model: modelWith({ timers: withoutCommitMessages }, safe, answers),
    }),
    holds("restarts", "A replica crashes and recovers", {
      constants: { ...base, crashes: 1 },
      model: modelWith(watched(crashesDetected), safe, lemmas, answers, viewsSettle),
    }),
    holds("restarts-view-on-disk", "A replica restarts, with the view number on disk", {
      constants: { ...base, crashes: 1, recovery: "viewOnDisk" },
      model: modelWith(crashesDetected, safe, answers, viewsSettle),
    }),
    holds("backups-restart", "Both backups crash and recover in turn", {
      constants: { ...base, crashes: 2 }, model: modelWith(watched(backupsRestart), safe, lemmas, answers),
    }),
    holds("read-while-slow", "A wrong suspicion while a client reads", {
      constants: { ...slow, readers: 1 }, model: modelWith(duplicating, safe),
    }),
    holds("slow-again", "Two wrong suspicions, with delayed and duplicated messages", {
      constants: { ...base, suspicions: 2 }, model: modelWith({ network: duplicating.network }, safe),
    }),
    holds("three-views", "Three successive primaries are suspected", {
      constants: { ...base, writers: 0, suspicions: 3 }, model: modelWith(duplicating, safe),
    }),
    holds("five-undisturbed", "No faults, five replicas", {
      constants: { ...base, replicas: 5 }, model: modelWith(watched({}), safe, lemmas, answers, learns),
    }),
    holds("five-next-view", "One of five replicas stops, and the view changes", {
      constants: { ...base, replicas: 5, writers: 0, stops: 1 },
      model: modelWith({ timers: onlySecondTimesOut }, safe, supersedes, viewsSettle),
    }),
    holds("five-slow", "The primary of five replicas is wrongly suspected", {
      constants: { ...slow, replicas: 5, writers: 0 }, model: modelWith(duplicating, safe),
    }),
    holds("one-crash", "A wrong suspicion, and a backup crashes", {
      constants: { ...slow, crashes: 1 }, model: modelWith(backupsCrash, safe),
    }),
    holds("one-crash-of-any", "A wrong suspicion, and any replica crashes", {
      constants: { ...slow, crashes: 1 }, model: modelWith(crashing, safe), long: true,
    }),
    violating("two-crashes", "The published recovery protocol: both backups crash in turn", {
      constants: twoCrashes, scenario: backupsCrash, violates: "keepsAcknowledged", steps: 20,
    }),
    holds("two-crashes-view-on-disk", "Both backups crash in turn, with the view number on disk", {
      constants: { ...twoCrashes, recovery: "viewOnDisk" }, model: modelWith(backupsCrash, safe),
    }),
    holds("two-crashes-crash-vectors", "Both backups crash in turn, with crash vectors", {
      constants: { ...twoCrashes, recovery: "crashVectors" }, model: modelWith(backupsCrash, safe), long: true,
    }),
    violating("views-forgotten", "The published recovery protocol: two crashes, without requests", {
      constants: idleCrashes, scenario: crashing, violates: "supersedes", steps: 16,
    }),
    holds("views-on-disk", "Two crashes without requests, with the view number on disk", {
      constants: { ...idleCrashes, recovery: "viewOnDisk" },
      model: modelWith(watched(crashing), safe, lemmas, supersedes),
    }),
    holds("crashes-known", "Two crashes without requests, with crash vectors", {
      constants: { ...idleCrashes, recovery: "crashVectors" },
      model: modelWith(watched(crashing), safe, lemmas, supersedes),
    }),
    holds("by-heartbeats", "The primary sends heartbeats", { constants: base, model: byHeartbeats(0, unacknowledged) }),
    holds("by-heartbeats-stops", "The primary stops, and its heartbeats cease", {
      constants: { ...base, writers: 0, stops: 1 }, model: byHeartbeats(0, unacknowledged),
    }),
    holds("deaf-primary", "The primary can send, but never receives", {
      constants: { ...base, writers: 0 }, model: deafPrimary(),
    }),
    violated("sabotage-deaf-primary-stays", "A primary that cannot receive keeps sending heartbeats", {
      constants: { ...base, writers: 0 }, model: deafPrimary(unacknowledged), violates: "deafServerYields", steps: 5,
    }),
    holds("acknowledged-heartbeats", "The backups acknowledge heartbeats", { constants: base, model: byHeartbeats(0) }),
    holds("acknowledged-heartbeats-stops", "The primary stops, with acknowledged heartbeats", {
      constants: { ...base, writers: 0, stops: 1 }, model: byHeartbeats(0),
    }),
    holds("view-change-in-chunks", "The primary stops, and the logs of the view change exceed one message", {
      constants: { ...base, writers: 0, stops: 1 }, model: byHeartbeats(0, { chunkLength: 50 }),
    }),
    holds("client-restarts", "A client restarts and sends another request", {
      constants: base, model: modelWith(restartingClient, safe, finish), covers: ["clientRestart + crashRecovery"],
    }),
    holds("client-loses-disk", "The primary stops, and a client loses its disk", {
      constants: base, model: modelWith(withLostDisk(primaryStops), finish), ignores: ["crashes", "stops"],
      covers: ["retry + crashStop + replacement"],
    }),
    holds("lost-disk-and-sessions", "A client restarts and loses its disk, and a reader competes for its session", {
      constants: { ...base, readers: 1 }, ignores: ["crashes", "stops"],
      model: modelWith(withLostDisk({ ...restartingClient, maxSessions: 1 }), linearizability, finish),
      covers: ["reads + expiry + clientRestart + crashRecovery + replacement"],
    }),
    holds("lost-disk-and-restart", "A client loses its disk, a backup restarts, and a message is duplicated", {
      constants: base, model: modelWith(withLostDisk(restartAndDuplicate), finish), ignores: ["crashes", "stops"],
      covers: ["serverRestart + duplication + replacement"],
    }),
    holds("lost-disk-and-slow", "A client loses its disk, and the primary is wrongly suspected", {
      constants: slow, ignores: ["crashes", "stops"],
      model: modelWith(withLostDisk({ faults: {}, timers: onlySecondTimesOut }), finish),
      covers: ["wrongSuspicions + replacement"],
    }),
    holds("restarts-in-view-change", "A replica restarts during a view change", {
      constants: recovering, model: modelWith(watched(lastRestarts), safe, lemmas, viewsSettle),
    }),
    fuzzed(
      "all-faults-5",
      "Five replicas: a stop, restarts of a replica and a client, a wrong suspicion, duplicates and session expiry",
      {
        constants: { ...slow, replicas: 5, writers: 2, readers: 1, recovery: "viewOnDisk" },
        model: omitting(modelWith(allFaults, safe, finish, viewsSettle), "mayAnswerAll"),
        fuzz: { walks: 20, depth: 500 },
        covers: everyPair(
          ...Object.keys(serviceFeatures),
          "duplication",
          "crashStop",
          "crashRecovery",
          "wrongSuspicions",
        ),
      },
    ),
    fuzzed("overlapping-recoveries-5", "Four of five replicas restart, two at a time, with crash vectors", {
      constants: { ...slow, replicas: 5, crashes: 4, recovery: "crashVectors" }, fuzz: { walks: 25, depth: 400 },
      covers: ["crashRecovery + wrongSuspicions"], model: modelWith(crashesDetected, safe, answers, viewsSettle),
    }),
    broken("sabotage-numbers-reused", "A restarted client reuses its sequence numbers", {
      constants: base, scenario: restartingClient, violates: "linearizable", steps: 10, target: "c", bug: reusesNumbers,
      ignores: ["crashes", "stops"],
    }),
    holds("recoveries-overlap", "Two of five replicas recover concurrently", {
      constants: { ...threeRestart, crashes: 2 }, model: modelWith(overlapping, safe, viewsSettle),
    }),
    holds(
      "responses-lost",
      "Two replicas restart in turn while a third recovers, and their responses to it may be lost",
      { constants: threeRestart, model: modelWith(responsesLost, safe, viewsSettle) },
    ),
    broken(
      "sabotage-recovery-asks-once",
      "A recovering replica does not ask the new primary again after a view change",
      {
        constants: recovering, scenario: lastRestarts, violates: "viewsBegin", steps: 11, target: "r",
        bug: {
          receive: { StartView: (original, state) => state.status._tag === "Recovering" ? defer : original() },
        },
      },
    ),
    broken("sabotage-lost-response", "A recovering replica does not ask again when a crash may have lost a response", {
      constants: threeRestart, scenario: responsesLost, violates: "viewsBegin", steps: 34,
      target: "r", bug: { receive: { Recovered: () => ignore } },
    }),
    violated("too-short", "The heartbeat timeout is one tick too short", {
      constants: { ...base, writers: 0 }, model: byHeartbeats(1), violates: "nobodySuspected", steps: 5, kind: "flawed",
    }),
    broken("sabotage-no-round", "A replica sends DoViewChange without waiting for StartViewChange messages", {
      constants: { ...slow, crashes: 1 }, scenario: crashing, violates: "keepsAcknowledged", steps: 12,
      target: "r", bug: withoutRound,
    }),
    broken("sabotage-one-answer", "A recovering replica accepts the first response", {
      constants: { ...slow, crashes: 1 }, scenario: crashing, violates: "keepsAcknowledged", steps: 12,
      target: "r", bug: recoversFromOneResponse,
    }),
    broken("sabotage-not-fenced", "Replicas accept messages from an earlier view", {
      constants: slow, scenario: duplicating, violates: "keepsAcknowledged", steps: 10,
      target: "r", bug: { receive: { Prepare: ignoringView, PrepareOk: ignoringView } },
    }),
    broken("sabotage-missed-view", "The new primary adopts the log of a replica that missed a view", {
      constants: { ...base, suspicions: 2 }, scenario: duplicating, violates: "keepsAcknowledged", steps: 15,
      target: "r", bug: { receive: { DoViewChange: adoptsStaleLog } },
    }),
    breakingLemma("sabotage-votes-kept", "A replica keeps the votes of an abandoned view change", {
      constants: { ...base, writers: 0, suspicions: 2 }, violates: "fencesThePast", steps: 4,
      target: "r", bug: { receive: { StartViewChange: keepsVotes } },
    }),
    broken("sabotage-minority-has-it", "The primary commits with two of five replicas", {
      constants: { ...base, replicas: 5 }, scenario: {}, violates: "committedByMajority", steps: 4, target: "r",
      bug: {
        receive: {
          PrepareOk: (original, state, message) => {
            const prepared = { ...state.status.prepared, nobody: message.number }
            return original({ ...state, status: { ...state.status, prepared } }, message)
          },
        },
      },
    }),
    broken("sabotage-logged-twice", "The primary logs a duplicate request", {
      constants: base, scenario: duplicating, violates: "onceInLog", steps: 3, target: "r",
      bug: {
        receive: {
          Request: (original, state) =>
            andThen(
              original({ ...state, log: [] }),
              (after: any) => next({ ...after, log: [...state.log, ...after.log] }),
            ),
        },
      },
    }),
    broken("sabotage-silent-primary", "The primary sends no Commit messages", {
      constants: base, scenario: {}, violates: "learns", steps: 8,
      target: "r", bug: { timers: { commit: () => ignore } },
    }),
    broken("sabotage-clients-not-told", "Clients are not notified of the new primary", {
      constants: { ...base, stops: 1 }, scenario: {}, violates: "answers", steps: 7,
      target: "r", bug: { receive: (original) => without(original(), ({ message }) => message?._tag === "NewView") },
    }),
  ],
})
