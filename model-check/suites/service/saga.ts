/**
 * The saga suite: an order completes or is compensated despite crashes and message loss, and seeded bugs.
 *
 * @module
 */
import { failStop } from "../../../spec/commit/fail-stop.ts"
import { orchestratorsWait, sagaEnds, sagaProperties } from "../../../spec/service/index.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
import {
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
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { afterPredecessorSent, withBug } from "../sabotage.ts"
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

/** The network and faults of a configuration. By default, messages are duplicated and delayed. */
interface Scenario extends Timing, ShopVariant {
  readonly network?: AnyNetwork
  readonly faults?: Faults
  readonly clock?: Clock
  /** Whether the orchestrator may abort at a deadline. */
  readonly deadline?: boolean
  /** Whether the process `order1` ran another saga before, whose last request is still in flight. */
  readonly hadEarlierSaga?: boolean
}

const earlierSaga = {
  target: "order1",
  change: afterPredecessorSent("payment", { _tag: "DoStep", saga: "order0", step: "charge" }),
}

const shop = (constants: OrderConstants, scenario: Scenario) => {
  const made = saga({
    ...shopOf(constants, scenario),
    ...scenario.deadline === true && { deadline: 10 },
    clock: scenario.clock,
    network: scenario.network ?? unordered({ duplication: "unbounded" }),
    faults: scenario.faults ?? {},
  })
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
const ends: PropertySet = (system, constants, { deadline = false }) => ({
  ends: sagaEnds(system, ordersOf(constants), (order) => deadline ? ["done", "undone"] : [outcomeOf(constants)(order)]),
})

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

/** The suite `service/saga`. */
export const sagaSuite: Suite = suite({
  name: "service/saga",
  aliases: ["saga"],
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
  configurations: [
    holds("all-done", accepted, modelWith({ network: unordered(), timers: failStop }, safety, ends)),
    holds("refused", refused, modelWith({}, safety, ends)),
    holds("refused-at-once", { ...rejectedEarly, refused: 1 }, modelWith({}, safety, ends)),
    holds("lossy", rejectedEarly, modelWith(lossy, safety, ends)),
    holds("crashes", rejectedEarly, modelWith(crashes, safety, ends)),
    holds("crashes-3", refused, modelWith({ ...crashes, deadline: true }, safety)),
    holds("deadline", rejectedEarly, modelWith({ ...crashes, deadline: true }, safety, ends)),
    holds(
      "deadline-pivot",
      { ...rejectedEarly, refused: 0 },
      modelWith({ ...lossy, deadline: true, hasPivot: true }, safety, ends),
    ),
    holds(
      "in-time",
      rejectedEarly,
      modelWith(
        { deadline: true, clock: {}, network: unordered({ delay: { min: 0, max: 1 } }) },
        safety,
        timerDurations,
      ),
    ),
    holds("two-orders", { ...rejectedEarly, orders: 2 }, modelWith({ deadline: true }, safety)),
    holds("last-item", { ...refused, orders: 2 }, modelWith({ hasOneItem: true }, safety)),
    holds("item-comes-back", { ...refused, orders: 2 }, modelWith({ isPatient: true }, safety, ends)),
    fuzzed(
      "all-faults-5",
      { ...refused, orders: 2 },
      modelWith(
        { deadline: true, network: unordered({ loss: 2, duplication: 2 }), faults: { crashRecovery: 2 } },
        safety,
        ends,
      ),
      { walks: 300, depth: 150, scheduler: "profiles" },
      "compensation + deadline + loss + duplication + crashRecovery",
    ),
    holds("step-throws", rejectedEarly, modelWith({ throws: true }, safety, ends)),
    holds("deadline-fifo", rejectedEarly, modelWith(waitsOnFifo, safety, ends)),
    holds("next-saga", accepted, modelWith({ hadEarlierSaga: true }, safety, ends)),
    // The orchestrator takes the response for another saga's step of the same name for its own.
    broken("sabotage-any-saga-accepted", accepted, "whole", 7, "order", {
      receive: (original, state, response) => original(state, { ...response, saga: "order1" }),
    }, { hadEarlierSaga: true }),
    // An exception in a step drops its request, as the runtime does for any handler that throws.
    broken(
      "sabotage-exception-drops-request",
      rejectedEarly,
      "ends",
      3,
      "stock",
      { receive: { DoStep: () => ignore } },
      { throws: true },
    ),
    // A request that must wait stays at the head of its channel.
    broken("sabotage-waiting-blocks-channel", rejectedEarly, "ends", 4, "stock", {
      receive: {
        DoStep: (original) => {
          const reaction = original()
          return reaction._tag === "Ignored" ? defer : reaction
        },
      },
    }, waitsOnFifo),
    // The compensation of the first step never succeeds.
    violating("cannot-be-undone", rejectedEarly, "ends", 5, { isStuck: true }),
    // The orchestrator has its log in memory only.
    broken("sabotage-log-forgotten", accepted, "ends", 4, "order", { forgets: ["phase", "at"] }, {
      faults: { crashRecovery: 1 },
    }),
    // The orchestrator never retries a step.
    broken("sabotage-asks-once", accepted, "ends", 4, "order", { timers: { retry: () => ignore } }, lossy),
    // The orchestrator reports a saga as compensated after only its latest step is.
    broken("sabotage-never-undone", refused, "whole", 9, "order", {
      receive: {
        StepUndone: (original, state, message) => original({ ...state, at: 0 }, { ...message, step: "charge" }),
      },
    }),
    // The payment service refunds again on every duplicate compensation request.
    broken("sabotage-undone-twice", rejectedEarly, "once", 7, "payment", {
      receive: { UndoStep: (original, log) => original({ ...log, steps: { "order1: charge": "done" } }) },
    }),
    // The stock service forgets that it rejected the second order, and accepts a duplicate once the item is returned.
    broken("sabotage-refusal-forgotten", { ...refused, orders: 2 }, "whole", 16, "stock", {
      receive: {
        DoStep: (original, log) => {
          const { "order2: take": outcome, ...steps } = log.steps
          return outcome === "undone" ? original({ ...log, steps }) : original()
        },
      },
    }, { hasOneItem: true }),
    // A service does not remember a compensation that arrived before its step.
    broken("sabotage-hanging", accepted, "whole", 5, "payment", {
      receive: { DoStep: (original, log) => original({ ...log, steps: {} }) },
    }, { deadline: true }),
    // A participant forgets a rejection, so a step takes effect out of order.
    again("sabotage-refusal-forgotten-out-of-order", "sabotage-refusal-forgotten", {}, "inOrder", 15),
    // The orchestrator sends a request only once, and then waits without a timer.
    again("sabotage-asks-once-untimed", "sabotage-asks-once", {}, "orchestratorsWait", 2),
  ],
})
