/**
 * Summaries of callbacks. A lazy `map` or `filter` runs its callback again at each use, so the work and the formulas
 * multiply along a chain of them. A summary lists the callback's results once, each under a named condition.
 *
 * @module
 */
import {
  apply,
  binders,
  canonical,
  FALSE,
  type Formula,
  occurrences,
  substituteAll,
  termsOf,
  truth,
  type Variable,
} from "../logic/formula.ts"
import { BOOL } from "../logic/vocabulary.ts"
import { boundVariables, branch, merge, quantifiedDecisions } from "./paths.ts"
import { instanceOf, keyOf, split } from "./template.ts"
import { ABSENT, isPlainObject, type Part, termOf } from "./value.ts"
import { currentHandler, requireHandler } from "./witness.ts"

type Terms = ReadonlyArray<Formula>

/** A callback on an element, and the variables that select it. */
type Visit = (element: unknown, variables: Terms) => unknown

/** Whether a template gives a value back as it was. It would turn a concrete number into a term, and run a getter. */
const isData = (value: unknown): boolean =>
  isPlainObject(value)
    ? Reflect.ownKeys(value).length === Object.keys(value).length &&
      Object.values(Object.getOwnPropertyDescriptors(value)).every((field) => isData(field.value))
    : value === null || typeof value === "boolean" || typeof value === "string" || termOf(value) !== undefined

/** The result of a callback on one path. */
interface Leaf extends ReturnType<typeof split> {
  /** A placeholder that equal results share. */
  readonly marker: Variable
  /** Whether the callback has searched a list on this path. */
  readonly searches: boolean
}

const leafOf = (result: unknown, searches: boolean): Leaf => {
  const { holes, template } = split(result)
  const name = `#${JSON.stringify([keyOf(template), ...holes.map(({ text }) => text)])}`
  return { holes, template, searches, marker: { name, sort: BOOL.name } }
}

/** A symbol for a formula. The same formula gets the same symbol, so that a repeated run makes the same decisions. */
const abbreviate = (own: ReadonlyArray<Variable>, body: Formula): (terms: Terms) => Formula => {
  const { parameters, vocabulary } = requireHandler()
  const variables = [...parameters, ...own].filter(({ name }) => occurrences(body, name) > 0)
  const key = canonical(`${binders(variables)}${body.text}`)
  const symbol = vocabulary.abbreviations.get(key) ?? {
    name: vocabulary.fresh("condition"),
    parameters: variables.map(({ sort }) => ({ name: sort })),
    result: BOOL,
    variables,
    body,
  }
  vocabulary.abbreviations.set(key, symbol)
  return (terms) => substituteAll(apply(symbol.name, ...termsOf(variables)), own, terms)
}

/**
 * Runs a callback on the elements of a part, so that its failures and side effects are noticed even if no result is
 * used. Returns its summary if it searches a list and returns plain data, and otherwise the callback itself.
 */
export const summarised = ({ pick, sorts }: Part, visit: Visit): Visit => {
  const isOutermost = currentHandler() !== undefined && boundVariables().length === 0
  // The formula is a decision tree, with the marker of a result at each leaf.
  const [variables, tree, leaves] = merge<Leaf | undefined>(sorts, (terms, leaves) => {
    const element = pick(terms)
    if (element === ABSENT) return FALSE
    const before = quantifiedDecisions()
    const result = visit(element, terms)
    const leaf = isOutermost && isData(result) ? leafOf(result, quantifiedDecisions() > before) : undefined
    leaves.push(leaf)
    return leaf === undefined ? FALSE : apply(leaf.marker.name)
  })
  if (!leaves.every((leaf) => leaf !== undefined) || !leaves.some(({ searches }) => searches)) return visit
  const all = [...new Map(leaves.map((leaf) => [leaf.marker.name, leaf])).values()]
  const markers = all.map(({ marker }) => marker)
  // On this path the callback fails for no element, so the last result needs no condition.
  const conditions = markers.slice(0, -1).map((own) =>
    abbreviate(variables, substituteAll(tree, markers, markers.map((marker) => truth(marker === own))))
  )
  return (_, terms) => {
    const { holes, template } = all.at(conditions.findIndex((holds) => branch(holds(terms))))!
    return instanceOf(template, holes.map((hole) => substituteAll(hole, variables, terms)))
  }
}
