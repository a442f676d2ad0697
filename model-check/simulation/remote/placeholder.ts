/**
 * Placeholders for the results of calls. A method is not invoked before its request arrives, so unless it is `async`,
 * it is not known yet whether it returns a promise or a builder.
 *
 * @module
 */

/** How the uses of a result reach its call. */
export interface Uses {
  readonly awaited: () => Promise<unknown>
  readonly invoked: (key: string | typeof Symbol.asyncIterator, args: Array<unknown>) => unknown
  /** Throws the error for a result that is used as if the call were synchronous. */
  readonly misused: () => never
}

/** Names by which libraries tell a promise from an observable, a matcher or an element, and which no builder has. */
const PROBES = /^(@@|\$\$|~|__)|^(toJSON|lift|asymmetricMatch)$/

/** The result of an `async` method: a native promise, which cannot be mistaken for a number or a string. */
export const guarded = (promise: Promise<unknown>, misused: Uses["misused"]): Promise<unknown> =>
  Object.defineProperty(promise, Symbol.toPrimitive, { value: misused })

/** A promise that also records calls of any other method. */
export const placeholder = (promise: Promise<unknown>, { awaited, invoked, misused }: Uses): Promise<unknown> =>
  new Proxy(promise, {
    get: (_, key) => {
      if (key === "then" || key === "catch" || key === "finally") {
        return (...handlers: Array<unknown>) => {
          const result = awaited()
          return Reflect.apply(result[key], result, handlers)
        }
      }
      if (key === Symbol.asyncIterator) return () => invoked(Symbol.asyncIterator, [])
      if (key === Symbol.toPrimitive || key === Symbol.iterator) return misused
      if (typeof key === "symbol" || key in promise || PROBES.test(key)) return Reflect.get(promise, key)
      // A field that was assigned here, as in `user.name = "x"; user.save()`, would never reach the remote.
      return (...args: Array<unknown>) => Object.keys(promise).length > 0 ? misused() : invoked(key, args)
    },
  })
