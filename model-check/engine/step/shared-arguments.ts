/**
 * Shared arguments: stand-ins for the arguments of several action instances. A stand-in exposes only the data on which
 * all these instances agree.
 *
 * A *part* of the arguments is a parameter, or an element or property within one. If all instances agree on a part, the
 * function receives its real value. If they have arrays or plain objects of the same shape, it receives a proxy.
 * Reading any other part aborts the call. So a call that completes has the same result for every instance.
 *
 * @module
 */
import { isPlain } from "../../../src/model/values/plain.ts"
import type { Bound } from "./parameter-domain.ts"

type Container = { readonly [key: string]: unknown }

/** Thrown to abort an action that runs for a group of instances, when it reads an argument on which they differ. */
export const ABORT = new Error("the instances of this action differ in this argument")

/** A path into the arguments. There is one object per path, so parts can be compared by identity. */
export class Part {
  readonly #path: ReadonlyArray<string>
  readonly #children = new Map<string, Part>()

  constructor(path: ReadonlyArray<string> = []) {
    this.#path = path
  }

  child(key: string): Part {
    let child = this.#children.get(key)
    if (child === undefined) this.#children.set(key, child = new Part([...this.#path, key]))
    return child
  }

  valueIn(args: Bound): unknown {
    let value: unknown = args
    for (const key of this.#path) value = (value as Container)[key]
    return value
  }
}

/**
 * The shape of a value: an array's length, or a plain object's keys. One proxy can replace several arguments of the
 * same shape, so a function may inspect the shape without aborting the call.
 */
const shapeOf = (value: unknown): number | string | undefined =>
  Array.isArray(value) ? value.length : isPlain(value) ? JSON.stringify(Object.keys(value)) : undefined

/** What a group's action instances have in common in one argument: its value, only its shape, or nothing. */
type Agreement = "value" | "shape" | "none"

/** Records what an action did with its proxy arguments during one call. */
export interface ArgumentUse {
  /**
   * Set when the call first reads an argument, or part of one, on which the action instances differ. That read throws
   * {@link ABORT}. The action might catch the error, so the read is also recorded here.
   */
  differing?: Part
  /**
   * The first parameter for which the function received a proxy instead of the real object. This matters because a
   * proxy is never `===` to a real value.
   */
  replaced?: Part
}

let unsupportedUses = 0

/**
 * Counts the unsupported operations, such as writes, that user code has applied to proxy arguments. If the count grows
 * during a call, the call's result is invalid, even if the function caught the error.
 */
export const countUnsupported = (): number => unsupportedUses

const unsupported = (): never => {
  unsupportedUses++
  throw new Error("this operation needs the real arguments")
}

/**
 * Creates the target object for a proxy argument, and makes printing it count as an unsupported operation.
 * `util.inspect` bypasses a proxy's traps, and would show the empty target. But it always reads the target's
 * `Symbol.toStringTag` first, so a getter there detects it.
 */
const targetOf = (empty: object): Container =>
  Object.defineProperty(empty, Symbol.toStringTag, { configurable: true, get: unsupported }) as Container

const [ARRAY_TARGET, OBJECT_TARGET] = [targetOf([]), targetOf({})]

/** The arguments of a group of action instances. */
export class SharedArguments {
  readonly #all: ReadonlyArray<Bound>
  readonly #root: Part
  readonly #isDeep: boolean
  readonly #agreements = new Map<Part, Agreement>()

  /**
   * @param isDeep - whether objects within the arguments may be replaced by proxies. If not, an object can be passed to
   * the shared call only if every action instance has that very same object.
   */
  constructor(all: ReadonlyArray<Bound>, root: Part, isDeep: boolean) {
    this.#all = all
    this.#root = root
    this.#isDeep = isDeep
  }

  /**
   * Creates the proxy arguments for one call. Each call gets new proxies, because Effect's `Equal` caches its results
   * by object identity. With a reused proxy, `Equal` would skip its reads, and they would go undetected.
   */
  standIn(use: ArgumentUse): Bound {
    return this.#standIn(this.#root, this.#all[0], use)
  }

  /**
   * Splits the group into subgroups of action instances that agree on one argument, or on part of one. Each subgroup is
   * a list of positions in the group.
   *
   * Arguments are normally compared by value. But if proxies are allowed, arrays and objects are first split by their
   * length or keys, provided that these differ.
   */
  partition(part: Part): ReadonlyArray<ReadonlyArray<number>> {
    // Split by shape (array length or object keys) only if the shapes differ. Otherwise split by value.
    const byShape = this.#isDeep && this.#agreement(part) === "none"
    const shapes = new Map<unknown, Array<number>>()
    const values = new Map<unknown, Array<number>>()
    this.#all.forEach((args, position) => {
      const value = part.valueIn(args)
      const shape = byShape ? shapeOf(value) : undefined
      const classes = shape === undefined ? values : shapes
      const same = classes.get(shape ?? value)
      if (same === undefined) classes.set(shape ?? value, [position])
      else same.push(position)
    })
    return [...values.values(), ...shapes.values()]
  }

  #standIn(part: Part, first: Container, use: ArgumentUse): Container {
    const inner = new Map<string, Container>()
    const read = (key: string): unknown => {
      const child = part.child(key)
      const agreement = this.#agreement(child)
      if (agreement === "value") return first[key]
      if (agreement === "shape") {
        use.replaced ??= child
        // Within one call, repeated reads of a part return the same object, as they would with real arguments.
        if (!inner.has(key)) inner.set(key, this.#standIn(child, first[key] as Container, use))
        return inner.get(key)
      }
      use.differing ??= child
      throw ABORT
    }
    const isArray = Array.isArray(first)
    const isPart = (key: string | symbol): key is string => Object.hasOwn(first, key) && !(isArray && key === "length")
    return new Proxy(isArray ? ARRAY_TARGET : OBJECT_TARGET, {
      get: (_, key) => isPart(key) ? read(key) : Reflect.get(first, key) as unknown,
      has: (_, key) => key in first,
      ownKeys: () => Reflect.ownKeys(first),
      getOwnPropertyDescriptor: (_, key) =>
        isPart(key)
          ? { value: read(key), enumerable: true, configurable: true }
          : Object.hasOwn(first, key)
          ? { value: first["length"], writable: true }
          : undefined,
      set: unsupported,
      defineProperty: unsupported,
      deleteProperty: unsupported,
      setPrototypeOf: unsupported,
      isExtensible: unsupported,
      preventExtensions: unsupported,
    })
  }

  #agreement(part: Part): Agreement {
    let agreement = this.#agreements.get(part)
    if (agreement === undefined) this.#agreements.set(part, agreement = this.#compare(part))
    return agreement
  }

  #compare(part: Part): Agreement {
    const first = part.valueIn(this.#all[0])
    if (this.#all.every((args) => Object.is(part.valueIn(args), first))) return "value"
    const shape = this.#isDeep ? shapeOf(first) : undefined
    return shape !== undefined && this.#all.every((args) => shapeOf(part.valueIn(args)) === shape) ? "shape" : "none"
  }
}
