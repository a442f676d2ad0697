/**
 * Proof obligations. Together they say that the invariants hold initially, that every step preserves them and satisfies
 * the claims about steps, and that no step fails.
 *
 * @module
 */
import { FALSE, type Formula, symbolsOf } from "../logic/formula.ts"
import type { Cell } from "../translation/layout.ts"
import { primed } from "../translation/local-state.ts"
import type { Goal } from "../translation/statement.ts"
import { initialStep, type Step, stepAlong, STUTTER } from "../translation/step.ts"
import type { Path, Transition } from "../translation/transition.ts"
import type { Translation } from "../translation/translation.ts"
import type { Condition } from "./query.ts"

export interface Obligation {
  /** The statement to establish; nothing if the obligation is that a failing path is impossible. */
  readonly goal: Goal | undefined
  /** The handler; nothing for the initial state, and for the step that changes nothing. */
  readonly transition: Transition | undefined
  readonly paths: ReadonlyArray<Path>
  readonly condition: Condition
}

export const invariantsOf = (goals: ReadonlyArray<Goal>): Condition["assumptions"] =>
  goals.flatMap(({ before }) => before ?? [])

/** The cells whose values after a step a formula reads. */
export const cellsAfter = ({ space }: Translation, formula: Formula): ReadonlyArray<Cell> => {
  const symbols = symbolsOf([formula])
  return space.cells.filter((cell) => symbols.has(primed(cell)))
}

/**
 * The obligations of an induction.
 *
 * @param goals - those to establish. The others must follow from them, and are assumed too.
 */
export const obligationsOf = (translation: Translation, goals: ReadonlyArray<Goal>): ReadonlyArray<Obligation> => {
  const { starts, transitions } = translation
  const assumptions = invariantsOf(translation.goals)
  const failures = (all: ReadonlyArray<Transition>, assumptions: Condition["assumptions"]): ReadonlyArray<Obligation> =>
    all.flatMap((transition) =>
      transition.paths.filter(({ failure }) => failure !== undefined).map((path) => ({
        goal: undefined,
        transition,
        paths: [path],
        condition: { step: stepAlong(transition, [path]), assumptions, conclusion: FALSE },
      }))
    )
  const withoutHandler = (goal: Goal, step: Step): Obligation => ({
    goal,
    transition: undefined,
    paths: [],
    // No invariant holds before the start.
    condition: { step, assumptions: step.isInitial ? [] : assumptions, conclusion: goal.after },
  })
  const preserving = (goal: Goal): ReadonlyArray<Obligation> => {
    const cells = cellsAfter(translation, goal.after)
    return transitions.flatMap((transition) => {
      // To the goal, a path that changes none of its cells is the step that changes nothing: that preserves an
      // invariant, and a claim about steps has an obligation for it. Failing paths are among these.
      const paths = transition.paths.filter((path) =>
        cells.some((cell) => stepAlong(transition, [path]).next(cell) !== undefined)
      )
      const condition = { step: stepAlong(transition, paths), assumptions, conclusion: goal.after }
      return paths.length === 0 ? [] : [{ goal, transition, paths, condition }]
    })
  }
  return [
    ...failures(starts, []),
    ...goals.map((goal) => withoutHandler(goal, goal.before === undefined ? STUTTER : initialStep(starts))),
    ...goals.flatMap(preserving),
    ...failures(transitions, assumptions),
  ]
}
