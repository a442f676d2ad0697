/**
 * Finite structures, and the value of a formula in one. This lets the formulas be compared with real executions
 * without a solver.
 *
 * @module
 */
import { type Formula, partsOf, type Variable } from "./formula.ts"

/** A truth value, an integer, a name, or the number of a quorum. */
export type Value = boolean | number | string

export type Tuple = ReadonlyArray<Value>

/** An interpretation of the sorts and the symbols. */
export interface Structure {
  readonly elements: (sort: string) => Tuple
  readonly value: (symbol: string, args: Tuple) => Value
  /** The tuples of a relation, if they are listed. Quantifiers then skip all other tuples. */
  readonly tuples: (symbol: string) => ReadonlyArray<Tuple> | undefined
}

export type Environment = { readonly [variable: string]: Value }

/** The Cartesian product. */
export const product = <A>(factors: ReadonlyArray<ReadonlyArray<A>>): ReadonlyArray<ReadonlyArray<A>> =>
  factors.reduce<ReadonlyArray<ReadonlyArray<A>>>(
    (rows, factor) => rows.flatMap((row) => factor.map((element) => [...row, element])),
    [[]],
  )

export const assignment = (variables: ReadonlyArray<Variable>, values: Tuple): Environment =>
  Object.fromEntries(variables.map(({ name }, index) => [name, values[index]]))

/** The operators of SMT-LIB on integers. Its `div` and `mod` are Euclidean, and are only used with positive divisors. */
const ARITHMETIC: { readonly [operator: string]: (one: number, other: number) => Value } = {
  "<": (one, other) => one < other,
  "+": (one, other) => one + other,
  "-": (one, other) => one - other,
  "*": (one, other) => one * other + 0,
  div: (one, other) => Math.floor(one / other),
  mod: (one, other) => one - other * Math.floor(one / other),
}

/** The assignments to `variables` that can satisfy `body`; a superset, if no listed relation constrains them. */
export const candidates = (
  variables: ReadonlyArray<Variable>,
  body: Formula,
  structure: Structure,
): ReadonlyArray<Environment> => {
  const everyValue = (free: ReadonlyArray<Variable>): ReadonlyArray<Environment> =>
    product(free.map(({ sort }) => structure.elements(sort))).map((values) => assignment(free, values))
  for (const { operands, operator } of partsOf("and", body)) {
    const position = ({ name }: Variable): number => operands.findIndex(({ text }) => text === name)
    const fixed = variables.filter((variable) => position(variable) >= 0)
    const tuples = fixed.length === 0 ? undefined : structure.tuples(operator)
    if (tuples === undefined) continue
    const others = everyValue(variables.filter((variable) => !fixed.includes(variable)))
    return tuples.flatMap((tuple) => {
      const known = assignment(fixed, fixed.map((variable) => tuple[position(variable)]))
      return others.map((other) => ({ ...other, ...known }))
    })
  }
  return everyValue(variables)
}

/** The value of a formula or a term. */
export const evaluate = (formula: Formula, structure: Structure, environment: Environment = {}): Value => {
  const { bound, operands, operator } = formula
  const of = (operand: Formula): Value => evaluate(operand, structure, environment)
  switch (operator) {
    case "true":
    case "false":
      return operator === "true"
    case "and":
      return operands.every(of)
    case "or":
      return operands.some(of)
    case "not":
      return !of(operands[0])
    case "ite":
      return of(operands[of(operands[0]) ? 1 : 2])
    case "=":
      return of(operands[0]) === of(operands[1])
    case "exists":
      return candidates(bound, operands[0], structure)
        .some((values) => evaluate(operands[0], structure, { ...environment, ...values }))
  }
  if (Object.hasOwn(environment, operator)) return environment[operator]
  if (/^\d/.test(operator)) return Number(operator)
  if (!Object.hasOwn(ARITHMETIC, operator)) return structure.value(operator, operands.map(of))
  const [one, other] = operands.map(of) as ReadonlyArray<number>
  return other === undefined ? 0 - one : ARITHMETIC[operator](one, other)
}
