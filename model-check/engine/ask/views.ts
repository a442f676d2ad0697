/**
 * Views: the objects that a user's function receives in place of records, lists, sets and bags. They hold no data, and
 * delegate reads to their creator.
 *
 * A view throws on writes and on reads of undeclared keys, because `undefined` could make a property hold by mistake.
 * Each access creates a new object, because `Equal` may cache comparisons by identity, and a view later shows another
 * state.
 *
 * @module
 */
import { refuseChange } from "../state/snapshot.ts"

/** The keys that lead to a part of the state. */
export type Path = ReadonlyArray<string | number>

/**
 * Makes a view anew.
 *
 * @param look - is called whenever anybody looks into it.
 */
export type View<A extends object = object> = (look?: () => void) => A

/** It is one proxy, also where it is watched: `console.log` goes past one, and would be refused by a second for what it tries. */
export const viewOf = <A extends object>(target: A, handler: ProxyHandler<A>): View<A> => (look) =>
  new Proxy(
    target,
    look === undefined
      ? handler
      : new Proxy(handler, { get: (_, trap) => (look(), Reflect.get(handler, trap) as unknown) }),
  )

/** A user's function asked a view for something that was never declared. Whoever runs it makes a full error of this. */
export class Undeclared extends Error {
  readonly variable: string
  readonly known: ReadonlyArray<string>
  constructor(variable: string, known: ReadonlyArray<string>) {
    super(variable)
    this.variable = variable
    this.known = known
  }
}

/** What a view is asked for besides what it has: by template strings and `JSON.stringify`, and not in order to know a value. */
const MAY_BE_ASKED: ReadonlySet<string> = new Set(["toJSON", "toString", "valueOf", "hasOwnProperty", "constructor"])

/** What who compares two objects asks first, besides their prototypes: whether they are of one kind. */
const KIND: ReadonlySet<string | symbol> = new Set(["constructor", Symbol.toStringTag])

/** What an object has under a key, if it may be asked for that. */
export const declared = (object: object, path: Path, key: string | symbol): unknown => {
  if (typeof key === "string" && !Object.hasOwn(object, key) && !MAY_BE_ASKED.has(key)) {
    throw new Undeclared([...path, key].join("."), Object.keys(object))
  }
  return Reflect.get(object, key)
}

/** The method by which `util.inspect` gets a view's contents. It bypasses the traps, and looks this up on the target. */
export const INSPECT = Symbol.for("nodejs.util.inspect.custom")

/** The hidden prototype of a record view's target. */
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
  /** A proxy cannot hide the prototype of a frozen target, so the target is frozen on demand, and then replaced. */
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
  return (look) => view(look)
}

/**
 * The traps that make an extensible target with a prototype of its own appear as a frozen plain object.
 *
 * @param frozen - turns the target into one.
 */
export const freezingTraps = (frozen: (target: object) => object): ProxyHandler<object> => ({
  getPrototypeOf: () => Object.prototype,
  isExtensible: (target) => Reflect.isExtensible(frozen(target)),
  preventExtensions: (target) => Reflect.preventExtensions(frozen(target)),
  defineProperty: (target, key, property) => Reflect.defineProperty(frozen(target), key, property) || refuseChange(),
  setPrototypeOf: refuseChange,
})

/**
 * Makes views of a set or a bag, which have these methods.
 *
 * @param compared - refuses the view to whoever compares it as a whole.
 */
export const collectionView = (methods: object, path: Path, compared: () => never): View => {
  Object.freeze(methods)
  const own: { readonly [key: string | symbol]: unknown } = methods as { readonly [key: string]: unknown }
  const handler: ProxyHandler<object> = {
    getPrototypeOf: compared,
    get: (_, key) => {
      // Nearly every access is one of these, which need no test.
      if (key === "has") return own["has"]
      if (key === "size") return own["size"]
      return KIND.has(key) ? compared() : declared(methods, path, key)
    },
  }
  return viewOf(methods, handler)
}

/** The place in a list that a key names; −1 if it names none. */
const at = (key: string | symbol): number => typeof key === "string" && /^(?:0|[1-9]\d*)$/.test(key) ? Number(key) : -1

function itemsOf(this: ReadonlyArray<unknown>): ReadonlyArray<unknown> {
  return [...this]
}

/**
 * Makes views of a list: arrays, of which what is looked at is read, and nothing else.
 *
 * @param item - what is at a place, in a list of its own; that is empty beyond the end.
 */
export const listView = (
  length: () => number,
  item: (place: number) => ReadonlyArray<unknown>,
): View<ReadonlyArray<unknown>> =>
  viewOf<Array<unknown>>(Object.assign([], { [INSPECT]: itemsOf }), {
    get: (target, key, receiver) =>
      key === "length" ? length() : at(key) >= 0 ? item(at(key))[0] : Reflect.get(target, key, receiver) as unknown,
    has: (target, key) => at(key) >= 0 ? item(at(key)).length > 0 : Reflect.has(target, key),
    ownKeys: () => [...Array.from({ length: length() }, (_, place) => String(place)), "length"],
    getOwnPropertyDescriptor: (target, key) => {
      if (key === "length") return { ...Reflect.getOwnPropertyDescriptor(target, key), value: length() }
      const held = at(key) >= 0 ? item(at(key)) : []
      return held.length > 0 ? { value: held[0], configurable: true, enumerable: true, writable: false } : undefined
    },
    set: refuseChange,
    defineProperty: refuseChange,
    deleteProperty: refuseChange,
    preventExtensions: refuseChange,
  })
