/**
 * From lists to relations: the formulas that say which values a part contains, one for each template.
 *
 * @module
 */
import { and, FALSE, type Formula, not, or } from "../logic/formula.ts"
import type { Sort } from "../logic/vocabulary.ts"
import { allEqual, gatherFrom, someIn } from "./list.ts"
import { bind, branch, fail } from "./paths.ts"
import { type Heaps, holesOf, keyOf, split, type Template } from "./template.ts"
import { ABSENT, type Part } from "./value.ts"

/** A set of tuples, as the formula that says whether it contains one. */
export type Contains = (tuple: ReadonlyArray<Formula>) => Formula

/** The elements of a part that have one template. */
export interface Members {
  readonly template: Template
  readonly contains: Contains
}

const DUPLICATE =
  "it adds a duplicate to a list that is counted, shortened or read from its end; check with includes " +
  "first, or use positions: list[list.length - 1]"

export const NOTHING: Contains = () => FALSE

/** The formula "different values of the variables select equal elements". */
const hasCollision = (part: Part, heaps?: Heaps): Formula =>
  someIn(part, (first, some) =>
    someIn(part, (second, others) => {
      const [one, other] = [split(first, heaps), split(second, heaps)]
      return keyOf(one.template) === keyOf(other.template)
        ? and(allEqual(one.holes, other.holes), not(allEqual(some, others)))
        : FALSE
    }))

/**
 * Groups the elements of a part by template.
 *
 * @param isCounted - whether the caller relies on no element occurring twice.
 */
export const membersOf = (part: Part, isCounted: boolean, heaps?: Heaps): ReadonlyArray<Members> => {
  if (isCounted) part.requireDistinct?.()
  if (part.sorts.length === 0 && !part.isSummarised) {
    // Forking the path gives simpler formulas than merging does, unless the condition has a name.
    const element = part.pick([])
    if (element === ABSENT) return []
    const { holes, template } = split(element, heaps)
    return [{ template, contains: (tuple) => allEqual(holes, tuple) }]
  }
  const found = gatherFrom(part, (element, variables) => {
    const { holes, template } = split(element, heaps)
    return { template, positions: variables.map((variable) => holes.findIndex(({ text }) => text === variable.text)) }
  })
  const templates = new Map(found.map(({ template }) => [keyOf(template), template]))
  const placements = new Set(found.map(({ positions, template }) => `${keyOf(template)} ${positions.join()}`))
  // An element determines its variables only if all paths put them into the same holes.
  const mayCollide = placements.size > templates.size || found.some(({ positions }) => positions.includes(-1))
  // A relation holds each tuple once, so it would be smaller than the list.
  if (isCounted && mayCollide && branch(hasCollision(part, heaps))) {
    fail("it maps two elements of a list to the same value, which is then counted or sent twice")
  }
  return Array.from(templates, ([key, template]) => ({
    template,
    contains: (tuple) =>
      someIn(part, (element) => {
        const { holes, template } = split(element, heaps)
        return keyOf(template) === key ? allEqual(holes, tuple) : FALSE
      }),
  }))
}

/** Fails the path on which two sets overlap. */
export const requireDisjoint = (sorts: ReadonlyArray<Sort>, one: Contains, other: Contains, reason: string): void => {
  if (branch(bind(sorts, (tuple) => and(one(tuple), other(tuple))))) fail(reason)
}

/** The elements of a whole list by template. */
export const membersOfAll = (
  parts: ReadonlyArray<Part>,
  isCounted: boolean,
  heaps?: Heaps,
): ReadonlyMap<string, Members> => {
  const all = new Map<string, Members>()
  for (const { contains, template } of parts.flatMap((part) => membersOf(part, isCounted, heaps))) {
    const earlier = all.get(keyOf(template))?.contains ?? NOTHING
    if (isCounted) requireDisjoint(holesOf(template), earlier, contains, DUPLICATE)
    all.set(keyOf(template), { template, contains: (tuple) => or(earlier(tuple), contains(tuple)) })
  }
  return all
}
