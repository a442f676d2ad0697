/**
 * Describes a system's messages to the search that decides liveness without the dead ones, and checks the conditions of
 * that search that follow from the system's definition. `progress-messages.ts` has the argument for its soundness.
 *
 * @module
 */
import type { Action, Actions } from "../../model/actions/action.ts"
import type { AnyModel } from "../../model/model.ts"
import type { Messaging, ProgressMessaging } from "../../model/reduction/messaging.ts"
import type { Blueprint } from "../blueprint.ts"
import { type DeliveryTracker, UNDELIVERED } from "../environment/delivery-tracking.ts"

/** The actions that unblock deliveries. */
export const RECOVERIES = ["restart", "replace", "resume", "heal", "healLink", "closed"]

/** A model, and the compiled system from which it derives. */
interface Derived {
  readonly blueprint: Blueprint
  /** The actions before any variant. */
  readonly actions: Actions<any>
  readonly deliveries: DeliveryTracker | undefined
  readonly model: AnyModel
  /** Whether a variant has replaced an action. */
  readonly isGuarded: (action: string) => boolean
  /** The model with audited guards, and with `tracking` applied to the actions that track first deliveries. */
  readonly audited: (tracking: (action: Action<any>, name: string) => Action<any>) => AnyModel
}

/** Why fairness may not drain the dead messages, or may depend on them in a way that the search does not follow. */
const obstacleIn = ({ actions, blueprint, model }: Derived): string | undefined => {
  if (blueprint.tracksDeliveries && blueprint.definition.network.loss === "unbounded") {
    return "both loss and duplication are unbounded"
  }
  const changed = ["deliver", "tick", ...RECOVERIES].find((name) =>
    actions[name]?.fairness !== model.actions[name]?.fairness
  )
  if (changed !== undefined) return `a variant changes the fairness of ${changed}`
  return Object.keys(model.fairness ?? {}).length > 0 ? "the model has fair groups" : undefined
}

/** Whether the system itself lets a dead message disable an action, or fulfil its obligations. */
const isFragile = ({ definition: { network }, detector, faults, isPatient }: Blueprint, action: string): boolean => {
  if (action === "timeout") return isPatient || detector?.kind === "failStop"
  if (action === "tick") return network.delay !== undefined
  // A channel could deliver its dead messages, and lose each live one.
  const budgets = [network.loss, network.disconnects, ...faults.map(({ total }) => total)]
  return action === "deliver" && network.order !== "unordered" && budgets.includes("unbounded")
}

/** Sending a dead message changes a reduced state every time, and a real one only once. That must oblige nothing. */
const overlookingSends = (deliveries: DeliveryTracker, action: Action<any>): Action<any> => ({
  ...action,
  run: (s, args) => deliveries.overlookingSends(() => action.run(s, args)),
})

/** A loss that leaves its message in flight as a duplicate, which need not arrive. That only adds behaviours. */
const untracking = (lose: Action<any>): Action<any> => ({
  ...lose,
  run: (s, args: { readonly envelope: unknown }) => {
    const update = s[UNDELIVERED].has(args.envelope) && lose.run(s, args)
    return update && { ...update, network: {} }
  },
})

/** Adapts the description of a system's messages to liveness: see {@link Messaging.forProgress}. */
export const progressMessagingOf = (
  messaging: Messaging<AnyModel>,
  mayBeSimplified: boolean,
  derived: Derived,
): ProgressMessaging<AnyModel> | string => {
  const obstacle = obstacleIn(derived)
  if (obstacle !== undefined) return obstacle
  const { audited, blueprint, deliveries, isGuarded, model } = derived
  const { loss } = blueprint.definition.network
  // Under eventual synchrony a late message holds up the timers, unless it is no longer tracked.
  const isLateLikeLost = !messaging.waitsForMessages && (deliveries !== undefined || !blueprint.isPatient)
  const simplifiesLosses = mayBeSimplified && loss !== 0 && isLateLikeLost
  const budget = loss === "unbounded" ? Infinity : loss
  return {
    ...messaging,
    model: audited((action, name) =>
      name === "lose" && simplifiesLosses ? untracking(action) : overlookingSends(deliveries!, action)
    ),
    tainted: [...messaging.tainted, ...messaging.frozen],
    frozen: [],
    tracked: deliveries && [UNDELIVERED],
    simplifiesLosses,
    hasGuards: Object.keys(model.actions).some(isGuarded),
    postponed: simplifiesLosses && deliveries === undefined ? budget : 0,
    isFragile: (action) => isFragile(blueprint, action) || (messaging.hasTestedAbsence() && isGuarded(action)),
  }
}
