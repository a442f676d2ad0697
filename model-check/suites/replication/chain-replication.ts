/**
 * Chain replication: any server of the chain stops, or restarts and comes back as its tail; reads at the tail and anywhere; and ways to break it.
 *
 * @module
 */
import { askedAndReplied } from "../../../spec/consensus/replicated-log.ts"
import {
  chainAcknowledges,
  nobodyWaits,
  replicatedService,
  serviceAnswers,
  updatePropagation,
  viewsChange,
} from "../../../spec/replication/index.ts"
import {
  andThen,
  type Detector,
  type DetectorKind,
  type Faults,
  fifo,
  names,
  type Network,
  range,
  register,
  unordered,
} from "../../../src/index.ts"
import { chainReplication } from "../../../src/replication/index.ts"
import { untyped } from "../../../src/system/machine.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { type Claim, claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { saying, without } from "../sabotage.ts"
import { chainReplicationPage } from "./chain-replication/page.ts"

/** For processes whose types the compiler does not know. */
const { next, send } = untyped

const constants = {
  servers: atLeast(1, "servers in the chain"),
  writers: atLeast(0, "clients that write"),
  readers: atLeast(
    0,
    "clients that read, the first one at the tail, the second one at the server before it, and so on",
  ),
  failures: atLeast(0, "servers that fail, or are taken for failed, one after the other or at once"),
}

type Constants = ConstantsOf<typeof constants>

/** What goes wrong, who finds out, and how clients read. */
interface Circumstances extends Timing {
  readonly detector?: DetectorKind | Detector
  readonly faults?: Faults
  readonly network?: Network
  readonly reads?: "anywhere" | "asUpdates"
  /** Who is in the chain at first; all unless given. */
  readonly members?: ReadonlyArray<string>
}

const object = register("v0")

const chains = (
  { readers, servers, writers }: Constants,
  { detector = "perfect", faults = {}, members, network = fifo(), reads }: Circumstances,
) =>
  chainReplication({
    object,
    servers: names("s", servers),
    clients: [
      ...range(1, writers).map((writer) => ({ operations: [{ _tag: "Write", value: `v${writer}` }], requests: 1 })),
      ...range(1, readers).map((reader) => ({
        operations: [{ _tag: "Read" }],
        requests: 1,
        readsAt: Math.max(0, servers - reader),
      })),
    ],
    ...members !== undefined && { members },
    ...reads !== undefined && { reads },
    network,
    detector,
    faults,
    recording: askedAndReplied,
  })

type Claims = Claim<ReturnType<typeof chains>, Constants, Circumstances>

const clientsOf = ({ readers, writers }: Constants) => names("c", writers + readers)

const safe: Claims = (system, constants) => ({
  ...replicatedService(system, { object, requests: constants.writers + constants.readers }),
  updatePropagation: updatePropagation(system, { object, servers: names("s", constants.servers) }),
  nobodyWaits: nobodyWaits(system, clientsOf(constants)),
})

const answers: Claims = (system, constants) => ({ answers: serviceAnswers(system, clientsOf(constants)) })

const acknowledges: Claims = (system, { servers }) => chainAcknowledges(system, names("s", servers))

/** A server that fails costs one view without it, and one to join again. */
const views: Claims = (system, { failures }) => viewsChange(system, { changes: 2 * failures, views: "views" })

const { broken, claiming, violating } = claims(chains, [safe, answers], {})

/** Whoever of them stops, the view service finds out. */
const stops = ({ failures, servers }: Constants): Circumstances => ({
  faults: { crashStop: { total: failures, of: names("s", servers) } },
})
/** Whoever of them restarts has lost its state. */
const restarts = ({ failures, servers }: Constants): Circumstances => ({
  faults: { crashRecovery: { total: failures, of: names("s", servers) } },
})
/** Nobody fails; somebody is taken for failed, goes on for a while, and comes back as the tail. */
const slow = (network: Network = fifo()) => ({ failures }: Constants): Circumstances => ({
  network,
  detector: { kind: "eventuallyPerfect", wrongSuspicions: failures },
  // Reads go down the chain as updates do, so that all members of the view take part.
  reads: "asUpdates",
})
const inAnyOrder: Circumstances = { network: unordered() }

const base = { servers: 3, writers: 1, readers: 1, failures: 1 }
const pair = { ...base, servers: 2 }
const writes = { ...base, readers: 0 }
/** Nobody asks for anything: this is about views alone, so there may be more failures. */
const idle = { ...pair, writers: 0, readers: 0 }

