/**
 * First-order formulas and terms, with their SMT-LIB text. The constructors simplify, and keep negations below `and`
 * and `or`. There is one quantifier: `forall` is a negated `exists`.
 *
 * @module
 */
import { assertInvariant } from "../../engine/assert-invariant.ts"

/** A variable with the name of its sort. */
export interface Variable {
  readonly name: string
  readonly sort: string
}

/** A formula or a term: a symbol applied to operands, or `exists` with the variables that it binds. */
export interface Formula {
  readonly operator: string
  readonly operands: ReadonlyArray<Formula>
  readonly bound: ReadonlyArray<Variable>
  /** The SMT-LIB text. Two formulas are the same if their texts are. */
  readonly text: string
}

/** Applies a symbol without simplifying; with no operands, a constant or a variable. */
export const apply = (operator: string, ...operands: ReadonlyArray<Formula>): Formula => ({
  operator,
  operands,
  bound: [],
  // Unlike `join`, concatenation does not copy the texts, most of which are never read.
  text: operands.length === 0 ? operator : `${operands.reduce((all, { text }) => `${all} ${text}`, `(${operator}`)})`,
})

export const TRUE = apply("true")
export const FALSE = apply("false")

export const truth = (value: boolean): Formula => value ? TRUE : FALSE

export const numeral = (value: number): Formula => value < 0 ? apply("-", apply(`${-value}`)) : apply(`${value}`)

export const termsOf = (variables: ReadonlyArray<Variable>): ReadonlyArray<Formula> =>
  variables.map(({ name }) => apply(name))

type Junction = "and" | "or"

/** The operands of a conjunction or a disjunction; any other formula is its own only operand. */
export const partsOf = (junction: Junction, formula: Formula): ReadonlyArray<Formula> => {
  if (formula.text === truth(junction === "and").text) return []
  return formula.operator === junction ? formula.operands : [formula]
}

const join = (junction: Junction, formulas: ReadonlyArray<Formula>): Formula => {
  const absorbing = truth(junction === "or")
  // A Map would hash each long text, whereas a comparison mostly ends at the lengths.
  const parts: Array<Formula> = []
  for (const formula of formulas) {
    for (const part of partsOf(junction, formula)) {
      if (part.text === absorbing.text) return absorbing
      const index = parts.findIndex(({ text }) => text === part.text)
      parts[index < 0 ? parts.length : index] = part
    }
  }
  return parts.length > 1 ? apply(junction, ...parts) : parts[0] ?? truth(junction === "and")
}

export const and = (...formulas: ReadonlyArray<Formula>): Formula => join("and", formulas)

export const or = (...formulas: ReadonlyArray<Formula>): Formula => join("or", formulas)

export const not = (formula: Formula): Formula => {
  switch (formula.operator) {
    case "true":
      return FALSE
    case "false":
      return TRUE
    case "not":
      return formula.operands[0]
    case "and":
      return or(...formula.operands.map(not))
    case "or":
      return and(...formula.operands.map(not))
    default:
      return apply("not", formula)
  }
}

export const implies = (premise: Formula, conclusion: Formula): Formula => or(not(premise), conclusion)

/** An equation, with its sides in a canonical order. */
export const equal = (one: Formula, other: Formula): Formula => {
  if (one.text === other.text) return TRUE
  return one.text < other.text ? apply("=", one, other) : apply("=", other, one)
}

export const less = (one: Formula, other: Formula): Formula => one.text === other.text ? FALSE : apply("<", one, other)

/** A sum. Positions in concatenated lists add and subtract the same offsets, which this cancels. */
export const plus = (one: Formula, other: Formula): Formula => {
  for (const [offset, rest] of [[one, other], [other, one]] as const) {
    if (offset.text === "0") return rest
    if (rest.operator === "-" && rest.operands[1]?.text === offset.text) return rest.operands[0]
  }
  return apply("+", one, other)
}

export const minus = (one: Formula, other: Formula): Formula => other.text === "0" ? one : apply("-", one, other)

/** `max(value, 0)`. */
export const nonNegative = (value: Formula): Formula => ifThenElse(less(value, numeral(0)), numeral(0), value)

/** `low ≤ value < high`. */
export const within = (value: Formula, low: Formula, high: Formula): Formula =>
  and(not(less(value, low)), less(value, high))

export const ifThenElse = (condition: Formula, yes: Formula, no: Formula): Formula => {
  if (condition.text === TRUE.text || yes.text === no.text) return yes
  return apply("ite", condition, yes, no)
}

/** The formula `condition ? yes : no`. Factoring out what both branches share restores the source's `&&` and `||`. */
export const cases = (condition: Formula, yes: Formula, no: Formula): Formula => {
  if (yes.text === no.text) return yes
  for (const junction of ["or", "and"] as const) {
    const [left, right] = [partsOf(junction, yes), partsOf(junction, no)]
    const shared = left.filter((part) => right.some(({ text }) => text === part.text))
    if (shared.length === 0) continue
    const rest = (parts: ReadonlyArray<Formula>): Formula =>
      join(junction, parts.filter((part) => !shared.some(({ text }) => text === part.text)))
    return join(junction, [cases(condition, rest(left), rest(right)), ...shared])
  }
  if (yes.text === TRUE.text) return or(condition, no)
  if (no.text === TRUE.text) return or(not(condition), yes)
  return or(and(condition, yes), and(not(condition), no))
}

/** How often a symbol occurs. */
export const occurrences = (formula: Formula, symbol: string): number =>
  formula.operands.reduce((sum, operand) => sum + occurrences(operand, symbol), Number(formula.operator === symbol))

/** All symbols and variables of some formulas. */
export const symbolsOf = (formulas: ReadonlyArray<Formula>, found = new Set<string>()): ReadonlySet<string> => {
  for (const { operands, operator } of formulas) symbolsOf(operands, found.add(operator))
  return found
}

export const binders = (variables: ReadonlyArray<Variable>): string =>
  `(${variables.map(({ name, sort }) => `(${name} ${sort})`).join(" ")})`

/** The same formula with other operands, simplified again. */
export const rebuild = (formula: Formula, operands: ReadonlyArray<Formula>): Formula => {
  switch (formula.operator) {
    case "and":
    case "or":
      return join(formula.operator, operands)
    case "not":
      return not(operands[0])
    case "=":
      return equal(operands[0], operands[1])
    case "exists":
      return exists(formula.bound, operands[0])
    default:
      return apply(formula.operator, ...operands)
  }
}

/** Replaces a free variable by a term. */
export const substitute = (formula: Formula, variable: string, term: Formula): Formula => {
  if (formula.operator === variable) return term
  if (formula.bound.some(({ name }) => name === variable) || occurrences(formula, variable) === 0) return formula
  // Variables are named by their nesting depth, which rules out a capture.
  assertInvariant(
    formula.bound.every(({ name }) => occurrences(term, name) === 0),
    "a substitution captures no variable",
  )
  return rebuild(formula, formula.operands.map((operand) => substitute(operand, variable, term)))
}

/** Replaces variables by terms, all at once. The formula must bind none of them, and no variable of the terms. */
export const substituteAll = (
  formula: Formula,
  variables: ReadonlyArray<Variable>,
  terms: ReadonlyArray<Formula>,
): Formula =>
  formula.operands.length === 0
    ? terms[variables.findIndex(({ name }) => name === formula.operator)] ?? formula
    : rebuild(formula, formula.operands.map((operand) => substituteAll(operand, variables, terms)))

/** The other side of an equation that determines a variable. */
export const solvedFor = (variable: string, { operands: [left, right], operator }: Formula): Formula | undefined => {
  if (operator !== "=") return undefined
  const [own, other] = left.text === variable ? [left, right] : [right, left]
  return own.text === variable && occurrences(other, variable) === 0 ? other : undefined
}

/** Quantifies. `∃x. x = t ∧ φ` becomes `φ[t]`, and an unused variable is dropped, since no sort is empty. */
export const exists = (variables: ReadonlyArray<Variable>, body: Formula): Formula => {
  for (const variable of variables) {
    for (const conjunct of partsOf("and", body)) {
      const term = solvedFor(variable.name, conjunct)
      if (term === undefined) continue
      return exists(variables.filter((other) => other !== variable), substitute(body, variable.name, term))
    }
  }
  const bound = variables.filter(({ name }) => occurrences(body, name) > 0)
  if (bound.length === 0) return body
  return { operator: "exists", operands: [body], bound, text: `(exists ${binders(bound)} ${body.text})` }
}

export const forall = (variables: ReadonlyArray<Variable>, body: Formula): Formula => not(exists(variables, not(body)))

/** Renames the variables that a text binds in the order of their binders, so that it is the same at any depth. */
export const canonical = (text: string): string => {
  const names = [...new Set(text.match(/(?<=\()x\d+(?= )/g))]
  if (names.length === 0) return text
  return text.replaceAll(/(?<=[ (])x\d+(?=[ )])/g, (name) => names.includes(name) ? `#${names.indexOf(name)}` : name)
}
