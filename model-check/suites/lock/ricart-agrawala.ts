/**
 * The suite for Ricart and Agrawala's algorithm, with one or two entries per node, a crashed node, and a duplicated
 * message. Seeded bugs follow.
 *
 * @module
 */
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { requestOrder } from "../../../spec/lock/ricart-agrawala.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, type Faults, names, type Network, unordered } from "../../../src/index.ts"
import { ricartAgrawala } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, somewhere } from "../progress.ts"
import { fuzzed, holds } from "../rows.ts"
import { type HandlerOverride, neverReleasing, next, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { ricartAgrawalaPage } from "./ricart-agrawala.page.ts"

const constants = {
  nodes: atLeast(2, "nodes"),
  entries: atLeast(1, "entries per node"),
}

type Constants = ConstantsOf<typeof constants>

/** The network and faults of a configuration. Fault-free by default. */
interface Scenario extends Timing {
  readonly network?: Network<"unordered">
  readonly faults?: Faults
}

const nodes = (constants: Constants, { faults = {}, network = unordered() }: Scenario) =>
  ricartAgrawala({ ...constants, network, faults })

const allProperties = (system: ReturnType<typeof nodes>, constants: Constants) => ({
  ...mutualExclusion(system),
  ...requestOrder(system),
  noDeadlock: noDeadlock(system),
  nodesEnd: endsIn(system, names("p", constants.nodes), { phase: "idle", awaited: [], deferred: [], entries: 0 }),
})

const { again, broken, modelWith, violating } = configurationRows(nodes, [allProperties, { starvationFree }], {})

const nothingFails = modelWith({}, allProperties, { starvationFree })

/** A node does not remember the numbers that it has received, or has sent. */
const highestForgotten: HandlerOverride = (original, { highest }) =>
  andThen(original(), (after) => next({ ...after, highest }))

const base = { nodes: 2, entries: 1 }

/** The suite `ricart-agrawala`. */
export const ricartAgrawalaSuite: Suite = suite({
  name: "lock/ricart-agrawala",
  page: ricartAgrawalaPage,
  description: "Mutual exclusion in which each node needs the permission of all others",
  source: "Ricart and Agrawala, An optimal algorithm for mutual exclusion in computer networks (1981)",
  constants,
  pairwise: {
    features: { deferral: somewhere(({ deferred }) => deferred.length > 0) },
    progress: acquires,
    excluded: {
      loss: { violated: "message-lost" },
      duplication: { violated: "reply-repeated" },
      crashRecovery: { violated: "crash-forgets" },
    },
  },
  // dprint-ignore
  configurations: [
    holds("enter-twice-2", "No faults", { constants: { ...base, entries: 2 }, model: nothingFails }),
    holds("enter-once-3", "No faults", { constants: { ...base, nodes: 3 }, model: nothingFails }),
    // Safety holds, but a node that needs the crashed node's reply never enters.
    holds("one-stops-3", "A node crashes permanently; others may block, but exclusion holds", {
      constants: { ...base, nodes: 3 }, model: modelWith({ faults: { crashStop: 1 } }, mutualExclusion, requestOrder),
      covers: ["deferral + crashStop"],
    }),
    fuzzed("enter-twice-5", "Five nodes enter twice; no faults", {
      constants: { nodes: 5, entries: 2 }, model: nothingFails, fuzz: { walks: 25, depth: 250 }, covers: ["deferral"],
    }),
    violating("one-stops-all", "A node crashes permanently", {
      constants: base, scenario: { faults: { crashStop: 1 } }, violates: "noDeadlock", steps: 2,
    }),
    violating("message-lost", "A message is lost, and a node waits forever", {
      constants: base, scenario: { network: unordered({ loss: 1 }) }, violates: "noDeadlock", steps: 4,
    }),
    // A reply is duplicated, and the copy is counted for a later request.
    violating("reply-repeated", "A reply is duplicated", {
      constants: { ...base, entries: 2 }, scenario: { network: unordered({ duplication: 1 }) },
      violates: "exclusive", steps: 9,
    }),
    broken("never-released", "A holder need not release the lock", {
      constants: base, violates: "starvationFree", steps: 5, target: "p", bug: neverReleasing,
    }),
    violating("crash-forgets", "A node crashes, and forgets the replies that it has deferred", {
      constants: base, scenario: { faults: { crashRecovery: 1 } }, violates: "noDeadlock", steps: 5,
    }),
    broken("sabotage-no-tie-break", "Ties between equal request numbers are not broken, so both nodes yield", {
      constants: base, violates: "exclusive", steps: 6, target: "p",
      bug: {
        receive: {
          Request: (original, state, message) =>
            message.number === state.number ? original(state, { ...message, number: 0 }) : original(),
        },
      },
    }),
    broken("sabotage-both-defer", "Ties are not broken, and both nodes defer", {
      constants: base, violates: "noDeadlock", steps: 4, target: "p",
      bug: {
        receive: {
          Request: (original, state, message) =>
            message.number === state.number ? original(state, { ...message, number: state.number + 1 }) : original(),
        },
      },
    }),
    broken("sabotage-one-reply-enough", "A node enters after the first reply", {
      constants: { ...base, nodes: 3 }, violates: "exclusive", steps: 6, target: "p",
      bug: { receive: { Reply: (original, state, _, { from }) => original({ ...state, awaited: [from] }) } },
    }),
    broken("sabotage-numbers-forgotten", "A node forgets the highest request number that it has seen", {
      constants: base, violates: "inOrder", steps: 4, target: "p", bug: { receive: { Request: highestForgotten } },
    }),
    broken(
      "sabotage-request-forgotten",
      "A node ignores the numbers that it receives, and later requests with a lower one",
      { constants: base, violates: "heard", steps: 2, target: "p", bug: { receive: { Request: highestForgotten } } },
    ),
    broken("sabotage-sent-not-counted", "A node does not count the requests that it sends, as in the paper's program", {
      constants: { ...base, entries: 2 }, violates: "increasing", steps: 5,
      target: "p", bug: { inputs: { acquire: highestForgotten } },
    }),
    broken("sabotage-silent-release", "A node sends no deferred replies when it leaves", {
      constants: base, violates: "noDeadlock", steps: 6,
      target: "p", bug: { inputs: { release: (original) => without(original(), () => true) } },
    }),
    again("sabotage-both-defer-unfinished", "Two nodes defer each other, and neither finishes", {
      repeats: "sabotage-both-defer", violates: "nodesEnd", steps: 4,
    }),
  ],
})
