/**
 * Witnesses: terms for values that are known only by a property, such as the first match in a list. Each is a Skolem
 * function of the variables in scope, and the path assumes that it has the property.
 *
 * @module
 */
import {
  apply,
  binders,
  canonical,
  type Formula,
  occurrences,
  substitute,
  termsOf,
  type Variable,
} from "../logic/formula.ts"
import { type Sort, Vocabulary } from "../logic/vocabulary.ts"
import { assume, boundVariables, merge } from "./paths.ts"
import { refuse } from "./refusal.ts"

interface Handler {
  readonly vocabulary: Vocabulary
  readonly parameters: ReadonlyArray<Variable>
}

/** The handler that is being translated. */
let handler: Handler | undefined

/** Runs `body`, the exploration of a handler with these parameters. Only such code may use witnesses. */
export const withWitnesses = <A>(vocabulary: Vocabulary, parameters: ReadonlyArray<Variable>, body: () => A): A => {
  handler = { vocabulary, parameters }
  try {
    return body()
  } finally {
    handler = undefined
  }
}

/** The handler that is being translated, if any. */
export const currentHandler = (): Handler | undefined => handler

/** Throws outside of a handler: the formula of a statement has no place for assumptions. */
export const requireHandler = (): Handler =>
  handler ?? refuse(
    "selecting an element of a list outside of a handler",
    "use some or every: list.every((x) => !matches(x) || …)",
  )

/** Values that satisfy `test`. For soundness some must exist on this path, and it must not matter which are taken. */
export const witness = (
  sorts: ReadonlyArray<Sort>,
  test: (variables: ReadonlyArray<Formula>) => Formula,
  { isAddress = false } = {},
): ReadonlyArray<Formula> => {
  const { parameters, vocabulary } = requireHandler()
  const [variables, property] = merge(sorts, test)
  const free = [...parameters, ...boundVariables()].filter(({ name }) => occurrences(property, name) > 0)
  // The same property gets the same symbol, so that a repeated run makes the same decisions.
  const text = canonical(`${binders(free)}${binders(variables)}${property.text}`)
  const terms = variables.map((variable, index) => {
    const key = `${index} ${text}`
    const symbol = vocabulary.witnesses.get(key) ?? {
      name: vocabulary.fresh("witness"),
      parameters: free.map(({ sort }) => ({ name: sort })),
      result: sorts[index],
      free,
      variables,
      variable,
      property,
      isAddress,
    }
    vocabulary.witnesses.set(key, symbol)
    return apply(symbol.name, ...termsOf(free))
  })
  assume(variables.reduce((formula, { name }, index) => substitute(formula, name, terms[index]), property))
  return terms
}
