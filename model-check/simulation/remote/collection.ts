/**
 * A live view of an array, `Map` or `Set` of a remote that holds clients, such as its shards.
 *
 * @module
 */
import { types } from "node:util"
import type { Collection } from "../base/reflection.ts"

/** How the elements of a collection cross the boundary of a remote. */
export interface Translation {
  readonly outward: (element: unknown, key: unknown) => unknown
  readonly inward: (element: unknown) => unknown
  /** Called for each use of the view. */
  readonly touch: () => void
}

const KEYED_METHODS = new Set<string | symbol>(["add", "clear", "delete", "get", "getOrInsert", "has", "set"])

/** Reads translated elements, and writes through to the collection. */
export const viewOf = (collection: Collection, { inward, outward, touch }: Translation): Collection => {
  if (Array.isArray(collection)) {
    // A proxy cannot replace the elements of a frozen array, which cannot change either.
    if (Object.isFrozen(collection)) return collection.map(outward)
    return new Proxy(collection, {
      get: (_, key) => {
        touch()
        const value: unknown = Reflect.get(collection, key)
        return Object.hasOwn(collection, key) ? outward(value, key) : value
      },
      set: (_, key, value) => (touch(), Reflect.set(collection, key, inward(value))),
    })
  }
  const snapshot = (): Collection =>
    types.isMap(collection)
      ? new Map(Array.from(collection, ([key, value], index) => [outward(key, index), outward(value, key)]))
      : new Set(Array.from(collection, outward))
  const view: Collection = new Proxy(collection, {
    get: (_, key) => {
      touch()
      const member: unknown = Reflect.get(collection, key)
      if (typeof member !== "function" || key === "constructor") return member
      if (key === "getOrInsertComputed") {
        return (name: unknown, create: (name: unknown) => unknown) =>
          outward(member.call(collection, inward(name), () => inward(create(name))), name)
      }
      return (...args: Array<unknown>) => {
        if (!KEYED_METHODS.has(key) && (key in Map.prototype || key in Set.prototype)) {
          return Reflect.apply(member, snapshot(), args)
        }
        const result: unknown = Reflect.apply(member, collection, args.map(inward))
        return result === collection ? view : outward(result, args[0])
      }
    },
  })
  return view
}
