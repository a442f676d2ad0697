/**
 * The `suite` of the shipped protocols. Unlike a user's, it must exercise all their handlers.
 *
 * @module
 */
import { suite as define } from "../suite-definition/suite.ts"

/** Defines a suite in which no action or milestone is exempt from coverage. */
export const suite: typeof define = (definition) => {
  const defined = define(definition)
  return {
    ...defined,
    configurations: defined.configurations.map((configuration) => ({
      ...configuration,
      model: (constants) => ({ ...configuration.model(constants), mayBeUnexercised: [] }),
    })),
  }
}
