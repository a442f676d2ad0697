/**
 * Views: the objects that a user's function receives in place of records, lists, sets and bags. They hold no data, and
 * delegate reads to their creator.
 *
 * A view throws on writes. It also throws on reads of undeclared keys, because `undefined` could make a property hold
 * by mistake. Each access creates a new object, because Effect's `Equal` may cache comparisons by object identity, and
 * a reused object would later show another state.
 *
 * @module
 */
import { INSPECT } from "../../../src/model/values/plain.ts"
import { rejectMutation } from "../state/snapshot.ts"

/** The keys that lead to a part of the state. */
export type Path = ReadonlyArray<string | number>

/**
 * Creates a new view object.
 *
 * @param onAccess - called on every access to the view.
 */
export type View<A extends object = object> = (onAccess?: () => void) => A

/**
 * Returns a factory of proxies with this target and handler.
 *
 * `onAccess` is attached by wrapping the handler, rather than by nesting two proxies. `console.log` bypasses only the
 * outermost proxy, so an inner proxy would throw on the keys that `console.log` probes.
 */
export const viewOf = <A extends object>(target: A, handler: ProxyHandler<A>): View<A> => (onAccess) =>
  new Proxy(
    target,
    onAccess === undefined
      ? handler
      : new Proxy(handler, { get: (_, trap) => (onAccess(), Reflect.get(handler, trap) as unknown) }),
  )

/** A user's function read an undeclared key of a view. The caller adds the context. */
export class Undeclared extends Error {
  readonly variable: string
  readonly known: ReadonlyArray<string>
  constructor(variable: string, known: ReadonlyArray<string>) {
    super(variable)
    this.variable = variable
    this.known = known
  }
}

/** Undeclared keys that may be read, because template strings and `JSON.stringify` probe them. */
const PROBED_KEYS: ReadonlySet<string> = new Set(["toJSON", "toString", "valueOf", "hasOwnProperty", "constructor"])

/** The keys that deep-equality functions read first, besides the prototype, to compare the types of two objects. */
const TYPE_KEYS: ReadonlySet<string | symbol> = new Set(["constructor", Symbol.toStringTag])

/** Reads a property, and throws {@link Undeclared} if the key is not declared. */
export const declared = (object: object, path: Path, key: string | symbol): unknown => {
  if (typeof key === "string" && !Object.hasOwn(object, key) && !PROBED_KEYS.has(key)) {
    throw new Undeclared([...path, key].join("."), Object.keys(object))
  }
  return Reflect.get(object, key)
}

/**
 * The prototype of the proxy target behind a record's view. It lets `console.log`, which bypasses proxy traps, show the
 * record's values. The proxy hides this prototype from the user's function.
 */
export const INSPECTABLE = {
  [INSPECT](this: object): object {
    return { ...this }
  },
}

/** Makes views of a record: frozen objects with these getters. */
export const recordView = (getters: ReadonlyMap<string, () => unknown>, path: Path): View => {
  const create = (): View => {
    const record = Object.create(INSPECTABLE) as object
    for (const [key, get] of getters) Object.defineProperty(record, key, { enumerable: true, get })
    return viewOf(record, handler)
  }
  /**
   * Freezes the proxy's target, which is done only if the user's function performs an operation that needs a frozen
   * object. A proxy cannot hide the prototype of a frozen target, so the target loses its custom prototype. Later views
   * get a new target.
   */
  const frozen = (record: object): object => {
    view = create()
    return Object.freeze(Object.setPrototypeOf(record, Object.prototype) as object)
  }
  const handler: ProxyHandler<object> = {
    get: (record, key) => {
      const getter = getters.get(key as string)
      return getter === undefined ? declared(record, path, key) : getter()
    },
    ...freezingTraps(frozen),
  }
  let view = create()
  return (onAccess) => view(onAccess)
}

/**
 * Returns proxy traps that make their target look like a frozen plain object. In fact, the target is extensible and has
 * a custom prototype.
 *
 * @param frozen - really freezes the target, for the operations that a proxy cannot fake.
 */
export const freezingTraps = (frozen: (target: object) => object): ProxyHandler<object> => ({
  getPrototypeOf: () => Object.prototype,
  isExtensible: (target) => Reflect.isExtensible(frozen(target)),
  preventExtensions: (target) => Reflect.preventExtensions(frozen(target)),
  defineProperty: (target, key, property) => Reflect.defineProperty(frozen(target), key, property) || rejectMutation(),
  setPrototypeOf: rejectMutation,
})

/**
 * Returns a factory of proxies for a set or bag. The proxies expose `methods`.
 *
 * @param compared - throws when the view is compared as a whole.
 */
export const collectionView = (methods: object, path: Path, compared: () => never): View => {
  Object.freeze(methods)
  const own: { readonly [key: string | symbol]: unknown } = methods as { readonly [key: string]: unknown }
  const handler: ProxyHandler<object> = {
    getPrototypeOf: compared,
    get: (_, key) => {
      // A fast path: nearly every access is to one of these keys, which are always declared.
      if (key === "has") return own["has"]
      if (key === "size") return own["size"]
      if (key === Symbol.iterator) return own[Symbol.iterator]
      return TYPE_KEYS.has(key) ? compared() : declared(methods, path, key)
    },
  }
  return viewOf(methods, handler)
}

/** Parses a key as an array index; −1 if it is not one. */
const at = (key: string | symbol): number => typeof key === "string" && /^(?:0|[1-9]\d*)$/.test(key) ? Number(key) : -1

function itemsOf(this: ReadonlyArray<unknown>): ReadonlyArray<unknown> {
  return [...this]
}

/**
 * Makes views of a list: arrays that read only the items that are accessed.
 *
 * @param item - returns the item at an index as a one-element array, or an empty array past the end.
 */
export const listView = (
  length: () => number,
  item: (index: number) => ReadonlyArray<unknown>,
): View<ReadonlyArray<unknown>> =>
  viewOf<Array<unknown>>(Object.assign([], { [INSPECT]: itemsOf }), {
    get: (target, key, receiver) => {
      if (key === "length") return length()
      return at(key) >= 0 ? item(at(key))[0] : Reflect.get(target, key, receiver) as unknown
    },
    has: (target, key) => at(key) >= 0 ? item(at(key)).length > 0 : Reflect.has(target, key),
    ownKeys: () => [...Array.from({ length: length() }, (_, index) => String(index)), "length"],
    getOwnPropertyDescriptor: (target, key) => {
      if (key === "length") return { ...Reflect.getOwnPropertyDescriptor(target, key), value: length() }
      const held = at(key) >= 0 ? item(at(key)) : []
      return held.length > 0 ? { value: held[0], configurable: true, enumerable: true, writable: false } : undefined
    },
    set: rejectMutation,
    defineProperty: rejectMutation,
    deleteProperty: rejectMutation,
    preventExtensions: rejectMutation,
  })
