/**
 * How each protocol of the README's table is fuzzed with fast-check. `npm run fuzz` runs this plan, and the table and
 * the protocols' pages report it.
 *
 * @module
 */
import { isDecidedByWalks } from "../../model-check/engine/walk/walk.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import type { AnyModel } from "../../src/index.ts"

/** The least number of behaviours that fast-check generates for each protocol. */
export const RUNS = 100

/** The plans, by suite name. */
export const PLANS = Object.fromEntries(Object.entries(CORE_PROTOCOLS).map(([name, { plan }]) => [name, plan]))

/**
 * The model that is fuzzed for a suite. It omits the witnesses of combined faults, which the suite's own walks reach.
 *
 * @throws if the suite has no plan, or lacks the plan's configuration or constant.
 */
export const fuzzedModel = ({ configurations, name }: Suite): AnyModel => {
  const plan = PLANS[name]
  const configuration = configurations.find(({ name }) => name === plan?.configuration)
  if (configuration === undefined) throw new Error(`name a configuration of ${name} in core-protocols.ts`)
  const { constants, covers = [] } = configuration
  const unknown = Object.keys(plan.size).find((constant) => !(constant in constants))
  if (unknown !== undefined) throw new Error(`${name} has no constant ${unknown}; correct core-protocols.ts`)
  const model = configuration.model({ ...constants, ...plan.size })
  const properties = Object.entries(model.properties).filter(([name]) => !covers.includes(name))
  return { ...model, properties: Object.fromEntries(properties) }
}

/** The properties of that model that a generated behaviour can violate. */
export const fuzzedProperties = (suite: Suite): ReadonlyArray<string> =>
  Object.entries(fuzzedModel(suite).properties)
    .filter(([, property]) => property.sought === "counterexample" && isDecidedByWalks(property)).map(([name]) => name)
    // Its deadline can be more steps than a behaviour has.
    .filter((name) => name !== "recoversInTime")

/** The size of that model in words: `5 participants`. */
export const fuzzedSize = ({ name }: Suite): string => {
  const [[constant, value]] = Object.entries(PLANS[name].size)
  return `${Array.isArray(value) ? value.length : value} ${PLANS[name].unit ?? constant}`
}
