/**
 * Makes values *portable*, so that they can be sent to a file or another thread. Serialisation would lose the class of
 * an instance. So each class instance is replaced by its encoded form, tagged with the name from its Schema.
 *
 * @module
 */
import { UnencodableValue } from "../../../src/model/errors.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import { define } from "../state/snapshot.ts"

/** Thrown if a class instance cannot be serialised, because no Schema says how to reconstruct it. */
export class NotPortable extends Error {}

/** Encodes and decodes the class instances in a slot. */
type InstanceCodec = Pick<Slot, "instances" | "revival">

/**
 * Builds a codec for class instances outside the state, such as property arguments. For each instance, it borrows the
 * codec of the first slot that can both encode and decode it.
 */
export const instanceCodecOf = (slots: ReadonlyArray<InstanceCodec>): InstanceCodec => ({
  instances: (instance) => {
    for (const [at, slot] of slots.entries()) {
      try {
        const known = slot.instances(instance)
        if (slot.revival(known.of) !== undefined) return { ...known, of: `${at} ${known.of}` }
      } catch (error) {
        if (!(error instanceof UnencodableValue)) throw error
      }
    }
    throw new NotPortable()
  },
  revival: (of) => {
    const [at = ""] = of.split(" ", 1)
    return slots[Number(at)]?.revival(of.slice(at.length + 1))
  },
})

/**
 * Returns the class name if `value` is a class tag. A class instance is encoded as `[tag, data]`. The tag is a boxed
 * string, because no state can contain one.
 */
const nameOf = (value: unknown): string | undefined =>
  typeof value === "object" && Object.prototype.toString.call(value) === "[object String]" ? String(value) : undefined

/**
 * Copies plain data, and converts each child with the function `part`. A primitive or a date is returned unchanged.
 * Returns `undefined` for a class instance.
 */
const mapChildren = (value: unknown, part: (value: unknown) => unknown): unknown => {
  if (typeof value !== "object" || value === null || value instanceof Date) return value
  if (Array.isArray(value)) return Array.from(value, part)
  if (value instanceof Set) return new Set(Array.from(value, part))
  if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [part(key), part(item)]))
  if (!isPlain(value)) return undefined
  const record = {}
  for (const [key, item] of Object.entries(value)) define(record, key, part(item))
  return record
}

/**
 * Converts a value to a serialisable form.
 *
 * @throws NotPortable
 */
export const portable = (value: unknown, codec: InstanceCodec): unknown => {
  const part = (value: unknown) => portable(value, codec)
  const copied = mapChildren(value, part)
  if (copied !== undefined || value === undefined) return copied
  const { of, plain } = codec.instances(value as object)
  if (codec.revival(of) === undefined) throw new NotPortable()
  return [Object(of), part(plain)]
}

/** The inverse of {@link portable}. */
export const revived = (value: unknown, codec: InstanceCodec): unknown => {
  const part = (value: unknown) => revived(value, codec)
  const of = Array.isArray(value) ? nameOf(value[0]) : undefined
  return of === undefined ? mapChildren(value, part) : codec.revival(of)?.(part((value as ReadonlyArray<unknown>)[1]))
}

/**
 * Rebuilds deserialised data with this realm's prototypes. Under Jest, Node deserialises into another realm, and the
 * result would not count as plain data. Typed arrays and class tags work in any realm, and are not copied.
 */
export const inThisRealm = (value: unknown): unknown => {
  if (!isObject(value) || value instanceof Object) return value
  const items = () => Array.from(value as Iterable<unknown>, inThisRealm)
  switch (Object.prototype.toString.call(value)) {
    case "[object Array]":
      return items()
    case "[object Set]":
      return new Set(items())
    case "[object Map]":
      return new Map(items() as Array<[unknown, unknown]>)
    case "[object Date]":
      return new Date(Number(value))
    case "[object Object]":
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inThisRealm(item)]))
    default:
      return value
  }
}
