/**
 * Classifies values without running their code. Nothing here relies on the identity of a prototype, since a value may
 * come from another realm: under Jest, everything that Node's own modules create does.
 *
 * @module
 */
import { types } from "node:util"

/** Whether a value can have properties of its own. */
export const isObject = (value: unknown): value is object =>
  typeof value === "function" || (typeof value === "object" && value !== null)

/** Memoises a predicate on the source text of constructors. */
const sourceMatches = (pattern: RegExp): (code: unknown) => boolean => {
  const known = new WeakMap<object, boolean>()
  return (code) => {
    if (typeof code !== "function" || code.prototype === undefined) return false
    if (!known.has(code)) known.set(code, pattern.test(Function.prototype.toString.call(code)))
    return known.get(code)!
  }
}

const isNative = sourceMatches(/^function [\w$]*\(\) \{ \[native code\] \}$/)

/** Whether a value was declared with `class`. */
export const isClass: (value: unknown) => boolean = sourceMatches(/^class[\s{]/)

/** A name that is neither `this`, an alias of it, nor a class. */
const OTHER = String.raw`(?!_?(this|self|that)\b)[a-z]\w*`

/** `other.#field` or `#field in other`, also as TypeScript and esbuild compile them for older targets. */
const readsPrivateFields = sourceMatches(
  new RegExp(String.raw`(\b${OTHER}|[)\]])\s*\??\.#|#\w+ in |(classPrivateField|private)Get\(${OTHER}`),
)

const isObjectPrototype = (prototype: object): boolean =>
  prototype === Object.prototype || (Object.getPrototypeOf(prototype) === null && isNative(prototype.constructor))

/** An object and its prototypes, without `Object.prototype`. */
function* prototypeChain(object: object): Generator<object> {
  for (let holder = object; holder !== null && !isObjectPrototype(holder); holder = Object.getPrototypeOf(holder)) {
    yield holder
  }
}

/** The properties of an object and of its prototypes. Reading descriptors invokes no getter. */
function* membersOf(object: object): Generator<readonly [string, PropertyDescriptor]> {
  for (const holder of prototypeChain(object)) {
    for (const key of Object.getOwnPropertyNames(holder)) {
      if (key !== "constructor") yield [key, Object.getOwnPropertyDescriptor(holder, key)!]
    }
  }
}

/** Whether an object belongs to no class. */
export const isPlain = (object: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(object)
  return prototype === null || isObjectPrototype(prototype)
}

/** Whether the class of an object extends another. */
export const isOfSubclass = (object: object): boolean => !isPlain(Object.getPrototypeOf(object) ?? object)

/** `instanceof Error`, in any realm. */
export const isError = (value: unknown): value is Error => value instanceof Error || Error.isError(value)

/** Whether `await` would wait for a value. */
export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function"

/**
 * Whether a value has the `then` of a promise class, such as `Promise` or Bluebird. Any other `then` may start work, as
 * that of a query builder does, even in a subclass of `Promise`.
 */
export const isPromise = (value: unknown): value is Promise<unknown> =>
  isThenable(value) && (value.then === Promise.prototype.then ||
    prototypeChain(value).some(({ constructor }) =>
      isObject(constructor) && Object.hasOwn(constructor, "all") && constructor.prototype?.then === value.then
    ))

/** Whether a value is a thenable that may do its work each time it is awaited, and never otherwise. */
export const isLazy = (value: unknown): boolean => isThenable(value) && !isPromise(value)

/** Whether a function is certain to return a promise. */
export const isAsync = (code: unknown): boolean => types.isAsyncFunction(code) && !types.isGeneratorFunction(code)

/** An array, a `Map` or a `Set`. */
export type Collection = Array<unknown> | Map<unknown, unknown> | Set<unknown>

/** Whether a value is a {@link Collection}. */
export const isCollection = (value: unknown): value is Collection =>
  Array.isArray(value) || types.isMap(value) || types.isSet(value)

/** Built-in containers, whose methods are never calls of a remote. */
export const isData = (object: object): boolean =>
  isCollection(object) || types.isDate(object) || types.isRegExp(object) || isError(object) ||
  object instanceof Promise || types.isPromise(object) || ArrayBuffer.isView(object) || types.isAnyArrayBuffer(object)

/** Such as a `Response` or a `URL`. Node's own functions do not accept a proxy in its place. */
export const isBuiltIn = ({ constructor }: object): boolean =>
  typeof constructor === "function" && constructor.name !== "Object" &&
  (Reflect.get(globalThis, constructor.name) === constructor || (isNative(constructor) && !types.isProxy(constructor)))

/** Whether an object has a method that satisfies a predicate. */
export const hasMethod = (object: object, satisfies: (key: string, method: Function) => boolean): boolean =>
  membersOf(object).some(([key, { value }]) => typeof value === "function" && satisfies(key, value))

/** The names of the methods of an object. */
export const methodsOf = (object: object): Array<string> =>
  [...membersOf(object)].flatMap(([key, { value }]) => typeof value === "function" ? [key] : [])

/** An instance of a class that has only fields, so that it can have no hidden state. */
export const isStruct = (object: object): boolean =>
  typeof object === "object" && !types.isProxy(object) && Object.keys(object).length > 0 &&
  membersOf(object).every(([, { enumerable, value, writable }]) =>
    enumerable && writable && typeof value !== "function"
  )

/** Whether the class of an object reads the private fields of other instances, which a proxy does not have. */
export const rejectsProxies = (object: object): boolean =>
  prototypeChain(object).some(({ constructor }) => readsPrivateFields(constructor))
