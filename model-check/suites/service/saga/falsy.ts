/**
 * A saga whose services' data are falsy at all times. The other rows keep a journal in the data, which is never falsy.
 *
 * @module
 */
import { sagaEnds } from "../../../../spec/service/index.ts"
import { unordered } from "../../../../src/index.ts"
import { saga, type SagaStep } from "../../../../src/service/index.ts"
import { configurationRows } from "../../configuration-rows.ts"
import { falsySamples } from "../../falsy-samples.ts"
import { type OrderConstants, ordersOf, outcomeOf } from "../order.ts"

/** The data before a step. */
const INITIAL = false

/** The data after each step, and after its compensation. Both kinds of function return 0 and null. */
const DONE = falsySamples(3)
const UNDONE = [null, 0, 0]

const stepsOf = ({ refused, steps }: OrderConstants): ReadonlyArray<SagaStep> =>
  ordersOf({ orders: 1, refused, steps })["order1"].map((step, at) => ({
    ...step,
    does: () => at + 1 === refused ? undefined : DONE[at],
    undoes: () => UNDONE[at],
  }))

const shop = (constants: OrderConstants) => {
  const steps = stepsOf(constants)
  return saga({
    sagas: { order1: steps },
    services: Object.fromEntries(steps.map(({ service }) => [service, INITIAL])),
    network: unordered({ duplication: "unbounded" }),
  })
}

/** The properties of that saga. */
export const falsyProperties = (system: ReturnType<typeof shop>, constants: OrderConstants) => {
  const steps = stepsOf(constants)
  return {
    dataAsReturned: system.always((s) =>
      steps.every(({ name, service }, at) => {
        const status = s.steps[service][`order1: ${name}`]
        if (status === undefined || at + 1 === constants.refused) return s.kept[service] === INITIAL
        return s.kept[service] === (status === "done" ? DONE : UNDONE)[at]
      })
    ),
    ends: sagaEnds(system, { order1: steps }, (order) => [outcomeOf(constants)(order)]),
  }
}

/** The row constructors of that saga. */
export const falsy = configurationRows(shop, [falsyProperties], {})
