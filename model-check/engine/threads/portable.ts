/**
 * Portable values, which survive serialisation to a file or another thread. Class instances do not, so each is replaced
 * by its encoded form, tagged with the name that its Schema gives it.
 *
 * @module
 */
import { UnencodableValue } from "../../../src/model/errors.ts"
import type { Slot } from "../../../src/model/slot.ts"
import { define } from "../state/snapshot.ts"

/** Only its class says how to make an instance again, and a class cannot be written. */
export class NotPortable extends Error {}

/** How the instances in a slot are known. */
type Known = Pick<Slot, "instances" | "revival">

/** How instances are known that are in no slot, such as the arguments of a property: as in the first slot that may hold such ones. */
export const knownIn = (slots: ReadonlyArray<Known>): Known => ({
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

/** Values of a kind that is in no state: an instance is a pair of one of them, which has its name, and its plain data. */
const nameOf = (value: unknown): string | undefined =>
  typeof value === "object" && Object.prototype.toString.call(value) === "[object String]" ? String(value) : undefined

/** The same value with other parts; nothing where it is neither plain data nor has any. */
const withParts = (value: unknown, part: (value: unknown) => unknown): unknown => {
  if (typeof value !== "object" || value === null || value instanceof Date) return value
  if (Array.isArray(value)) return Array.from(value, part)
  if (value instanceof Set) return new Set(Array.from(value, part))
  if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [part(key), part(item)]))
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value) as object | null)) return undefined
  const record = {}
  for (const [key, item] of Object.entries(value)) define(record, key, part(item))
  return record
}

/**
 * A value as it can be written.
 *
 * @throws NotPortable
 */
export const portable = (value: unknown, known: Known): unknown => {
  const part = (value: unknown) => portable(value, known)
  const copied = withParts(value, part)
  if (copied !== undefined || value === undefined) return copied
  const { of, plain } = known.instances(value as object)
  if (known.revival(of) === undefined) throw new NotPortable()
  return [Object(of), part(plain)]
}

/** The value that was written so. */
export const revived = (value: unknown, known: Known): unknown => {
  const part = (value: unknown) => revived(value, known)
  const of = Array.isArray(value) ? nameOf(value[0]) : undefined
  return of === undefined ? withParts(value, part) : known.revival(of)?.(part((value as ReadonlyArray<unknown>)[1]))
}
