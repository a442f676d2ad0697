/**
 * Exhaustive configurations with the options that Raft ships with: crashes, pipelining, retention, and membership
 * changes up to the replacement of a disk.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { lastIndex, membersOf } from "../../../../spec/replication/raft-cluster.ts"
import { sessionRules } from "../../../../spec/replication/raft-lemmas/sessions.ts"
import { type AnyModel, fifo, isQuiet, unordered } from "../../../../src/index.ts"
import { raftClient } from "../../../../src/replication/index.ts"
import type { PropertySource } from "../../configuration-rows.ts"
import { withTiming } from "../../consensus/timers.ts"
import { acceptingDataLoss } from "../../data-loss.ts"
import { stepsWhen } from "../../restriction.ts"
import { holds, violated } from "../../rows.ts"
import { anyClient } from "../service-scenarios.ts"
import { raftSabotage } from "./sabotage.ts"
import {
  diverged,
  extended,
  lagging,
  limited,
  longTimeouts,
  mayGetChunks,
  stableLeaders,
  tinyMessages,
} from "./scenarios.ts"
import {
  appliesLog,
  bounded,
  broken,
  changes,
  crashing,
  followersCatchUp,
  furtherRules,
  joinsOnce,
  lemmas,
  makesProgress,
  modelWith,
  reaching,
  retrying,
  safe,
  safeIfSkipped,
  type Scenario,
  sendsOnce,
  served,
  settled,
  strays,
  usesAll,
  violating,
} from "./service.ts"

const sabotage = raftSabotage(counter)

const base = { terms: [1, 0], clients: 1, requests: 1, crashes: 0 }
const ofThree = { ...base, terms: [1, 0, 0] }
const idle = { ...base, clients: 0, requests: 0 }

const leads = ({ role }: any): boolean => role?._tag === "Leader"

/** Like `stableLeaders`, and symmetric clients start in a fixed order. */
const writingInOrder = (model: AnyModel): AnyModel =>
  stepsWhen(
    stableLeaders(model),
    "writing in order",
    "c1 writes once s1 leads and no message is in flight, and each other client once s1 has the previous write",
    {
      "c1.ask": (s) => isQuiet(s) && leads(s.state.s1),
      "c2.ask": ({ state }) => lastIndex(state.s1) > 0,
      "c3.ask": ({ state }) => lastIndex(state.s1) > 1,
    },
  )

const defaults: Scenario = { isWatched: true, options: extended, timers: stableLeaders }
const defaultsAndLimited: Scenario = { ...defaults, ...limited, options: { ...extended, ...limited.options } }

/** Three concurrent writes fill a window of two batches. */
const pipelined: Scenario = {
  ...defaults,
  options: { ...extended, limits: { batchesInFlight: 2 } },
  timers: writingInOrder,
}
const burst = { ...base, clients: 3 }
const mayFillWindow = ({ role }: any) => role?.inFlight?.s2?.length === 2 && role.behind !== undefined

const lossy: Scenario = { ...pipelined, network: fifo({ loss: 2 }) }

/** Like `stableLeaders`, and the operator only asks to add one server, any number of times. */
const adding = (joiner: string) => (model: AnyModel): AnyModel =>
  stepsWhen(stableLeaders(model), `${joiner} joins`, `the operator only asks to add ${joiner}`, {
    "s1.removeServer": () => false,
    "s1.change": (_, { server }) => server === joiner,
  })

/** s2 receives a snapshot in chunks as a learner, while s1 takes a new one after each write. */
const compacting = (retention: number): Scenario => ({
  ...defaults,
  members: ["s1"],
  changes: 1,
  isIdempotent: true,
  options: { ...extended, limits: { ...tinyMessages, snapshotEntries: 1, retention } },
  timers: adding("s2"),
})

/** With three members, the leader and its learner are as many as a majority, but are none. */
const joiningThree: Scenario = { ...defaults, members: ["s1", "s2", "s3"], changes: 1, timers: adding("s4") }
const ofFour = { ...base, terms: [1, 0, 0, 0] }
const mayReachOnlyLearner = ({ commitIndex, log, role }: any) =>
  role?.matchIndex?.s4 > commitIndex && log[commitIndex].request !== null

/** A late rejection makes s1 send its snapshot to s2, which has the entry after it by then. */
const overtakenSnapshot: Scenario = {
  ...defaults,
  network: unordered({ duplication: 1 }),
  takesSnapshots: true,
  timers: (model) =>
    stepsWhen(writingInOrder(model), "s1 compacts", "only s1 compacts its log", { "s2.compact": () => false }),
}
const twoWrites = { ...base, clients: 2 }

