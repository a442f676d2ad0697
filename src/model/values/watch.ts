/**
 * Detects changes of an object that cannot be copied, as far as they are visible from outside.
 *
 * @module
 */
import { isPlain } from "./plain.ts"

/** The number of items beyond which no further object is read. An instance may lead to the whole heap. */
const MAX_ITEMS = 10_000

/** The prototypes of an object, apart from those that every object or function has. */
const prototypesOf = (value: object): ReadonlyArray<object> => {
  const prototype: object | null = Object.getPrototypeOf(value)
  const isLast = prototype === null || prototype === Object.prototype || prototype === Function.prototype
  return isLast ? [] : [prototype, ...prototypesOf(prototype)]
}

const privateMembers = new WeakMap<object, boolean>()

/** Whether the class of an instance uses a `#private` member. Only its source text reveals that. */
export const hasPrivateMembers = (instance: object): boolean => {
  const prototype: object = Object.getPrototypeOf(instance)
  const found = privateMembers.get(prototype) ??
    prototypesOf(instance).some(({ constructor }) => String(constructor).includes(".#"))
  privateMembers.set(prototype, found)
  return found
}

/** The values of an object's getters, which may reveal its private fields. */
const getterValuesOf = (value: object): ReadonlyArray<unknown> =>
  [value, ...prototypesOf(value)].flatMap((owner) => Object.values(Object.getOwnPropertyDescriptors(owner)))
    .filter((property) => property.get !== undefined).map((property) => {
      try {
        const result: unknown = property.get!.call(value)
        // Nobody else would handle its rejection.
        if (result instanceof Promise) result.catch(() => {})
        return result
      } catch {
        return undefined
      }
    })

/** The contents of an object that can be read without running its code. */
const fieldsOf = (value: object): ReadonlyArray<unknown> => {
  if (value instanceof Date) return [value.getTime()]
  const fields = Reflect.ownKeys(value).flatMap((key) => [key, Object.getOwnPropertyDescriptor(value, key)?.value])
  return value instanceof Set || value instanceof Map ? [...value, ...fields] : fields
}

/** The primitives that an object leads to, breadth first. Identities do not count, since a getter may return a copy. */
const visibleContentsOf = (root: object): ReadonlyArray<unknown> => {
  const objects = new Set([root])
  const contents: Array<unknown> = []
  const add = (item: unknown): void => {
    const isObject = typeof item === "object" && item !== null
    if (isObject) objects.add(item)
    contents.push(isObject || typeof item === "function" ? typeof item : item)
  }
  // Getters come first, since they may fill a cache.
  getterValuesOf(root).forEach(add)
  for (const object of objects) {
    if (contents.length > MAX_ITEMS) break
    fieldsOf(object).forEach(add)
  }
  return contents
}

/** An object, with what was visible of it at some time. */
export class Watch {
  /** Names the object in a message. */
  readonly description: string
  readonly #value: object
  readonly #contents: ReadonlyArray<unknown>

  constructor(value: object) {
    if (typeof value === "function") this.description = "a function"
    else if (isPlain(value) || value.constructor === Array) this.description = "a circular value"
    else this.description = `an instance of ${value.constructor?.name || "an anonymous class"}`
    this.#value = value
    this.#contents = visibleContentsOf(value)
  }

  /** Whether anything visible has changed since. */
  get hasChanged(): boolean {
    const now = visibleContentsOf(this.#value)
    return now.length !== this.#contents.length || now.some((item, at) => !Object.is(item, this.#contents[at]))
  }
}
