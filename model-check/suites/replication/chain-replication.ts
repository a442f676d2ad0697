/**
 * The chain replication suite: crashes at any position, joins, reads at the tail and at other servers, and seeded bugs.
 *
 * @module
 */
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import {
  chainAcknowledges,
  chainKeepsAcknowledged,
  noPendingOperations,
  servesAsMember,
  updatePropagation,
  viewsChange,
} from "../../../spec/replication/index.ts"
import { andThen, fifo, ignore, names, type Network, system, unordered } from "../../../src/index.ts"
import { chainReplication } from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { amended, configurationRows, omitting, type PropertySource } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { restricted } from "../restriction.ts"
import { type Change, mapCommands, next, send, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { chainReplicationPage } from "./chain-replication.page.ts"
import { completes, everyPair, joinableFeatures } from "./service-features.ts"
import { dropsJoin, executesAgain, reusesNumbers } from "./service-sabotage.ts"
import {
  busy,
  clientRestarts,
  leaderFailsAfterJoin,
  serversAreSlow,
  serversOf,
  serversRestart,
  serversStop,
  type ServiceScenario,
  suspicionAnd,
} from "./service-scenarios.ts"
import {
  answers,
  chunking,
  clientsOf,
  finish,
  linearizability,
  objectOf,
  retryGhosts,
  workloadOptions,
} from "./workload.ts"

const constants = {
  servers: atLeast(1, "servers in the chain"),
  writers: atLeast(0, "clients that write"),
  readers: atLeast(
    0,
    "clients that read: the first at the tail, the second at its predecessor, and so on",
  ),
  failures: atLeast(0, "server failures or wrong suspicions, sequential or concurrent"),
}

type Constants = ConstantsOf<typeof constants>

/** The faults, failure detector and read mode of a configuration. */
interface Scenario extends ServiceScenario {
  readonly network?: Network
  readonly reads?: "anywhere" | "asUpdates"
  /** The initial members of the chain. Defaults to all servers. */
  readonly members?: ReadonlyArray<string>
  /** The position at which all readers read, instead of one each. */
  readonly readsAt?: number
  /** Whether processes declare obsolete messages. */
  readonly obsolete?: boolean
}

const chains = (constants: Constants, scenario: Scenario) => {
  const { servers, writers } = constants
  const { detector = "perfect", faults = {}, members, network = fifo(), obsolete = false, reads, readsAt } = scenario
  const workload = workloadOptions(constants, scenario)
  const { definition } = chainReplication({
    ...workload,
    servers: names("s", servers),
    clients: workload.clients.map((client, index) =>
      index < writers ? client : { ...client, readsAt: readsAt ?? Math.max(0, servers - 1 - (index - writers)) }
    ),
    ...members !== undefined && { members },
    ...reads !== undefined && { reads },
    network,
    detector,
    faults,
    obsolete,
    recording: clientHistoryRecording,
  })
  return system({ ...chunking(definition, scenario), ghosts: retryGhosts(constants, scenario) })
}

type PropertySet = PropertySource<ReturnType<typeof chains>, Constants, Scenario>

const safe: PropertySet = (system, constants, scenario) => ({
  ...linearizability(system, constants, scenario),
  updatePropagation: updatePropagation(system, { object: objectOf(scenario), servers: serversOf(constants) }),
  nobodyWaits: noPendingOperations(system, clientsOf(constants)),
})

const keeps: PropertySet = (system, { servers }, scenario) => ({
  keepsAcknowledged: chainKeepsAcknowledged(system, { object: objectOf(scenario), servers: names("s", servers) }),
})

const acknowledges: PropertySet = (system, { servers }) => chainAcknowledges(system, names("s", servers))

const members: PropertySet = (system, { servers }) => ({ servesAsMember: servesAsMember(system, names("s", servers)) })

/** Each failure causes at most two view changes: the removal and the rejoin. */
const views: PropertySet = (system, { failures }) => viewsChange(system, { changes: 2 * failures, views: "views" })

const { broken, modelWith, violating } = configurationRows(chains, [safe, answers, keeps], {})

/** Wrong suspicions. Reads go down the chain as updates do, so that all members of the view take part. */
const slow = (network: Network = fifo()) => amended(serversAreSlow, { network, reads: "asUpdates" })
const inAnyOrder: Scenario = { network: unordered() }

const counts = amended(serversStop, { counts: true })
const afterJoin: Scenario = { ...leaderFailsAfterJoin, members: ["s1"] }
/** s2 restarts while it joins. */
const joinerRestarts: Scenario = { members: ["s1"], faults: { crashRecovery: { total: 1, of: ["s2"] } } }

/** Three servers form the chain, the others join, and any may stop. Messages arrive in any order. */
const joining = (constants: Constants): Scenario => ({
  ...serversStop(constants),
  ...inAnyOrder,
  members: names("s", Math.min(3, constants.servers)),
  obsolete: true,
})

/** Keeps the state space small: the view service's announcements arrive before anything else happens, in a fixed order. */
const announcedPromptly = (assumption: string, allows: Parameters<typeof restricted>[1]) =>
  restricted(`new views are announced instantly; ${assumption}`, (action, s, args) => {
    const uninformed = Object.keys(s.status).toSorted()
      .find((to) => to !== "views" && s.status[to] === "up" && s.channels[`views → ${to}`].length > 0)
    if (uninformed === undefined) return allows(action, s, args)
    return action === "deliver" && args.channel.from === "views" && args.channel.to === uninformed
  })

/** s2, s3 and s4 join. s2 restarts when s3 is behind it, so it can receive a newer state than s3 keeps. */
const middleJoinerRestarts: Scenario = {
  ...joinerRestarts,
  timers: announcedPromptly(
    "servers join in order; the write and an instant restart come between the joins of s3 and s4",
    (action, s, args) => {
      const { number } = s.state.views.view
      if (s.status.s2 !== "up") return action === "restart"
      if (action !== "deliver") return number === 3 && (action === "c1.ask" || action === "crash")
      return args.channel.to !== "views" || args.channel.from === `s${number + 1}`
    },
  ),
}

/** The head queries a joining tail, and becomes its predecessor when s2 stops. */
const middleStopsDuringJoin: Scenario = {
  members: ["s1", "s2"],
  readsAt: 0,
  faults: { crashStop: { total: 1, of: ["s2"] } },
  timers: announcedPromptly(
    "clients start, and s2 stops, after s3 has joined",
    (action, s) => action === "deliver" || s.state.views.view.number > 1,
  ),
}

const allFaults = (reads: "anywhere" | "asUpdates") => (constants: Constants): Scenario => ({
  ...busy(serversOf(constants), constants),
  reads,
  members: names("s", constants.servers - (reads === "anywhere" ? 2 : 1)),
  ...reads === "anywhere"
    ? { readsAt: 1 }
    : { network: unordered(), detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 } },
})
const bothModes = [...Object.keys(joinableFeatures), "crashStop", "crashRecovery"]

