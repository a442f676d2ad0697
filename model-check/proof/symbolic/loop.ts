/**
 * `for…of` over a list of unknown length. Two kinds of loop need no invariant: one that only pushes and counts is a
 * `flatMap`, and one in which at most one iteration has an effect is a `find`.
 *
 * @module
 */
import { concatenate, filter, flat, isEmpty, lengthOf, list, map, partsOf, some } from "./list.ts"
import { operate } from "./operators.ts"
import { elementAtEnd } from "./order.ts"
import { assign, deferred, type Local } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { isPrimitive, type Part } from "./value.ts"

/** How an iteration leaves its loop: by `return`, or with no field by `break`. */
export interface Exit {
  readonly returned?: ReadonlyArray<unknown>
}

/** The body of a loop, as a function of the element. */
export type Body = (element: unknown) => Exit | undefined

/** An outer variable that the body assigns to. An accumulator is only pushed or added to, and never read. */
export interface LoopVariable extends Local {
  readonly accumulates?: "elements" | "count"
}

/** The effect of one iteration. */
export interface Iteration {
  readonly exit: Exit | undefined
  readonly values: ReadonlyArray<unknown>
}

/** Runs the body with the variables set to `start`, and then restores them. */
export const iterationOf = (
  body: Body,
  variables: ReadonlyArray<Local>,
): (start: ReadonlyArray<unknown>, element: unknown) => Iteration => {
  // `deferred` restores only the variables that it has seen assigned.
  for (const variable of variables) assign(variable, variable.get())
  return deferred((start, element) => {
    variables.forEach((variable, index) => assign(variable, start[index]))
    return { exit: body(element), values: variables.map(({ get }) => get()) }
  })
}

const unsupported = (): never =>
  refuse(
    "a loop over a list of unknown length whose iterations depend on each other",
    "let it either push and count, or search; or use Math.max(...list), toSorted(…)[0] or Object.fromEntries",
  )

const isSame = (some: ReadonlyArray<unknown>, others: ReadonlyArray<unknown>): boolean =>
  some.length === others.length && some.every((value, index) => Object.is(value, others[index]))

/** Runs a loop. */
export const loopOver = (
  parts: ReadonlyArray<Part>,
  body: Body,
  variables: ReadonlyArray<LoopVariable>,
): Exit | undefined => {
  const iterate = iterationOf(body, variables)
  const start = variables.map(({ accumulates, get }) =>
    accumulates === undefined ? get() : accumulates === "count" ? 0 : []
  )
  const plain = (values: ReadonlyArray<unknown>) => values.filter((_, index) => !variables[index]!.accumulates)
  const hasEffect = (from: ReadonlyArray<unknown>, { exit, values }: Iteration): boolean =>
    exit !== undefined || !isSame(plain(from), plain(values))
  /** The iterations with an effect, on all paths. Their values may mention variables that are out of scope. */
  const effects = (from: ReadonlyArray<unknown>): ReadonlyArray<Iteration> => {
    const all: Array<Iteration> = []
    some(parts, (element) => void all.push(iterate(from, element)))
    return all.filter((iteration) => hasEffect(from, iteration))
  }

  const possible = effects(start)
  if (variables.some(({ accumulates }) => accumulates)) {
    if (possible.length > 0) unsupported()
    for (const [index, variable] of variables.entries()) {
      if (variable.accumulates === undefined) continue
      const added = flat(map(parts, (element) => {
        const value = iterate(start, element).values[index]
        if (variable.accumulates === "elements") return value
        return typeof value === "number" ? Array.from({ length: value }) : unsupported()
      }))
      const old = variable.get()
      assign(
        variable,
        variable.accumulates === "count" ? operate("+", old, lengthOf(added)) : concatenate([old, list(added)]),
      )
    }
    return undefined
  }

  const effective = partsOf(filter(parts, (element) => hasEffect(start, iterate(start, element))))
  if (isEmpty(effective)) return undefined
  // If the effect does not depend on the element, no witness is needed, and so the loop may be in a statement.
  const contentsOf = ({ exit, values }: Iteration) => [...values, !exit, !exit?.returned, ...exit?.returned ?? []]
  const isUniform = possible.every((iteration) =>
    isSame(contentsOf(iteration), contentsOf(possible[0]!)) &&
    contentsOf(iteration).every((value) => isPrimitive(value) || start.includes(value))
  )
  const { exit, values } = isUniform ? possible[0]! : iterate(start, elementAtEnd(effective, "first"))
  if (exit === undefined && effects(values).length > 0) unsupported()
  variables.forEach((variable, index) => assign(variable, values[index]))
  return exit
}
