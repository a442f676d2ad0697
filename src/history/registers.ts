/**
 * Describes the built-in objects whose partitions are read/write registers, so that a history of reads and writes can be
 * checked by its values alone, without calling `apply`.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { hasOnlyEnumerableStrings, isObject } from "../model/values/plain.ts"

/** The operations of an object that read or write a register. The result of each has its tag, followed by `Ok`. */
export interface Registers {
  /** The string fields with which each operation names its register. */
  readonly keys: ReadonlyArray<string>
  /** The tag of the operation whose result has the register's `value`. */
  readonly read: string
  /** The tag of the operation that writes its `value`. */
  readonly write: string
  /** An operation that writes a constant. */
  readonly clear?: { readonly tag: string; readonly value: unknown }
  /** The tag of the operation that writes its `value` if it finds `expected`. Its result says so in `written`. */
  readonly compareAndSet?: string
  /** The tag of the operation that appends its `value` to the register's text. */
  readonly append?: string
  /** The initial value of the register that an operation names. */
  readonly initial: (operation: any) => unknown
}

/** Converts the value of a register to the string that an append extends. */
export const textOf = (value: unknown): string => `${value ?? ""}`

/** By identity, since a copy of an object may behave differently. */
const described = new WeakMap<object, Registers>()

/** Attaches a description of its registers to an object. */
export const withRegisters = <O extends object>(registers: Registers, object: O): O => {
  described.set(object, registers)
  return object
}

/** The description of an object's registers, if it has one. */
export const registersOf = (object: object): Registers | undefined => described.get(object)

/** An operation or a result. */
export type Fields = { readonly [field: string]: unknown }

/** Whether a value is a plain object with exactly this many fields, so that it is equal to any other with equal fields. */
export const hasFields = (value: unknown, count: number): value is Fields =>
  isObject(value) && Object.getPrototypeOf(value) === Object.prototype && Object.keys(value).length === count &&
  hasOnlyEnumerableStrings(value, count)

/** Maps values to 32-bit codes, by structural equality. A natural number of 31 bits is its own code, which takes no memory. */
export class ValueCodes {
  readonly #primitives = new Map<unknown, number>()
  readonly #encodings = new Map<unknown, number>()

  /** @throws UnencodableValue */
  of(value: unknown): number {
    if (typeof value === "number" && (value & 0x7fffffff) === value) return value
    const isPrimitive = typeof value === "number" || typeof value === "string"
    const codes = isPrimitive ? this.#primitives : this.#encodings
    const key = isPrimitive ? value : encode(value)
    let code = codes.get(key)
    if (code === undefined) codes.set(key, code = -1 - this.#primitives.size - this.#encodings.size)
    return code
  }
}