/** Both servers may restart, and so forget what is committed. */
const restart = { ...base, terms: [2, 0], crashes: 2 }
const mayApplyInherited = ({ commitIndex, log, role }: any) =>
  role?._tag === "Leader" && commitIndex === 2 && log[1].request === null

/** A client opens its session while a new leader has an unapplied entry. */
const openingSession: Scenario = {
  ...defaults,
  rules: sessionRules,
  options: { ...extended, maxSessions: 1 },
  past: { s1: { term: 1, votedFor: "s1", log: [1] }, s2: { term: 1, votedFor: "s1", log: [1] } },
}
const secondTerm = { ...base, terms: [2, 0] }

/** A server that was not a founding member may lead, remove itself, and crash. */
const joining = (preVote: boolean) =>
  crashing({ ...defaults, members: ["s1"], changes: 2, options: { ...extended, preVote } })
const twoCrashes = { ...idle, terms: [3, 4], crashes: 2 }
const mayLeadAfterLeaving = ({ currentTerm, log, role, votedFor }: any) =>
  role._tag === "Leader" && votedFor === "s2" &&
  log.some(({ members, term }: any) => members?.includes("s2") === false && term < currentTerm)

/** Whether all other servers know that the removal of a server is committed. */
const isRemoved = ({ state }: any, server: string): boolean =>
  Object.keys(state).filter((name) => name.startsWith("s") && name !== server).every((name) => {
    const { commitIndex, log, snapshot } = state[name]
    return [log, log.slice(0, commitIndex)].every((log) => !membersOf({ log, snapshot }).includes(server))
  })

/** The procedure for a failed disk: remove the server, wipe it, and add it again. */
const replacing = (server: string, timers = stableLeaders): Scenario => ({
  ...defaults,
  changes: 2,
  isIdempotent: true,
  faults: { replacement: { total: 1, of: [server] } },
  timers: (model) => {
    const mayRemove = (s: any, args: any) => args.server === server && s.left.replacement > 0
    const mayAdd = (s: any) => s.left.replacement === 0 && s.status[server] === "up"
    return stepsWhen(
      timers(model),
      `${server} is replaced`,
      `${server} is removed, wiped once all other servers know that, and then added`,
      {
        "s1.removeServer": mayRemove,
        "s2.removeServer": mayRemove,
        wipe: (s) => isRemoved(s, server),
        "s1.addServer": mayAdd,
        "s2.addServer": mayAdd,
      },
    )
  },
})

const hasOnlyS1 = (server: any): boolean => membersOf(server).join() === "s1"

/** A removed server keeps running with its old configuration, in which it and the wiped server are a majority. */
const removedKeepsRunning: Scenario = {
  ...defaults,
  // With more servers, two changes must still leave a single member.
  members: ["s1", "s2", "s3"],
  changes: 2,
  isIdempotent: true,
  faults: { replacement: { total: 1, of: ["s3"] } },
  timers: (model) =>
    stepsWhen(
      model,
      "s3 is wiped after its removal",
      "s3 is wiped once s1 is the only member; s1 starts the first election, and s2 may start one after the wipe",
      {
        timeout: ({ left, state }, { timer: { process, timer } }) =>
          timer === "election" && (left.replacement > 0
            ? process === "s1" && state.s1.role._tag === "Follower"
            : process === "s2"),
        "s1.addServer": () => false,
        wipe: ({ state }) => hasOnlyS1(state.s1),
      },
    ),
}

/** Like `removedKeepsRunning`, but s2 stops before the wipe. The wiped server may start elections, and rejoins. */
const removedIsStopped: Scenario = {
  ...removedKeepsRunning,
  changes: 3,
  timers: (model) => {
    const isWiped = ({ left }: any) => left.replacement === 0
    const isRunning = (s: any, server: string) => server !== "s2" || !isWiped(s)
    return stepsWhen(
      model,
      "s3 is replaced after s2 has stopped",
      "s1 removes s2 and s3, and sends nothing that reaches s2; then s2 stops, s3 is wiped, and s1 only adds s3; " +
        "only followers time out, and s2 and s3 only while s1 is the only member",
      {
        deliver: (s, { channel: { from, to } }) => isRunning(s, to) && (from !== "s1" || to !== "s2"),
        timeout: (s, { timer: { process, timer } }) =>
          timer === "election" && isRunning(s, process) && s.state[process].role._tag === "Follower" &&
          (process === "s1" || hasOnlyS1(s.state.s1)),
        wipe: ({ state }) => hasOnlyS1(state.s1),
        "s1.removeServer": (s, { server }) => server !== "s1" && !isWiped(s),
        "s1.addServer": (s, { server }) => server === "s3" && isWiped(s) && s.status.s3 === "up",
      },
    )
  },
}

