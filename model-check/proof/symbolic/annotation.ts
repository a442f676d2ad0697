/**
 * Data that the prover attaches to a list or a record which it has just created.
 *
 * @module
 */
import { ReturnOverride } from "../../../src/model/values/immutable-cache.ts"
import { symbolicOf } from "./value.ts"

/** A map by identity, whose keys are set at most once. */
interface Annotation<A> {
  readonly get: (value: object) => A | undefined
  readonly set: (value: object, data: A) => void
}

/** Stores the data in a private field. With short-lived keys, a WeakMap would slow down every garbage collection. */
export const annotation = <A>(): Annotation<A> =>
  class Annotated extends ReturnOverride {
    #data: A | undefined

    static readonly get = (value: object): A | undefined => {
      const holder = symbolicOf(value) ?? value
      return #data in holder ? holder.#data : undefined
    }

    static readonly set = (value: object, data: A): void => {
      new Annotated(symbolicOf(value) ?? value).#data = data
    }
  }
