/**
 * The runtime of weak mutation (see `weak-mutation.ts`): records which mutants evaluate to a different value than the
 * original.
 *
 * @module
 */
import { isDeepStrictEqual } from "node:util"
import { collectingCaught } from "../../src/model/caught-error.ts"

const noticed = new Set<string>()
/** Set while a mutant is evaluated. Its nested calls are not part of the protocol's run, and record nothing. */
let isForMutant = false

const differs = (evaluate: () => unknown, value: unknown): boolean => {
  isForMutant = true
  try {
    // An error that only a mutant catches must not fail the check of the original.
    return !isDeepStrictEqual(collectingCaught([], evaluate), value)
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
    // The mutants might not throw, so they count as different.
    for (const [name] of mutants) noticed.add(name)
    throw error
  }
  // Evaluate mutants that already differ too: reads must depend only on the state, or the checker reports impurity.
  for (const [name, evaluate] of mutants) if (differs(evaluate, value)) noticed.add(name)
  return value
}

Object.assign(globalThis, { $besideMutants: beside })

/** Clears the recorded mutants. */
export const forget = (): void => noticed.clear()

/** The files and names of the mutants that evaluated differently. */
export const differing = (): ReadonlyArray<string> => [...noticed]
