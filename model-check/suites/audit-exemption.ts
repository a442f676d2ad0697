/**
 * The shipped configurations skip the audits, because `test/model-check/suites/insertion-order.slow.test.ts` runs them.
 *
 * @module
 */
import { orderIndependent } from "../../src/model/reduction/order-independent.ts"
import type { Suite } from "../suite-definition/suite.ts"

/** Exempts all configurations of a shipped suite from the audits. */
export const withoutAudits = (suite: Suite): Suite => ({
  ...suite,
  configurations: suite.configurations.map((configuration) => ({
    ...configuration,
    model: (constants) => orderIndependent(configuration.model(constants)),
  })),
})
