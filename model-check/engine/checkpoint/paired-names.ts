/**
 * Release 0.19.0 changed the fingerprints of the orbits in which names stay tied after sorting (`orbits.ts`). Such
 * orbits may be too rare for a sample to show them. But they need a field with two names, which a short search finds.
 *
 * @module
 */
import { isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { FRESH } from "../abi.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { FactPermutation } from "../reduce/fact-permutation.ts"
import { NameOccurrences } from "../reduce/name-occurrences.ts"
import { AUDITED } from "../thresholds.ts"

/** The last release with other fingerprints for those orbits. */
export const EARLIER_ORBITS = "0.18.0"

/** Whether a field has two names in one of a symmetric model's first states. All runners get the same result. */
export const hasPairedNames = (model: AnyModel, { seed = 0, symmetry }: SearchOptions): boolean => {
  let occurrences: NameOccurrences | undefined
  let hasPair = false
  const visited: typeof inMemory.visited = (layout, ...settings) => {
    const set = inMemory.visited(layout, ...settings)
    return {
      get count() {
        return set.count
      },
      insert: (batch, vector) => {
        set.insert(batch, vector)
        occurrences ??= new NameOccurrences(FactPermutation.of(layout, search.exploration.names!))
        for (let index = 0; index < batch.count && !hasPair; index++) {
          if (batch.found[index] !== FRESH) continue
          occurrences.load(vector(index))
          hasPair = occurrences.all().some(({ names }) => names.length > 1)
        }
      },
    }
  }
  const options = { keepGoing: true, maxStates: AUDITED, seed, ...symmetry !== undefined && { symmetry } }
  const search: ExplicitSearch = new ExplicitSearch(model, options, { stores: { ...inMemory, visited } })
  try {
    while (!search.run(Infinity));
  } catch (error) {
    // The check itself meets this error again, and reports it.
    if (!isModelError(error)) throw error
  }
  return hasPair
}
