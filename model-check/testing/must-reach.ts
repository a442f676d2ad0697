/**
 * The option `mustReach`, which turns a test's coverage gaps into a failure.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { invalid } from "../../src/model/validation/definition.ts"
import { show } from "../../src/model/values/show.ts"
import type { CoverageGaps } from "../oracle/traces/trace-coverage.ts"

/**
 * The goals that a test must exercise: `true` for all of them, or some of the names that its `unseen` can list. A goal
 * is an action such as `"tmCommit"`, or a milestone such as `"Commit is sent"`.
 *
 * @category Model-based testing
 */
export type MustReach = boolean | ReadonlyArray<string>

/** The gaps of a test that has exercised nothing. */
export const goalsOf = ({ actions, milestones = [] }: AnyModel): CoverageGaps => ({
  actions: Object.keys(actions),
  milestones: milestones.map(({ name }) => name),
})

const namesOf = ({ actions, milestones }: CoverageGaps): ReadonlyArray<string> => [...actions, ...milestones]

/**
 * The names of the goals that `mustReach` selects.
 *
 * @throws InvalidDefinition if it names something else: a misspelt goal would never be missed.
 */
export const requiredGoals = (goals: CoverageGaps, mustReach: MustReach = false): ReadonlyArray<string> => {
  const names = namesOf(goals)
  if (typeof mustReach === "boolean") return mustReach ? names : []
  if (!Array.isArray(mustReach)) throw invalid(`mustReach is ${show(mustReach)}; expected true, false or an array`)
  const unknown = mustReach.filter((name) => !names.includes(name))
  if (unknown.length === 0) return mustReach
  throw invalid(`mustReach has the unknown goal ${show(unknown[0])}; expected some of: ${names.join(", ")}`)
}

/** The required goals that a test has not exercised. */
export const missedGoals = (required: ReadonlyArray<string>, unseen: CoverageGaps): ReadonlyArray<string> =>
  namesOf(unseen).filter((name) => required.includes(name))
