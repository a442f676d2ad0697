/**
 * Finds the mutants of a file that compile, with a cache keyed by their inputs.
 *
 * @module
 */
import { hashOf, readCache, textOf, writeCache } from "./cache.ts"
import type { Mutant } from "./mutant.ts"
import type { Project } from "./project.ts"

const found = new Map<string, ReadonlyArray<Mutant>>()

/** The mutants of a file that compile. */
export const viableMutants = (project: Project, file: string): ReadonlyArray<Mutant> => {
  const before = found.get(file)
  if (before !== undefined) return before
  const mutants = project.mutants(file)
  const known = [...project.closure(file)].toSorted().flatMap((one) => [one, textOf(one)])
  const key = hashOf([
    "viable",
    textOf("package-lock.json"),
    textOf("tsconfig.json"),
    ...known,
    ...mutants.map(({ text }) => text),
  ])
  const names = new Set(
    readCache<ReadonlyArray<string>>(key)?.value ?? writeCache(key, project.viable(mutants).map(({ name }) => name)),
  )
  const viable = mutants.filter(({ name }) => names.has(name))
  found.set(file, viable)
  return viable
}
