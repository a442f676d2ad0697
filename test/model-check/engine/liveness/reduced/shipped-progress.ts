/**
 * The shipped configurations that have a liveness property, and a check in which the reduced search runs first.
 *
 * @module
 */
import { Effect } from "effect"
import { expect } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import { withProperties } from "../../../../../model-check/engine/explore/safety-model.ts"
import { validateLasso } from "../../../../../model-check/engine/walk/lasso-validation.ts"
import { suites } from "../../../../../model-check/suites/index.ts"
import { measuredCounts } from "../../../../../model-check/suites/measured-counts.ts"
import type { AnyModel } from "../../../../../src/index.ts"
import { lower } from "../../../../support/thresholds.ts"

/** A configuration whose expected verdict rests on a liveness property. */
export interface LivenessRow {
  readonly name: string
  /** Builds the model with the liveness properties that the verdict is about. */
  readonly model: () => AnyModel
  readonly verdict: "holds" | "violated"
  /** The recorded states of its unreduced search. A long-running violation has no record. */
  readonly states: number | undefined
}

/** The search that has decided a configuration: the reduced one, by a proof or by a lasso, or the unreduced one. */
export type Decision = "proved" | "refuted" | "unreduced"

/** The limit on the states of each search, for a configuration without a recorded count. */
const MAX_STATES = 10_000_000

/**
 * The configurations with liveness that are searched explicitly, and without reductions.
 *
 * @param isWanted - selects by position among all configurations, and by recorded states, before any model is built.
 */
export const livenessRows = (
  isWanted: (index: number, states: number | undefined) => boolean = () => true,
): ReadonlyArray<LivenessRow> =>
  suites.flatMap(({ configurations, name: suite }) => configurations.map((one) => ({ ...one, suite })))
    .flatMap(({ constants, expected, model: build, name, suite }, index): ReadonlyArray<LivenessRow> => {
      const states = measuredCounts[suite]?.[name]?.[0]
      const isExplicit = expected.verdict === "violated" || (expected.fuzz ?? expected.search) === undefined
      if (expected.reduceAll || !isExplicit || !isWanted(index, states)) return []
      const isChecked = (property: string): boolean => expected.verdict === "holds" || property === expected.property
      const model = () => withProperties(build(constants), ({ about }, one) => about === "cycles" && isChecked(one))
      const hasLiveness = Object.keys(model().properties).length > 0
      return hasLiveness ? [{ name: `${suite}/${name}`, model, verdict: expected.verdict, states }] : []
    })

/** Checks a configuration, with the unreduced search only after the reduced one has ended, and replays each lasso. */
export const checkedReducedFirst = async (
  { model: build, states }: LivenessRow,
): Promise<{ readonly verdict: string; readonly decision: Decision }> => {
  lower({ UNREDUCED_START_BUDGET: 0, UNREDUCED_TURN_BUDGET: 0 })
  const model = build()
  // The limit applies to each search. It ends a reduced graph that is infinite, which a violated model may have.
  const maxStates = states === undefined ? MAX_STATES : 10_000 + 8 * states
  const { properties, remarks = [], verdict } = await Effect.runPromise(check(model, { reduceAll: true, maxStates }))
  for (const { name, trace } of properties) {
    if (trace !== undefined) expect(validateLasso(model, trace).violation?.property).toBe(name)
  }
  const remarked = (words: string): boolean => remarks.some((remark) => remark.includes(words))
  if (remarked("along a path of a reduced graph")) return { verdict, decision: "refuted" }
  const isProved = remarked("decided on a reduced graph") && !remarked("does not decide")
  return { verdict, decision: isProved ? "proved" : "unreduced" }
}
