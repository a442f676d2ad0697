/**
 * The values that requests and replies carry.
 *
 * @module
 */
import { inspect, types } from "node:util"
import { mix, mixText } from "../hash.ts"

const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

/** Whether `await` would wait for a value. */
export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function"

/** Built-in containers, whose methods are never calls of a remote. */
export const isData = (value: object): boolean =>
  Array.isArray(value) || value instanceof Map || value instanceof Set || value instanceof Date ||
  value instanceof RegExp || value instanceof Error || value instanceof Promise || ArrayBuffer.isView(value) ||
  value instanceof ArrayBuffer

/** The properties of an object and of its prototypes. Reading descriptors invokes no getter. */
function* membersOf(object: object): Generator<readonly [string, PropertyDescriptor]> {
  for (let holder = object; holder !== null && holder !== Object.prototype; holder = Object.getPrototypeOf(holder)) {
    for (const key of Object.getOwnPropertyNames(holder)) {
      if (key !== "constructor") yield [key, Object.getOwnPropertyDescriptor(holder, key)!]
    }
  }
}

/** Whether an object has a method that satisfies a predicate. */
export const hasMethod = (object: object, satisfies: (key: string, method: Function) => boolean): boolean =>
  membersOf(object).some(([key, { value }]) => typeof value === "function" && satisfies(key, value))

/** An instance of a class that has only fields, so that it can have no hidden state. */
const isStruct = (object: object): boolean =>
  typeof object === "object" && !types.isProxy(object) && Object.keys(object).length > 0 &&
  membersOf(object).every(([, { enumerable, value, writable }]) =>
    enumerable && writable && typeof value !== "function"
  )

/**
 * Copies plain data, as a network would. If a fake returned its own row, two callers would update one object, and a
 * lost update would stay hidden. Instances with methods and buffers pass by reference: a copy would lose private
 * fields, or the bytes that a call like `read` writes into its argument.
 *
 * @param replace - gives the counterpart of an object or function that is not to be copied.
 */
export const copy = (value: unknown, replace: (value: object) => unknown, copies?: Map<object, unknown>): unknown => {
  if (typeof value !== "function" && (typeof value !== "object" || value === null)) return value
  const replaced = replace(value)
  if (replaced !== undefined) return replaced
  if (copies?.has(value)) return copies.get(value)
  const seen = copies ?? new Map<object, unknown>()
  const remembered = <A>(empty: A): A => (seen.set(value, empty), empty)
  const inner = (part: unknown): unknown => copy(part, replace, seen)
  switch (Object.getPrototypeOf(value)) {
    case Array.prototype:
    case Object.prototype:
    case null: {
      // Spreading keeps symbols and `__proto__`; arrays may have named properties, as a tagged template has.
      const result = remembered(Array.isArray(value) ? Object.assign(value.slice(), value) : { ...value })
      for (const [key, part] of Object.entries(result)) Reflect.set(result, key, inner(part))
      if (Array.isArray(value) && "raw" in value) Reflect.set(result, "raw", value.raw)
      return result
    }
    case Map.prototype: {
      const result = remembered(new Map<unknown, unknown>())
      for (const [key, part] of value as Map<unknown, unknown>) result.set(key, inner(part))
      return result
    }
    case Set.prototype:
      return new Set(value as Set<unknown>)
    case Date.prototype:
      return new Date(value as Date)
    default: {
      if (isData(value) || !isStruct(value)) return value
      const result = remembered(Object.assign(Object.create(Object.getPrototypeOf(value)), value))
      for (const [key, part] of Object.entries(value)) result[key] = inner(part)
      return result
    }
  }
}

const DEPTH = 6

/** Skips nested class instances, which hold a client's internals. */
const fingerprint = (hash: number, value: unknown, depth: number): number => {
  if (typeof value === "number" && (value | 0) === value) return mix(hash, value)
  if (value === undefined || value === null || typeof value === "function" || depth > DEPTH) return mix(hash, -1)
  if (typeof value !== "object") return mixText(hash, String(value))
  // Reading a proxy would be a use of the remote behind it.
  if (types.isProxy(value)) return mix(hash, -2)
  if (value instanceof Date) return mix(hash, value.getTime())
  if (value instanceof Error) return mixText(hash, value.name)
  const parts: ReadonlyArray<unknown> = Array.isArray(value)
    ? value
    : value instanceof Map || value instanceof Set
    ? [...value]
    : isPlain(value) || (depth === 0 && !isData(value))
    ? Object.entries(value).flatMap(([key, part]) => key.startsWith("_") ? [] : [part])
    : []
  return fingerprintAll(hash, parts, depth + 1)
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
  const text = value instanceof Error
    ? `${value.name}: ${value.message}`
    : inspect(Array.isArray(rows) && rowCount !== undefined ? { rowCount, rows } : value, {
      breakLength: Infinity,
      compact: true,
      depth: 3,
    })
  const line = text.replaceAll(/\s*\n\s*/g, " ")
  return line.length <= WIDTH ? line : `${line.slice(0, WIDTH - 1)}…`
}
