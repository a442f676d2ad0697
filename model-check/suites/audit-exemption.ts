/**
 * The shipped configurations skip the audits, because `test/model-check/suites/insertion-order.slow.test.ts` runs them.
 *
 * @module
 */
import { orderIndependent } from "../../src/model/reduction/order-independent.ts"
import type { Configuration, Suite } from "../suite-definition/suite.ts"

/** Exempts all configurations of a shipped suite from the audits. */
export const withoutAudits = (suite: Suite): Suite => {
  // Configurations that share a function must still share one, so that `--set` can tell when they become identical.
  const exempted = new Map<Configuration["model"], Configuration["model"]>()
  const configurations = suite.configurations.map(({ model, ...others }) => ({
    ...others,
    model: exempted.getOrInsertComputed(model, () => (constants) => orderIndependent(model(constants))),
  }))
  return { ...suite, configurations }
}
