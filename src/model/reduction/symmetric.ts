/**
 * Declares interchangeable processes or values, for symmetry reduction.
 *
 * @module
 */
import type { DependentParameters } from "../actions/action.ts"
import { InvalidDefinition } from "../errors.ts"
import { firstDuplicate, isRecord } from "../validation/definition.ts"
import { show } from "../values/show.ts"
import type { Variable, Variables } from "../variables/variable.ts"

/** The arrays that `symmetric` has returned. */
const declared = new WeakSet<object>()

/**
 * Rejects anything but an array of distinct, non-empty strings.
 *
 * @param of - what the names are, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const validateDistinctNames = (of: string, names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const invalid = (reason: string) => new InvalidDefinition({ reason: `${of} ${reason}` })
  if (!Array.isArray(names)) throw invalid(`are ${show(names)}; expected an array of names`)
  const malformed: unknown = names.find((name) => typeof name !== "string" || name === "")
  if (malformed !== undefined) {
    throw invalid(`contain ${show(malformed)}; expected non-empty strings, such as names("p", 3)`)
  }
  const duplicate = firstDuplicate(names)
  if (duplicate !== undefined) throw invalid(`contain ${duplicate} twice`)
  return names
}

/**
 * Declares names of processes or values as interchangeable, which enables symmetry reduction (TLC's `SYMMETRY`). States
 * that differ only by a permutation of the names are explored once, so `n` names give up to `n!` times fewer states. A
 * model may have several symmetric sets.
 *
 * Use the returned array wherever the names are a domain: as the keys of a `record`, the elements of a `set`, or the
 * values of a variable or a parameter. An array of the names in declaration order may represent a set, and a name may
 * be a word in a longer string (`"p1 → p2"`).
 *
 * Symmetry is checked, not assumed: an initial state, action or property that treats one name differently fails with a
 * {@link NotSymmetric} that names it. Counterexamples are real behaviours of the model, step by step.
 *
 * An array that always holds its names in order is treated as a set, and any other as a queue. Arrays under the same
 * key must be of one kind. The reduction saves states, but no calls of your functions, so it gains most in large
 * searches.
 *
 * @throws {@link InvalidDefinition} unless `names` is an array of distinct names.
 *
 * @example
 * ```ts
 * import { check, names, record, symmetric, variables } from "touchstone"
 * import { Effect } from "effect"
 *
 * const people = symmetric(names("p", 10))
 * const { action, model } = variables({ mood: record(people, ["bored", "asleep"]) })
 * const audience = model({
 *   name: "audience",
 *   initial: { mood: () => "bored" },
 *   actions: { nod: action({ p: people }, (s, { p }) => s.mood[p] === "bored" && { mood: { [p]: "asleep" } }) },
 * })
 * Effect.runSync(check(audience)).distinct // => 11
 * Effect.runSync(check(audience, { symmetry: false })).distinct // => 1024
 * ```
 *
 * @category State-space reduction
 */
export const symmetric = <const N extends ReadonlyArray<string>>(names: N): N => {
  const list = [...validateDistinctNames("the symmetric names", names)]
  declared.add(list)
  return list as ReadonlyArray<string> as N
}

/** The distinct {@link symmetric} sets among the domains of variables and parameters. */
export const symmetricIn = (
  variables: Variables,
  parameters: ReadonlyArray<DependentParameters>,
): ReadonlyArray<ReadonlyArray<string>> => {
  const found = new Set<ReadonlyArray<string>>()
  const visit = (domain: Variable | DependentParameters[string]): void => {
    if (Array.isArray(domain)) {
      if (declared.has(domain)) found.add(domain as ReadonlyArray<string>)
      return
    }
    if (!isRecord(domain)) return
    const { elements, fields, items, keys, of } = domain as { readonly [part: string]: any }
    for (const part of [elements, items, keys, of]) if (part !== undefined) visit(part)
    if (isRecord(fields)) { for (const field of Object.values(fields)) visit(field as Variable) }
  }
  // Missing variables are reported later, when the model is compiled.
  Object.values(variables ?? {}).forEach(visit)
  for (const some of parameters) Object.values(some).forEach(visit)
  return [...found]
}
