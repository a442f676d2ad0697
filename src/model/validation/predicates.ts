/**
 * Rejects what would count as true by accident: a property in place of a predicate, or an object in place of a boolean.
 *
 * @module
 */
import { abandonIfPromise } from "../user-code.ts"
import { isObject } from "../values/plain.ts"
import { invalid } from "./definition.ts"
import { describeResult, isProperty, nestingAdvice } from "./property-form.ts"

/**
 * Rejects a property among the arguments of a constructor that takes predicates.
 *
 * @throws {@link InvalidDefinition}
 */
export const rejectNested = (constructor: string, args: ReadonlyArray<unknown>): void => {
  const inner = args.find(isProperty)
  if (inner === undefined) return
  const advice = nestingAdvice(constructor, inner === args.at(-1) ? inner.kind : undefined)
  throw invalid(`${constructor}(…) takes a function of the state, but is given ${inner.kind}(…); ${advice}`)
}

let latest: object | undefined

/** Returns a new property, and records it for {@link latestProperty}. */
export const noted = <const P extends object>(property: P): P => latest = property

/**
 * The property that was created last. If that changes while a predicate runs, the predicate has used one as a boolean,
 * which its result need not show: `nodes.every((node) => eventually(…))` is simply true.
 */
export const latestProperty = (): object | undefined => latest

/**
 * Whether the result of a guard is truthy. A promise, an Effect, an `Option` or a function always is, so it is rejected.
 *
 * @param of - the guard, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const isTrue = (of: string, result: unknown): boolean => {
  if (!isObject(result) && typeof result !== "function") return Boolean(result)
  abandonIfPromise(result)
  throw invalid(`${of} ${describeResult(result)}`)
}
