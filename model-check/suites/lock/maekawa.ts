/**
 * The suite for Maekawa's algorithm, with request sets of several shapes, the basic form that deadlocks, and seeded
 * bugs.
 *
 * @module
 */
import { Schema } from "effect"
import { mayRelinquish, requestSetPermissions } from "../../../spec/lock/maekawa.ts"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, type Faults, fifo, names } from "../../../src/index.ts"
import { lines, maekawa } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { acquires, somewhere } from "../progress.ts"
import { fuzzed, holds } from "../rows.ts"
import { type Change, neverReleasing, next, send, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { maekawaPage } from "./maekawa.page.ts"

const constants = {
  requestSets: Schema.Literals(["line", "the first 2", "plane of 7"]).annotate({
    description:
      "the request set of each of 3 nodes: a line of the projective plane (itself and the next node), or the first 2 nodes; or the lines of the plane with 7 nodes",
  }),
  entries: Schema.Array(Schema.Int).annotate({ description: "requests of each node, starting from the first" }),
}

type Constants = ConstantsOf<typeof constants>

const SETS = {
  line: lines(names("p", 3), [0, 1]),
  "the first 2": [["p1", "p2"], ["p1", "p2"], ["p1", "p2"]],
  "plane of 7": lines(names("p", 7), [0, 1, 3]),
} as const

/** The faults of a configuration. Fault-free by default. */
interface Scenario extends Timing {
  readonly faults?: Faults
}

const nodes = ({ entries, requestSets }: Constants, { faults = {} }: Scenario) =>
  maekawa({ requestSets: SETS[requestSets], entries, network: fifo(), faults })

const allProperties = (system: ReturnType<typeof nodes>, { requestSets }: Constants) => {
  const { exclusive, p1MayHold, p2MayHold } = mutualExclusion(system)
  return {
    exclusive,
    p1MayHold: p1MayHold,
    p2MayHold: p2MayHold,
    ...requestSetPermissions(system, SETS[requestSets]),
    noDeadlock: noDeadlock(system),
    nodesEnd: endsIn(system, names("p", SETS[requestSets].length), {
      phase: "idle",
      entries: 0,
      locked: [],
      inquired: [],
      lockedFor: null,
      queue: [],
      inquires: false,
    }),
  }
}

const { again, broken, modelWith, violating } = configurationRows(nodes, [allProperties, { starvationFree }], {})

/** Adds a witness that a node relinquishes a permission. */
const withRelinquish = modelWith({}, allProperties, { mayRelinquish })

/** Seeded bug: a member omits the matching messages when it handles a request. */
const withoutSending = (isLeftOut: (tag: string, to: string, from: string) => boolean): Change => ({
  receive: {
    Request: (original, _state, _message, { from }) =>
      without(original(), (command) => command._tag === "Send" && isLeftOut(command.message._tag, command.to, from)),
  },
})

const all = { requestSets: "line", entries: [1, 1, 1] } as const
const two = { ...all, entries: [1, 1] } as const
const sharedRequestSet = { ...all, requestSets: "the first 2" } as const

/** The suite `maekawa`. */
export const maekawaSuite: Suite = suite({
  name: "lock/maekawa",
  page: maekawaPage,
  description: "Mutual exclusion in which each node needs the permission of its request set",
  source: "Maekawa, A √N algorithm for mutual exclusion in decentralized systems (1985)",
  constants,
  pairwise: {
    features: { inquiry: somewhere(({ inquires }) => inquires) },
    progress: acquires,
    excluded: { crashStop: { violated: "one-stops-all" }, crashRecovery: { violated: "leave-forgotten" } },
  },
  // dprint-ignore
  configurations: [
    holds("all-compete-3", "All three nodes compete", { constants: all, model: withRelinquish }),
    holds("two-compete-twice-3", "Two nodes make two requests each", {
      constants: { ...all, entries: [2, 2] }, model: modelWith({}, allProperties, { starvationFree }),
    }),
    holds("all-ask-two-3", "All three nodes have the same request set", {
      constants: sharedRequestSet, model: withRelinquish,
    }),
    fuzzed("all-compete-7", "Seven nodes compete; no faults", {
      constants: { requestSets: "plane of 7", entries: [1, 1, 1, 1, 1, 1, 1] }, model: withRelinquish,
      fuzz: { walks: 40, depth: 250 }, covers: ["inquiry"],
    }),
    // A member grants its permission to the first requester, and queues all others.
    broken("plain-form-deadlocks", "Votes are never reclaimed", {
      constants: all, violates: "noDeadlock", steps: 12,
      target: "p", bug: withoutSending((tag) => tag === "Inquire" || tag === "Failed"),
    }),
    // As published: a member sends `Failed` only to the request that it has just received.
    broken("published-form-deadlocks", "As published: an overtaken node is not notified", {
      constants: sharedRequestSet, violates: "noDeadlock", steps: 16,
      target: "p", bug: withoutSending((tag, to, from) => tag === "Failed" && to !== from),
    }),
    broken("never-released", "A holder need not release the lock", {
      constants: two, violates: "starvationFree", steps: 10, target: "p", bug: neverReleasing,
    }),
    violating("one-stops-all", "A node crashes permanently", {
      constants: { ...all, entries: [1] }, scenario: { faults: { crashStop: 1 } }, violates: "noDeadlock", steps: 4,
    }),
    violating("leave-forgotten", "A node crashes, and forgets its vote", {
      constants: two, scenario: { faults: { crashRecovery: 1 } }, violates: "exclusive", steps: 12,
    }),
    broken("sabotage-nobody-fails", "A member asks for its permission back, but never sends `Failed`", {
      constants: all, violates: "noDeadlock", steps: 13, target: "p", bug: withoutSending((tag) => tag === "Failed"),
    }),
    broken("sabotage-stubborn", "No node ever returns a permission", {
      constants: all, violates: "noDeadlock", steps: 15,
      target: "p", bug: { receive: { Inquire: (_, state) => next(state) } },
    }),
    broken("sabotage-obliging", "A node returns a permission while it holds the lock", {
      constants: all, violates: "exclusive", steps: 12, target: "p",
      bug: {
        receive: {
          Inquire: (_original, state, _message, { from }) =>
            state.locked.includes(from)
              ? next(
                { ...state, locked: state.locked.filter((name: string) => name !== from) },
                send(from, { _tag: "Relinquish" }),
              )
              : next(state),
        },
      },
    }),
    broken("sabotage-one-is-enough", "A node enters with a single permission", {
      constants: two, violates: "leaveOfAll", steps: 3, target: "p",
      bug: {
        receive: { Locked: (original) => andThen(original(), (after) => next({ ...after, phase: "holding" })) },
      },
    }),
    broken("sabotage-leave-for-all", "A member grants its permission to every requester", {
      constants: two, violates: "exclusive", steps: 10,
      target: "p", bug: { receive: { Request: (original, state) => original({ ...state, lockedFor: null }) } },
    }),
    broken("sabotage-silent-release", "A node releases the lock without notifying its request set", {
      constants: two, violates: "noDeadlock", steps: 11,
      target: "p", bug: { inputs: { release: (original) => without(original(), () => true) } },
    }),
    again("sabotage-silent-release-unfinished", "A release is not announced, so another node never finishes", {
      repeats: "sabotage-silent-release", violates: "nodesEnd", steps: 11,
    }),
  ],
})
