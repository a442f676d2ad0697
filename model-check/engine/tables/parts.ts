/**
 * Splits a *table*, which is a variable that holds structs, records, arrays or Maps of rows, into *parts*.
 *
 * Each part has a slot. A *leaf* holds a value. A container has a child part for each of its known keys, and its own
 * slot holds its *frame*: a copy of the container, with a placeholder under each known key. So the frame has the keys
 * and their insertion order, and also the entries of any key that was not known when the table was split. The slots of
 * an absent part hold `undefined`. Equal tables therefore have equal parts, and different tables have different parts.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { QuickCheck } from "../../../src/model/validation/quick-check.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import { isContainer, isOwnKey, type Shape, tableShapesOf } from "../../../src/model/variables/table-shape.ts"
import type { Layout } from "../state/layout.ts"
import { ITEM, type Location } from "../state/location.ts"
import { put } from "../state/snapshot.ts"

/** A plain object. */
export type Fields = { [key: string]: unknown }

/** A part of a table, or a whole table. */
export interface Part {
  readonly kind: Shape["kind"]
  readonly slot: number
  /** The name of its slot in the state of the split model. */
  readonly key: string
  readonly children: ReadonlyMap<unknown, Part>
  /** Whether it is present whenever its parent is. */
  readonly isRequired: boolean
  /**
   * What its parent's frame holds in its place. It has the type of a real value, because the order audit tells structs
   * from dictionaries by the types of their values.
   */
  readonly placeholder: unknown
  /** Whether its slot may hold this value while the part is present. */
  readonly isValid: QuickCheck
}

/** The tables of a model, and the slots of the split model. A table's frame keeps the index of the table's slot. */
export interface Tables {
  readonly roots: ReadonlyArray<Part>
  readonly slots: ReadonlyArray<Slot>
}

/** A table with more parts, such as one with fresh IDs as keys, stays whole: each state would store them all. */
const MAX_PARTS = 512
/** The most values that are examined for the keys of a container. */
const MAX_SAMPLES = 1_024

const entriesOf = (container: object): ReadonlyArray<readonly [unknown, unknown]> =>
  Array.isArray(container) || container instanceof Map ? [...container.entries()] : Object.entries(container)

const spread = <A>(count: number, at: (index: number) => A): ReadonlyArray<A> => {
  const length = Math.min(count, MAX_SAMPLES)
  return Array.from({ length }, (_, index) => at(count - 1 - Math.floor(index * count / length)))
}

/** The known keys of a record, an array or a Map. An array that has grown gets room to grow further. */
const keysOf = (kind: Shape["kind"], samples: ReadonlyArray<object>): ReadonlyArray<unknown> => {
  if (kind === "array") {
    const lengths = samples.map((rows) => (rows as ReadonlyArray<unknown>).length)
    return [...Array(Math.max(0, ...lengths) * (new Set(lengths).size > 1 ? 2 : 1)).keys()]
  }
  const keys = new Set(samples.flatMap((one) => entriesOf(one).map(([key]) => key)))
  return [...keys].filter((key) => kind === "map" ? !isObject(key) : isOwnKey(key))
}

/** Validates a frame. Its placeholders stand for values that their own slots validate. */
const frameCheck = ({ isValid, item, kind }: Shape, children: Part["children"]): QuickCheck => (frame) => {
  const unknown = entriesOf(frame as object).filter(([key]) => !children.has(key))
  if (item === undefined) {
    const isComplete = children.entries().every(([key, { isRequired }]) => !isRequired || `${key}` in (frame as object))
    return isComplete && unknown.length === 0
  }
  if (unknown.length === 0) return true
  if (kind === "array") return isValid(unknown.map(([, value]) => value))
  return isValid(kind === "map" ? new Map(unknown) : Object.fromEntries(unknown))
}

/** A place in a table, with some of the values that it has held. */
interface Place {
  readonly shape: Shape
  readonly name: string
  readonly samples: ReadonlyArray<unknown>
  readonly location: Location
  readonly isRequired: boolean
}

