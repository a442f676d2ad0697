/**
 * The sizes and scenarios that Raft's configurations share: options, initial disks, and the assumptions that keep each
 * model small.
 *
 * @module
 */
import { type AnyModel, fifo, isQuiet } from "../../../../src/index.ts"
import { withTiming } from "../../consensus/timers.ts"
import { dropping, stepsWhen } from "../../restriction.ts"
import type { InitialDisks } from "./initial-disks.ts"
import { awaitingLeader, lazyHeartbeats, type Scenario } from "./service.ts"

/** Only the first of three servers may lead, and one client sends one request. */
export const base = { terms: [1, 0, 0], clients: 1, requests: 1, crashes: 0 }
/** The first two servers lead in turn. */
export const changing = { ...base, terms: [1, 2, 0] }
/** The first two servers lead in turn, without clients. */
export const withoutClients = { ...changing, clients: 0, requests: 0 }
/** All servers may lead, without clients. */
export const elections = { terms: [1, 1, 1], clients: 0, requests: 0, crashes: 0 }
/** The leader of two servers may remove itself, and crash. */
export const selfRemoval = { ...withoutClients, terms: [3, 2], crashes: 1 }

/** The elections of a deployed `raftCluster`. */
export const extended = { preVote: true, checkQuorum: true, stickyLeader: true } as const

/** The rules that a check with unbounded duplication has only if they are explicit. */
export const despiteRedelivery = { emptyHeartbeats: true, leaderNoOp: true } as const

const leads = (s: any, server: string): boolean => s.state[server].role._tag === "Leader"

/** Like `lazyHeartbeats`, and an election timer fires only when no message is in flight and `may` allows it. */
const electingWhen = (assumption: string, may: (s: any, server: string) => boolean) => (model: AnyModel) =>
  withTiming(
    lazyHeartbeats(model),
    "long timeouts",
    `election timers fire only when no message is in flight${assumption}`,
    (s, { process, timer }) => timer !== "election" || (isQuiet(s) && may(s, process)),
  )

/** Pre-vote and check-quorum retry forever, so their timeouts must be long for the channels to be finite. */
export const longTimeouts = electingWhen(", so elections do not overlap", () => true)

/** No leader is deposed by a timeout. Runs then end, so their terminal states can be checked for progress. */
export const stableLeaders = (model: AnyModel): AnyModel =>
  withTiming(
    lazyHeartbeats(model),
    "stable leaders",
    "election timers fire only when no message is in flight and no server leads, so elections do not overlap",
    (s, { timer }) =>
      timer !== "election" || (isQuiet(s) && !Object.values<any>(s.state).some(({ role }) => role?._tag === "Leader")),
  )

/** The leader crashes, and the second server takes over. */
export const afterCrash = (model: AnyModel): AnyModel =>
  stepsWhen(
    awaitingLeader(model),
    "after the crash",
    "s2 starts one election, while s1 is down and if it has voted for s1; s1 then restarts only when the others are idle",
    {
      timeout: ({ state, status }, { timer: { process, timer } }) =>
        timer !== "election" || process !== "s2" || (status.s1 === "down" && state.s2.votedFor === "s1"),
      restart: ({ channels, state }) =>
        state.s2.votedFor !== "s1" &&
        Object.keys(channels).every((name) => name.endsWith("s1") || channels[name].length === 0),
    },
  )

/** The leader removes s3, which keeps running. It gets no more heartbeats, so it times out repeatedly. */
export const removedServer: Scenario = {
  changes: 1,
  options: extended,
  timers: (model) =>
    stepsWhen(
      electingWhen(
        ", and while s1 leads, only at a server that s1 has removed",
        (s, server) => leads(s, "s1") ? server === "s3" && s.state.s1.log.length > 1 : server === "s1",
      )(model),
      "s3 is removed",
      "the only membership change removes s3",
      { "s1.change": (_, { server }) => server === "s3" },
    ),
}

/** Once elected, s1 can send to the other servers, but receives nothing from them. */
export const deafLeader: Scenario = {
  options: extended,
  timers: (model) =>
    dropping(
      withTiming(
        model,
        "a deaf leader",
        "timers fire only when no message is in flight; followers time out only without a leader, and s2 not before " +
          "term 1 or as the leader; periodic heartbeats are left out",
        (s, { process, timer }) =>
          timer === "election" && isQuiet(s) &&
          (process === "s1" || (!leads(s, "s1") && !leads(s, "s2") && s.state["s1"].currentTerm > 0)),
      ),
      "after its election, s1 receives nothing from other servers",
      ({ state: { s1 } }, { from, to }) =>
        to === "s1" && from.startsWith("s") && s1.currentTerm > 0 && s1.role._tag !== "Candidate",
    ),
}

/** Both servers start at the same tick, and every message takes one tick. */
export const inLockstep = (jitter: number): Scenario => ({
  clock: {},
  network: fifo({ delay: { min: 1, max: 1 } }),
  options: { ...extended, timing: { heartbeat: 2, election: 6, jitter } },
})

/** The only member is asked to add a server that is unreachable. */
export const unreachableJoiner = (learners: boolean): Scenario => ({
  members: ["s1"],
  changes: 1,
  options: { learners },
  timers: (model) =>
    dropping(
      stepsWhen(
        withTiming(model, "no heartbeats", "periodic heartbeats are left out", (_, { timer }) => timer !== "heartbeat"),
        "one attempt",
        "s1 tries to add s2 only before the first request, when no message is in flight",
        { "s1.change": (s) => isQuiet(s) && s.state.c1.asked === null },
      ),
      "s2 receives nothing",
      (_, { to }) => to === "s2",
    ),
})

/** One entry per message, and three chunks per snapshot. */
export const tinyMessages = { batchEntries: 1, batchBytes: 150 }

/** s1 has a snapshot of two entries, and s2 an empty log. */
export const lagging: InitialDisks = {
  s1: { term: 1, votedFor: "s1", log: [1, 1, 1], compacted: 2 },
  s2: { term: 1, votedFor: "s1", log: [] },
}

/** A crash skips the reserved sequence numbers, so clients reserve one at a time. */
export const seeking = { numbers: 1 }

/**
 * Like figure 7 of the paper. All servers have the first entry. s2 led term 2 and s1 term 3, both with the vote of s3,
 * and neither replicated its entries.
 */
export const diverged: InitialDisks = {
  s1: { term: 3, votedFor: "s1", log: [1, 3] },
  s2: { term: 2, votedFor: "s2", log: [1, 2, 2] },
  s3: { term: 3, votedFor: "s1", log: [1] },
}

/**
 * A leader drops a silent learner on a timeout, and may then be asked to add it again. With unrestricted election
 * timers, that would fill the channels without bound.
 */
export const withoutLearners = { options: { learners: false } }

/** Message sizes are limited, and a monitored server rule checks the limits. */
export const limited = { isWatched: true, bounds: tinyMessages, options: { limits: tinyMessages } }

/**
 * With unbounded duplication, each rejection stays in the network, and restarts replication in every later state. So
 * these options turn off the two rules under which reordering causes rejections. `rejections-repeated`,
 * `slow-link-reordered` and the fuzzed configurations check those with duplication.
 */
export const resending = { pipelining: false, emptyHeartbeats: false }

/** A follower has more than one chunk of a snapshot. */
export const mayGetChunks = ({ role }: any) => role?.incoming?.data.length > tinyMessages.batchBytes / 3
