/**
 * Verification conditions in SMT-LIB, for any size. `unsat` of such a query is the only thing that proves.
 *
 * @module
 */
import { binders, type Formula, not, symbolsOf } from "../logic/formula.ts"
import type { Abbreviation, Signature } from "../logic/vocabulary.ts"
import { primed } from "../translation/local-state.ts"
import { oldValue, parametersOf, type Step } from "../translation/step.ts"
import type { Translation } from "../translation/translation.ts"
import { Projections } from "./projection.ts"

/** If the assumptions hold before the step, the conclusion holds. */
export interface Condition {
  readonly step: Step
  readonly assumptions: ReadonlyArray<Formula>
  readonly conclusion: Formula
}

export const declaration = ({ name, parameters, result }: Signature): string =>
  `(declare-fun ${name} (${parameters.map((sort) => sort.name).join(" ")}) ${result.name})`

export const UNINTERPRETED_ARITHMETIC = "(declare-fun remainder (Int Int) Int)(declare-fun roundUp (Int Int) Int)"

export const constantsOf = ({ constants }: Step): ReadonlyArray<string> =>
  constants.map(({ name, sort }) => `(declare-const ${name} ${sort})`)

/** The formulas of a step, and the abbreviations that they need. */
export const formulasOf = (
  { space }: Translation,
  step: Step,
): { readonly formulas: ReadonlyArray<Formula>; readonly abbreviations: ReadonlyArray<Abbreviation> } => {
  const formulas = [...step.given, ...space.cells.flatMap((cell) => step.next(cell) ?? [])]
  return { formulas, abbreviations: space.vocabulary.abbreviationsIn(formulas) }
}

/** Defines the abbreviations of a step. */
export const abbreviationsOf = (
  translation: Translation,
  step: Step,
  print: (formula: Formula) => string,
): ReadonlyArray<string> =>
  formulasOf(translation, step).abbreviations
    .map(({ body, name, variables }) => `(define-fun ${name} ${binders(variables)} Bool ${print(body)})`)

/** Defines the cells after the step that satisfy `isNeeded`. */
export const nextState = (
  { space }: Translation,
  step: Step,
  isNeeded: (symbol: string) => boolean,
  print: (formula: Formula) => string,
): ReadonlyArray<string> =>
  space.cells.filter((cell) => isNeeded(primed(cell))).map((cell) => {
    const next = print(step.next(cell) ?? oldValue(cell))
    return `(define-fun ${primed(cell)} ${binders(parametersOf(cell))} ${cell.result.name} ${next})`
  })

/** The query whose unsatisfiability proves a condition. */
export const unboundedQuery = (
  translation: Translation,
  { assumptions, conclusion, step }: Condition,
  projects: boolean,
): string => {
  const { mayDuplicate, rigid, space, witnesses } = translation
  // Without duplication a delivery removes its message, and projections need relations that only grow.
  const projections = new Projections(
    projects && mayDuplicate ? Array.from(space.routes.values(), ({ cell }) => cell) : [],
  )
  const assertions = [...rigid.flatMap(({ axioms }) => axioms), ...assumptions, ...step.given, not(conclusion)]
    .map((formula) => projections.apply(formula))
  const used = symbolsOf(assertions)
  return [
    ...space.vocabulary.sorts.map(({ name }) => `(declare-sort ${name} 0)`),
    UNINTERPRETED_ARITHMETIC,
    ...[...rigid, ...witnesses, ...space.cells].map(declaration),
    ...constantsOf(step),
    ...abbreviationsOf(translation, step, ({ text }) => text),
    ...nextState(translation, step, (symbol) => used.has(symbol), ({ text }) => text),
    ...projections.declarations(step),
    ...assertions.map(({ text }) => `(assert ${text})`),
  ].join("\n")
}