/** The suite `replication/chain-replication`. */
export const chainReplicationSuite: Suite = suite({
  name: "replication/chain-replication",
  page: chainReplicationPage,
  aliases: ["chain-replication"],
  description:
    "A register that a chain of servers keeps: the head takes updates, the tail answers them, and reads are answered anywhere",
  source:
    "van Renesse and Schneider, Chain replication for supporting high throughput and availability (2004); Terrace and Freedman, Object storage on CRAQ (2009)",
  constants,
  configurations: [
    holds("in-any-order", { ...base, writers: 2 }, claiming(inAnyOrder, safe, answers, acknowledges), 2941, 7233, 17),
    holds("reads-anywhere", { ...base, readers: 3 }, claiming({}, safe, answers), 23400, 56443, 19),
    holds("stops", base, claiming(stops, safe, answers, acknowledges), 26104, 101530, 23),
    holds("reads-anywhere-stops", { ...pair, readers: 2 }, claiming(stops, safe, answers), 130638, 567531, 23),
    holds("restarts", { ...writes, servers: 2 }, claiming(restarts, safe, answers, acknowledges), 6122, 20371, 26),
    holds(
      "joins",
      { ...writes, servers: 2, failures: 0 },
      claiming({ members: ["s1"] }, safe, answers, acknowledges),
      344,
      970,
      15,
    ),
    holds("idle-and-restarts", { ...idle, failures: 2 }, claiming(restarts, safe, views), 1499, 3593, 23),
    holds(
      "idle-and-slow",
      { ...idle, failures: 2 },
      claiming(slow(unordered()), safe, acknowledges, views),
      1867,
      7067,
      18,
    ),
    holds("restarts-3", writes, claiming(restarts, safe, answers), 137671, 623865, 38),
    { ...holds("restarts-read", pair, claiming(restarts, safe, answers), 659449, 3242214, 36), long: true },
    // The tail is not in the chain any more, and does not know.
    violating("only-slow", pair, "linearizable", 8, (constants) => ({ ...slow()(constants), reads: "anywhere" })),
    holds(
      "only-slow-writes",
      { ...writes, servers: 2 },
      claiming(slow(), safe, answers, acknowledges),
      4433,
      15152,
      23,
    ),
    { ...holds("only-slow-ordered-reads", pair, claiming(slow(), safe, answers)), long: true },
    holds(
      "only-slow-in-any-order",
      { ...writes, servers: 2 },
      claiming(slow(unordered()), safe, answers, acknowledges),
      21627,
      100779,
      24,
    ),
    // What a server in the middle had, and had not passed on, is said again by nobody.
    broken("sabotage-nothing-sent-again", writes, "nobodyWaits", 9, "s", {
      receive: { NewView: (usual) => without(usual(), ({ message }) => message?._tag === "Update") },
    }, stops),
    broken("sabotage-head-answers", pair, "linearizable", 6, "s1", {
      receive: {
        Request: (usual, _, { operation, sequence }, { from }) =>
          andThen(
            usual(),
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
    // A server takes an update although it has not those before it.
    broken("sabotage-gap-taken", { ...writes, writers: 2 }, "updatePropagation", 5, "s", {
      receive: {
        Update: (usual, state, message) => usual(state, { ...message, count: state.count + state.sent.length + 1 }),
      },
    }, inAnyOrder),
    // A server answers with what is still on its way to the tail.
    broken("sabotage-dirty-read", { ...pair, readers: 2 }, "linearizable", 8, "s", {
      receive: {
        Request: (usual, state, message, { from }) =>
          message.operation._tag === "Read" && state.sent.length > 0
            ? next(
              state,
              send(from, {
                _tag: "Response",
                sequence: message.sequence,
                result: { _tag: "ReadOk", value: state.sent.at(-1).operation.value },
              }),
            )
            : usual(),
      },
    }, {}),
    // A new tail answers before it has the history.
    broken("sabotage-serves-without-history", pair, "linearizable", 11, "s", {
      receive: {
        NewView: (usual, state, { view }) =>
          state.sessions === null && view.members.at(-1) === "s2"
            ? next({ ...state, view, sessions: { object: "v0", answers: {} } })
            : usual(),
      },
    }, restarts),
    // A new tail is given only what the one before it has said that it has.
    broken("sabotage-history-without-sent", pair, "linearizable", 12, "s", {
      receive: {
        NewView: (usual, before) =>
          saying(usual(), (commands) =>
            commands.map((command) =>
              command.message?._tag === "History"
                ? { ...command, message: { ...command.message, count: before.count, sessions: before.sessions } }
                : command
            )),
      },
    }, restarts),
    // A server takes the update of an earlier view, which comes so late that the server is behind somebody else now.
    broken("sabotage-not-fenced", { ...writes, servers: 2, failures: 2 }, "updatePropagation", 14, "s", {
      receive: { Update: (usual, state, message) => usual(state, { ...message, view: state.view.number }) },
    }, slow(unordered())),
    // A client does not ask again in a new view.
    broken("sabotage-asks-once", writes, "answers", 7, "c", {
      receive: { NewView: (usual) => without(usual(), () => true) },
    }, stops),
  ],
  unreachable: {
    "s1 receives VersionQuery": "servers ask the tail, and the first one is it only when it is alone",
    "s3 receives Version": "where clients read from servers that ask, the third one is the tail, and asks nobody",
    "c4 receives NewView": "four clients are there only where nobody fails",
  },
})
