/**
 * Sequences of updates, and updates of arrays.
 *
 * An object literal silently drops duplicate keys: `{ [from]: 0, [to]: 1 }` has one key if `from` equals `to`, and
 * `{ ...add(x), ...add(y) }` keeps only `y`. A sequence stores its updates separately, and applies them in order.
 *
 * @module
 */
import type { Update } from "../variables/variable.ts"

/** The key of a sequence's updates. It is a symbol, so it cannot clash with a variable. */
export const SEQUENCE: unique symbol = Symbol.for("touchstone/sequence")

/**
 * Updates of the variables `V` that are applied in order, within one step. Created by {@link Language.sequence}.
 *
 * @category Updates
 */
export interface Sequence<V> {
  readonly [SEQUENCE]: ReadonlyArray<Update<V> | Sequence<V>>
}

/** Creates a sequence. It is frozen, so that a copy made by spreading can be detected. */
export const sequenceOf = <V>(updates: Sequence<V>[typeof SEQUENCE]): Sequence<V> =>
  Object.freeze({ [SEQUENCE]: updates })

/** Whether a sequence was spread into another object, which loses an earlier sequence or the updates next to it. */
export const isSpread = (sequence: Sequence<unknown>): boolean =>
  !Object.isFrozen(sequence) || Reflect.ownKeys(sequence).length > 1

/** Whether an action's result is a {@link Sequence}. */
export const isSequence = (update: unknown): update is Sequence<unknown> =>
  typeof update === "object" && update !== null && Object.hasOwn(update, SEQUENCE)

/** The key of the items of an {@link append}, which lets the engine append to a list without reading its items. */
const APPENDED: unique symbol = Symbol.for("touchstone/appended")

/** The items that an update appends, if it is an {@link append}. */
export const appended = (update: unknown): ReadonlyArray<unknown> | undefined =>
  typeof update === "function" && APPENDED in update ? update[APPENDED] as ReadonlyArray<unknown> : undefined

/**
 * Creates an update that appends items to a list or an array.
 *
 * @example
 * ```ts
 * import { append } from "touchstone"
 *
 * append(3, 4)([1, 2]) // => [1, 2, 3, 4]
 * ```
 *
 * @category Updates
 */
export const append = <const A extends ReadonlyArray<unknown>>(...items: A) =>
  Object.assign(<B>(array: ReadonlyArray<B>): ReadonlyArray<A[number] | B> => [...array, ...items], {
    [APPENDED]: items,
  })

/**
 * Returns an array without its first item. Use it as an update to dequeue: `{ queue: tail }`.
 *
 * @example
 * ```ts
 * import { tail } from "touchstone"
 *
 * tail([1, 2, 3]) // => [2, 3]
 * ```
 *
 * @category Updates
 */
export const tail = <A>(array: ReadonlyArray<A>): ReadonlyArray<A> => array.slice(1)

/**
 * Returns the first item of an array, or `undefined` if it is empty.
 *
 * @example
 * ```ts
 * import { head } from "touchstone"
 *
 * head([1, 2, 3]) // => 1
 * ```
 *
 * @category Updates
 */
export const head = <A>(array: ReadonlyArray<A>): A | undefined => array[0]
