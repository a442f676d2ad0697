/**
 * Explores small systems, for tests whose expected states and steps are known.
 *
 * @module
 */
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { showAction } from "../../model-check/report/text/value.ts"
import type { AnyModel } from "../../src/index.ts"
import { explore } from "../support/explore.ts"

/** The number of reachable states. */
export const distinct = (model: AnyModel): number => {
  const search = new ExplicitSearch(model)
  while (!search.run(60_000));
  return search.report().distinct
}

/** The distinct projections of a model's reachable states, as sorted strings. */
export const seen = (model: AnyModel, project: (state: any) => unknown): ReadonlyArray<string> => {
  const { states } = explore(model, 10_000)
  return [...new Set(states.map((state) => String(project(state))))].toSorted()
}

/** The distinct steps that a model can take, as sorted strings. */
export const steps = (model: AnyModel): ReadonlyArray<string> => {
  const { edges } = explore(model, 10_000)
  return [...new Set(edges.map(({ action, parameters }) => showAction(action, parameters)))].toSorted()
}

/** The names of the actions that are enabled in some state that satisfies the predicate. */
export const enabledWhere = (model: AnyModel, holds: (state: any) => boolean): ReadonlyArray<string> => {
  const { edges, states } = explore(model, 10_000)
  return [...new Set(edges.filter(({ from }) => holds(states[from])).map(({ action }) => action))].toSorted()
}
