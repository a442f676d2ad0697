/**
 * Raft's reads that bypass the log: ReadIndex, and lease reads.
 *
 * @module
 */
import { Schema } from "effect"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import {
  leaseIsExclusive,
  mayReadInOneRound,
  raftMakesProgress,
  replicatedService,
} from "../../../spec/replication/index.ts"
import { leaseRules, raftLemmas, raftRules, readLemmas } from "../../../spec/replication/raft-lemmas.ts"
import { ruleInvariants, ruleViolations } from "../../../spec/replication/step-rules.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
import {
  type AnyModel,
  type Budget,
  type Faults,
  fifo,
  isQuiet,
  names,
  type Network,
  range,
  register,
  type StateOf,
  system,
  unordered,
  variant,
} from "../../../src/index.ts"
import {
  type HeartbeatClock,
  longestLease,
  raftCluster,
  type RaftOptions,
  type raftServer,
} from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { withTiming } from "../consensus/timers.ts"
import { atLeast } from "../constants.ts"
import { dropping, guardedActions, stepsWhen } from "../restriction.ts"
import { changed, type HandlerOverride, sabotaged, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { withDeployedElections } from "./raft-cluster/deployed-elections.ts"
import { withMembershipInputs } from "./raft-cluster/membership-inputs.ts"
import { atSomeServer, leaderChange, membership, progress } from "./raft-cluster/pairwise.ts"
import { extended } from "./raft-cluster/scenarios.ts"
import { basicElections } from "./raft-cluster/service.ts"
import { raftReadsPage } from "./raft-reads.page.ts"
import { raftReadsSabotage } from "./raft-reads/sabotage.ts"

const constants = {
  terms: Schema.Array(Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))).annotate({
    description: "per server, the last term in which it may be a candidate",
  }),
  writes: atLeast(0, "writes of the writing client"),
  reads: atLeast(0, "reads of each reading client"),
}

type Constants = ConstantsOf<typeof constants>

interface Scenario extends Timing {
  readonly clock?: HeartbeatClock
  readonly lease?: number
  readonly network?: Network
  /** The election timeout. */
  readonly election?: number
  /** The number of reading clients. Default: 1. */
  readonly readers?: number
  /** Whether a ghost records the rules that servers break. */
  readonly isWatched?: boolean
  readonly faults?: Faults
  /** Options that override {@link basicElections}. */
  readonly options?: Partial<RaftOptions>
}

type Server = StateOf<ReturnType<typeof raftServer>>

const object = register("v0")
const isRead = ({ _tag }: { readonly _tag: string }): boolean => _tag === "Read"

const rulesOf = (lease: number | undefined) => ({ ...raftRules, ...leaseRules(lease !== undefined) })

/** A leader without periodic heartbeats. With bounded delays, it would otherwise never be replaced. */
const silent: HandlerOverride = (original) =>
  without(original(), ({ _tag, timer }) => _tag === "SetTimer" && timer === "heartbeat")

const clusters = (
  { reads, terms, writes }: Constants,
  { clock, election = 2, isWatched = false, lease, network = fifo(), readers = 1, faults = {}, options = {} }: Scenario,
) => {
  const servers = names("s", terms.length)
  const { definition } = raftCluster({
    object,
    servers,
    terms: Object.fromEntries(terms.map((last, index): [string, Budget] => [`s${index + 1}`, last])),
    clients: [
      ...range(1, readers).map(() => ({ operations: [{ _tag: "Read" }], requests: reads })),
      ...writes > 0 ? [{ operations: [{ _tag: "Write", value: "v1" }], requests: writes }] : [],
    ],
    reads: { isRead, ...lease !== undefined && { lease } },
    timing: { heartbeat: 1, election, jitter: 0 },
    profile: "full",
    ...basicElections,
    ...options,
    faults,
    allowUnsafeTiming: true,
    ...clock !== undefined && { clock },
    network,
    recording: clientHistoryRecording,
  })
  return sabotaged(
    system({
      ...definition,
      processes: withMembershipInputs(definition.processes, false),
      ghosts: { ...isWatched && { conduct: ruleViolations(servers, rulesOf(lease)) } },
    }),
    "without heartbeats",
    (process, name) => name.startsWith("s") ? changed(process, { receive: silent, timers: silent }) : process,
  )
}

