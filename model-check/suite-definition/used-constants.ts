/**
 * The constants that a configuration uses. Its model is a pure function, so it cannot depend on a constant that it never
 * reads. A model may read a constant after it has been built, in an action or a property.
 *
 * @module
 */
import type { ConstantsOf } from "./constant.ts"

/** Constants whose reads are recorded. */
interface TrackedConstants {
  /** The constants from which to build a model. */
  readonly constants: ConstantsOf
  /** Those that have been read so far. */
  readonly used: () => ConstantsOf
}

const originals = new WeakMap<ConstantsOf, ConstantsOf>()

/** Records the reads of constants. It uses accessors, because `structuredClone` rejects a proxy. */
export const tracked = (given: ConstantsOf): TrackedConstants => {
  const [values, read] = [{ ...given }, new Set<string>()]
  const constants: ConstantsOf = {}
  for (const name of Object.keys(given)) {
    Object.defineProperty(constants, name, {
      enumerable: true,
      configurable: true,
      get: () => (read.add(name), values[name]),
      set: (value) => {
        values[name] = value
      },
    })
  }
  originals.set(constants, given)
  return { constants, used: () => Object.fromEntries(Object.entries(given).filter(([name]) => read.has(name))) }
}

/** The same constants, for reads that do not count as a use. */
export const untracked = (constants: ConstantsOf): ConstantsOf => originals.get(constants) ?? constants

/** Replaces some constants. Unlike a spread, it reads none, so the replaced ones do not count as used. */
export const overriding = <K extends object>(constants: K, values: ConstantsOf): K =>
  Object.defineProperties({} as K, {
    ...Object.getOwnPropertyDescriptors(constants),
    ...Object.getOwnPropertyDescriptors(values),
  })
