/**
 * The Viewstamped Replication suite: failed and wrongly suspected primaries, the bug in the published recovery with two
 * fixes, and seeded bugs.
 *
 * Safety across view changes is checked on a network that delays, duplicates and loses messages. Liveness is checked on
 * one that delivers each message once.
 *
 * @module
 */
import { andThen, defer, ignore } from "../../../src/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { covering, fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { omitting } from "../configuration-rows.ts"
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
  responsesLost,
  restartingClient,
  safe,
  supersedes,
  viewsSettle,
  violating,
  watched,
  withoutCommitMessages,
} from "./viewstamped-replication/service.ts"
import { finish } from "./workload.ts"

const slow = { ...base, suspicions: 1 }
const twoCrashes = { ...slow, crashes: 2 }
/** Two crashes, without requests. */
const idleCrashes = { ...twoCrashes, writers: 0 }

const unacknowledged = { acknowledgedHeartbeats: false } as const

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
  aliases: ["viewstamped-replication"],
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
  configurations: [
    holds("undisturbed", { ...base, readers: 1 }, modelWith({}, safe, answers, learns)),
    holds("stops", { ...base, stops: 1 }, modelWith(watched({}), safe, lemmas, answers, learns)),
    holds(
      "state-in-chunks",
      { ...base, crashes: 1 },
      modelWith((constants) => ({ ...crashesDetected(constants), chunkLength: 120 }), safe, answers),
    ),
    violating("majority-stops", { ...base, stops: 2 }, "answers", 4, {}),
    holds("writes-again", base, modelWith(watched({ writes: 2 }), safe, lemmas, answers, learns)),
    holds("next-view", slow, modelWith(watched({ ...duplicating, timers: onlySecondTimesOut }), safe, lemmas)),
    holds("two-views", { ...base, writers: 0, suspicions: 2 }, modelWith(watched(duplicating), safe, lemmas)),
    holds("only-slow", slow, modelWith({ timers: withoutCommitMessages }, safe, answers)),
    holds("restarts", { ...base, crashes: 1 }, modelWith(watched(crashesDetected), safe, lemmas, answers, viewsSettle)),
    holds(
      "restarts-view-on-disk",
      { ...base, crashes: 1, recovery: "viewOnDisk" },
      modelWith(crashesDetected, safe, answers, viewsSettle),
    ),
    holds("backups-restart", { ...base, crashes: 2 }, modelWith(watched(backupsRestart), safe, lemmas, answers)),
    holds("read-while-slow", { ...slow, readers: 1 }, modelWith(duplicating, safe)),
    holds("slow-again", { ...base, suspicions: 2 }, modelWith({ network: duplicating.network }, safe)),
    holds("three-views", { ...base, writers: 0, suspicions: 3 }, modelWith(duplicating, safe)),
    holds("five-undisturbed", { ...base, replicas: 5 }, modelWith(watched({}), safe, lemmas, answers, learns)),
    holds(
      "five-next-view",
      { ...base, replicas: 5, writers: 0, stops: 1 },
      modelWith({ timers: onlySecondTimesOut }, safe, supersedes, viewsSettle),
    ),
    holds("five-slow", { ...slow, replicas: 5, writers: 0 }, modelWith(duplicating, safe)),
    holds("one-crash", { ...slow, crashes: 1 }, modelWith(backupsCrash, safe)),
    {
      ...holds("one-crash-of-any", { ...slow, crashes: 1 }, modelWith(crashing, safe)),
      long: true,
    },
    violating("two-crashes", twoCrashes, "keepsAcknowledged", 20, backupsCrash),
    holds("two-crashes-view-on-disk", { ...twoCrashes, recovery: "viewOnDisk" }, modelWith(backupsCrash, safe)),
    {
      ...holds("two-crashes-crash-vectors", { ...twoCrashes, recovery: "crashVectors" }, modelWith(backupsCrash, safe)),
      long: true,
    },
    violating("views-forgotten", idleCrashes, "supersedes", 16, crashing),
    holds(
      "views-on-disk",
      { ...idleCrashes, recovery: "viewOnDisk" },
      modelWith(watched(crashing), safe, lemmas, supersedes),
    ),
    holds(
      "crashes-known",
      { ...idleCrashes, recovery: "crashVectors" },
      modelWith(watched(crashing), safe, lemmas, supersedes),
    ),
    holds("by-heartbeats", base, byHeartbeats(0, unacknowledged)),
    holds("by-heartbeats-stops", { ...base, writers: 0, stops: 1 }, byHeartbeats(0, unacknowledged)),
    holds("deaf-primary", { ...base, writers: 0 }, deafPrimary()),
    violated(
      "sabotage-deaf-primary-stays",
      { ...base, writers: 0 },
      deafPrimary(unacknowledged),
      "deafServerYields",
      5,
    ),
    holds("acknowledged-heartbeats", base, byHeartbeats(0)),
    holds("acknowledged-heartbeats-stops", { ...base, writers: 0, stops: 1 }, byHeartbeats(0)),
    holds("view-change-in-chunks", { ...base, writers: 0, stops: 1 }, byHeartbeats(0, { chunkLength: 50 })),
    covering(
      holds("client-restarts", base, modelWith(restartingClient, safe, finish)),
      "clientRestart + crashRecovery",
    ),
    holds("restarts-in-view-change", recovering, modelWith(watched(lastRestarts), safe, lemmas, viewsSettle)),
    fuzzed(
      "all-faults-5",
      { ...slow, replicas: 5, writers: 2, readers: 1, recovery: "viewOnDisk" },
      omitting(modelWith(allFaults, safe, finish, viewsSettle), "mayAnswerAll"),
      { walks: 20, depth: 500 },
      ...everyPair(...Object.keys(serviceFeatures), "duplication", "crashStop", "crashRecovery", "wrongSuspicions"),
    ),
    fuzzed(
      "overlapping-recoveries-5",
      { ...slow, replicas: 5, crashes: 4, recovery: "crashVectors" },
      modelWith(crashesDetected, safe, answers, viewsSettle),
      { walks: 25, depth: 400 },
      "crashRecovery + wrongSuspicions",
    ),
    broken("sabotage-numbers-reused", base, "linearizable", 10, "c", reusesNumbers, restartingClient),
    holds("recoveries-overlap", { ...threeRestart, crashes: 2 }, modelWith(overlapping, safe, viewsSettle)),
    holds("responses-lost", threeRestart, modelWith(responsesLost, safe, viewsSettle)),
    // A recovering replica does not ask again when the view changes.
    broken("sabotage-recovery-asks-once", recovering, "viewsBegin", 11, "r", {
      receive: { StartView: (original, state) => state.status._tag === "Recovering" ? defer : original() },
    }, lastRestarts),
    broken(
      "sabotage-lost-response",
      threeRestart,
      "viewsBegin",
      34,
      "r",
      { receive: { Recovered: () => ignore } },
      responsesLost,
    ),
    violated("too-short", { ...base, writers: 0 }, byHeartbeats(1), "nobodySuspected", 5),
    broken("sabotage-no-round", { ...slow, crashes: 1 }, "keepsAcknowledged", 12, "r", withoutRound, crashing),
    broken(
      "sabotage-one-answer",
      { ...slow, crashes: 1 },
      "keepsAcknowledged",
      12,
      "r",
      recoversFromOneResponse,
      crashing,
    ),
    broken("sabotage-not-fenced", slow, "keepsAcknowledged", 10, "r", {
      receive: { Prepare: ignoringView, PrepareOk: ignoringView },
    }, duplicating),
    broken("sabotage-missed-view", { ...base, suspicions: 2 }, "keepsAcknowledged", 15, "r", {
      receive: { DoViewChange: adoptsStaleLog },
    }, duplicating),
    breakingLemma("sabotage-votes-kept", { ...base, writers: 0, suspicions: 2 }, "fencesThePast", 4, "r", {
      receive: { StartViewChange: keepsVotes },
    }),
    // The primary commits after an acknowledgement from one of four backups.
    broken("sabotage-minority-has-it", { ...base, replicas: 5 }, "committedByMajority", 4, "r", {
      receive: {
        PrepareOk: (original, state, message) => {
          const prepared = { ...state.status.prepared, nobody: message.number }
          return original({ ...state, status: { ...state.status, prepared } }, message)
        },
      },
    }, {}),
    // The primary does not deduplicate requests.
    broken("sabotage-logged-twice", base, "onceInLog", 3, "r", {
      receive: {
        Request: (original, state) =>
          andThen(
            original({ ...state, log: [] }),
            (after: any) => next({ ...after, log: [...state.log, ...after.log] }),
          ),
      },
    }, duplicating),
    broken("sabotage-silent-primary", base, "learns", 8, "r", { timers: { commit: () => ignore } }, {}),
    // Clients are not notified of a new view.
    broken("sabotage-clients-not-told", { ...base, stops: 1 }, "answers", 7, "r", {
      receive: (original) => without(original(), ({ message }) => message?._tag === "NewView"),
    }, {}),
  ],
})
