/**
 * The `suite` of the shipped protocols. Unlike a user's, it must exercise all their handlers.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { systemPartsOf, withSystemParts } from "../../src/model/system-parts.ts"
import type { Expected } from "../suite-definition/expected.ts"
import type { Configuration } from "../suite-definition/suite.ts"
import { suite as define } from "./measured-suite.ts"

/**
 * Marks a model as ours. Its profile is then not a user's choice, and an earlier release may have had another; and its
 * checkpoints are migrated even if only the configuration has changed.
 */
const asShipped = (model: AnyModel): AnyModel => {
  const own = systemPartsOf(model).shipped
  const { asDeployed, corrections = [], earlier = [], rules = [] } = own ?? {}
  const shipped = {
    ...own,
    rules,
    corrections,
    // Each configuration was chosen with the rules that its report and its page list.
    unstated: [],
    earlier: earlier.map((one) => ({ ...one, overridesProfile: false })),
    ...asDeployed !== undefined && { asDeployed: (derived: AnyModel) => asShipped(asDeployed(derived)) },
  }
  const { withProperties } = model
  return {
    ...withSystemParts(model, { mayBeUnexercised: [], shipped }),
    ...withProperties !== undefined && { withProperties: (properties) => asShipped(withProperties(properties)) },
  }
}

/** Our numbers of walks are small, and were chosen for guided walks. So none of them is given up for a direct one. */
const withScheduler = (expected: Expected): Expected =>
  expected.verdict === "holds" && expected.fuzz !== undefined
    ? { ...expected, fuzz: { scheduler: "swarm", ...expected.fuzz } }
    : expected

/** Defines a suite in which no action or milestone is exempt from coverage. */
export const suite: typeof define = (definition) => {
  const defined = define(definition)
  // Configurations that share a function must still share one, so that `--set` can tell when they become identical.
  const marked = new Map<Configuration["model"], Configuration["model"]>()
  return {
    ...defined,
    configurations: defined.configurations.map((configuration) => ({
      ...configuration,
      model: marked.getOrInsertComputed(
        configuration.model,
        () => (constants) => asShipped(configuration.model(constants)),
      ),
      expected: withScheduler(configuration.expected),
    })),
  }
}
