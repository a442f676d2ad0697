/**
 * Lists of unknown length. A list is a sequence of parts, and a callback over a part becomes a quantifier. Only
 * operations that are blind to order and repetition exist, except on lists whose positions are known.
 *
 * @module
 */
import { and, apply, equal, FALSE, type Formula, less, numeral, or, truth, within } from "../logic/formula.ts"
import { INT, type NameSort, type Sort } from "../logic/vocabulary.ts"
import { isEqual, isLess, isTruthy } from "./comparison.ts"
import { branch, fail, noteFact, quantify } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { ABSENT, integerOf, opaque, type Part, symbolicOf, term, termOf } from "./value.ts"

type Parts = ReadonlyArray<Part>

export type Callback = (...args: ReadonlyArray<unknown>) => unknown

const plus = (one: Formula, other: Formula): Formula => one.text === "0" ? other : apply("+", one, other)

const sizeOf = (extent: 1 | NameSort): Formula => extent === 1 ? numeral(1) : extent.count

/** The number of elements, if the positions of all parts are known. */
const extentOf = (parts: Parts): Formula | undefined =>
  parts.reduce<Formula | undefined>((sum, { extent }) => sum && extent && plus(sum, sizeOf(extent)), numeral(0))

/** A list; an ordinary array, if each part is one element. */
export const list = (parts: Parts): object => {
  if (parts.every(({ extent }) => extent === 1)) return parts.map(({ pick }) => pick([]))
  return opaque({ kind: "list", parts }, () => {
    const length = extentOf(parts)
    return length === undefined ? opaque({ kind: "count", parts, isDoubled: false }) : term(INT, length, parts.length)
  })
}

export const isList = (value: unknown): boolean => symbolicOf(value)?.kind === "list" || Array.isArray(value)

const single = (element: unknown): Part => ({ sorts: [], pick: () => element, extent: 1 })

/** The parts of a list or an array. */
export const partsOf = (value: unknown): Parts => {
  const symbolic = symbolicOf(value)
  if (symbolic?.kind === "list") return symbolic.parts
  return Array.isArray(value) ? Array.from(value, single) : refuse("iterating over something other than an array")
}

/** Concatenates lists and arrays. */
export const concatenate = (lists: ReadonlyArray<unknown>): object => list(lists.flatMap(partsOf))

/** Concatenates, as `flat` does: whatever is not a list is one element. */
export const flatten = (elements: ReadonlyArray<unknown>): object =>
  concatenate(elements.map((element) => isList(element) ? element : [element]))

/** The part with every name of a sort. */
export const allNames = (sort: NameSort): Part => ({ sorts: [sort], pick: ([name]) => term(sort, name!), extent: sort })

/** The part with the values of a sort that satisfy a condition. */
export const subset = (sort: Sort, has: (value: Formula) => Formula): Part => ({
  sorts: [sort],
  pick: ([value]) => branch(has(value!)) ? term(sort, value!) : ABSENT,
})

/** The formula "some element of the part satisfies `test`". */
export const someIn = (
  { pick, sorts }: Part,
  test: (element: unknown, variables: ReadonlyArray<Formula>) => Formula,
): Formula =>
  quantify(sorts, (variables) => {
    const element = pick(variables)
    return element === ABSENT ? FALSE : test(element, variables)
  })

const positionOf = (parts: Parts, number: number, [name]: ReadonlyArray<Formula>): unknown => {
  const [offset, { extent }] = [extentOf(parts.slice(0, number)), parts[number]!]
  if (offset === undefined || extent === undefined) return opaque({ kind: "position" })
  if (parts.slice(0, number + 1).every((part) => part.extent === 1)) return number
  // Each earlier part has at least one element.
  return term(INT, extent === 1 ? offset : plus(offset, extent.index(name!)), number)
}

/** Calls a callback as an array method does: with the element, its position and the list. */
const visitor =
  (parts: Parts, number: number, callback: Callback) => (element: unknown, variables: ReadonlyArray<Formula>) =>
    callback(element, positionOf(parts, number, variables), list(parts))

const some = (parts: Parts, test: Callback): boolean =>
  branch(or(...parts.map((part, number) => {
    const visit = visitor(parts, number, test)
    return someIn(part, (element, variables) => truth(isTruthy(visit(element, variables))))
  })))

export const isEmpty = (parts: Parts): boolean => !some(parts, () => true)