type PropertySet = PropertySource<ReturnType<typeof clusters>, Constants, Scenario>

const safe: PropertySet = (system, { reads, writes }, { readers = 1 }) =>
  replicatedService(system, { object, requests: readers * reads + writes })

/** For a deposed leader that receives another read, which it cannot answer. */
const unanswered: PropertySet = (system, constants, scenario) => {
  const { mayAnswerAll: _, ...others } = safe(system, constants, scenario)
  const mayBeAskedAgain = system.reachable(({ state }) => {
    const { role } = state["s1"]
    return role._tag === "Leader" && role.asked === 2
  })
  return { ...others, mayBeAskedAgain }
}

/** The lemmas and step rules. Requires `isWatched`. */
const lemmas: PropertySet = (system, { terms }, { lease }) => {
  const servers = names("s", terms.length)
  return {
    ...raftLemmas(system, servers),
    ...readLemmas(system, { hasLeases: lease !== undefined, isRead, servers }),
    ...ruleInvariants(system, rulesOf(lease)),
  }
}

/** The lengths of the first server's timers. */
const timerDurations: PropertySet = (system, _, { election = 2, lease = 0 }) => lasts(system, "s1", { election, lease })

const leased: PropertySet = (system, { terms }) => ({
  leaseIsExclusive: leaseIsExclusive(system, names("s", terms.length)),
})

/** One round suffices for all reads, if there are no writes. */
const singleRound: PropertySet = (system, { reads, terms }) => ({
  asksOnce: mayReadInOneRound(system, { reads, servers: names("s", terms.length) }),
})

/** A leader is elected, and answers every request. */
const makesProgress: PropertySet = (system, { terms, writes }, { readers = 1 }) => ({
  achievesWhileLed: raftMakesProgress(system, {
    clients: names("c", readers + Math.min(writes, 1)),
    servers: names("s", terms.length),
    terms: Object.fromEntries(terms.map((last, index) => [`s${index + 1}`, last])),
  }),
})

/** In a terminal state, some read has been answered. */
const oldest: PropertySet = ({ deadlockFree }) => ({
  oldestReadAnswered: deadlockFree(({ history }) =>
    Object.values(history).some(({ completed }) => completed.length > 0)
  ),
})

/** Linearizability alone, for a scenario in which not all reads complete. */
const linearizable: PropertySet = (system, constants, scenario) => ({
  linearizable: safe(system, constants, scenario)["linearizable"],
})

/** Two rounds with reads can be in flight together. */
const overlapping: PropertySet = ({ reachable }) => ({
  roundsMayOverlap: reachable(atSomeServer(({ role }) => role._tag === "Leader" && role.earlier !== undefined)),
})

/** s1 can hold a lease while s3, which granted it, is down and s2 campaigns. */
const contested: PropertySet = ({ reachable }) => ({
  leaseMayOutliveCrash: reachable(({ state, status }) => {
    const [{ role }, rival] = [state["s1"], state["s2"]]
    return role._tag === "Leader" && role.lease === "held" && rival.role._tag === "PreCandidate" &&
      status["s3"] === "down"
  }),
})

const { broken, modelWith, violating } = configurationRows(clusters, [safe, leased, makesProgress, oldest], {})

const sabotage = raftReadsSabotage(object)

/** s2 campaigns once s1 has committed and no message is in flight. */
const inTurn = (model: AnyModel): AnyModel =>
  withTiming(
    model,
    "leading in turn",
    "s2 starts an election only after s1 has committed, when no message is in flight",
    (s, { process, timer }) =>
      timer !== "election" || process !== "s2" || (isQuiet(s) && (s.state["s1"] as Server).commitIndex > 0),
  )

