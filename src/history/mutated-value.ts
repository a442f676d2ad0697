/**
 * Rejects a recorded value that was mutated, if no copy can stand in for it: an object that cannot be copied, or one
 * whose identity matters to the sequential specification.
 *
 * @module
 */
import { Data } from "effect"
import { isSameValue } from "../model/values/encoding.ts"
import { isSameInOrder } from "../model/values/insertion-order.ts"
import { show } from "../model/values/show.ts"
import { copyOf, hasStandIns, originalOf, type Snapshot } from "../model/values/snapshots.ts"
import { type Call, callPurely, hasSameResult, type Method, type Outcome } from "./pure-call.ts"

/**
 * A value was mutated after it was recorded, and no copy can replace it, so any verdict could be wrong.
 *
 * @category Errors
 */
export class MutatedValue extends Data.TaggedError("MutatedValue")<{
  /** The operation, or the event of a trace, that is affected. */
  readonly operation: unknown
  /** Describes the object, if it cannot be copied. Otherwise the specification compares it by identity. */
  readonly uncopied?: string
}> {
  override get message(): string {
    return this.uncopied === undefined
      ? `the outcome of ${show(this.operation)} depends on the identity of an object that was mutated after it was ` +
        "recorded; record and compare an ID instead of the object, or do not mutate it"
      : `${this.uncopied}, recorded with ${show(this.operation)}, has changed since, and cannot be copied; ` +
        "record its contents as plain data, or do not mutate it"
  }
}

/** The caveat of a verdict that rests on an object that could not be copied. */
export const uncopiedCaveat = (uncopied: string): string =>
  `This assumes that ${uncopied} has not changed since it was recorded. It cannot be copied, and a change of its ` +
  "hidden state cannot be detected; record plain data instead."

/** Describes the first object in a snapshot that could not be copied. */
export const uncopiedIn = (snapshot: Snapshot | undefined): string | undefined => snapshot?.watches?.[0].description

/** @throws {@link MutatedValue} if an object that could not be copied has visibly changed. */
export const rejectChange = ({ watches }: Snapshot, operation: unknown): void => {
  const changed = watches?.find(({ hasChanged }) => hasChanged)
  if (changed !== undefined) throw new MutatedValue({ operation, uncopied: changed.description })
}

/**
 * A recorded value as it was.
 *
 * @throws {@link MutatedValue} as {@link rejectChange} does.
 */
export const recordedValue = <A>(snapshot: Snapshot<A>, operation: unknown): A => {
  if (snapshot.watches !== undefined) rejectChange(snapshot, operation)
  return snapshot.value
}

/** Replaces objects within a value, and copies only the containers on the way to them. */
const replaced = (value: unknown, replace: (part: object) => unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  const replacement = replace(value)
  if (replacement !== undefined) return replacement
  let isChanged = false
  const copy = copyOf(value, (part) => {
    const next = replaced(part, replace)
    isChanged ||= !Object.is(next, part)
    return next
  })
  return isChanged ? copy : value
}

const isSame = (one: unknown, other: unknown): boolean => isSameInOrder(one, other) || isSameValue(one, other)

/**
 * Tests whether a call compares a mutated object by identity, which the copy that stands in for it has lost. The call
 * is repeated on the mutated originals, and on equal copies of them, so that only the identities differ.
 *
 * @param outcome - the outcome for the given inputs.
 */
export const dependsOnLostIdentity = (
  method: Method,
  call: Call,
  inputs: readonly [state: unknown, operation: unknown],
  outcome: Outcome,
): boolean => {
  if (!hasStandIns()) return false
  const mutated = new Set<object>()
  const collect = (part: object): undefined => {
    const original = originalOf(part)
    if (original !== undefined) mutated.add(original)
  }
  const renew = (part: object): unknown =>
    mutated.has(part) ? copyOf(part, (inner) => replaced(inner, renew)) : undefined
  const outcomeWith = (arrange: (original: unknown) => unknown): Outcome | undefined => {
    try {
      const [state, operation] = inputs.map((input) => arrange(replaced(input, originalOf)))
      return callPurely(method, call, state, operation)
    } catch {
      // The object may reject the contents that they have now.
      return undefined
    }
  }
  replaced(inputs, collect)
  if (mutated.size === 0) return false
  const withOriginals = outcomeWith((input) => input)
  if (isSame(withOriginals, outcome)) return false
  const withCopies = outcomeWith((input) => replaced(input, renew))
  if (isSame(withOriginals, withCopies)) return false
  // Two states also differ if the object stores a timestamp.
  return !hasSameResult(method, withOriginals, withCopies) || isSame(withOriginals, outcomeWith((input) => input))
}
