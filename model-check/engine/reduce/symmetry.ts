/**
 * Symmetry reduction: explores one state per orbit.
 *
 * States are explored as they are found; only the visited set uses their orbits. So every trace is a behaviour of the
 * model.
 *
 * @module
 */
import { type ModelCall, NotSymmetric } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { OutsideDomain } from "../state/layout.ts"
import { OrderMatters, SymmetricNames } from "../state/symmetric-names.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import type { FactPermutation } from "./fact-permutation.ts"
import { Orbits } from "./orbits.ts"

/**
 * The groups of names to permute, given the `symmetry` option. The model's `symmetric` groups are used unless the
 * option is false. Its `alike` groups, the interchangeable processes of a system, are used only if the option is true.
 */
export const symmetricGroups = (
  { alike = [], symmetric = [] }: AnyModel,
  symmetry: boolean | undefined,
): ReadonlyArray<ReadonlyArray<string>> =>
  symmetry === false ? [] : [...symmetric, ...symmetry === true ? alike : []].filter(({ length }) => length > 1)

/**
 * Builds the {@link SymmetricNames} for a model and its `symmetry` option. Undefined if there is nothing to permute.
 */
export const symmetricNamesOf = (model: AnyModel, symmetry: boolean | undefined): SymmetricNames | undefined => {
  const groups = symmetricGroups(model, symmetry)
  return groups.length === 0 ? undefined : new SymmetricNames(groups, undefined, model.nameEncoding)
}

/** A visited set that stores one state per orbit. */
export const byOrbit = (set: VisitedSet, facts: FactPermutation): VisitedSet => {
  const orbits = new Orbits(facts)
  return {
    get count() {
      return set.count
    },
    // Put the orbit fingerprints in new arrays. The batch must keep each state's own fingerprint, because the search
    // derives the successors' fingerprints from it.
    insert: ({ count, found, hi, lo }, vector) => {
      const [orbitLo, orbitHi] = [new Int32Array(count), new Int32Array(count)]
      for (let index = 0; index < count; index++) {
        orbits.find(vector(index), lo[index], hi[index])
        orbitLo[index] = orbits.lo
        orbitHi[index] = orbits.hi
      }
      set.insert({ count, lo: orbitLo, hi: orbitHi, found }, vector)
    },
  }
}

/**
 * Checks that the set of initial states is closed under permutation. It suffices to test the swaps of adjacent names,
 * since these generate all permutations.
 *
 * @param states - all initial states, as vectors.
 * @throws NotSymmetric
 */
export const assertSymmetric = (facts: FactPermutation, states: ReadonlyArray<Int32Array>, name: string): void => {
  const { layout, names } = facts
  const valuesOf = (words: Int32Array) =>
    Array.from({ length: layout.fieldCount }, (_, field) => [field, layout.get(words, 0, field)] as const)
      .filter(([field, number]) => number > 0 || layout.isValue(field))
  const all = states.map(valuesOf)
  const calleeOf = (index: number): ModelCall => ({
    kind: "initial state",
    name,
    parameters: {},
    ...(states.length > 1 && { number: index + 1 }),
  })
  const asymmetry = (index: number, pair: ReadonlyArray<string>, reason: string) =>
    new NotSymmetric({ asked: calleeOf(index), names: pair, reason, trace: { steps: [] } })
  const text = (values: ReadonlyArray<readonly [number, number]>) =>
    values.toSorted(([one], [other]) => one - other).join(";")
  const guarded = <A>(index: number, pair: ReadonlyArray<string>, run: () => A): A => {
    try {
      return run()
    } catch (cause) {
      if (!(cause instanceof OrderMatters || cause instanceof OutsideDomain)) throw cause
      throw asymmetry(
        index,
        pair,
        cause instanceof OrderMatters ? cause.message : `${cause.slot.name}: ${cause.message}`,
      )
    }
  }
  // Before permuting anything, record which lists of names are sorted. A sorted list may represent a set, and must then
  // be sorted again after permuting. That applies only if all lists under the same property name are sorted (see
  // `symmetric-names.ts`).
  all.forEach((values, index) =>
    guarded(index, [], () => {
      for (const [field, number] of values) facts.noteOrder(field, number)
    })
  )
  const known = new Set(all.map(text))
  for (const { pair, transposition } of names.generators) {
    all.forEach((values, index) => {
      const image = guarded(
        index,
        pair,
        () =>
          values.map(([field, number]) =>
            [facts.field(field, transposition), facts.number(field, number, transposition)] as const
          ),
      )
      if (known.has(text(image))) return
      // For the error message, find a variable in which the permuted state differs from the original.
      const [field] = image.find(([field, number]) =>
        !values.some(([known, same]) => known === field && same === number)
      ) as readonly [number, number]
      const variable = layout.slots[layout.slotOf[field]]?.name
      throw asymmetry(
        index,
        pair,
        `after permuting them, ${variable} is different and the result is not an initial state`,
      )
    })
  }
}
