/**
 * Tracks which fields of a variable's value a predicate reads.
 *
 * The engine records reads per variable, and the whole local state of a process is one variable. To explain a violation
 * in terms of fields, the report runs the predicate on recording proxies.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { slots } from "../../../src/model/variables/slot.ts"
import { showValue } from "../text/value.ts"

type Fields = { readonly [name: string | symbol]: unknown }

/** Stands for an enumeration of the keys, which depends on every field. */
const EVERY_FIELD = Symbol("every field")

const isData = (value: unknown): value is Fields =>
  Array.isArray(value) ||
  (typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype)

/** The fields that one run of a predicate read. */
export class FieldReads {
  /** The path of each variable that holds a single value. */
  readonly #paths: ReadonlyArray<ReadonlyArray<string>>
  /** One proxy per value, so that the predicate's identity comparisons keep their result. */
  readonly #proxies = new Map<object, object>()
  /** The keys read of each value, in order. */
  readonly #keys = new Map<object, Set<string | typeof EVERY_FIELD>>()

  constructor(model: AnyModel) {
    this.#paths = slots(model.variables).filter(({ kind, place }) => kind === "value" && place === undefined)
      .map(({ path }) => path.map(String))
  }

  /** Wraps a view of the state, or of the record at `path` in it, so that reads of its values' fields are recorded. */
  view(view: object, path: ReadonlyArray<string> = []): object {
    // The target is empty because a proxy must return the fields of a frozen target unchanged.
    return new Proxy(
      {},
      {
        get: (_, key) => {
          const value = (view as Fields)[key]
          if (typeof key !== "string") return value
          const inner = [...path, key]
          const below = this.#paths.find((other) => inner.every((part, index) => other[index] === part))
          if (below === undefined) return value
          return below.length === inner.length ? this.#tracked(value) : this.view(value as object, inner)
        },
        has: (_, key) => key in view,
        ownKeys: () => Reflect.ownKeys(view),
        getOwnPropertyDescriptor: (_, key) => {
          const descriptor = Reflect.getOwnPropertyDescriptor(view, key)
          return descriptor && { ...descriptor, configurable: true }
        },
      },
    )
  }

  /** The fields of a value that were read, as `name.field = value`; the whole value if all or none of it was read. */
  lines(name: string, value: unknown): ReadonlyArray<string> {
    if (!isData(value) || this.#isWhole(value)) return [`${name} = ${showValue(value)}`]
    return [...this.#keys.get(value) ?? []].flatMap((key) =>
      key in value ? this.lines(`${name}.${String(key)}`, value[key]) : [`${name} has no ${String(key)}`]
    )
  }

  #isWhole(value: unknown): boolean {
    if (!isData(value)) return true
    const keys = this.#keys.get(value)
    if (keys === undefined || keys.has(EVERY_FIELD)) return true
    // The items of a list make sense only together.
    if (Array.isArray(value)) return keys.size > 1 || !keys.has("length") || value.length === 0
    return Object.keys(value).every((key) => keys.has(key) && this.#isWhole(value[key]))
  }

  #tracked(value: unknown): unknown {
    if (!isData(value)) return value
    const note = (key: string | symbol): void => {
      if (key !== EVERY_FIELD && (typeof key !== "string" || key in Object.prototype)) return
      this.#keys.set(value, (this.#keys.get(value) ?? new Set()).add(key as string | typeof EVERY_FIELD))
    }
    const proxy = this.#proxies.get(value) ?? new Proxy(Array.isArray(value) ? [...value] : { ...value }, {
      get: (_, key) => (note(key), this.#tracked(value[key])),
      has: (_, key) => (note(key), key in value),
      ownKeys: (copy) => (note(EVERY_FIELD), Reflect.ownKeys(copy)),
    })
    this.#proxies.set(value, proxy)
    return proxy
  }
}
