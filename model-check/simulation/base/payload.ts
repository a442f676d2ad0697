/**
 * The values that requests and replies carry.
 *
 * @module
 */
import { inspect, types } from "node:util"
import { shortened } from "../../report/text/string.ts"
import { mix, mixText } from "./hash.ts"
import { isCollection, isData, isError, isObject, isOfSubclass, isPlain, isStruct } from "./reflection.ts"

/**
 * Copies plain data, as a network would. If a fake returned its own row, two callers would update one object, and a
 * lost update would stay hidden. Instances with methods and buffers pass by reference: a copy would lose private
 * fields, or the bytes that a call like `read` writes into its argument.
 *
 * @param replace - gives the counterpart of an object or function that is not to be copied.
 */
export const copy = (value: unknown, replace: (value: object) => unknown, copies?: Map<object, unknown>): unknown => {
  if (!isObject(value)) return value
  const replaced = replace(value)
  if (replaced !== undefined) return replaced
  if (copies?.has(value)) return copies.get(value)
  const seen = copies ?? new Map<object, unknown>()
  // The copy stays in the realm of the original, since strict assertions compare prototypes.
  const remembered = <A>(shallow: A): A => {
    seen.set(value, shallow)
    return Object.setPrototypeOf(shallow, Object.getPrototypeOf(value))
  }
  const inner = (part: unknown): unknown => copy(part, replace, seen)
  const deepened = (shallow: object): object => {
    for (const [key, part] of Object.entries(remembered(shallow))) Reflect.set(shallow, key, inner(part))
    return shallow
  }
  if (typeof value === "function") return value
  // Spreading keeps symbols and `__proto__`.
  if (isPlain(value)) return deepened({ ...value })
  if (!isData(value)) return isStruct(value) ? deepened({ ...value }) : value
  if (isOfSubclass(value)) return value
  if (Array.isArray(value)) {
    // Arrays may have named properties, as a tagged template has.
    return Object.assign(deepened(Object.assign(value.slice(), value)), "raw" in value && { raw: value.raw })
  }
  if (types.isMap(value)) {
    const result = remembered(new Map<unknown, unknown>())
    for (const [key, part] of value) result.set(inner(key), inner(part))
    return result
  }
  if (types.isSet(value)) {
    const result = remembered(new Set<unknown>())
    for (const part of value) result.add(inner(part))
    return result
  }
  return types.isDate(value) ? remembered(new Date(value.getTime())) : value
}

/** Whether a value, or a part of it that {@link copy} would reach, satisfies a predicate. */
export const contains = (value: unknown, satisfies: (part: object) => boolean): boolean => {
  let isFound = false
  copy(value, (part) => {
    isFound ||= satisfies(part)
    return isFound ? part : undefined
  })
  return isFound
}

const DEPTH = 6

/** Skips nested class instances, which hold a client's internals. */
const fingerprint = (hash: number, value: unknown, depth: number): number => {
  if (typeof value === "number" && (value | 0) === value) return mix(hash, value)
  if (value === undefined || value === null || typeof value === "function" || depth > DEPTH) return mix(hash, -1)
  if (typeof value !== "object") return mixText(hash, String(value))
  // Reading a proxy would be a use of the remote behind it.
  if (types.isProxy(value)) return mix(hash, -2)
  if (types.isDate(value)) return mix(hash, value.getTime())
  if (isError(value)) return mixText(hash, value.name)
  if (isCollection(value)) return fingerprintAll(hash, Array.isArray(value) ? value : [...value], depth + 1)
  const entries = isPlain(value) || (depth === 0 && !isData(value)) ? Object.entries(value) : []
  return fingerprintAll(hash, entries.flatMap(([key, part]) => key.startsWith("_") ? [] : [part]), depth + 1)
}

/** A hash of arguments or results, by which two executions are compared. */
export const fingerprintAll = (hash: number, values: ReadonlyArray<unknown>, depth = 0): number => {
  let sum = mix(hash, values.length)
  for (const value of values) sum = fingerprint(sum, value, depth)
  return sum
}

const WIDTH = 100

/** A value on one line of a report. */
export const shown = (value: unknown): string => {
  // The result of a SQL client is mostly metadata.
  const { rowCount, rows } = types.isProxy(value) ? {} as never : Object(value) as Record<string, unknown>
  const text = isError(value)
    ? `${value.name}: ${value.message}`
    : inspect(Array.isArray(rows) && rowCount !== undefined ? { rowCount, rows } : value, {
      breakLength: Infinity,
      compact: true,
      depth: 3,
    })
  return shortened(text.replaceAll(/\s*\n\s*/g, " "), WIDTH)
}