/** Applies `change` to the elements lazily: each use calls it again, with the variables of that use. */
const transform = (parts: Parts, callback: Callback, change: (element: unknown, result: unknown) => unknown): Parts =>
  parts.map((part, number) => {
    const visit = visitor(parts, number, callback)
    const changed: Part = {
      ...part,
      pick: (variables) => {
        const element = part.pick(variables)
        return element === ABSENT ? ABSENT : change(element, visit(element, variables))
      },
    }
    // Run it once now, so that a callback that throws or has side effects is noticed even if the result is never used.
    someIn(changed, () => FALSE)
    return changed
  })

const filter = (parts: Parts, test: Callback): object =>
  list(
    transform(parts, test, (element, isKept) => isTruthy(isKept) ? element : ABSENT)
      .map((part) => ({ ...part, extent: undefined })),
  )

const requirePositions = (parts: Parts, operation: string): void => {
  if (extentOf(parts) === undefined) refuse(`${operation} on a list whose order is unknown`)
}

/** `list[index]`. */
export const elementAt = (parts: Parts, index: unknown): unknown => {
  requirePositions(parts, "indexing")
  const position = integerOf(index)
  for (const [number, { extent, pick }] of parts.entries()) {
    const offset = extentOf(parts.slice(0, number))!
    if (extent === 1) {
      if (branch(equal(position, offset))) return pick([])
    } else if (branch(within(position, offset, plus(offset, extent!.count)))) {
      const inPart = offset.text === "0" ? position : apply("-", position, offset)
      const name = extent!.member(inPart)
      noteFact(
        or(less(inPart, numeral(0)), less(extent!.count, plus(numeral(1), inPart)), equal(extent!.index(name), inPart)),
      )
      return pick([name])
    }
  }
  return undefined
}

const indexOf = (parts: Parts, sought: unknown): unknown => {
  requirePositions(parts, "indexOf")
  for (const [number, part] of parts.entries()) {
    if (part.extent !== 1 && sortOfNames(part) === undefined) refuse("indexOf on a list that map has changed")
    const name = termOf(sought)
    if (part.extent === 1 ? isEqual(part.pick([]), sought) : some([part], (element) => isEqual(element, sought))) {
      return positionOf(parts, number, part.extent === 1 ? [] : [name!.formula])
    }
  }
  return -1
}

/** The sort of a part's variable, if each element is that variable itself. */
export const sortOfNames = (part: Part): Sort | undefined => {
  const differs = someIn(part, (element, [variable]) => truth(termOf(element)?.formula.text !== variable?.text))
  return part.sorts.length === 1 && differs.text === FALSE.text ? part.sorts[0] : undefined
}

const slice = (parts: Parts, ...bounds: ReadonlyArray<unknown>): object => {
  requirePositions(parts, "slice")
  const [start = 0, end = Infinity] = bounds
  const isBelow = (one: unknown, other: unknown): boolean =>
    typeof one === "number" && typeof other === "number" ? one < other : isLess(one, other)
  for (const bound of [start, end]) if (bound !== Infinity) integerOf(bound)
  if (isBelow(start, 0) || isBelow(end, 0)) fail("it calls slice with a negative position")
  return filter(parts, (_, position) => !isBelow(position, start) && isBelow(position, end))
}

/** Throws if a method has arguments that its translation would ignore. */
const atMost = (count: number, method: string, args: ReadonlyArray<unknown>): void => {
  if (args.length > count) refuse(`${method} with ${args.length} argument${args.length === 1 ? "" : "s"}`)
}

const METHODS: {
  readonly [method: string]: readonly [arity: number, (parts: Parts, ...args: ReadonlyArray<any>) => unknown]
} = {
  some: [1, some],
  every: [1, (parts, test: Callback) => !some(parts, (...args) => !isTruthy(test(...args)))],
  includes: [1, (parts, sought) => some(parts, (element) => isEqual(element, sought))],
  filter: [1, filter],
  map: [1, (parts, change: Callback) => list(transform(parts, change, (_, result) => result))],
  concat: [Infinity, (parts, ...others) => flatten([list(parts), ...others])],
  toSorted: [0, (parts) => list(parts.map((part) => ({ ...part, extent: undefined, isInterleaved: true })))],
  indexOf: [1, indexOf],
  slice: [2, slice],
}

/** Calls an array method on a list. */
export const callOnList = (parts: Parts, method: string, args: ReadonlyArray<unknown>): unknown => {
  if (!Object.hasOwn(METHODS, method)) {
    refuse(`${method} on a list of unknown length`, `use one of: ${Object.keys(METHODS).join(", ")}`)
  }
  const [arity, implementation] = METHODS[method]!
  atMost(arity, method, args)
  return implementation(parts, ...args)
}

/** The formula "the terms are pairwise equal". */
export const allEqual = (some: ReadonlyArray<Formula>, others: ReadonlyArray<Formula>): Formula =>
  and(...some.map((one, index) => equal(one, others[index]!)))
