/**
 * The tuples that satisfy a formula in a finite structure, by backtracking. A relation of messages with four integers
 * has millions of possible tuples, and a step changes only a few.
 *
 * @module
 */
import { type Formula, symbolsOf, type Variable } from "./formula.ts"
import { type Environment, evaluate, type Structure, type Tuple } from "./structure.ts"

const symbols = new WeakMap<Formula, ReadonlySet<string>>()

/** The value of a formula in Kleene's three-valued logic; nothing if it may depend on the variables that are `open`. */
const partialValue = (
  formula: Formula,
  structure: Structure,
  known: Environment,
  open: ReadonlyArray<Variable>,
): boolean | undefined => {
  const isOpen = (part: Formula): boolean => {
    const own = symbols.getOrInsertComputed(part, () => symbolsOf([part]))
    return open.some(({ name }) => own.has(name))
  }
  if (!isOpen(formula)) return evaluate(formula, structure, known) === true
  const { operands, operator } = formula
  const of = (operand: Formula) => partialValue(operand, structure, known, open)
  if (operator === "and" || operator === "or") {
    const decisive = operator === "or"
    let value: boolean | undefined = !decisive
    for (const operand of operands) {
      const own = of(operand)
      if (own === decisive) return decisive
      if (own === undefined) value = undefined
    }
    return value
  }
  if (operator === "not") {
    const value = of(operands[0])
    return value === undefined ? undefined : !value
  }
  if (operator === "ite") {
    const condition = of(operands[0])
    if (condition !== undefined) return of(operands[condition ? 1 : 2])
    const yes = of(operands[1])
    return yes === of(operands[2]) ? yes : undefined
  }
  const rows = structure.tuples(operator)
  if (rows === undefined) return undefined
  const args = operands.map((operand) => isOpen(operand) ? undefined : evaluate(operand, structure, known))
  return rows.some((row) => args.every((arg, at) => arg === undefined || arg === row[at])) ? undefined : false
}

/** All values of `variables` for which a formula is true, in the order of their Cartesian product. */
export const solutions = (
  variables: ReadonlyArray<Variable>,
  formula: Formula,
  structure: Structure,
  known: Environment,
): ReadonlyArray<Tuple> => {
  if (partialValue(formula, structure, known, variables) === false) return []
  if (variables.length === 0) return [[]]
  const [{ name, sort }, ...others] = variables
  return structure.elements(sort).flatMap((value) =>
    solutions(others, formula, structure, { ...known, [name]: value }).map((rest) => [value, ...rest])
  )
}
