/**
 * Shipped configurations for benchmarks. They are not modified: a property that a benchmark drops is a cost that it hides.
 *
 * @module
 */
import type { Expected } from "../../model-check/suite-definition/expected.ts"
import { suites } from "../../model-check/suites/index.ts"
import type { AnyModel } from "../../src/index.ts"

/** The configuration with a full name, such as `replication/raft-cluster/everything-5`. */
export const shippedConfiguration = (name: string): { readonly model: AnyModel; readonly expected: Expected } => {
  for (const suite of suites) {
    const found = suite.configurations.find((configuration) => `${suite.name}/${configuration.name}` === name)
    if (found !== undefined) return { model: found.model(found.constants), expected: found.expected }
  }
  throw new Error(`there is no configuration ${name}`)
}