/** Like `inTurn`, but s1 has requested a lease by then, and c2 writes while s2 leads. */
const writeInTurn = (model: AnyModel): AnyModel => {
  const leased = withTiming(
    inTurn(model),
    "when asked to read",
    "s2 starts an election only after s1 has asked for a lease",
    ({ state }, { process, timer }) => {
      const { role } = state["s1"] as Server
      return timer !== "election" || process !== "s2" || (role._tag === "Leader" && role.asked > 0)
    },
  )
  return variant(leased, leased.name, () => ({
    assumption: "c2 sends requests only while s2 leads",
    actions: guardedActions(leased, { "c2.ask": ({ state }) => state.s2.role._tag === "Leader" }),
  }))
}

/**
 * s1 answers a read; then s2 takes over and commits a write. Neither s1 nor its reader learns of that, and the reader
 * reads again.
 */
const replaced = (model: AnyModel): AnyModel => {
  const completed = (s: any, client: string): number => s.history[client]?.completed.length ?? 0
  return stepsWhen(
    model,
    "the first leader is replaced and does not know",
    "c1 reads, s2 takes over, c2 writes, c1 reads again, in this order; once s2 leads, its messages reach neither s1 nor c1",
    {
      timeout: (s, { timer }) => timer.process !== "s2" || completed(s, "c1") > 0,
      deliver: ({ state }, { channel: { from, to } }) =>
        from !== "s2" || (to !== "c1" && (to !== "s1" || state.s2.currentTerm < 2)),
      "c1.ask": (s) => completed(s, "c1") === 0 ? isQuiet(s) && s.state.s1.commitIndex > 0 : completed(s, "c2") > 0,
      "c2.ask": ({ state }) => state.c2.view.number === 2 && state.s2.commitIndex === 2,
    },
  )
}

/** s2 campaigns while a read is pending at s1, and s1 leads again in the next term. */
const interrupted = (model: AnyModel): AnyModel =>
  withTiming(
    model,
    "a read is interrupted",
    "other servers time out only while a read waits at s1, and s1 does not time out in term 1",
    ({ state }, { process }) => {
      const { currentTerm, role } = state["s1"] as Server
      return process === "s1" ? currentTerm !== 1 : role._tag === "Leader" && role.reads.length > 0
    },
  )

/** Under a steady stream of reads, the latest round is always unconfirmed. Here that is every round but the first. */
const underLoad: Scenario = {
  readers: 2,
  timers: (model) =>
    stepsWhen(model, "under load", "only the first round of confirmations is delivered", {
      deliver: ({ channels }, { channel: { from, to } }) => !(channels[`${from} → ${to}`][0]?.asked > 1),
    }),
}

/** The second server fails, and the leader removes it, possibly while a read waits for its confirmation. */
const shrinking: Scenario = {
  options: { changes: 1 },
  timers: (model) =>
    dropping(
      stepsWhen(model, "s2 is removed", "the only membership change removes s2", {
        "s1.change": (_, { server }) => server === "s2",
      }),
      "s2 receives nothing after the first commit",
      ({ state }, { to }) => to === "s2" && state.s1.commitIndex > 0,
    ),
}

/** A follower restarts, and so forgets that it has granted a lease. */
const restarting: Scenario = {
  clock: {},
  lease: 2,
  options: extended,
  faults: { crashRecovery: { total: 1, of: ["s3"] } },
  timers: (model) =>
    dropping(
      stepsWhen(
        model,
        "a follower restarts",
        "timers fire and time passes only when no message is in flight",
        { timeout: isQuiet, tick: isQuiet },
      ),
      "s2 receives nothing from s1 after the first commit",
      ({ state }, { from, to }) => from === "s1" && to === "s2" && state.s1.commitIndex > 0,
    ),
}

