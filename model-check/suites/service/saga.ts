/**
 * The saga suite: an order completes or is compensated despite crashes and message loss, and seeded bugs.
 *
 * @module
 */
import { failStop } from "../../../spec/commit/fail-stop.ts"
import { asLemmas } from "../../../spec/lemma.ts"
import { orchestratorsWait, sagaEnds, sagaProperties } from "../../../spec/service/index.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
import {
  andThen,
  type AnyNetwork,
  type Clock,
  defer,
  type Faults,
  fifo,
  ignore,
  isQuiet,
  system,
  timersWhen,
  unordered,
} from "../../../src/index.ts"
import { saga } from "../../../src/service/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { fuzzed, holds } from "../rows.ts"
import { afterPredecessorSent, next, withBug } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import {
  accepted,
  hasCompensated,
  type OrderConstants,
  orderConstants,
  ordersOf,
  outcomeOf,
  refused,
  rejectedEarly,
  sagaEnded,
  shopOf,
  type ShopVariant,
} from "./order.ts"
import { sagaPage } from "./saga.page.ts"
import { awkward, awkwardSafety } from "./saga/awkward.ts"
import { withSagaDuties } from "./saga/duties.ts"
import { falsy, falsyProperties } from "./saga/falsy.ts"

/** The network and faults of a configuration. By default, messages are duplicated and delayed. */
interface Scenario extends Timing, ShopVariant {
  readonly network?: AnyNetwork
  readonly faults?: Faults
  readonly clock?: Clock
  /** Whether the orchestrator may abort at a deadline. */
  readonly deadline?: boolean
  /** Whether the process `order1` ran another saga before, whose last request is still in flight. */
  readonly hadEarlierSaga?: boolean
  /** Whether the duties of the orchestrators and the services are checked too. It needs a deadline. */
  readonly hasDuties?: boolean
}

const earlierSaga = {
  target: "order1",
  change: afterPredecessorSent("payment", { _tag: "DoStep", saga: "order0", step: "charge" }),
}

const shop = (constants: OrderConstants, scenario: Scenario) => {
  const orders = shopOf(constants, scenario)
  const made = saga({
    ...orders,
    ...scenario.deadline === true && { deadline: 10 },
    clock: scenario.clock,
    network: scenario.network ?? unordered({ duplication: "unbounded" }),
    faults: scenario.faults ?? {},
  })
  if (scenario.hasDuties) return withSagaDuties(made, orders.sagas)
  if (!scenario.hadEarlierSaga) return made
  return system({ ...made.definition, processes: withBug(made.definition.processes, earlierSaga) })
}

type PropertySet = PropertySource<ReturnType<typeof shop>, OrderConstants, Scenario>

const safety: PropertySet = (system, constants, scenario) => ({
  ...sagaProperties(system, ordersOf(constants)),
  orchestratorsWait: orchestratorsWait(
    system,
    ordersOf(constants, scenario),
    scenario.deadline === true,
  ),
})
const timerDurations: PropertySet = (system) => lasts(system, "order1", { retry: 1, deadline: 10 })
const ends = ((system, constants, { deadline = false }) => ({
  ends: sagaEnds(system, ordersOf(constants), (order) => deadline ? ["done", "undone"] : [outcomeOf(constants)(order)]),
})) satisfies PropertySet

/** Where no timer fires, this is a lemma, since a safe change may rely on a retry. */
const endsUnaided: PropertySet = (system, constants, scenario) => asLemmas(ends(system, constants, scenario))

const { again, broken, modelWith, violating } = configurationRows(shop, [safety, ends], {})

/** Any message may be lost, at any time. */
const lossy: Scenario = { network: unordered({ duplication: "unbounded", loss: "unbounded" }) }

/** Processes crash and recover without bound, one at a time. */
const crashes: Scenario = { faults: { crashRecovery: { total: "unbounded", maxConcurrent: 1 } } }

/** The stock step waits forever on an ordered channel. Early retries would fill that channel. */
const waitsOnFifo: Scenario = {
  network: fifo(),
  deadline: true,
  isPatient: true,
  timers: (model) =>
    timersWhen(
      model,
      "a request is repeated only when no message is in flight",
      (s, { timer }) => timer !== "retry" || isQuiet(s),
    ),
}

