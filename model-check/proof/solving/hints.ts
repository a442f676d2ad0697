/**
 * Hints: the invariants that an obligation needs. With all of them, the solver would instantiate them in circles.
 * Assuming less is sound, so a wrong hint can only leave an obligation open.
 *
 * @module
 */
import { and, type Formula, not, partsOf, substitute } from "../logic/formula.ts"
import { SELF } from "../translation/role.ts"
import type { Goal } from "../translation/statement.ts"
import type { Step } from "../translation/step.ts"
import type { Transition } from "../translation/transition.ts"
import type { Translation } from "../translation/translation.ts"
import { invariantsOf, type Obligation } from "./obligation.ts"

/** Whether a proof is guided by hints. */
export const hasHints = (goals: ReadonlyArray<Goal>): boolean => goals.some(({ hints }) => hints !== undefined)

/** Weakens each conjunct `∀p. φ(p)` to `φ(self)`. */
const forSelf = (invariant: Formula, { constants }: Step): Formula => {
  const self = constants.find(({ name }) => name === SELF.text)
  return and(
    ...partsOf("and", invariant).map((conjunct) => {
      const { bound, operands: [body] } = not(conjunct)
      return bound.length === 1 && bound[0].sort === self?.sort ? not(substitute(body, bound[0].name, SELF)) : conjunct
    }),
  )
}

const changesField = ({ space }: Translation, { role }: Transition, step: Step, field: string): boolean => {
  const { state } = space.layoutOf(role)
  const layout = state.kind === "struct" ? new Map(state.fields).get(field) : undefined
  return layout?.kind === "scalar" && step.next(layout.cell) !== undefined
}

/** The assumptions that the hints select for one case of an obligation, which takes this step. */
export const hintedAssumptions = (
  translation: Translation,
  { condition: { assumptions }, goal, transition }: Obligation,
  step: Step,
): ReadonlyArray<Formula> => {
  const select = (test: (other: Goal) => boolean) =>
    invariantsOf(translation.goals.filter(test)).filter((invariant) => assumptions.includes(invariant))
  if (goal === undefined) return select(({ hints }) => hints?.excludesFailures === true)
  const exception = goal.hints?.exceptions?.find(({ changes, handler }) =>
    handler === transition?.handler && (changes === undefined || changesField(translation, transition, step, changes))
  )
  const { uses = [], usesLocally = [] } = exception ?? goal.hints ?? {}
  return [
    ...select((other) => other === goal || uses.includes(other.name)),
    ...select(({ name }) => usesLocally.includes(name)).map((invariant) => forSelf(invariant, step)),
  ]
}
