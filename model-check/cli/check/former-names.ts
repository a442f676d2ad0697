/**
 * The names that the properties of shipped configurations had in earlier releases. A checkpoint refers to properties by
 * name throughout, so its search continues under the names with which it started.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Expected } from "../../suite-definition/expected.ts"

/** The names in a checkpoint, by the present names of their properties. */
export type FormerNames = { readonly [present: string]: string }

/** The balancers' properties up to 0.20.0. */
export const FORMER_NAMES: FormerNames = {
  everyBackendHasKeys: "everybodyHasKeys",
  minimalDisruption: "onlyItsKeysMove",
  noBackendStarves: "nobodyStarves",
  probabilityMatchesWeight: "asLikelyAsWeighted",
  samplingMatchesDistribution: "thrownAsLikely",
}

/** Renames the properties of a model, and keeps their order. */
export const modelNamed = (model: AnyModel, names: FormerNames): AnyModel =>
  Object.keys(names).length === 0 ? model : {
    ...model,
    properties: Object.fromEntries(Object.entries(model.properties).map(([name, one]) => [names[name] ?? name, one])),
  }

/** Renames the property that a configuration is expected to violate. */
export const expectedNamed = (expected: Expected, names: FormerNames): Expected =>
  expected.verdict === "violated" && Object.hasOwn(names, expected.property)
    ? { ...expected, property: names[expected.property] }
    : expected