/** Seeded bug: a restarted server takes the place of its previous incarnation. */
const sameIncarnation: Change = {
  restart: (_, state) => next({ ...state, sessions: null }, send("views", { _tag: "Join", view: state.view.number })),
}

const base = { servers: 3, writers: 1, readers: 1, failures: 1 }
const pair = { ...base, servers: 2 }
const writes = { ...base, readers: 0 }
const pairWrites = { ...writes, servers: 2 }
const five = { ...base, servers: 5, writers: 2 }
/** No requests: checking only view changes leaves room for more failures. */
const idle = { ...pair, writers: 0, readers: 0 }

/** The suite `replication/chain-replication`. */
export const chainReplicationSuite: Suite = suite({
  name: "replication/chain-replication",
  page: chainReplicationPage,
  aliases: ["chain-replication"],
  description:
    "A register or counter replicated along a chain: the head receives updates, the tail acknowledges them, and any server serves reads",
  source:
    "van Renesse and Schneider, Chain replication for supporting high throughput and availability (2004); Terrace and Freedman, Object storage on CRAQ (2009)",
  constants,
  pairwise: {
    // Only the configurations with `reads: "anywhere"` have a witness for `localReads`.
    features: { ...joinableFeatures, localReads: joinableFeatures.reads },
    progress: completes,
    excluded: { "localReads + wrongSuspicions": { violated: "only-slow" } },
  },
  configurations: [
    holds("in-any-order", { ...base, writers: 2 }, modelWith(inAnyOrder, safe, answers, acknowledges)),
    holds("reads-anywhere", { ...base, readers: 3 }, modelWith({}, safe, answers)),
    holds("stops", base, modelWith(serversStop, safe, answers, acknowledges)),
    holds("reads-anywhere-stops", { ...pair, readers: 2 }, modelWith(serversStop, safe, answers)),
    holds("restarts", { ...writes, servers: 2 }, modelWith(serversRestart, safe, answers, acknowledges)),
    holds("joins", { ...writes, servers: 2, failures: 0 }, modelWith({ members: ["s1"] }, safe, answers, acknowledges)),
    holds(
      "state-in-chunks",
      pairWrites,
      modelWith(amended(serversRestart, { chunkLength: 100 }), safe, answers),
    ),
    holds("idle-and-restarts", { ...idle, failures: 2 }, modelWith(serversRestart, safe, views)),
    holds("idle-and-slow", { ...idle, failures: 2 }, modelWith(slow(unordered()), safe, acknowledges, views)),
    holds("restarts-3", writes, modelWith(serversRestart, safe, answers)),
    { ...holds("restarts-read", pair, modelWith(serversRestart, safe, answers)), long: true },
    // The tail does not know that it has been removed from the chain.
    violating("only-slow", pair, "linearizable", 8, amended(serversAreSlow, { reads: "anywhere" })),
    holds("only-slow-writes", { ...writes, servers: 2 }, modelWith(slow(), safe, answers, acknowledges)),
    { ...holds("only-slow-ordered-reads", pair, modelWith(slow(), safe, answers)), long: true },
    holds(
      "only-slow-in-any-order",
      { ...writes, servers: 2 },
      modelWith(slow(unordered()), safe, answers, acknowledges),
    ),
    // s1 is wrongly removed, so s2 acknowledges a write alone, and then loses it.
    violating(
      "slow-and-restarts",
      { ...pairWrites, failures: 2 },
      "keepsAcknowledged",
      7,
      suspicionAnd("crashRecovery", ["s2"]),
    ),
    {
      ...holds(
        "slow-and-stops-3",
        { ...writes, failures: 2 },
        modelWith(suspicionAnd("crashStop", ["s2"]), safe, keeps),
      ),
      long: true,
    },
    fuzzed(
      "slow-and-restarts-3",
      { ...writes, failures: 2 },
      modelWith(({ servers }) => suspicionAnd("crashRecovery", names("s", servers)), safe, keeps),
      { walks: 100, depth: 100 },
      "wrongSuspicions + crashRecovery",
    ),
    holds("counter-stops", pairWrites, modelWith(counts, safe, answers)),
    covering(
      holds("client-restarts", pairWrites, modelWith(clientRestarts, safe, finish)),
      "clientRestart + crashRecovery",
    ),
    covering(
      holds("head-fails-after-join", pairWrites, modelWith(afterJoin, safe, answers)),
      "join + crashStop",
      "join + crashRecovery",
    ),
    covering(
      holds("joiner-restarts", pairWrites, modelWith(joinerRestarts, safe, answers, members)),
      "join + crashRecovery",
    ),
    covering(
      holds(
        "middle-joiner-restarts",
        { ...writes, servers: 4 },
        omitting(modelWith(middleJoinerRestarts, safe, acknowledges), "forgetsSent", "nobodyWaits"),
      ),
      "join + crashRecovery",
    ),
    covering(
      holds("middle-stops-during-join", base, modelWith(middleStopsDuringJoin, safe)),
      "localReads + join + crashStop",
    ),
    covering(
      holds("joins-and-stops-4", { ...writes, servers: 4 }, modelWith(joining, safe, acknowledges, members)),
      "join + crashStop",
    ),
    {
      ...covering(
        holds(
          "joins-and-two-stop-4",
          { ...writes, servers: 4, failures: 2 },
          modelWith(joining, safe, acknowledges, members),
        ),
        "join + crashStop",
      ),
      long: true,
    },
    fuzzed(
      "all-crashes-5",
      five,
      omitting(modelWith(allFaults("anywhere"), safe, finish, acknowledges, members), "mayAnswerAll"),
      { walks: 10, depth: 400 },
      ...bothModes.map((name) => `localReads + ${name}`),
    ),
    fuzzed(
      "all-faults-5",
      five,
      omitting(modelWith(allFaults("asUpdates"), safe, finish), "mayAnswerAll"),
      { walks: 20, depth: 400 },
      ...everyPair(...bothModes, "wrongSuspicions"),
    ),
    broken(
      "sabotage-no-deduplication",
      pairWrites,
      "linearizable",
      10,
      "s",
      executesAgain("Request", "Update"),
      counts,
    ),
    broken("sabotage-numbers-reused", pairWrites, "linearizable", 10, "c", reusesNumbers, clientRestarts),
    broken("sabotage-join-dropped", pairWrites, "nobodyWaits", 11, "views", dropsJoin, afterJoin),
    broken("sabotage-same-incarnation", pair, "linearizable", 14, "s", sameIncarnation, joinerRestarts),
    broken(
      "sabotage-history-acknowledged",
      { ...writes, servers: 4 },
      "updatePropagation",
      30,
      "s",
      sameIncarnation,
      middleJoinerRestarts,
    ),
    // A joining server defers the messages of a view that it has missed, and its History waits behind one.
    broken("sabotage-missed-view-deferred", base, "nobodyWaits", 20, "s3", {
      receive: { NewView: (original, state) => state.sessions === null ? ignore : original() },
    }, middleStopsDuringJoin),
    // Updates that a failed middle server had not forwarded are never resent.
    broken("sabotage-nothing-sent-again", writes, "nobodyWaits", 9, "s", {
      receive: { NewView: (original) => without(original(), ({ message }) => message?._tag === "Update") },
    }, serversStop),
    broken("sabotage-head-answers", pair, "linearizable", 6, "s1", {
      receive: {
        Request: (original, _, { operation, sequence }, { from }) =>
          andThen(
            original(),
            (state) =>
              next(
                state,
                operation._tag === "Write"
                  ? send(from, { _tag: "Response", sequence, result: { _tag: "WriteOk" } })
                  : [],
              ),
          ),
      },
    }, {}),
    // A server accepts an update out of order.
    broken("sabotage-gap-taken", { ...writes, writers: 2 }, "updatePropagation", 5, "s", {
      receive: {
        Update: (original, state, message) =>
          original(state, { ...message, count: state.count + state.sent.length + 1 }),
      },
    }, inAnyOrder),
    // A server returns a value that has not reached the tail.
    broken("sabotage-dirty-read", { ...pair, readers: 2 }, "linearizable", 8, "s", {
      receive: {
        Request: (original, state, message, { from }) =>
          message.operation._tag === "Read" && state.sent.length > 0
            ? next(
              state,
              send(from, {
                _tag: "Response",
                sequence: message.sequence,
                result: { _tag: "ReadOk", value: state.sent.at(-1).operation.value },
              }),
            )
            : original(),
      },
    }, {}),
    // A new tail answers before it has the history.
    broken("sabotage-serves-without-history", pair, "linearizable", 11, "s", {
      receive: {
        NewView: (original, state, { view }) =>
          state.sessions === null && view.members.at(-1) === "s2"
            ? next({ ...state, view, sessions: { object: "v0", answers: {} } })
            : original(),
      },
    }, serversRestart),
    // The state sent to a new tail omits the unacknowledged updates.
    broken("sabotage-history-without-sent", pair, "linearizable", 12, "s", {
      receive: {
        NewView: (original, before) =>
          mapCommands(original(), (commands) =>
            commands.map((command) =>
              command.message?._tag === "History"
                ? { ...command, message: { ...command.message, count: before.count, sessions: before.sessions } }
                : command
            )),
      },
    }, serversRestart),
    // A server accepts a delayed update from an earlier view, although its predecessor has changed.
    broken("sabotage-not-fenced", { ...writes, servers: 2, failures: 2 }, "updatePropagation", 14, "s", {
      receive: { Update: (original, state, message) => original(state, { ...message, view: state.view.number }) },
    }, slow(unordered())),
    // A client does not retry in a new view.
    broken("sabotage-asks-once", writes, "answers", 7, "c", {
      receive: { NewView: (original) => without(original(), () => true) },
    }, serversStop),
  ],
  unreachable: {
    "s3 receives Chunk": "chunked transfers are explored with two servers",
    "s4 receives Chunk": "chunked transfers are explored with two servers",
    "s1 receives VersionQuery": "only the tail is queried, and s1 is the tail only when it is alone",
    "s3 receives Version": "s3 is the tail wherever it serves reads, so it sends no query",
    "c4 receives NewView": "the only configuration with four clients has no failures",
    "s3 receives StateQuery": "the head fails during a join only with two servers, or in a fuzzed configuration",
    ...Object.fromEntries(
      ["Request", "Acknowledge", "VersionQuery", "Version", "StateQuery"]
        .map((tag) => [`s4 receives ${tag}`, "s4 is always the tail, and serves reads only in fuzzed configurations"]),
    ),
  },
})