const features = {
  leaderChange,
  membership,
  lease: atSomeServer(({ role }) => role._tag === "Leader" && role.lease === "held"),
}

const base = { terms: [1, 2, 0], writes: 1, reads: 1 }
/** Without writes. */
const readOnly = { ...base, writes: 0 }

/** Clocks of which one may run twice as fast as another. */
const clock = { rate: { min: 1, max: 2 } }
/** The longest lease for such clocks and this timeout. */
const drifting = { clock, election: 3, lease: longestLease(3, clock) }
/** A lease that is one tick too long. */
const tooLong = { clock, election: 2, lease: longestLease(2, clock) + 1 }

const watched = { isWatched: true }

/** The suite `replication/raft-reads`. */
export const raftReadsSuite: Suite = suite({
  name: "replication/raft-reads",
  description: "Raft's linearizable reads that bypass the log: ReadIndex and leader leases",
  source: "Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4",
  constants,
  page: raftReadsPage,
  unreachable: {
    ...Object.fromEntries(
      ["InstallSnapshot", "SnapshotChunk", "ChunkReceived"]
        .map((message) => [`${message} is sent`, "replication/raft-cluster checks snapshots"]),
    ),
    "s2.change": "s2 never leads in the exhaustive configuration with a membership change",
    ...Object.fromEntries(["s2", "s3"].map((s) => [`${s}: timer heartbeat`, "periodic heartbeats are left out"])),
    ...Object.fromEntries(
      [
        "s3 receives PreVote",
        "s3 receives Vote",
        "s3 receives Appended",
        "s3 receives Confirmed",
        "s3 receives Request",
        "s3: timer lease",
      ]
        .map((event) => [event, "s3 never leads"]),
    ),
  },
  pairwise: { features, progress },
  configurations: [
    holds("asks-each-time", { terms: [1, 0, 0], writes: 1, reads: 2 }, modelWith({}, safe, makesProgress)),
    holds(
      "asks-once-in-a-while",
      { terms: [1, 0, 0], writes: 0, reads: 2 },
      modelWith({ clock: {}, lease: 2 }, safe, leased, singleRound, makesProgress),
    ),
    // A single server needs no confirmations.
    holds(
      "alone",
      { terms: [1], writes: 0, reads: 2 },
      withDeployedElections((options) =>
        modelWith({ options, clock: {}, lease: 2 }, safe, leased, singleRound, makesProgress)
      ),
    ),
    holds(
      "two-readers",
      { terms: [1, 0], writes: 0, reads: 1 },
      modelWith({ ...watched, readers: 2 }, safe, lemmas, makesProgress),
    ),
    holds("takes-over", { ...readOnly, terms: [1, 2] }, modelWith({ ...watched, network: unordered() }, safe, lemmas)),
    holds(
      "leads-again",
      { ...readOnly, terms: [3, 2] },
      modelWith({ ...watched, network: unordered(), timers: interrupted }, safe, lemmas),
    ),
    holds("replaced", { ...base, reads: 2 }, modelWith({ ...watched, timers: replaced }, unanswered, lemmas)),
    holds(
      "short-lease",
      { terms: [1, 0], writes: 0, reads: 2 },
      modelWith({ ...watched, clock: {}, lease: 1, election: 3 }, safe, leased, lemmas, singleRound, timerDurations),
    ),
    holds(
      "loyal",
      { ...readOnly, terms: [2, 3] },
      modelWith({ ...watched, clock: {}, lease: 2 }, safe, leased, lemmas, timerDurations),
    ),
    holds("asks", base, modelWith({ timers: inTurn }, safe, makesProgress)),
    holds("lease", readOnly, modelWith({ ...drifting, timers: inTurn }, safe, leased)),
    {
      ...holds(
        "lease-read",
        { ...base, reads: 2 },
        modelWith({ clock: {}, lease: 2, election: 2, timers: writeInTurn }, safe, leased),
      ),
      long: true,
    },
    holds("under-load", { ...readOnly, terms: [1, 0, 0] }, modelWith(underLoad, linearizable, oldest, overlapping)),
    holds(
      "two-readers-lease",
      { ...readOnly, terms: [1, 0] },
      modelWith(
        { ...watched, readers: 2, clock: {}, lease: 2, network: unordered() },
        safe,
        leased,
        lemmas,
        overlapping,
      ),
    ),
    covering(
      holds("members-shrink", { ...readOnly, terms: [1, 0] }, modelWith(shrinking, safe, makesProgress)),
      "membership",
    ),
    fuzzed(
      "lease-all-faults-3",
      { terms: [50, 50, 50], writes: 5, reads: 10 },
      modelWith(
        {
          clock: {},
          election: 4,
          lease: 3,
          readers: 2,
          isWatched: true,
          network: unordered({ loss: 10, duplication: 10 }),
          faults: { crashRecovery: { total: 4, of: names("s", 3) } },
          options: { timing: { heartbeat: 1, election: 4 } },
        },
        linearizable,
        leased,
        lemmas,
      ),
      { walks: 30, depth: 450, scheduler: "profiles" },
      "lease + leaderChange + crashRecovery",
    ),
    fuzzed(
      "everything-5",
      { terms: [4, 4, 4, 4, 4], writes: 3, reads: 4 },
      modelWith(
        {
          clock: {},
          election: 4,
          lease: 4,
          readers: 2,
          network: unordered({ loss: 2, duplication: 2 }),
          faults: { crashRecovery: { total: 2, of: names("s", 5) } },
          options: { ...extended, changes: 2, members: names("s", 4), timing: { heartbeat: 1, election: 4 } },
        },
        linearizable,
        leased,
      ),
      { walks: 30, depth: 200 },
      "lease + membership + loss + duplication",
      "lease + leaderChange + crashRecovery",
      "leaderChange + membership + loss + duplication + crashRecovery",
    ),
    broken(
      "sabotage-reads-restart",
      { ...readOnly, terms: [1, 0, 0] },
      "oldestReadAnswered",
      19,
      "s",
      sabotage.readsRestart,
      underLoad,
    ),
    broken(
      "sabotage-read-stranded",
      { ...readOnly, terms: [1, 0] },
      "achievesWhileLed",
      11,
      "s",
      sabotage.readStranded,
      shrinking,
    ),
    holds("lease-restart", readOnly, modelWith(restarting, safe, leased, contested)),
    broken("sabotage-lease-forgotten", readOnly, "leaseIsExclusive", 28, "s", sabotage.leaseForgotten, restarting),
    // This lease would be safe without drift.
    violating("clocks-apart", readOnly, "leaseIsExclusive", 21, { ...tooLong, timers: inTurn }),
    violating("clocks-apart-read", { ...base, reads: 2 }, "linearizable", 35, {
      ...tooLong,
      timers: writeInTurn,
    }),
    // Up to 0.3.0, `longestLease` rounded the timeout up to whole global ticks. For clocks that advance by 2 per tick,
    // which do not drift at all, it allowed a lease of 4 with a timeout of 3.
    violating("sabotage-lease-rounded-up", readOnly, "leaseIsExclusive", 27, {
      clock: {},
      election: 3,
      lease: 4,
      timers: inTurn,
    }),
    broken("sabotage-reads-alone", base, "linearizable", 25, "s", sabotage.readsAlone, { timers: inTurn }),
    // Needs reordering: on FIFO channels, the leader commits its first entry before the read is confirmed.
    broken(
      "sabotage-reads-early",
      base,
      "linearizable",
      26,
      "s",
      sabotage.readsEarly,
      { network: unordered(), timers: inTurn },
    ),
    broken(
      "sabotage-confirmed-late",
      readOnly,
      "leaseIsExclusive",
      25,
      "s",
      sabotage.confirmedLate,
      { ...drifting, timers: inTurn },
    ),
  ],
})
