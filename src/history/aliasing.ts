/**
 * The differences between equal values that JavaScript can observe, besides insertion order: which parts are the same
 * object, and which zeros are negative.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { rearranged, unchanged } from "../model/values/insertion-order.ts"
import { plainOf } from "../model/values/instance.ts"
import { isObject, isPlain } from "../model/values/plain.ts"
import { markStandIn, originalOf } from "../model/values/snapshots.ts"

const mayDiffer = (value: unknown): boolean => value === 0 || isObject(value)

/** The parts of a container that may differ, and perhaps others, regardless of its insertion order. */
const partsOf = (value: object): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (isPlain(value)) {
    return Object.keys(value).filter((key) => mayDiffer(value[key])).toSorted().map((key) => value[key])
  }
  if (value instanceof Date) return []
  if (!(value instanceof Set || value instanceof Map)) return [plainOf(value)]
  const entries = value instanceof Set ? Array.from(value, (member) => [member]) : [...value]
  const byKey = Map.groupBy(entries.filter((entry) => entry.some(mayDiffer)), ([key]) => encode(key))
  return [...byKey.keys()].toSorted().flatMap((key) => byKey.get(key)!.flat())
}

/** A text that distinguishes equal values if they differ in an alias or in the sign of a zero. Most have an empty one. */
export const aliasingOf = (root: unknown): string => {
  const positions = new Map<object, number>()
  let [text, position] = ["", 0]
  const visit = (value: unknown): void => {
    if (!mayDiffer(value)) return
    position++
    if (!isObject(value)) text += Object.is(value, -0) ? `-${position};` : ""
    else if (positions.has(value)) text += `${position}=${positions.get(value)};`
    else {
      positions.set(value, position)
      for (const part of partsOf(value)) visit(part)
    }
  }
  visit(root)
  return text
}

const objectsIn = (root: unknown): ReadonlySet<object> => {
  const objects = new Set([root].filter(isObject))
  for (const object of objects) for (const part of partsOf(object)) if (isObject(part)) objects.add(part)
  return objects
}

/** The objects in the operations of a history. One operation can stand for equal ones only if it adds no aliases. */
export class OperationParts {
  readonly #isShared = new Map<object, boolean>()

  /** Records an operation, unless it is known. */
  add(operation: unknown): void {
    if (!isObject(operation) || this.#isShared.has(operation)) return
    for (const part of objectsIn(operation)) this.#isShared.set(part, this.#isShared.has(part))
  }

  /** A copy of an operation. It keeps the objects that other operations have too, such as constants. */
  renewed(operation: unknown): unknown {
    const shared = objectsIn(operation).values().filter((part) => this.#isShared.get(part))
    const copies = new Map<object, unknown>(shared.map((part) => [part, part]))
    const renewed = rearranged(operation, unchanged, copies)
    for (const [part, copy] of copies) {
      const original = originalOf(part)
      if (original !== undefined) markStandIn(copy, original)
    }
    return renewed
  }
}
