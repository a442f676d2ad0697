/**
 * Configurations that have the elections of a deployment, and had simpler ones up to release 0.6.0.
 *
 * @module
 */
import type { AnyModel } from "../../../../src/index.ts"
import { isBefore } from "../../../../src/model/shipped-rules.ts"
import { systemPartsOf, withSystemParts } from "../../../../src/model/system-parts.ts"
import type { RaftOptions } from "../../../../src/replication/index.ts"
import { despiteRedelivery, extended } from "./scenarios.ts"

const hadSimplerElections = ({ release }: { readonly release: string }): boolean => isBefore(release, "0.7.0")

/**
 * Builds models with all rules of a deployment. Traces and paths up to 0.6.0 are read with the `former` options, and
 * such checkpoints are searched again.
 */
export const withDeployedElections =
  <K>(modelOf: (options: Partial<RaftOptions>) => (constants: K) => AnyModel, former: Partial<RaftOptions> = {}) =>
  (constants: K): AnyModel => {
    const [model, released] = [{ ...extended, ...despiteRedelivery }, former].map((options) =>
      modelOf(options)(constants)
    )
    const shipped = systemPartsOf(model).shipped!
    const later = shipped.earlier.filter((settings) => !hadSimplerElections(settings))
    const simpler = systemPartsOf(released).shipped!.earlier.filter(hadSimplerElections).map((settings) => ({
      ...settings,
      isExact: false,
      applyTo: ({ properties }: AnyModel) => settings.applyTo({ ...released, properties }),
    }))
    return withSystemParts(model, { shipped: { ...shipped, earlier: [...later, ...simpler] } })
  }
