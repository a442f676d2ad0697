/**
 * What texts with mutants beside the original call, see `weak-mutation.ts`: notes which mutants come to something else.
 *
 * @module
 */
import { isDeepStrictEqual } from "node:util"

const noticed = new Set<string>()
/** A function that is called for the sake of a mutant is not what the protocol does. */
let isForMutant = false

const differs = (evaluate: () => unknown, value: unknown): boolean => {
  isForMutant = true
  try {
    return !isDeepStrictEqual(evaluate(), value)
  } catch {
    return true
  } finally {
    isForMutant = false
  }
}

const beside = <A>(original: () => A, mutants: ReadonlyArray<readonly [name: string, evaluate: () => unknown]>): A => {
  if (isForMutant) return original()
  let value: A
  try {
    value = original()
  } catch (error) {
    // They might not throw.
    for (const [name] of mutants) noticed.add(name)
    throw error
  }
  // Also those that were noticed before: what is read must depend on the state alone, or the checker says that it does not.
  for (const [name, evaluate] of mutants) if (differs(evaluate, value)) noticed.add(name)
  return value
}

Object.assign(globalThis, { $besideMutants: beside })

/** Forgets which mutants came to something else. */
export const forget = (): void => noticed.clear()

/** The mutants that came to something else: their files and names. */
export const differing = (): ReadonlyArray<string> => [...noticed]
