/**
 * A search omits the delivery of an ignored message that stays in flight, since it changes nothing. An observer of a
 * real process sees such deliveries, so a model that is compared with one needs them as steps.
 *
 * @module
 */
import { Record } from "effect"
import type { Action, Actions } from "./actions/action.ts"
import type { AnyModel } from "./model.ts"

/** Marks the arguments of a delivery. A variant that guards the action passes them on, so it keeps its guard. */
export const OBSERVED: unique symbol = Symbol.for("touchstone/observed")

const observed = (action: Action<any>, name: string): Action<any> =>
  name === "deliver" || name === "redeliver"
    ? { ...action, run: (s, args) => action.run(s, { ...args, [OBSERVED]: true }) }
    : action

/** The same model, in which each delivery of an ignored message is a step. */
export const withIgnoredDeliveries = (model: AnyModel): AnyModel =>
  model.processes === undefined ? model : { ...model, actions: Record.map(model.actions as Actions<any>, observed) }
