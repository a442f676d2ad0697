/**
 * Finds the very objects that a value holds. An instance's plain data cannot serve for this: a Schema copies objects
 * when it encodes and decodes them.
 *
 * @module
 */
import { BigDecimal, Cause, Chunk, DateTime, Duration, Exit, HashMap, HashSet, Option, Redacted } from "effect"
import { isObject, isPlain } from "./plain.ts"

/** Whether an object is an instance of a class, as opposed to plain data. */
export const isInstance = (value: object): boolean =>
  !(isPlain(value) || Array.isArray(value) || value instanceof Set || value instanceof Map || value instanceof Date)

/** Whether an instance is one of Effect's numbers or times. Its fields are caches and internals, not contents. */
export const isScalar = (value: object): boolean =>
  BigDecimal.isBigDecimal(value) || DateTime.isDateTime(value) || DateTime.isTimeZone(value) ||
  Duration.isDuration(value)

/** Whether an instance is one of Effect's types, and holds no contents besides the fields of its plain data. */
export const isTransparent = (value: object): boolean =>
  isScalar(value) || Cause.isReason(value) || Option.isOption(value)

/** The contents of a container, in the shape of its plain data. Neither they nor `wrap` copy the objects in it. */
interface Contents {
  readonly data: unknown
  readonly wrap: (data: unknown) => object
}

const contents = <A>(data: A, wrap: (data: A) => object): Contents => ({ data, wrap: (other) => wrap(other as A) })

/** Opens those of Effect's containers that do not hold their contents in public fields. Undefined for other objects. */
export const contentsOf = (value: object): Contents | undefined => {
  if (!isInstance(value)) return undefined
  if (HashMap.isHashMap(value)) return contents(new Map(value), HashMap.fromIterable)
  if (HashSet.isHashSet(value)) return contents(new Set(value), HashSet.fromIterable)
  if (Chunk.isChunk(value)) return contents(Chunk.toReadonlyArray(value), Chunk.fromArrayUnsafe)
  if (Cause.isCause(value)) return contents(value.reasons, Cause.fromReasons)
  if (Redacted.isRedacted(value)) {
    return contents(Redacted.value(value), (data) => Redacted.make(data, { label: value.label }))
  }
  if (!Exit.isExit(value)) return undefined
  return Exit.isSuccess(value)
    ? contents({ _tag: value._tag, value: value.value }, (data) => Exit.succeed(data.value))
    : contents({ _tag: value._tag, cause: value.cause }, (data) => Exit.failCause(data.cause))
}

/** Collects all objects in the values, at any depth. It leaves out skipped objects, and does not look inside them. */
export const objectsIn = (values: Iterable<unknown>, isSkipped?: (object: object) => boolean): ReadonlySet<object> => {
  const found = new Set<object>()
  const add = (parts: Iterable<unknown>): void => {
    for (const part of parts) {
      if (isObject(part) && isSkipped?.(part) !== true) found.add(part)
    }
  }
  add(values)
  // `found` is also the work list: iterating a `Set` visits the objects that are added during the loop.
  for (const object of found) {
    const opened = contentsOf(object)
    if (object instanceof Map) add(object.keys())
    if (opened !== undefined) add([opened.data])
    else add(object instanceof Set || object instanceof Map ? object.values() : Object.values(object))
  }
  return found
}
