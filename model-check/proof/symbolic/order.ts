/**
 * Operations that depend on the order of a list without known positions. They compare the ranks of elements. The ranks
 * of a stored list are arbitrary in each step, so a proof holds for every order of it.
 *
 * @module
 */
import { and, apply, FALSE, type Formula, not, or, TRUE, truth } from "../logic/formula.ts"
import { product } from "../logic/structure.ts"
import { INT } from "../logic/vocabulary.ts"
import { isSameData } from "./comparison.ts"
import { allEqual, type Callback, includes, isEmpty, map, partsOf, rankOf, shuffled, some, someIn } from "./list.ts"
import { operate } from "./operators.ts"
import { branch, deferred, fail, quantify, unreachable } from "./paths.ts"
import {
  ABSENT,
  integerOf,
  isArbitrary,
  isInteger,
  isPrimitive,
  operandOf,
  type Part,
  repeatsIn,
  term,
  termOf,
  unknownLength,
} from "./value.ts"
import { requireHandler, witness } from "./witness.ts"

type Parts = ReadonlyArray<Part>
type Variables = ReadonlyArray<Formula>

/** An end of a list. */
export type End = "first" | "last"

/** Whether one rank is lower than another; nothing if that is unknown. */
const isLower = (one: ReadonlyArray<unknown>, other: ReadonlyArray<unknown>): boolean | undefined => {
  for (const [index, key] of one.entries()) {
    if (key === undefined || other[index] === undefined) return undefined
    if (operate("<", key, other[index])) return true
    if (index + 1 < one.length && operate(">", key, other[index])) return false
  }
  return false
}

/** The part and the variables of an element that satisfies `test`. There must be one. */
const choose = (parts: Parts, test: (part: Part, own: Variables) => Formula): readonly [Part, Variables] => {
  const isSought = (part: Part) => (own: Variables): Formula => part.pick(own) === ABSENT ? FALSE : test(part, own)
  // Some part has such an element, so the last needs no test.
  const part = parts.slice(0, -1).find((part) => branch(quantify(part.sorts, isSought(part)))) ??
    parts[parts.length - 1]
  return [part, witness(part.sorts, isSought(part))]
}

const elementOf = ([part, variables]: readonly [Part, Variables]): unknown => {
  const element = part.pick(variables)
  return element === ABSENT ? unreachable() : element
}

/** Whether two elements at different positions satisfy a symmetric test. */
export const somePair = (parts: Parts, test: (one: unknown, other: unknown) => boolean): boolean => {
  // Two copies of an element would have the same variables.
  parts.forEach(({ requireDistinct }) => requireDistinct?.())
  if (repeatsIn(parts) !== undefined) unknownLength(parts)
  return branch(
    or(
      ...parts.flatMap((first, index) =>
        parts.slice(index).map((second, distance) =>
          someIn(
            first,
            (one, own) =>
              someIn(
                second,
                (other, variables) => and(truth(test(one, other)), distance > 0 ? TRUE : not(allEqual(own, variables))),
              ),
          )
        )
      ),
    ),
  )
}

/** The only element. The path fails if there are more or fewer. */
export const onlyElement = (parts: Parts): unknown =>
  isEmpty(parts) || somePair(parts, () => true)
    ? fail("it takes the only element of a list that has more or fewer")
    : elementOf(choose(parts, () => TRUE))

/** The part and the variables of the element at one end; nothing if the list is empty. */
const locate = (parts: Parts, end: End): readonly [Part, Variables] | undefined => {
  requireHandler()
  // A rank is that of the first occurrence.
  if (end === "last") parts.forEach(({ requireDistinct }) => requireDistinct?.())
  if (isEmpty(parts)) return undefined
  // Whether another element is nearer to the end (`false`), or may be (`undefined`).
  const hasRival = (part: Part, own: Variables, outcome: false | undefined): Formula =>
    or(...parts.map((other) =>
      someIn(other, (element, variables) => {
        if (other === part && branch(allEqual(own, variables))) return FALSE
        const [one, rival] = [rankOf(part, own), rankOf(other, variables)]
        if ((end === "first" ? isLower(one, rival) : isLower(rival, one)) !== outcome) return FALSE
        // The order of equal elements does not matter.
        return truth(outcome === false || isSameData(elementOf([part, own]), element) !== true)
      })
    ))
  if (branch(or(...parts.map((part) => someIn(part, (_, own) => hasRival(part, own, undefined)))))) {
    fail(`it takes the ${end} of several elements whose order a proof does not know; sort them first`)
  }
  return choose(parts, (part, own) => not(hasRival(part, own, false)))
}

