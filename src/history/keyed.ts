/**
 * Keyed objects: the state is a record, and each operation reads and writes one key of it. Such an operation can be
 * applied to a record with that key alone, which avoids copying the others.
 *
 * @module
 */

/** By `apply` function, not by object: a copy of an object with another `apply` may touch several keys. */
const keyings = new WeakMap<object, (operation: any) => string | undefined>()

/** Declares that `apply` touches only the key `keyOf(operation)` of its state. */
export const keyed = <S, O, R>(
  keyOf: (operation: O) => string,
  apply: (state: S, operation: O) => readonly [state: S, result: R],
): typeof apply => {
  keyings.set(apply, (operation) => {
    try {
      return keyOf(operation)
    } catch {
      // The operation must fail in `apply`, where an exception is a result.
      return undefined
    }
  })
  return apply
}

/** The function that gives the key of an operation, if the object is keyed. A malformed operation has no key. */
export const keyingOf = ({ apply }: { readonly apply: object }): ((operation: any) => string | undefined) | undefined =>
  keyings.get(apply)
