/**
 * Describes the built-in objects whose partitions are read/write registers, so that a long history of reads and writes can
 * be checked by its values alone, without calling `apply`.
 *
 * @module
 */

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
  /** The initial value of the register that an operation names. */
  readonly initial: (operation: any) => unknown
}

/** By identity, since a copy of an object may behave differently. */
const described = new WeakMap<object, Registers>()

/** Attaches a description of its registers to an object. */
export const withRegisters = <O extends object>(registers: Registers, object: O): O => {
  described.set(object, registers)
  return object
}

/** The description of an object's registers, if it has one. */
export const registersOf = (object: object): Registers | undefined => described.get(object)
