/**
 * The model against which real runs are compared. A search may omit whatever cannot change its verdict, but a real run
 * has it all. Every such shortcut is undone here.
 *
 * @module
 */
import { withIgnoredDeliveries } from "../../../src/model/ignored-deliveries.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { withoutView } from "../../../src/model/reduction/counter-abstraction.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"

/** A model with every rule that a deployment of it has. */
export const deployedModel = (model: AnyModel): AnyModel => systemPartsOf(model).shipped?.asDeployed?.(model) ?? model

/**
 * The `model` whose behaviours are the real runs of a given one. Its variants for clock readings and for earlier
 * releases derive from `base`, since a system recognises its own actions by their identity.
 */
export const loggedModel = (given: AnyModel): { readonly model: AnyModel; readonly base: AnyModel } => {
  const base: AnyModel = {
    // A log has the actual numbers, not their representatives under a view.
    ...withoutView(deployedModel(given)),
    // A deployment survives every error of a callback, so its trace is a behaviour.
    expectsFailures: true,
  }
  return { model: withIgnoredDeliveries(base), base }
}
