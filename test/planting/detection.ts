/**
 * Finds a configuration that reports a planted bug, at little cost.
 *
 * @module
 */
import { Effect, Result } from "effect"
import { check } from "../../model-check/check/check.ts"
import { optionsFor } from "../../model-check/check/configured-search.ts"
import { type WalkOptions, WalkSearch } from "../../model-check/engine/walk/walk-search.ts"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import type { PreliminaryCheck } from "../../model-check/suites/size-plan.ts"
import type { AnyModel } from "../../src/index.ts"
import { type Bug, planted } from "./planted-bug.ts"

/** Ends at the first violation, without shrinking its counterexample, which would take long. */
const failsWalk = (model: AnyModel, options: WalkOptions): boolean => {
  const search = new WalkSearch(model, options)
  const isViolated = (): boolean => search.report().verdict === "violated"
  // A report is costly, so it waits for a turn that is no requested walk: either shrinking, or an extra walk.
  for (let before = search.progress().walks; !search.run(0); before = search.progress().walks) {
    if (search.progress().walks === before && isViolated()) return true
  }
  return isViolated()
}

/** Whether the search or the walks of a configuration violate a property of a model. */
export const hasCounterexample = (whole: AnyModel, { expected, maxStates }: PreliminaryCheck): boolean => {
  const witnesses = Object.keys(whole.properties).filter((name) => whole.properties[name].sought === "example")
  const model = withoutProperties(whole, witnesses)
  const options = optionsFor(expected, { ...maxStates !== undefined && { maxStates } })
  if (isFuzzed(expected)) return failsWalk(model, options)
  return Effect.runSync(check(model, { ...options, showsTraces: () => false, showsWitnesses: false })).verdict ===
    "violated"
}

/** Whether a configuration reports a bug. Only a violated property counts: no error, limit or missing witness does. */
export const reports = (row: PreliminaryCheck, bug: Bug): boolean =>
  Result.getOrElse(Result.try(() => hasCounterexample(planted(row, bug), row)), () => false)

const propertyNames = new Map<PreliminaryCheck, ReadonlyArray<string>>()

/** Puts the configurations first that have the property which a bug is known to violate. */
export const likeliestFirst = (rows: ReadonlyArray<PreliminaryCheck>, property: string): Array<PreliminaryCheck> => {
  const hasProperty = (row: PreliminaryCheck): boolean =>
    propertyNames.getOrInsertComputed(row, () => Object.keys(row.model(row.constants).properties)).includes(property)
  return [...rows.filter(hasProperty), ...rows.filter((row) => !hasProperty(row))]
}
