/**
 * `for…of` over a list of unknown length. Two kinds of loop need no invariant: one that only pushes and counts is a
 * `flatMap`, and one in which at most one iteration has an effect is a `find`.
 *
 * @module
 */
import { type Formula, truth } from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { isLess } from "./comparison.ts"
import { concatenate, filter, flat, gatherFrom, interval, isEmpty, lengthOf, list, map, partsOf, some } from "./list.ts"
import { operate } from "./operators.ts"
import { elementAtEnd } from "./order.ts"
import {
  assign,
  attempt,
  boundVariables,
  branch,
  deferred,
  DIVERGENCE,
  Failure,
  type Local,
  quantify,
} from "./paths.ts"
import { refuse } from "./refusal.ts"
import { ABSENT, integerOf, isPrimitive, type Part, term } from "./value.ts"
import { witness } from "./witness.ts"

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
  // An accumulator starts empty, so that its value after an iteration is what that iteration adds.
  const start = variables.map(({ accumulates, get }) => accumulates ? { count: 0, elements: [] }[accumulates] : get())
  const plain = (values: ReadonlyArray<unknown>) => values.filter((_, index) => !variables[index].accumulates)
  const hasEffect = (from: ReadonlyArray<unknown>, { exit, values }: Iteration): boolean =>
    exit !== undefined || !isSame(plain(from), plain(values))
  const contentsOf = ({ exit, values }: Iteration) => [...values, !exit, !exit?.returned, ...exit?.returned ?? []]
  /** The iterations with an effect, on all paths. In their values, `ABSENT` stands for no change. */
  const effects = (from: ReadonlyArray<unknown>): ReadonlyArray<Iteration> =>
    parts.flatMap((part) =>
      gatherFrom(part, (element) => {
        const iteration = iterate(from, element)
        const values = iteration.values.map((value, index) => Object.is(value, from[index]) ? ABSENT : value)
        return hasEffect(from, iteration) ? [{ ...iteration, values }] : []
      })
    ).flat()

  const possible = effects(start)
  if (variables.some(({ accumulates }) => accumulates)) {
    // An exit or an assignment would make the additions depend on the order of the elements.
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
  const isUniform = possible.map(contentsOf).every((own, _, [first]) => own.every(isPrimitive) && isSame(own, first))
  const { exit, values: changed } = isUniform ? possible[0] : iterate(start, elementAtEnd(effective, "first"))
  const values = changed.map((value, index) => value === ABSENT ? start[index] : value)
  // This tries the earlier elements again, so a failure here need not be one of the real loop.
  const later = exit === undefined ? attempt(() => effects(values)) : []
  if (later instanceof Failure || later.length > 0) unsupported()
  variables.forEach((variable, index) => assign(variable, values[index]))
  return exit
}

/** `while (test()) counter++`. */
export const countUp = (counter: Local, test: () => boolean): void => {
  if (boundVariables().length > 0) refuse("a while loop inside a callback on a list", "use find")
  const iterate = iterationOf(() => test() ? undefined : {}, [counter])
  const stopsAt = (value: unknown): boolean => iterate([value], undefined).exit !== undefined
  const start = term(INT, integerOf(counter.get()))
  // The smallest value from the start on at which the loop stops.
  const isEnd = ([value]: ReadonlyArray<Formula>): Formula => {
    const end = term(INT, value)
    return truth(!isLess(end, start) && stopsAt(end) && !some(partsOf(interval(start, end)), stopsAt))
  }
  if (!branch(quantify([INT], isEnd))) throw DIVERGENCE
  assign(counter, term(INT, witness([INT], isEnd)[0]))
}
