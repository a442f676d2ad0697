/**
 * Runs a search under a limit that its steps do not measure. A step takes as long as the object's state is large.
 *
 * @module
 */
import type { WitnessSearch } from "../../../../src/history/witness.ts"

/** The steps between two checks of the limit. Reading the clock costs about as much as one cheap step. */
const SLICE = 8

/** Continues a search for at most this many steps, as long as `mayContinue` returns true. */
export const runWhile = (search: Pick<WitnessSearch, "run">, steps: number, mayContinue: () => boolean): void => {
  for (let left = steps; left > 0 && mayContinue(); left -= SLICE) if (search.run(Math.min(SLICE, left))) return
}
