/**
 * Exhaustive configurations with the options that Raft ships with: crashes, pipelining, retention, and membership
 * changes up to the replacement of a disk.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { lastIndex, membersOf } from "../../../../spec/replication/raft-cluster.ts"
import { sessionRules } from "../../../../spec/replication/raft-flow-rules.ts"
import { type AnyModel, fifo, isQuiet, unordered } from "../../../../src/index.ts"
import { raftClient } from "../../../../src/replication/index.ts"
import { holds } from "../../../suite-definition/suite.ts"
import type { PropertySource } from "../../configuration-rows.ts"
import { withTiming } from "../../consensus/timers.ts"
import { acceptingDataLoss } from "../../data-loss.ts"
import { stepsWhen } from "../../restriction.ts"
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
  settled,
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

const hasCommittedTwoChanges = ({ commitIndex, log = [] }: any) =>
  log.slice(0, commitIndex).filter(({ members }: any) => members !== null).length === 2

/** The configurations, for the suite `replication/raft-cluster`. */
export const withDefaultOptions = [
  holds(
    "defaults-later-log-leads",
    { ...base, terms: [4, 0, 0] },
    modelWith({ ...defaults, past: diverged }, safe, lemmas, settled, makesProgress),
  ),
  holds(
    "defaults-longer-log-leads",
    { ...base, terms: [0, 4, 0] },
    modelWith({ ...defaults, past: diverged }, safe, lemmas, settled, makesProgress),
  ),
  holds("defaults-lost", ofThree, modelWith({ ...defaults, network: fifo({ loss: 1 }) }, safe, lemmas)),
  holds(
    "defaults-joins",
    ofThree,
    modelWith({ ...defaults, members: ["s1", "s2"], changes: 1 }, safe, lemmas, changes, makesProgress),
  ),
  holds(
    "defaults-chunks-crash",
    { ...base, terms: [2, 0], crashes: 1 },
    modelWith(
      crashing({ ...defaultsAndLimited, of: ["s2"], past: lagging }),
      safe,
      lemmas,
      bounded,
      makesProgress,
      reaching({ mayGetChunks }),
    ),
  ),
  holds(
    "defaults-snapshots",
    { ...base, terms: [2, 0], requests: 2, crashes: 1 },
    modelWith(crashing({ ...defaults, takesSnapshots: true }), safe, lemmas, makesProgress, usesAll),
  ),
  holds(
    "defaults-crash",
    { ...base, terms: [2, 2, 0], crashes: 1 },
    modelWith(crashing(defaults), safe, lemmas, makesProgress, usesAll),
  ),
  {
    ...holds(
      "defaults-three-candidates",
      { ...base, terms: [2, 2, 2], crashes: 1 },
      modelWith(crashing({ ...defaults, timers: longTimeouts }), safe, lemmas, usesAll),
    ),
    long: true,
  },
  holds(
    "defaults-three-candidates-one-term",
    { ...base, terms: [1, 1, 1] },
    modelWith({ ...defaults, timers: longTimeouts }, safe, lemmas, usesAll),
  ),
  holds("pipeline", burst, modelWith(pipelined, safe, lemmas, makesProgress, sendsOnce, reaching({ mayFillWindow }))),
  holds(
    "pipeline-reordered",
    burst,
    modelWith(
      { ...pipelined, network: unordered() },
      safe,
      lemmas,
      makesProgress,
      followersCatchUp,
      reaching({ mayFillWindow }),
    ),
  ),
  holds("pipeline-lost", burst, modelWith(lossy, safe, lemmas, followersCatchUp, reaching({ mayFillWindow }))),
  holds(
    "learner-writes",
    { ...base, terms: [1, 0, 0], requests: 2 },
    modelWith(
      { ...defaults, members: ["s1", "s2"], changes: 1, timers: adding("s3") },
      safe,
      lemmas,
      changes,
      makesProgress,
      followersCatchUp,
      reaching({ mayCommitWhileLearning: ({ commitIndex, role }) => commitIndex > role?.learner?.target }),
    ),
  ),
  holds(
    "snapshot-retained",
    { ...base, requests: 3 },
    modelWith(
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
  ),
  holds(
    "snapshot-outdated",
    { ...base, requests: 3 },
    modelWith(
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
  ),
  holds(
    "joined-leader-crashes",
    twoCrashes,
    modelWith(joining(true), safe, lemmas, changes, makesProgress, reaching({ mayLeadAfterLeaving })),
  ),
  // Without pre-vote, futile elections use up the terms, so a leaderless cluster reaches a terminal state.
  holds(
    "joined-leader-no-pre-vote",
    twoCrashes,
    modelWith(joining(false), safe, lemmas, changes, makesProgress, reaching({ mayLeadAfterLeaving })),
  ),
  holds(
    "disk-replaced",
    { ...base, terms: [1, 0, 0] },
    modelWith(
      replacing("s3"),
      safe,
      changes,
      makesProgress,
      followersCatchUp,
      reaching({ mayRejoin: hasCommittedTwoChanges }),
    ),
  ),
  holds(
    "disk-replaced-leader",
    { ...base, terms: [3, 3] },
    modelWith(replacing("s1", longTimeouts), safe, changes, reaching({ mayRejoin: hasCommittedTwoChanges })),
  ),
  holds("learner-wiped", { ...idle, terms: [1, 2, 0] }, modelWith(wipedLearner, safe, countsLostEntries)),
  holds(
    "client-disk-replaced",
    base,
    modelWith(
      losingClientDisk(raftClient({ servers: [], operations: [], requests: 0, numbers: 2 })),
      safeIfSkipped,
      reaching({ mayWriteAgain: ({ sessions }) => sessions?.object === 2 }),
    ),
  ),
  holds(
    "learner-joins-three",
    ofFour,
    modelWith(joiningThree, safe, lemmas, changes, makesProgress, reaching({ mayReachOnlyLearner })),
  ),
  holds("snapshot-overtaken", twoWrites, modelWith(overtakenSnapshot, safe, lemmas, makesProgress)),
  holds(
    "cluster-restarts",
    restart,
    modelWith(crashing(defaults), safe, lemmas, appliesLog, reaching({ mayApplyInherited })),
  ),
  holds("session-after-restart", secondTerm, modelWith(openingSession, safe, furtherRules, makesProgress)),
  broken("sabotage-learner-counted", ofFour, "commitsWithMajority", 13, "s", sabotage.learnerCounted, joiningThree),
  broken(
    "sabotage-suffix-dropped",
    twoWrites,
    "keepsMatchingSuffix",
    20,
    "s",
    sabotage.suffixDropped,
    overtakenSnapshot,
  ),
  violating(
    "sabotage-no-op-omitted",
    restart,
    "leaderAppliesLog",
    24,
    crashing({ ...defaults, options: { ...extended, leaderNoOp: false } }),
  ),
  broken(
    "sabotage-session-opened-early",
    secondTerm,
    "reportsCurrentSessions",
    8,
    "s",
    sabotage.probeAnsweredEarly,
    openingSession,
  ),
  violating("sabotage-client-disk-blank", base, "linearizable", 17, losingClientDisk({})),
  broken(
    "sabotage-joined-never-campaigns",
    twoCrashes,
    "achievesWhileLed",
    17,
    "s",
    sabotage.joinedNeverCampaigns,
    joining(false),
  ),
  broken("sabotage-match-index-kept", idle, "learningEnds", 13, "s", sabotage.matchIndexKept, replacing("s2")),
  broken("sabotage-gap-ignored", burst, "catchUp", 19, "s", sabotage.gapIgnored, lossy),
  violating("sabotage-entries-resent", burst, "entriesAreSentOnce", 14, {
    ...pipelined,
    options: { ...extended, pipelining: false },
  }),
  violating("sabotage-no-retention", base, "transferContinues", 8, compacting(0)),
  violating("sabotage-change-repeated", idle, "membersStay", 9, { ...compacting(3), isIdempotent: false }),
]