/** The element at one end, or `undefined`. */
export const elementAtEnd = (parts: Parts, end: End): unknown => {
  const found = locate(parts, end)
  return found && elementOf(found)
}

/** The list without `count` elements at one end. */
export const drop = (parts: Parts, end: End, count: number): Parts => {
  if (count === 0) return parts
  // Removing a value of the variables would remove all copies of a repeated element.
  parts.forEach(({ requireDistinct }) => requireDistinct?.())
  const [found, own = []] = locate(parts, end) ?? []
  const rest = parts.map((part): Part =>
    part !== found ? part : {
      ...part,
      extent: undefined,
      requirePositions: undefined,
      pick: (variables) => branch(allEqual(own, variables)) ? ABSENT : part.pick(variables),
    }
  )
  return drop(rest, end, count - 1)
}

/** The sort key of a comparator of the form `key(a) - key(b)` or its reverse. Any other gives an unknown order. */
const sortKeyOf = (parts: Parts, compare: Callback): (element: unknown) => unknown => {
  const difference = (one: unknown, other: unknown): Formula | undefined =>
    termOf([compare(one, other)].find(isInteger))?.formula
  // The left side of `compare(a, a)` is only a candidate. It counts if the comparator has this form for all pairs.
  const keyOf = (element: unknown): Formula => difference(element, element)?.operands[0] ?? FALSE
  const sign = [1, -1].find((sign) =>
    product([parts, parts]).map(([first, second]) =>
      someIn(first, (one) =>
        someIn(second, (other) => {
          const keys = (sign > 0 ? [one, other] : [other, one]).map(keyOf)
          return truth(difference(one, other)?.text !== apply("-", ...keys).text)
        }))
    ).every(({ text }) => text === FALSE.text)
  )
  // JavaScript puts `undefined` last, whatever the comparator would say.
  return (element) => element === undefined ? undefined : sign && operate("*", sign, term(INT, keyOf(element)))
}

/** `toSorted`, which is stable. Without a comparator it compares strings, so the order of numbers stays unknown. */
export const sorted = (parts: Parts, compare?: Callback): Parts => {
  const keyOf = compare === undefined
    ? (element: unknown) =>
      typeof element === "string" || (termOf(element) && !isInteger(element)) ? element : undefined
    : sortKeyOf(parts, deferred(compare))
  return shuffled(parts).map((part, index) => ({
    ...part,
    rank: (variables) => [keyOf(elementOf([part, variables])), ...rankOf(parts[index], variables)],
  }))
}

/** The maximum (`>`) or the minimum (`<`) of a list of numbers. */
export const extreme = (operator: "<" | ">", numbers: unknown): unknown => {
  const native = operator === ">" ? Math.max : Math.min
  if (Array.isArray(numbers)) {
    if (numbers.every(isPrimitive)) return native(...numbers)
    if (numbers.some(isArbitrary)) return numbers.find(isArbitrary)
    // `Math.max` converts its arguments, and `>` would compare two names as strings.
    for (const number of numbers) if (number !== Infinity && number !== -Infinity) operandOf(number)
    return numbers.reduce((best, value) => operate(operator, value, best) ? value : best)
  }
  const parts = map(partsOf(numbers), (number) => term(INT, integerOf(number)))
  if (isEmpty(parts)) return native()
  const isUnbeaten = (number: unknown): boolean => !some(parts, (other) => operate(operator, other, number))
  if (parts.length <= 2) return elementOf(choose(parts, (part, own) => truth(isUnbeaten(elementOf([part, own])))))
  // Choosing an element would fork the path for each part.
  const isExtreme = (number: unknown): boolean => includes(parts, number) && isUnbeaten(number)
  return term(INT, witness([INT], ([number]) => truth(isExtreme(term(INT, number))))[0])
}