/** A learner is dropped, wiped and added again, while its acknowledgements are still in flight. */
const wipedLearner: Scenario = {
  ...defaults,
  members: ["s1", "s2"],
  changes: 1,
  isIdempotent: true,
  network: unordered(),
  faults: { replacement: { total: 1, of: ["s3"] } },
  timers: (model) => {
    const isLearning = ({ state }: any) => state.s1.role.learner !== undefined
    const isBeforeWipe = ({ left }: any) => left.replacement > 0
    const hasEntries = ({ state }: any) => lastIndex(state.s3) > 0
    return stepsWhen(
      withTiming(
        model,
        "two elections",
        "s1 starts one election, s2 starts one once s3 is a member, and no other timer fires",
        ({ state: { s1, s2 } }, { process, timer }) =>
          timer === "election" &&
          (process === "s1" ? s1.currentTerm === 0 && s1.role._tag === "Follower" : process === "s2" &&
            membersOf(s1).includes("s3") && s2.role._tag !== "PreCandidate" && s2.currentTerm < 2),
      ),
      "s3 is wiped as a learner",
      "s1 adds s3, drops it once it has an entry, and adds it again after it is wiped",
      {
        "s1.addServer": (s, { server }) => server === "s3" && !isLearning(s) && !hasEntries(s),
        "s1.removeServer": (s, { server }) => server === "s3" && isLearning(s) && isBeforeWipe(s) && hasEntries(s),
        "s2.addServer": () => false,
        "s2.removeServer": () => false,
        wipe: (s) => hasEntries(s) && !isLearning(s) && !membersOf(s.state.s1).includes("s3"),
      },
    )
  },
}

const countsLostEntries: PropertySource<any, unknown, unknown> = ({ reachable }) => ({
  mayCountLostEntries: reachable(({ left, state: { s1, s3 } }: any) =>
    left.replacement === 0 && membersOf(s1).includes("s3") && s1.role.matchIndex?.s3 > lastIndex(s3)
  ),
})

/** A client loses its disk. With `afterDataLoss`, it starts as the runtime starts it. */
const losingClientDisk = (client: Parameters<typeof acceptingDataLoss>[1]): Scenario => ({
  ...defaults,
  seeking: { numbers: 2 },
  faults: { replacement: { total: 1, of: ["c1"] } },
  timers: (model) => acceptingDataLoss(stableLeaders(retrying(model)), client),
})

/** A client that waits for the leader's announcement loses its disk, and that announcement with it. */
const losingAnnouncement: Scenario = {
  ...defaults,
  faults: { replacement: { total: 1, of: ["c1"] } },
  timers: (model) => acceptingDataLoss(stableLeaders(model), anyClient),
}

const hasCommittedChanges = (count: number) => ({ commitIndex, log = [] }: any) =>
  log.slice(0, commitIndex).filter(({ members }: any) => members !== null).length === count

