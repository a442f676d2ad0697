/**
 * Detects that a check depends on a mutated value for which no copy can stand in: an instance of a class, or an object
 * whose identity matters to the sequential specification. Most mutations are harmless, like the release of a lock's
 * handle, so a value is rejected only if a call of the specification shows the dependence.
 *
 * @module
 */
import { Data } from "effect"
import { isSameValue } from "../model/values/encoding.ts"
import { isSameInOrder } from "../model/values/insertion-order.ts"
import { isObject, isPlain } from "../model/values/plain.ts"
import { show } from "../model/values/show.ts"
import { copyOf, hasStandIns, hidesMutableValue, originalOf, type Snapshot } from "../model/values/snapshots.ts"
import { type Call, callPurely, hasSameResult, type Method, onCopies, type Outcome } from "./pure-call.ts"
import type { Answer, NondeterministicObject, SequentialObject } from "./sequential-object.ts"

/**
 * A value was mutated after it was recorded, no copy can replace it, and the sequential specification depends on it.
 *
 * A change to a value that cannot be copied is harmless unless the check uses the changed part. The check applies each
 * operation that holds an instance to the initial state, with the instance's earlier fields and with its current ones.
 * If the outcomes differ, it throws `MutatedValue`.
 *
 * A copy has another identity, so `judge` also throws this error if a comparison by `===` then changes an outcome. An
 * `OnlineJudge` uses the mutated object instead, and sets `uncopied`.
 *
 * @category Errors
 */
export class MutatedValue extends Data.TaggedError("MutatedValue")<{
  /** The operation that is affected. */
  readonly operation: unknown
  /** Describes the object, if it cannot be copied. Otherwise the specification compares it by identity. */
  readonly uncopied?: string
}> {
  override get message(): string {
    return this.uncopied === undefined
      ? `the outcome of ${show(this.operation)} depends on the identity of an object that was mutated after it was ` +
        "recorded; record and compare an ID instead of the object, or do not mutate it"
      : `${this.uncopied}, recorded with ${show(this.operation)}, has changed since in a field that the check reads; ` +
        "record its contents as plain data, or do not mutate it"
  }
}

/** The caveat of a verdict that rests on an object that could not be copied. */
export const uncopiedCaveat = (uncopied: string): string =>
  `This assumes that ${uncopied} has not changed since it was recorded, in any part that the check uses. ` +
  "It cannot be copied; record plain data instead."

/** Describes the first object in a snapshot that could not be copied. */
export const uncopiedIn = (snapshot: Snapshot | undefined): string | undefined => {
  const value = snapshot?.uncopied?.[0]
  if (value === undefined) return undefined
  if (typeof value === "function") return "a function"
  if (attempt(() => hidesMutableValue(value))) return "the value of a symbol-keyed, non-enumerable or extra property"
  if (isPlain(value) || value.constructor === Array) return "a circular or unreadable value"
  return `an instance of ${value.constructor?.name || "an anonymous class"}`
}

/** Replaces objects within a value, and copies only the containers on the way to them. */
export const replaced = (value: unknown, replace: (part: object) => unknown): unknown => {
  if (!isObject(value)) return value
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

/** The result of a trial, which may fail without consequence. */
export const attempt = <A>(run: () => A): A | undefined => {
  try {
    return run()
  } catch {
    return undefined
  }
}

const isSame = (one: unknown, other: unknown): boolean => isSameInOrder(one, other) || isSameValue(one, other)

/** Longer arrays in an instance are not copied. They may belong to the system, and grow with every operation. */
const MAX_ITEMS = 100

/** An object of the same class with the current fields of an instance. It calls no getter, which may have effects. */
const fieldsOf = (instance: object): unknown => {
  const fields = Object.getOwnPropertyDescriptors(instance)
  for (const field of Object.values(fields)) {
    if (field.value?.constructor === Array && field.value.length <= MAX_ITEMS) field.value = [...field.value]
  }
  return Object.create(Object.getPrototypeOf(instance), fields)
}

/** @throws {@link MutatedValue} if a field of an instance has changed, and the operation's outcome with it. */
export type Watch = (
  object: SequentialObject<any, any, any> | NondeterministicObject<any, any, any>,
  answer: Answer<unknown>,
) => void

/**
 * Watches the instances in an operation, if there are any. The operation is tried on the initial state, with their earlier
 * fields and with the current ones. That misses hidden state, and fields that matter only in other states.
 */
export const watchOf = (snapshot: Snapshot | undefined): Watch | undefined => {
  if (snapshot?.uncopied === undefined) return undefined
  const [instances, uncopied] = [new Set(snapshot.uncopied), uncopiedIn(snapshot)!]
  const current = () =>
    attempt(() => replaced(snapshot.copy, (part) => instances.has(part) ? fieldsOf(part) : undefined))
  const earlier = current()
  return (object, answer) => {
    const call: Call = (state, operation) => [
      object.part?.(operation),
      "step" in object ? object.step(state, operation, answer) : object.apply(state, operation),
    ]
    const [now, then, again] = [current(), earlier, current()].map((operation) =>
      operation && attempt(() => onCopies(call, [object.initial, operation]))
    )
    // Two outcomes also differ if the object stores a timestamp.
    if (now && then && !isSame(now, then) && isSame(now, again)) {
      throw new MutatedValue({ operation: snapshot.original, uncopied })
    }
  }
}

/** A value with the mutated objects themselves in place of their stand-ins. */
export const withOriginals = (value: unknown): unknown => replaced(value, originalOf)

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
  /** For each mutated object, the objects that represent it in the inputs. */
  const mutated = new Map<object, Set<object>>()
  const collect = (part: object): void => {
    const original = originalOf(part)
    if (original !== undefined) mutated.getOrInsertComputed(original, () => new Set()).add(part)
  }
  // A result may be circular or unreadable, since only `step` sees it.
  attempt(() => replaced(inputs, collect))
  if (mutated.size === 0) return false
  attempt(() => replaced(inputs, (part) => void mutated.get(part)?.add(part)))
  const copies = new Map<object, unknown>()
  const renew = (part: object): unknown => {
    if (!mutated.has(part)) return undefined
    const copy = () => copyOf(part, (inner) => replaced(inner, renew))
    // An object with a single stand-in has kept its aliases.
    return mutated.get(part)!.size === 1 ? copies.getOrInsertComputed(part, copy) : copy()
  }
  const outcomeWith = (arrange = (original: unknown) => original): Outcome | undefined =>
    // The object may reject the contents that they have now.
    attempt(() => {
      const [state, operation] = inputs.map((input) => arrange(withOriginals(input)))
      return callPurely(method, call, state, operation)
    })
  const onOriginals = outcomeWith()
  if (isSame(onOriginals, outcome)) return false
  const onRenewed = outcomeWith((input) => replaced(input, renew))
  if (isSame(onOriginals, onRenewed)) return false
  // Two states also differ if the object stores a timestamp.
  return !hasSameResult(method, onOriginals, onRenewed) || isSame(onOriginals, outcomeWith())
}
