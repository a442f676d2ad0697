/**
 * The values that the search on plain objects stores. They are the objects that the model's functions wrote, so they
 * preserve object identity and the sign of each zero.
 *
 * @module
 */
import { contentsOf, isInstance, objectsIn } from "../../../src/model/values/contents.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import { layerOf, mapParts, opacityOf } from "../state/layer.ts"
import type { Layout } from "../state/layout.ts"
import { encodingOf, type Location } from "../state/location.ts"

/**
 * The objects and negative zeros in a state, by field, exactly as the model's functions wrote them. The field of a set
 * or bag element maps to that element.
 */
export type Values = ReadonlyMap<number, unknown>

/** Deep-copies a value as if it had been sent over the network or written to disk. The copy keeps `-0`. */
export const serialised = (value: unknown, at: Location): unknown =>
  isObject(value) ? mapParts(value, at, serialised, { copies: true }) : value

/** The parts of an object, in an order that does not depend on insertion. */
const sortedParts = (value: object, { owner: { encode } }: Location): ReadonlyArray<unknown> => {
  const contents = contentsOf(value)
  if (contents !== undefined) return [contents.data]
  if (isPlain(value)) return Object.keys(value).toSorted().map((key) => value[key])
  if (!(value instanceof Set || value instanceof Map)) return Object.values(value)
  const entries = Array.from(value.entries(), (entry) => ({ entry, key: encode(entry[0]) }))
  const sorted = entries.toSorted((one, other) => one.key < other.key ? -1 : Number(one.key > other.key))
  return sorted.flatMap(({ entry }) => value instanceof Set ? [entry[0]] : entry)
}

/** The keys of a plain object, `Set` or `Map`, in insertion order. */
const orderOf = (value: object, { owner: { encode } }: Location): string => {
  if (isPlain(value)) return encode(Object.keys(value))
  return value instanceof Set || value instanceof Map ? encode([...value.keys()]) : ""
}

/** Stores written values, and distinguishes states whose contents are equal but whose aliasing differs. */
export class PlainValues {
  readonly #layout: Layout
  /**
   * Gives an ID to each *constant*: an object that the model's code keeps between calls. Constants matter because the
   * code can compare them by reference with the values in a state.
   */
  readonly #constants = new Map<object, number>()

  readonly #keepsOrder: boolean

  /** @param keepsOrder - whether to distinguish states that differ only in insertion order, too. */
  constructor(layout: Layout, keepsOrder: boolean) {
    this.#layout = layout
    this.#keepsOrder = keepsOrder
  }

  /** The root location of a field's slot. A location tracks the insertion orders seen at one path into the values. */
  locationOf(field: number): Location {
    return this.#layout.location(this.#layout.slotOf[field])
  }

  /**
   * Makes the values that a call wrote safe to store. New objects are copied, because they may be proxies for the
   * currently loaded state. Objects that existed before the call keep their identity.
   *
   * @param again - the values that a second run of the call wrote. An object that both runs wrote is not new.
   * @param received - the objects in the state on which the call ran.
   */
  retained(written: Values, again: Values, received: ReadonlySet<object>): Values {
    const lasting = objectsIn(again.values())
    for (const object of objectsIn(written.values())) {
      const isConstant = lasting.has(object) && !received.has(object)
      if (isConstant && !this.#constants.has(object)) this.#constants.set(object, this.#constants.size)
    }
    const isPinned = this.#pinnedIn(written)
    const copies = new Map<object, object>()
    const retain = (value: unknown, at: Location): unknown => {
      if (!isObject(value) || lasting.has(value) || isPinned(value, at)) return value
      // Plain data may be a proxy, so it is always copied. An instance is rebuilt only if one of its parts was copied.
      if (!copies.has(value)) copies.set(value, mapParts(value, at, retain, { copies: !isInstance(value) }))
      return copies.get(value)
    }
    return new Map(Array.from(written, ([field, value]) => [field, retain(value, this.locationOf(field))]))
  }

  /**
   * Returns a test for the objects that must not be copied. An opaque instance cannot be rebuilt around copies of its
   * inner objects, so it stays as it is, and so does every object that it may hold.
   */
  #pinnedIn(written: Values): (object: object, at: Location) => boolean {
    const [visible, hidden] = [new Set<object>(), new Set<string | undefined>()]
    for (const [field, value] of written) {
      const at = this.locationOf(field)
      for (const object of objectsIn([value])) {
        const opacity = isInstance(object) && encodingOf(object, at) !== undefined ? opacityOf(object, at) : undefined
        if (opacity === undefined) continue
        for (const part of objectsIn([object])) visible.add(part)
        if (opacity === "fields") continue
        for (const part of objectsIn(layerOf(object, at).parts)) hidden.add(encodingOf(part, at))
      }
    }
    return (object, at) => visible.has(object) || (hidden.size > 0 && hidden.has(encodingOf(object, at)))
  }

  /**
   * Whether the stored values still equal the interned contents of their state. They differ if a function has mutated
   * an object after returning it.
   */
  isIntact(values: Values, state: Int32Array): boolean {
    return values.entries().every(([field, value]) => {
      const at = this.locationOf(field)
      return encodingOf(value, at) === at.owner.encode(this.#layout.content(field, state[field]))
    })
  }

  /**
   * A key that distinguishes states with equal contents. It encodes which objects are shared within the state, which
   * objects are constants of the model's code, and which zeros are `-0`.
   */
  signatureOf(values: Values): string {
    const seen = new Map<object, number>()
    const describe = (value: unknown, at: Location): string => {
      if (!isObject(value)) return Object.is(value, -0) ? "-" : "."
      if (this.#constants.has(value)) return `c${this.#constants.get(value)};`
      if (seen.has(value)) return `@${seen.get(value)};`
      seen.set(value, seen.size)
      const order = this.#keepsOrder ? orderOf(value, at) : ""
      return `(${order}${sortedParts(value, at).map((part) => describe(part, at)).join("")})`
    }
    const fields = [...values.keys()].toSorted((one, other) => one - other)
    return fields.map((field) => field + describe(values.get(field), this.locationOf(field))).join()
  }
}