/** The known keys of a container, each with its place. */
const placesIn = (
  { location, name, samples, shape: { fields = [], item, kind } }: Place,
): ReadonlyArray<[unknown, Place]> => {
  const objects = samples.filter(isObject)
  const variant = isPlain(objects[0]) && item === undefined ? location.variant(objects[0]) : location
  const at = (key: unknown) => ({
    name: `${name}.${String(key)}`,
    location: variant.child(kind === "object" ? String(key) : ITEM),
  })
  if (item === undefined) {
    return fields.map(([key, shape]) => {
      const values = objects.flatMap((one) => key in one ? [(one as Fields)[key]] : [])
      return [key, { ...at(key), shape, samples: values, isRequired: !shape.isOptional }]
    })
  }
  const all = objects.flatMap((one) => entriesOf(one).map(([, value]) => value))
  const items = { shape: item, samples: spread(all.length, (index) => all[index]), isRequired: false }
  return keysOf(kind, objects).map((key) => [key, { ...at(key), ...items }])
}

/** Splits the tables of a model, given the values that a search of the model has interned in `layout`. */
export const splitTables = (model: AnyModel, layout: Layout): Tables => {
  const slots = [...layout.slots]
  const roots = tableShapesOf(model.variables).flatMap(([name, shape]) => {
    const index = layout.slotAt([name])
    const [whole, first] = [slots[index], slots.length]
    const add = (place: Place, slot: number): Part => {
      const isSplit = isContainer(place.shape) && slots.length - first <= MAX_PARTS
      const key = slot === index ? name : `\0${slot}`
      const children = new Map<unknown, Part>()
      const isValid = isSplit ? frameCheck(place.shape, children) : place.shape.isValid
      slots[slot] = {
        ...whole,
        path: [key],
        name: place.name,
        values: undefined,
        contains: (value) => value === undefined || isValid(value),
        // The order audit then knows from the start which orders the ordinary search has seen vary.
        original: place.location.path as NonNullable<Slot["original"]>,
      }
      for (const [key, child] of isSplit ? placesIn(place) : []) {
        children.set(key, add(child, slots.length))
      }
      const placeholder = isObject(place.samples[0]) ? null : place.samples[0] ?? null
      return { kind: place.shape.kind, slot, key, children, isRequired: place.isRequired, placeholder, isValid }
    }
    const samples = spread(layout.discovered(index), (number) => layout.value(layout.valueField[index], number))
    const root = add({ shape, name, samples, location: layout.location(index), isRequired: true }, index)
    if (root.children.size > 0 && slots.length - first <= MAX_PARTS) return [root]
    slots.length = first
    slots[index] = whole
    return []
  })
  return { roots, slots }
}

/** A part and all its descendants. */
export const partsOf = (part: Part): ReadonlyArray<Part> => [part, ...part.children.values().flatMap(partsOf)]

/** Copies a container, and maps the value under each known key. The copy has the same insertion order. */
export const mapChildren = (
  { children, kind }: Part,
  container: unknown,
  map: (child: Part, value: unknown) => unknown,
): object => {
  const mapped = (key: unknown, value: unknown): unknown => {
    const child = children.get(key)
    return child === undefined ? value : map(child, value)
  }
  if (kind === "array") return [...container as ReadonlyArray<unknown>].map((item, index) => mapped(index, item))
  if (kind === "map") {
    const entries = new Map<unknown, unknown>()
    for (const [key, item] of container as ReadonlyMap<unknown, unknown>) entries.set(key, mapped(key, item))
    return entries
  }
  const fields: Fields = {}
  for (const key of Object.keys(container as Fields)) put(fields, key, mapped(key, (container as Fields)[key]))
  return fields
}

/** Rebuilds the value of a part from the values in the slots. */
export const joined = (part: Part, valueOf: (part: Part) => unknown): unknown =>
  part.children.size === 0 ? valueOf(part) : mapChildren(part, valueOf(part), (child) => joined(child, valueOf))
