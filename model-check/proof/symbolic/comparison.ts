/**
 * Truthiness, `===` and `<` where an operand may be a term. Each returns a plain boolean, and forks the run if needed.
 *
 * @module
 */
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { equal, less } from "../logic/formula.ts"
import { INT, isNameSort, isTextSort, mayBeMember } from "../logic/vocabulary.ts"
import { guess } from "./nondeterminism.ts"
import { branch, fail } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { requireApart } from "./text.ts"
import {
  describe,
  guessFor,
  integerOf,
  isArbitrary,
  isLength,
  isPlainObject,
  isPrimitive,
  symbolicOf,
  type Term,
  termOf,
} from "./value.ts"

const isObject = (value: unknown): boolean =>
  typeof value === "function" || (typeof value === "object" && value !== null)

const termEquals = (one: Term, other: unknown): boolean => {
  const second = termOf(other)
  if (second !== undefined || typeof other === "string") requireApart(one.sort, second?.sort ?? other as string)
  // Values of different sorts differ: no name is a number, and the prefixes of names consist of letters.
  if (second !== undefined) return second.sort === one.sort && branch(equal(one.formula, second.formula))
  if (isTextSort(one.sort)) return false
  if (isNameSort(one.sort)) {
    const isMember = typeof other === "string" && mayBeMember(one.sort, other)
    return isMember && refuse(`comparing an unknown name with ${other}`, "treat all names of a list alike")
  }
  if (typeof other !== "number" || !Number.isFinite(other) || other < (one.min ?? -Infinity)) return false
  return branch(equal(one.formula, integerOf(other)))
}

/** `one === other`. */
export const isEqual = (one: unknown, other: unknown): boolean => {
  const guessed = guessFor(one, other)
  if (guessed !== undefined) return guessed
  // No other symbolic value is null or undefined.
  if ([one, other].some((value) => value === null || value === undefined)) return one === other
  for (const symbolic of [symbolicOf(one), symbolicOf(other)]) {
    if (symbolic !== undefined && symbolic.kind !== "term") {
      refuse(`comparing ${describe(symbolic)}`, "compare names, numbers or fields")
    }
  }
  const [first, second] = [termOf(one), termOf(other)]
  if (first !== undefined) return termEquals(first, other)
  if (second !== undefined) return termEquals(second, one)
  // Each read of the state builds new objects, so their identity says nothing.
  return isObject(one) && isObject(other)
    ? refuse("comparing objects by identity", "compare their fields")
    : one === other
}

/** Fails the path that searches for NaN: `includes`, Sets and Maps find it, and `===` does not. */
export const requireSearchable = (sought: unknown): void => {
  if (Number.isNaN(sought)) fail("it searches for NaN")
}

/** `one < other`, of which at least one is symbolic. */
export const isLess = (one: unknown, other: unknown): boolean => {
  const [first, second] = [termOf(one), termOf(other)]
  if ([first, second].some((operand) => operand !== undefined && operand.sort !== INT)) {
    return first !== undefined && first.sort === second?.sort && isNameSort(first.sort)
      ? branch(first.sort.precedes(first.formula, second.formula))
      : refuse("ordering an unknown name and a value from another list", "order only the names of one list")
  }
  // An infinite number has no term, and a lower bound saves a fork.
  if (first !== undefined && typeof other === "number") {
    if (other === Infinity || other <= (first.min ?? -Infinity)) return other === Infinity
  }
  if (second !== undefined && typeof one === "number") {
    if (Math.abs(one) === Infinity || one < (second.min ?? -Infinity)) return one !== Infinity
  }
  return branch(less(integerOf(one), integerOf(other)))
}

/** `Boolean(value)`. Names are never empty. */
export const isTruthy = (value: unknown): boolean => {
  const symbolic = symbolicOf(value)
  if (symbolic === undefined) return Boolean(value)
  if (symbolic.kind === "term") return !isEqual(value, 0)
  if (symbolic.kind === "count" && isLength(symbolic.formula)) return !symbolic.formula.isZero()
  if (symbolic.kind === "arbitrary") return guess(symbolic.refusal)
  return "parts" in symbolic || symbolic.kind === "command" || symbolic.kind === "digits" ||
    refuse(`the truthiness of ${describe(symbolic)}`, "compare it with a number")
}

/** Like `isSameValue`, but it branches on symbolic terms, and is `undefined` for collections, whose order is unknown. */
export const isSameData = (one: unknown, other: unknown): boolean | undefined => {
  if (isArbitrary(one) || isArbitrary(other)) return undefined
  // Unlike `===`, it takes NaN to equal itself.
  if (isPrimitive(one) && isPrimitive(other)) return isSameValue(one, other)
  if ([one, other].some((value) => isPrimitive(value) || termOf(value))) return isEqual(one, other)
  if (!isPlainObject(one) || !isPlainObject(other) || [one, other].flatMap(Object.values).some(isArbitrary)) {
    return undefined
  }
  const keys = Object.keys(one)
  if (keys.length !== Object.keys(other).length || !keys.every((key) => Object.hasOwn(other, key))) return false
  return keys.reduce<boolean | undefined>((isSame, key) => isSame && isSameData(one[key], other[key]), true)
}
