/**
 * Asks whether a check includes the rules that unbounded duplication makes costly. Neither default is safe: without
 * them, a pass says nothing about the deployed protocol, and with them a blocked run may have no terminal state.
 * Walks and model-based tests ask too, since they would otherwise blame a correct port of the deployed rules.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import { systemPartsOf, withSystemParts } from "../../src/model/system-parts.ts"

/** @throws InvalidDefinition if the model omits a deployed rule that the program has not turned off. */
export const requireStatedRules = (model: AnyModel, isExempt?: () => boolean): void => {
  const unstated = systemPartsOf(model).shipped?.unstated ?? []
  if (unstated.length === 0 || isExempt?.()) return
  const all = (value: boolean): string => `{ ${unstated.map((option) => `${option}: ${value}`).join(", ")} }`
  const reason =
    `the network of ${model.name} has unbounded duplication, so the deployed rules would retransmit after ` +
    `each redelivery. Bound the duplication, or pass the protocol ${all(false)} to check it without that. ` +
    `With ${all(true)}, it has the deployed rules, but far more states, and deadlockFree may miss a run that is blocked`
  throw new InvalidDefinition({ reason })
}

/** Exempts a model from that question, for a search that only finds a path among the steps that the model has. */
export const withRulesAccepted = (model: AnyModel): AnyModel => {
  const { shipped } = systemPartsOf(model)
  return shipped?.unstated?.length ? withSystemParts(model, { shipped: { ...shipped, unstated: [] } }) : model
}
