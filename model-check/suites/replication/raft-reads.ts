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
import { raftLemmas, raftRules } from "../../../spec/replication/raft-lemmas.ts"
import { leaseRules, readDuties, readLemmas } from "../../../spec/replication/raft-lemmas/reads.ts"
import { strayMessageProperties } from "../../../spec/replication/raft-lemmas/stray-messages.ts"
import { ruleDuties, ruleViolations } from "../../../spec/step-rules.ts"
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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { withTiming } from "../consensus/timers.ts"
import { atLeast } from "../constants.ts"
import { dropping, guardedActions, stepsWhen } from "../restriction.ts"
import { fuzzed, holds } from "../rows.ts"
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
    ...ruleDuties(system, rulesOf(lease)),
  }
}

/** The rules and duties of reads, for messages that no run of a small configuration delivers. */
const strays: PropertySet = (system, { terms }, { lease }) =>
  strayMessageProperties(system, {
    servers: names("s", terms.length),
    rules: rulesOf(lease),
    duties: readDuties({ isRead }),
    requests: [1, 2].map((sequence) => ({ _tag: "Request", view: 0, sequence, operation: { _tag: "Read" } })),
  })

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
  // dprint-ignore
  configurations: [
    holds("asks-each-time", "ReadIndex, with concurrent reads and writes", {
      constants: { terms: [1, 0, 0], writes: 1, reads: 2 }, model: modelWith({}, safe, makesProgress),
    }),
    holds("asks-once-in-a-while", "Two reads under one lease", {
      constants: { terms: [1, 0, 0], writes: 0, reads: 2 },
      model: modelWith({ clock: {}, lease: 2 }, safe, leased, singleRound, makesProgress),
    }),
    // A single server needs no confirmations.
    holds("alone", "A single server", {
      constants: { terms: [1], writes: 0, reads: 2 },
      model: withDeployedElections((options) =>
        modelWith({ options, clock: {}, lease: 2 }, safe, leased, singleRound, makesProgress)
      ),
    }),
    holds("two-readers", "Two concurrent reads", {
      constants: { terms: [1, 0], writes: 0, reads: 1 },
      model: modelWith({ ...watched, readers: 2 }, safe, lemmas, makesProgress),
    }),
    holds("takes-over", "A leader change, with reordered messages", {
      constants: { ...readOnly, terms: [1, 2] }, model: modelWith({ ...watched, network: unordered() }, safe, lemmas),
    }),
    holds("leads-again", "A leader is deposed during a read, and re-elected", {
      constants: { ...readOnly, terms: [3, 2] },
      model: modelWith({ ...watched, network: unordered(), timers: interrupted }, safe, lemmas),
    }),
    holds("replaced", "A deposed leader receives a read", {
      constants: { ...base, reads: 2 }, model: modelWith({ ...watched, timers: replaced }, unanswered, lemmas),
    }),
    holds("short-lease", "A lease of one tick", {
      constants: { terms: [1, 0], writes: 0, reads: 2 },
      model: modelWith(
        { ...watched, clock: {}, lease: 1, election: 3 },
        safe,
        leased,
        lemmas,
        singleRound,
        timerDurations,
      ),
    }),
    holds("loyal", "A server campaigns while the other one holds a lease", {
      constants: { ...readOnly, terms: [2, 3] },
      model: modelWith({ ...watched, clock: {}, lease: 2 }, safe, leased, lemmas, timerDurations),
    }),
    holds("asks", "A leader change, with ReadIndex", {
      constants: base, model: modelWith({ timers: inTurn }, safe, makesProgress),
    }),
    holds("lease", "Clocks drift within the bound", {
      constants: readOnly, model: modelWith({ ...drifting, timers: inTurn }, safe, leased),
    }),
    holds("lease-read", "A leader change after the lease has expired", {
      constants: { ...base, reads: 2 },
      model: modelWith({ clock: {}, lease: 2, election: 2, timers: writeInTurn }, safe, leased), long: true,
    }),
    holds("under-load", "Later rounds of confirmations are delayed", {
      constants: { ...readOnly, terms: [1, 0, 0] }, model: modelWith(underLoad, linearizable, oldest, overlapping),
    }),
    holds("two-readers-lease", "Two concurrent reads request a lease", {
      constants: { ...readOnly, terms: [1, 0] },
      model: modelWith(
        { ...watched, readers: 2, clock: {}, lease: 2, network: unordered() },
        safe,
        leased,
        lemmas,
        strays,
        overlapping,
      ),
    }),
    holds("members-shrink", "The cluster shrinks during a read", {
      constants: { ...readOnly, terms: [1, 0] }, model: modelWith(shrinking, safe, makesProgress),
      covers: ["membership"],
    }),
    fuzzed("lease-all-faults-3", "Leases with crashes, loss and duplication", {
      constants: { terms: [50, 50, 50], writes: 5, reads: 10 },
      model: modelWith(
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
      fuzz: { walks: 30, depth: 450, scheduler: "profiles" }, covers: ["lease + leaderChange + crashRecovery"],
    }),
    fuzzed("everything-5", "All features and faults, with five servers", {
      constants: { terms: [4, 4, 4, 4, 4], writes: 3, reads: 4 }, fuzz: { walks: 30, depth: 200 },
      model: modelWith(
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
      covers: [
        "lease + membership + loss + duplication",
        "lease + leaderChange + crashRecovery",
        "leaderChange + membership + loss + duplication + crashRecovery",
      ],
    }),
    broken("sabotage-reads-restart", "Each new read restarts the round of earlier ones", {
      constants: { ...readOnly, terms: [1, 0, 0] }, scenario: underLoad, violates: "oldestReadAnswered", steps: 19,
      target: "s", bug: sabotage.readsRestart,
    }),
    broken("sabotage-read-stranded", "A pending read is forgotten when the cluster shrinks", {
      constants: { ...readOnly, terms: [1, 0] }, scenario: shrinking, violates: "achievesWhileLed", steps: 11,
      target: "s", bug: sabotage.readStranded,
    }),
    holds("lease-restart", "A follower restarts during a lease", {
      constants: readOnly, model: modelWith(restarting, safe, leased, contested),
    }),
    broken("sabotage-lease-forgotten", "A restarted follower votes during a lease", {
      constants: readOnly, scenario: restarting, violates: "leaseIsExclusive", steps: 28,
      target: "s", bug: sabotage.leaseForgotten,
    }),
    // This lease would be safe without drift.
    violating("clocks-apart", "Clocks drift beyond the bound", {
      constants: readOnly, scenario: { ...tooLong, timers: inTurn }, violates: "leaseIsExclusive", steps: 21,
    }),
    violating("clocks-apart-read", "The same, and a client reads", {
      constants: { ...base, reads: 2 }, scenario: { ...tooLong, timers: writeInTurn },
      violates: "linearizable", steps: 35,
    }),
    // Up to 0.3.0, `longestLease` rounded the timeout up to whole global ticks. For clocks that advance by 2 per tick,
    // which do not drift at all, it allowed a lease of 4 with a timeout of 3.
    violating("sabotage-lease-rounded-up", "The lease is longer than the election timeout", {
      constants: readOnly, scenario: { clock: {}, election: 3, lease: 4, timers: inTurn },
      violates: "leaseIsExclusive", steps: 27,
    }),
    broken("sabotage-reads-alone", "A leader serves reads without confirming its leadership", {
      constants: base, scenario: { timers: inTurn }, violates: "linearizable", steps: 25,
      target: "s", bug: sabotage.readsAlone,
    }),
    // This needs reordering: on FIFO channels, the leader commits its first entry before the read is confirmed.
    broken(
      "sabotage-reads-early",
      "A leader serves reads before it has committed an entry of its own term",
      {
        constants: base, scenario: { network: unordered(), timers: inTurn }, violates: "linearizable", steps: 26,
        target: "s", bug: sabotage.readsEarly,
      },
    ),
    broken("sabotage-confirmed-late", "A leader takes a late confirmation for a new lease", {
      constants: readOnly, scenario: { ...drifting, timers: inTurn }, violates: "leaseIsExclusive", steps: 25,
      target: "s", bug: sabotage.confirmedLate,
    }),
  ],
})
