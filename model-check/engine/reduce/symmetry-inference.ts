/**
 * Likely symmetry: names that a model seems to treat alike, where it does not say so.
 *
 * It is only a guess, by a few states. Whoever takes these names for one another does so in a {@link SymmetricModel}, which proves it or refuses.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { isModelError } from "../../../src/model/errors.ts"
import { SymmetricNames } from "../state/symmetric-names.ts"
import type { CompiledModel, CompiledState } from "../step/compiled-model.ts"
import { isAsymmetry, SymmetricModel } from "./symmetric-model.ts"

type Names = ReadonlyArray<string>

/** Names are compared by two, but no more often than this. */
const MOST_PAIRS = 64

/** For a guess, this must do. */
export const A_FEW = { most: 100, areAll: false }

/** All texts in a value, the keys of objects apart. */
const textsIn = (value: unknown): Names =>
  typeof value === "string"
    ? [value]
    : typeof value === "object" && value !== null
    ? Object.values(value).flatMap(textsIn)
    : []

const wordsOf = (text: string): Names => text.split(/[^\p{L}\p{N}_]+/u)

/**
 * Lists of names that are alike in all steps out of these states.
 *
 * @param known - names of which it is known with whom they are alike.
 */
export const likelySymmetry = (
  compiled: CompiledModel,
  states: ReadonlyArray<CompiledState>,
  known: ReadonlySet<string> = new Set(),
): ReadonlyArray<Names> => {
  const { layout, model, transitions } = compiled
  // What an instance of a class says of a name is not looked for.
  if (layout.holdsInstances) return []
  const paths = layout.slots.map(({ path }) => path)
  const asked = transitions.instances.map(({ members, question }) => ({
    // What ranges over the members of sets is known for some of the names only, so far.
    isForAll: members.length === 0,
    said: [question.asked.name, question.asked.parameters],
  }))
  const taken = new Set(asked.flatMap(({ said }) => textsIn(said)).flatMap((text) => [text, ...wordsOf(text)]))
  const keys = new Set(paths.flatMap((path) => path.slice(1)).filter((key) => typeof key === "string"))
  const candidates = [...keys].filter((key) =>
    taken.has(key) && !known.has(key) && !wordsOf(key).some((word) => word !== key && keys.has(word))
  )
  if (candidates.length < 2) return []
  const names = new SymmetricNames([candidates])
  const said = candidates.map((): Array<string> => [])
  for (const value of [...paths, ...asked.filter(({ isForAll }) => isForAll).map(({ said }) => said)]) {
    for (const name of names.in(value)) said[name]?.push(names.saidOf(name, value, ""))
  }
  const similar = [...Map.groupBy(candidates.keys(), (name) => encode(said[name]?.toSorted())).values()]
    .map((group) => group.map((name) => candidates[name] as string))
    .filter(({ length }) => length > 1)

  const plain = states.map((state) => compiled.plain(state))
  const areAlike = (...lists: ReadonlyArray<Names>): boolean => {
    try {
      const symmetric = new SymmetricModel(model, lists, A_FEW).compiled
      for (const state of plain) symmetric.enabled(symmetric.state(state))
      return true
    } catch (error) {
      if (isAsymmetry(error) || isModelError(error)) return false
      throw error
    }
  }
  let pairs = 0
  /** Each name is compared with the first of each group. */
  const divided = (names: Names): ReadonlyArray<Names> => {
    const groups: Array<[string, ...Array<string>]> = []
    for (const name of names) {
      const group = groups.find(([first]) => ++pairs <= MOST_PAIRS && areAlike([first, name]))
      if (group === undefined) groups.push([name])
      else group.push(name)
    }
    return groups.filter(({ length }) => length > 1)
  }
  if (similar.length === 0 || areAlike(...similar)) return similar
  return similar.flatMap((group) => areAlike(group) ? [group] : divided(group))
}
