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
import { covering, fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, somewhere } from "../progress.ts"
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
  aliases: ["ricart-agrawala"],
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
  configurations: [
    holds("enter-twice-2", { ...base, entries: 2 }, nothingFails),
    holds("enter-once-3", { ...base, nodes: 3 }, nothingFails),
    // Safety holds, but a node that needs the crashed node's reply never enters.
    covering(
      holds(
        "one-stops-3",
        { ...base, nodes: 3 },
        modelWith({ faults: { crashStop: 1 } }, mutualExclusion, requestOrder),
      ),
      "deferral + crashStop",
    ),
    fuzzed("enter-twice-5", { nodes: 5, entries: 2 }, nothingFails, { walks: 25, depth: 250 }, "deferral"),
    violating("one-stops-all", base, "noDeadlock", 2, { faults: { crashStop: 1 } }),
    // A node waits forever for the lost message.
    violating("message-lost", base, "noDeadlock", 4, { network: unordered({ loss: 1 }) }),
    // A reply is duplicated, and the copy is counted for a later request.
    violating("reply-repeated", { ...base, entries: 2 }, "exclusive", 9, { network: unordered({ duplication: 1 }) }),
    // A holder need not release the lock.
    broken("never-released", base, "starvationFree", 5, "p", neverReleasing),
    // A node crashes, and forgets the replies that it has deferred.
    violating("crash-forgets", base, "noDeadlock", 5, { faults: { crashRecovery: 1 } }),
    // Ties between equal request numbers are not broken, so both nodes yield.
    broken("sabotage-no-tie-break", base, "exclusive", 6, "p", {
      receive: {
        Request: (original, state, message) =>
          message.number === state.number ? original(state, { ...message, number: 0 }) : original(),
      },
    }),
    // Ties are not broken, and both nodes defer.
    broken("sabotage-both-defer", base, "noDeadlock", 4, "p", {
      receive: {
        Request: (original, state, message) =>
          message.number === state.number ? original(state, { ...message, number: state.number + 1 }) : original(),
      },
    }),
    // A node enters after the first reply.
    broken("sabotage-one-reply-enough", { ...base, nodes: 3 }, "exclusive", 6, "p", {
      receive: { Reply: (original, state, _, { from }) => original({ ...state, awaited: [from] }) },
    }),
    broken("sabotage-numbers-forgotten", base, "inOrder", 4, "p", { receive: { Request: highestForgotten } }),
    // A node ignores the numbers that it receives, and later requests with a lower one.
    broken("sabotage-request-forgotten", base, "heard", 2, "p", { receive: { Request: highestForgotten } }),
    // A node does not count the requests that it sends, as in the paper's program.
    broken("sabotage-sent-not-counted", { ...base, entries: 2 }, "increasing", 5, "p", {
      inputs: { acquire: highestForgotten },
    }),
    // A node sends no deferred replies when it leaves.
    broken("sabotage-silent-release", base, "noDeadlock", 6, "p", {
      inputs: { release: (original) => without(original(), () => true) },
    }),
    // Two nodes defer each other, and neither finishes.
    again("sabotage-both-defer-unfinished", "sabotage-both-defer", {}, "nodesEnd", 4),
  ],
})