/** The configurations, for the suite `replication/raft-cluster`. */
// dprint-ignore
export const withDefaultOptions = [
  holds("defaults-later-log-leads", "Logs have diverged, and the one with the latest term wins", {
    constants: { ...base, terms: [4, 0, 0] },
    model: modelWith({ ...defaults, past: diverged }, safe, lemmas, settled, makesProgress),
  }),
  holds("defaults-longer-log-leads", "Logs have diverged, and the longest one wins", {
    constants: { ...base, terms: [0, 4, 0] },
    model: modelWith({ ...defaults, past: diverged }, safe, lemmas, settled, makesProgress),
  }),
  // A heartbeat can then bring a commit index that covers entries which the follower has yet to replace.
  holds("defaults-diverged-lost", "Logs have diverged, and a message is lost", {
    constants: { ...idle, terms: [4, 0, 0] },
    model: modelWith({ ...defaults, past: diverged, network: fifo({ loss: 1 }) }, safe, lemmas),
  }),
  holds("defaults-lost", "A message is lost", {
    constants: ofThree, model: modelWith({ ...defaults, network: fifo({ loss: 1 }) }, safe, lemmas),
  }),
  holds("defaults-joins", "A server joins or leaves during a write", {
    constants: ofThree,
    model: modelWith({ ...defaults, members: ["s1", "s2"], changes: 1 }, safe, lemmas, changes, makesProgress),
  }),
  holds("defaults-chunks-crash", "A follower crashes during a snapshot transfer", {
    constants: { ...base, terms: [2, 0], crashes: 1 },
    model: modelWith(
      crashing({ ...defaultsAndLimited, of: ["s2"], past: lagging }),
      safe,
      lemmas,
      bounded,
      makesProgress,
      reaching({ mayGetChunks }),
    ),
  }),
  holds("defaults-snapshots", "A server restarts from its snapshot", {
    constants: { ...base, terms: [2, 0], requests: 2, crashes: 1 },
    model: modelWith(crashing({ ...defaults, takesSnapshots: true }), safe, lemmas, makesProgress, usesAll),
  }),
  holds("defaults-crash", "A server crashes, with the default options", {
    constants: { ...base, terms: [2, 2, 0], crashes: 1 },
    model: modelWith(crashing(defaults), safe, lemmas, makesProgress, usesAll),
  }),
  holds("defaults-three-candidates", "Three candidates and a crash, with the default options", {
    constants: { ...base, terms: [2, 2, 2], crashes: 1 },
    model: modelWith(crashing({ ...defaults, timers: longTimeouts }), safe, lemmas, usesAll), long: true,
  }),
  holds("defaults-three-candidates-one-term", "Three candidates compete for one term, with the default options", {
    constants: { ...base, terms: [1, 1, 1] },
    model: modelWith({ ...defaults, timers: longTimeouts }, safe, lemmas, usesAll),
  }),
  holds("pipeline", "Concurrent writes fill the pipeline", {
    constants: burst,
    model: modelWith(pipelined, safe, lemmas, strays, makesProgress, sendsOnce, reaching({ mayFillWindow })),
  }),
  holds("pipeline-reordered", "Pipelined batches are reordered", {
    constants: burst,
    model: modelWith(
      { ...pipelined, network: unordered() },
      safe,
      lemmas,
      makesProgress,
      followersCatchUp,
      reaching({ mayFillWindow }),
    ),
  }),
  holds("pipeline-lost", "Pipelined batches are lost", {
    constants: burst, model: modelWith(lossy, safe, lemmas, followersCatchUp, reaching({ mayFillWindow })),
  }),
  holds("learner-writes", "Clients write while a learner catches up", {
    constants: { ...base, terms: [1, 0, 0], requests: 2 },
    model: modelWith(
      { ...defaults, members: ["s1", "s2"], changes: 1, timers: adding("s3") },
      safe,
      lemmas,
      changes,
      makesProgress,
      followersCatchUp,
      reaching({ mayCommitWhileLearning: ({ commitIndex, role }) => commitIndex > role?.learner?.target }),
    ),
  }),
  holds("snapshot-retained", "The leader takes snapshots during a transfer", {
    constants: { ...base, requests: 3 },
    model: modelWith(
      compacting(3),
      safe,
      lemmas,
      makesProgress,
      followersCatchUp,
      joinsOnce,
      reaching({
        mayOutliveTwoSnapshots: ({ retained }) => retained?.outgoing !== undefined && retained.log.length === 2,
      }),
    ),
  }),
  holds("snapshot-outdated", "A transfer outlasts the retained entries", {
    constants: { ...base, requests: 3 },
    model: modelWith(
      compacting(1),
      safe,
      lemmas,
      makesProgress,
      followersCatchUp,
      reaching({
        mayRestartTransfer: ({ retained, role }) =>
          role?.transfers?.s2.lastIncludedIndex < retained?.snapshot.lastIncludedIndex,
      }),
    ),
  }),
  holds("joined-leader-crashes", "A server joins, leads, removes itself and crashes", {
    constants: twoCrashes,
    model: modelWith(joining(true), safe, lemmas, changes, makesProgress, reaching({ mayLeadAfterLeaving })),
  }),
  // Without pre-vote, futile elections use up the terms, so a leaderless cluster reaches a terminal state.
  holds("joined-leader-no-pre-vote", "A joined leader removes itself and crashes, without pre-vote", {
    constants: twoCrashes,
    model: modelWith(joining(false), safe, lemmas, changes, makesProgress, reaching({ mayLeadAfterLeaving })),
  }),
  holds("disk-replaced", "A follower is removed, wiped and added", {
    constants: { ...base, terms: [1, 0, 0] },
    model: modelWith(
      replacing("s3"),
      safe,
      changes,
      makesProgress,
      followersCatchUp,
      reaching({ mayRejoin: hasCommittedChanges(2) }),
    ),
  }),
  holds("disk-replaced-leader", "The leader is removed, wiped and added", {
    constants: { ...base, terms: [3, 3] },
    model: modelWith(replacing("s1", longTimeouts), safe, changes, reaching({ mayRejoin: hasCommittedChanges(2) })),
  }),
  violated("disk-replaced-beside-removed", "A wiped server reuses its name while another removed server runs", {
    constants: { ...idle, terms: [1, 2, 0] }, model: modelWith(removedKeepsRunning, safe),
    violates: "leaderCompleteness", steps: 18,
  }),
  holds("disk-replaced-beside-stopped", "A server is wiped after another removed server has stopped", {
    constants: { ...idle, terms: [1, 2, 2] },
    model: modelWith(removedIsStopped, safe, reaching({ mayRejoin: hasCommittedChanges(3) })),
  }),
  holds("learner-wiped", "A learner is wiped while its acknowledgements are in flight", {
    constants: { ...idle, terms: [1, 2, 0] }, model: modelWith(wipedLearner, safe, countsLostEntries),
  }),
  holds("client-disk-replaced", "A client loses its disk", {
    constants: base,
    model: modelWith(
      losingClientDisk(raftClient({ servers: [], operations: [], requests: 0, numbers: 2 })),
      safeIfSkipped,
      reaching({ mayWriteAgain: ({ sessions }) => sessions?.object === 2 }),
    ),
  }),
  holds("client-loses-disk", "A client that does not seek the leader loses its disk", {
    constants: base, model: modelWith(losingAnnouncement, safeIfSkipped, served),
  }),
  holds("learner-joins-three", "A learner joins three members during a write", {
    constants: ofFour,
    model: modelWith(joiningThree, safe, lemmas, changes, makesProgress, reaching({ mayReachOnlyLearner })),
  }),
  holds("snapshot-overtaken", "A snapshot arrives after the entry that follows it", {
    constants: twoWrites, model: modelWith(overtakenSnapshot, safe, lemmas, makesProgress),
  }),
  holds("cluster-restarts", "All servers restart", {
    constants: restart, model: modelWith(crashing(defaults), safe, lemmas, appliesLog, reaching({ mayApplyInherited })),
  }),
  holds("session-after-restart", "A client opens its session with a new leader", {
    constants: secondTerm, model: modelWith(openingSession, safe, furtherRules, makesProgress),
  }),
  broken("sabotage-learner-counted", "A learner counts towards a commit", {
    constants: ofFour, scenario: joiningThree, violates: "commitsWithMajority", steps: 13,
    target: "s", bug: sabotage.learnerCounted,
  }),
  broken("sabotage-suffix-dropped", "A follower discards its whole log for a snapshot", {
    constants: twoWrites, scenario: overtakenSnapshot, violates: "keepsMatchingSuffix", steps: 20,
    target: "s", bug: sabotage.suffixDropped,
  }),
  violating("sabotage-no-op-omitted", "A new leader appends no no-op", {
    constants: restart, scenario: crashing({ ...defaults, options: { ...extended, leaderNoOp: false } }),
    violates: "leaderAppliesLog", steps: 24,
  }),
  broken("sabotage-session-opened-early", "A new leader opens a session before it has applied its log", {
    constants: secondTerm, scenario: openingSession, violates: "reportsCurrentSessions", steps: 8,
    target: "s", bug: sabotage.probeAnsweredEarly,
  }),
  violating("sabotage-client-disk-blank", "A client that has lost its disk reuses its sequence numbers", {
    constants: base, scenario: losingClientDisk({}), violates: "linearizable", steps: 17,
  }),
  broken("sabotage-joined-never-campaigns", "A restarted server overlooks that it had joined", {
    constants: twoCrashes, scenario: joining(false), violates: "achievesWhileLed", steps: 17,
    target: "s", bug: sabotage.joinedNeverCampaigns,
  }),
  broken("sabotage-match-index-kept", "The leader trusts the acknowledgements of a wiped server", {
    constants: idle, scenario: replacing("s2"), violates: "learningEnds", steps: 13,
    target: "s", bug: sabotage.matchIndexKept,
  }),
  broken("sabotage-gap-ignored", "The leader ignores a gap in the pipeline", {
    constants: burst, scenario: lossy, violates: "catchUp", steps: 19, target: "s", bug: sabotage.gapIgnored,
  }),
  violating("sabotage-entries-resent", "Concurrent writes, without pipelining", {
    constants: burst, scenario: { ...pipelined, options: { ...extended, pipelining: false } },
    violates: "entriesAreSentOnce", steps: 14,
  }),
  violating("sabotage-no-retention", "The leader discards the snapshot that it is sending", {
    constants: base, scenario: compacting(0), violates: "transferContinues", steps: 8,
  }),
  violating("sabotage-change-repeated", "An operator repeats a request that toggles membership", {
    constants: idle, scenario: { ...compacting(3), isIdempotent: false }, violates: "membersStay", steps: 9,
  }),
]
