/**
 * Ricart and Agrawala's algorithm among nodes that enter once or twice; where a node stops, or a message arrives twice; and ways to
 * break it.
 *
 * @module
 */
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { requestOrder } from "../../../spec/lock/ricart-agrawala.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, type Faults, names, type Network, unordered } from "../../../src/index.ts"
import { ricartAgrawala } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { type Instead, neverReleasing, next, without } from "../sabotage.ts"
import { ricartAgrawalaPage } from "./ricart-agrawala/page.ts"

const constants = {
  nodes: atLeast(2, "nodes"),
  entries: atLeast(1, "how often each of them enters"),
}

type Constants = ConstantsOf<typeof constants>

/** What goes wrong: nothing, unless given. */
interface Circumstances extends Timing {
  readonly network?: Network<"unordered">
  readonly faults?: Faults
}

const nodes = (constants: Constants, { faults = {}, network = unordered() }: Circumstances) =>
  ricartAgrawala({ ...constants, network, faults })

const whole = (system: ReturnType<typeof nodes>, constants: Constants) => ({
  ...mutualExclusion(system),
  ...requestOrder(system),
  noDeadlock: noDeadlock(system),
  nodesEnd: endsIn(system, names("p", constants.nodes), { phase: "idle", awaited: [], deferred: [], entries: 0 }),
})

const { broken, claiming, violating } = claims(nodes, [whole, { starvationFree }], {})

const nothingFails = claiming({}, whole, { starvationFree })

/** A node does not remember the numbers that it has received, or has sent. */
const highestForgotten: Instead = (usual, { highest }) => andThen(usual(), (after) => next({ ...after, highest }))

const base = { nodes: 2, entries: 1 }

/** The suite `ricart-agrawala`. */
export const ricartAgrawalaSuite: Suite = suite({
  name: "lock/ricart-agrawala",
  page: ricartAgrawalaPage,
  aliases: ["ricart-agrawala"],
  description: "Nodes that exclude each other, each with the leave of all others",
  source: "Ricart and Agrawala, An optimal algorithm for mutual exclusion in computer networks (1981)",
  constants,
  configurations: [
    holds("enter-twice-2", { ...base, entries: 2 }, nothingFails, 179, 259, 17),
    holds("enter-once-3", { ...base, nodes: 3 }, nothingFails, 2879, 9071, 19),
    // Safe, but nobody enters who needs the reply of the one that has stopped.
    holds(
      "one-stops-3",
      { ...base, nodes: 3 },
      claiming({ faults: { crashStop: 1 } }, mutualExclusion, requestOrder),
      18065,
      62374,
      20,
    ),
    violating("one-stops-all", base, "noDeadlock", 2, { faults: { crashStop: 1 } }),
    // Somebody waits forever for the message that is lost.
    violating("message-lost", base, "noDeadlock", 4, { network: unordered({ loss: 1 }) }),
    // A reply arrives twice, the second time for a later request.
    violating("reply-repeated", { ...base, entries: 2 }, "exclusive", 9, { network: unordered({ duplication: 1 }) }),
    // Whoever holds the lock need not release it.
    broken("never-released", base, "starvationFree", 5, "p", neverReleasing),
    // A node crashes while others wait for its reply, and forgets them.
    violating("crash-forgets", base, "noDeadlock", 5, { faults: { crashRecovery: 1 } }),
    // Between requests of the same number nobody goes first.
    broken("sabotage-no-tie-break", base, "exclusive", 6, "p", {
      receive: {
        Request: (usual, state, message) =>
          message.number === state.number ? usual(state, { ...message, number: 0 }) : usual(),
      },
    }),
    // The same: each waits for the other.
    broken("sabotage-both-defer", base, "noDeadlock", 4, "p", {
      receive: {
        Request: (usual, state, message) =>
          message.number === state.number ? usual(state, { ...message, number: state.number + 1 }) : usual(),
      },
    }),
    // A node enters when the first has replied.
    broken("sabotage-one-reply-enough", { ...base, nodes: 3 }, "exclusive", 6, "p", {
      receive: { Reply: (usual, state, _, { from }) => usual({ ...state, awaited: [from] }) },
    }),
    broken("sabotage-numbers-forgotten", base, "inOrder", 4, "p", { receive: { Request: highestForgotten } }),
    // The same: who has heard of a request asks with a lower number.
    broken("sabotage-request-forgotten", base, "heard", 2, "p", { receive: { Request: highestForgotten } }),
    // A node does not count the requests that it sends, as in the program of the paper.
    broken("sabotage-sent-not-counted", { ...base, entries: 2 }, "increasing", 5, "p", {
      inputs: { acquire: highestForgotten },
    }),
    // A node that leaves replies to nobody.
    broken("sabotage-silent-release", base, "noDeadlock", 6, "p", {
      inputs: { release: (usual) => without(usual(), () => true) },
    }),
  ],
})
