/**
 * Configurations that have the elections of a deployment, and had simpler ones up to release 0.6.0.
 *
 * @module
 */
import type { AnyModel } from "../../../../src/index.ts"
import { systemPartsOf, withSystemParts } from "../../../../src/model/system-parts.ts"
import type { RaftOptions } from "../../../../src/replication/index.ts"
import { despiteRedelivery, extended } from "./scenarios.ts"

/**
 * Builds models with all rules of a deployment. Stored traces and paths are read with the `former` options, and
 * checkpoints are searched again.
 */
export const withDeployedElections =
  <K>(modelOf: (options: Partial<RaftOptions>) => (constants: K) => AnyModel, former: Partial<RaftOptions> = {}) =>
  (constants: K): AnyModel => {
    const [model, released] = [{ ...extended, ...despiteRedelivery }, former].map((options) =>
      modelOf(options)(constants)
    )
    const earlier = systemPartsOf(released).shipped!.earlier.map((settings) => ({
      ...settings,
      isExact: false,
      applyTo: ({ properties }: AnyModel) => settings.applyTo({ ...released, properties }),
    }))
    return withSystemParts(model, { shipped: { ...systemPartsOf(model).shipped!, earlier } })
  }
