/**
 * Deep copies for messages and disks. Unlike the payloads of remotes, they share nothing mutable with the original: a
 * shared object would carry state across a partition or a crash.
 *
 * @module
 */
import { Redacted } from "effect"
import { types } from "node:util"

const MAX_DEPTH = 500

/**
 * Copies a value. An instance keeps its class, but not its private fields. Errors pass by reference.
 * Instances may refer to each other in cycles, as those of Effect's `Chunk` do.
 *
 * @param reject - is called with a description of a part that cannot be serialised.
 */
export const snapshot = <A>(
  value: A,
  reject: (part: string) => never,
  depth = 0,
  instances?: Map<unknown, unknown>,
): A => {
  if (typeof value === "function") return reject("a function")
  if (typeof value !== "object" || value === null) return value
  if (depth > MAX_DEPTH) return reject("a cycle")
  if (Array.isArray(value)) return value.map((part) => snapshot(part, reject, depth + 1, instances)) as A
  const prototype = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype) {
    // A peer is a proxy, and stands for an address.
    if (types.isProxy(value) || value instanceof Error || Error.isError(value)) return value
    if (types.isPromise(value)) return reject("a promise")
    if (types.isMap(value)) return new Map(snapshot([...value], reject, depth, instances)) as A
    if (types.isSet(value)) return new Set(snapshot([...value], reject, depth, instances)) as A
    if (Buffer.isBuffer(value)) return Buffer.from(value) as A
    if (types.isDate(value) || types.isRegExp(value) || types.isArrayBuffer(value) || ArrayBuffer.isView(value)) {
      return structuredClone(value)
    }
    // These keep their contents outside their properties.
    if (value instanceof URL) return new URL(value) as A
    if (Redacted.isRedacted(value)) return value
    if (instances?.has(value)) return instances.get(value) as A
  }
  const copy: A = { ...value }
  if (prototype !== Object.prototype) (instances ??= new Map()).set(value, copy)
  for (const key in copy) copy[key] = snapshot(copy[key], reject, depth + 1, instances)
  return prototype === Object.prototype ? copy : Object.setPrototypeOf(copy, prototype)
}
