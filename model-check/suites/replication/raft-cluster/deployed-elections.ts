/**
 * Configurations that have the elections of a deployment, and had simpler ones up to release 0.6.0.
 *
 * @module
 */
import type { AnyModel } from "../../../../src/index.ts"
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
    const earlier = released.shipped!.earlier.map((settings) => ({
      ...settings,
      isExact: false,
      applyTo: ({ properties }: AnyModel) => settings.applyTo({ ...released, properties }),
    }))
    return { ...model, shipped: { ...model.shipped!, earlier } }
  }