/** The variants of steps that the other fuzzed configuration lacks, under the same faults. */
const allVariants: Scenario = {
  ...waitsOnFifo,
  hasPivot: true,
  throws: true,
  hasDuties: true,
  network: fifo({ loss: 2, duplication: 2 }),
  faults: { crashRecovery: 2 },
}

/** The suite `service/saga`. */
export const sagaSuite: Suite = suite({
  name: "service/saga",
  page: sagaPage,
  description: "An order across several services that completes or is compensated, without distributed locks",
  source: "Garcia-Molina and Salem, Sagas (1987); Richardson, Microservices Patterns (2018), chapter 4",
  constants: orderConstants,
  pairwise: {
    features: {
      compensation: hasCompensated,
      // No step of the second order is rejected, so only its deadline can abort it.
      deadline: ({ state }) => state.order2.phase.startsWith("undo"),
    },
    progress: sagaEnded,
  },
  // dprint-ignore
  configurations: [
    holds("all-done", "No faults", {
      constants: accepted, model: modelWith({ network: unordered(), timers: failStop }, safety, endsUnaided),
    }),
    holds("refused", "The last step is rejected, and messages are duplicated", {
      constants: refused, model: modelWith({}, safety, ends),
    }),
    holds("refused-at-once", "The first step is rejected", {
      constants: { ...rejectedEarly, refused: 1 }, model: modelWith({}, safety, ends),
    }),
    holds("lossy", "A step is rejected, and messages are lost without limit", {
      constants: rejectedEarly, model: modelWith(lossy, safety, ends),
    }),
    holds("crashes", "A step is rejected, and processes crash repeatedly", {
      constants: rejectedEarly, model: modelWith(crashes, safety, ends),
    }),
    holds("crashes-3", "Three services, repeated crashes, and a deadline that may expire at any time", {
      constants: refused, model: modelWith({ ...crashes, deadline: true, hasDuties: true }, safety),
    }),
    holds("deadline", "Two services, repeated crashes, and a deadline that may expire at any time", {
      constants: rejectedEarly, model: modelWith({ ...crashes, deadline: true }, safety, ends),
    }),
    holds("deadline-pivot", "Messages are lost, and the deadline may expire before the pivot step", {
      constants: { ...rejectedEarly, refused: 0 },
      model: modelWith({ ...lossy, deadline: true, hasPivot: true }, safety, ends),
    }),
    holds("in-time", "Messages take up to one tick", {
      constants: rejectedEarly,
      model: modelWith(
        { deadline: true, clock: {}, network: unordered({ delay: { min: 0, max: 1 } }) },
        safety,
        timerDurations,
      ),
    }),
    holds("two-orders", "Two orders, with deadlines", {
      constants: { ...rejectedEarly, orders: 2 }, model: modelWith({ deadline: true }, safety),
    }),
    holds("last-item", "Two customers order the last item, and one order is compensated", {
      constants: { ...refused, orders: 2 }, model: modelWith({ hasOneItem: true }, safety),
    }),
    holds("item-comes-back", "One order waits for an item that another order releases", {
      constants: { ...refused, orders: 2 }, model: modelWith({ isPatient: true }, safety, ends),
    }),
    fuzzed("all-faults-5", "Two orders on three services: deadlines, crashes, lost messages and duplicates", {
      constants: { ...refused, orders: 2 }, fuzz: { walks: 300, depth: 150, scheduler: "profiles" },
      model: modelWith(
        { deadline: true, network: unordered({ loss: 2, duplication: 2 }), faults: { crashRecovery: 2 } },
        safety,
        ends,
      ),
      covers: ["compensation + deadline + loss + duplication + crashRecovery"],
    }),
    fuzzed("pivot-all-faults-5", "All faults on ordered channels, with a pivot, and steps that wait or throw", {
      constants: { ...refused, orders: 2 }, fuzz: { walks: 60, depth: 150, scheduler: "profiles" },
      model: modelWith(allVariants, safety, ends),
    }),
    holds("step-throws", "The second step throws", {
      constants: rejectedEarly, model: modelWith({ throws: true }, safety, ends),
    }),
    holds("deadline-fifo", "A step waits on an ordered channel until the deadline", {
      constants: rejectedEarly, model: modelWith(waitsOnFifo, safety, ends),
    }),
    holds("past-the-pivot", "A step follows the pivot, compensations wait or throw, and an orchestrator crashes", {
      constants: { ...accepted, orders: 2 }, ignores: ["orders", "steps", "refused"],
      model: awkward.modelWith({}, awkwardSafety),
    }),
    holds("next-saga", "A request of the orchestrator's previous saga is still in flight", {
      constants: accepted, model: modelWith({ hadEarlierSaga: true }, safety, ends),
    }),
    broken(
      "sabotage-any-saga-accepted",
      "The orchestrator takes the response for another saga's step of the same name for its own",
      {
        constants: accepted, scenario: { hadEarlierSaga: true }, violates: "whole", steps: 7, target: "order",
        bug: { receive: (original, state, response) => original(state, { ...response, saga: "order1" }) },
      },
    ),
    // An exception in a step drops its request, as the runtime does for any handler that throws.
    broken("sabotage-exception-drops-request", "A service drops the request for a step that throws", {
      constants: rejectedEarly, scenario: { throws: true }, violates: "ends", steps: 3,
      target: "stock", bug: { receive: { DoStep: () => ignore } },
    }),
    broken("sabotage-waiting-blocks-channel", "A waiting request stays at the head of an ordered channel", {
      constants: rejectedEarly, scenario: waitsOnFifo, violates: "ends", steps: 4, target: "stock",
      bug: {
        receive: {
          DoStep: (original) => {
            const reaction = original()
            return reaction._tag === "Ignored" ? defer : reaction
          },
        },
      },
    }),
    violating("cannot-be-undone", "A compensation never succeeds", {
      constants: rejectedEarly, scenario: { isStuck: true }, violates: "ends", steps: 5,
    }),
    broken("sabotage-log-forgotten", "The orchestrator keeps its log in memory", {
      constants: accepted, scenario: { faults: { crashRecovery: 1 } }, violates: "ends", steps: 4,
      target: "order", bug: { forgets: ["phase", "at"] },
    }),
    broken("sabotage-asks-once", "The orchestrator does not retry", {
      constants: accepted, scenario: lossy, violates: "ends", steps: 4,
      target: "order", bug: { timers: { retry: () => ignore } },
    }),
    broken("sabotage-never-undone", "The orchestrator compensates only the last step", {
      constants: refused, violates: "whole", steps: 9, target: "order",
      bug: {
        receive: {
          StepUndone: (original, state, message) => original({ ...state, at: 0 }, { ...message, step: "charge" }),
        },
      },
    }),
    broken("sabotage-undone-twice", "A compensation is not idempotent", {
      constants: rejectedEarly, violates: "once", steps: 7, target: "payment",
      bug: { receive: { UndoStep: (original, log) => original({ ...log, steps: { "order1: charge": "done" } }) } },
    }),
    // The stock service forgets that it rejected the second order, and accepts a duplicate once the item is returned.
    broken("sabotage-refusal-forgotten", "The stock service does not record that it rejected a step", {
      constants: { ...refused, orders: 2 }, scenario: { hasOneItem: true }, violates: "whole", steps: 16,
      target: "stock",
      bug: {
        receive: {
          DoStep: (original, log) => {
            const { "order2: take": outcome, ...steps } = log.steps
            return outcome === "undone" ? original({ ...log, steps }) : original()
          },
        },
      },
    }),
    broken("sabotage-hanging", "A service runs a step although it has logged its compensation", {
      constants: accepted, scenario: { deadline: true }, violates: "whole", steps: 5,
      target: "payment", bug: { receive: { DoStep: (original, log) => original({ ...log, steps: {} }) } },
    }),
    again(
      "sabotage-refusal-forgotten-out-of-order",
      "A participant forgets a rejection, so a step takes effect out of order",
      { repeats: "sabotage-refusal-forgotten", violates: "inOrder", steps: 15 },
    ),
    again("sabotage-asks-once-untimed", "The orchestrator sends a request only once, and then waits without a timer", {
      repeats: "sabotage-asks-once", violates: "orchestratorsWait", steps: 2,
    }),
    holds("falsy-data", "Steps and compensations return 0 or null, the last step is rejected, and messages are duplicated", {
      constants: refused, model: falsy.modelWith({}, falsyProperties),
    }),
    falsy.broken("sabotage-falsy-data-lost", "A service keeps its old data if a step returns 0", {
      constants: refused, violates: "dataAsReturned", steps: 2, target: "payment",
      bug: {
        receive: {
          DoStep: (original, { kept }) => andThen(original(), (after) => next({ ...after, kept: after.kept || kept })),
        },
      },
    }),
  ],
})
