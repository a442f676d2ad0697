/**
 * Symmetry inference: finds groups of names in which a model seems symmetric although it does not declare them.
 *
 * The result is a guess from a few states. Callers use it through a {@link SymmetricModel}, which checks every result
 * for symmetry, and throws if the guess was wrong.
 *
 * @module
 */
import { isModelError } from "../../../src/model/errors.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { stringsIn } from "../state/layer.ts"
import { SymmetricNames } from "../state/symmetric-names.ts"
import type { CompiledModel, CompiledState } from "../step/compiled-model.ts"
import { PAIR_BUDGET } from "../thresholds.ts"
import { isAsymmetry, SymmetricModel } from "./symmetric-model.ts"

type Names = ReadonlyArray<string>

/**
 * The permutation budget for inferring symmetry. The result is only a guess, so a sample of the permutations suffices.
 */
export const SAMPLED = { limit: 100, isExhaustive: false }

const wordsOf = (text: string): Names => text.split(/[^\p{L}\p{N}_]+/u)

/**
 * Guesses which groups of names are symmetric, by testing that the steps from `states` are equivariant.
 *
 * @param known - names whose group is already known.
 */
export const inferSymmetry = (
  compiled: CompiledModel,
  states: ReadonlyArray<CompiledState>,
  known: ReadonlySet<string> = new Set(),
): ReadonlyArray<Names> => {
  const { layout, model, transitions } = compiled
  // Give up if the state holds class instances: inference does not look for names inside them.
  if (layout.holdsInstances) return []
  const paths = layout.slots.map(({ path }) => path)
  const uses = transitions.instances.map(({ elementFields, call }) => ({
    // An instance is static if it exists from the start. One that takes a set element as an argument is created only
    // when that element is first seen.
    isStatic: elementFields.length === 0,
    occurrences: [call.callee.name, call.callee.parameters],
  }))
  const mentioned = new Set(
    uses.flatMap(({ occurrences }) => stringsIn(occurrences)).flatMap((text) => [text, ...wordsOf(text)]),
  )
  const keys = new Set(paths.flatMap((path) => path.slice(1)).filter((key) => typeof key === "string"))
  // Pick the names that may be symmetric: record keys that also occur in an action's name or arguments. Leave out a key
  // that contains another key, such as the channel `p1 → p2`. Permuting its parts already permutes it.
  const candidates = [...keys].filter((key) =>
    mentioned.has(key) && !known.has(key) && !wordsOf(key).some((word) => word !== key && keys.has(word))
  )
  if (candidates.length < 2) return []
  const names = new SymmetricNames([candidates])
  const occurrences = candidates.map((): Array<string> => [])
  for (const value of [...paths, ...uses.filter(({ isStatic }) => isStatic).map(({ occurrences }) => occurrences)]) {
    for (const name of names.occurringIn(value)) occurrences[name]?.push(names.signature(name, value, ""))
  }
  // Names can be symmetric only if they occur in the same positions of slot paths, action names and arguments. Group
  // them by these positions first, because checking the steps (below) costs far more.
  const similar = [...Map.groupBy(candidates.keys(), (name) => encode(occurrences[name]?.toSorted())).values()]
    .map((group) => group.map((name) => candidates[name]))
    .filter(({ length }) => length > 1)

  const plain = states.map((state) => compiled.plain(state))
  const areSymmetric = (...lists: ReadonlyArray<Names>): boolean => {
    try {
      const symmetric = new SymmetricModel(model, lists, SAMPLED).compiled
      for (const state of plain) symmetric.enabled(symmetric.state(state))
      return true
    } catch (error) {
      if (isAsymmetry(error) || isModelError(error)) return false
      throw error
    }
  }
  let pairs = 0
  /** Splits names into symmetric groups. A name joins a group if it can be swapped with that group's first member. */
  const split = (names: Names): ReadonlyArray<Names> => {
    const groups: Array<[string, ...Array<string>]> = []
    for (const name of names) {
      const group = groups.find(([first]) => ++pairs <= PAIR_BUDGET && areSymmetric([first, name]))
      if (group === undefined) groups.push([name])
      else group.push(name)
    }
    return groups.filter(({ length }) => length > 1)
  }
  if (similar.length === 0 || areSymmetric(...similar)) return similar
  return similar.flatMap((group) => areSymmetric(group) ? [group] : split(group))
}
