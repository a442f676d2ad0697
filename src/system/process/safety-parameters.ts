/**
 * Safety parameters: the parts of a definition that a protocol without reconfiguration needs to stay the same, such as its
 * quorums. The runtime records them in the log, and rejects a start with others.
 *
 * Their names and texts are therefore a stored format. Equivalent definitions must give the same text, in every release.
 *
 * @module
 */
import type { AnyProcess, SafetyParameters } from "./process.ts"

type Names = ReadonlyArray<string>

/** Adds safety parameters to a process. Only the runtime computes them. Without `beforeChange`, they can never change. */
export const withSafetyParameters = <P extends AnyProcess>(
  process: P,
  parameters: () => SafetyParameters,
  beforeChange?: AnyProcess["beforeChange"],
): P => ({
  ...process,
  safetyParameters: () => ({ ...process.safetyParameters?.(), ...parameters() }),
  beforeChange,
})

/** The text of a set of processes. */
export const setOf = (names: Names): string => `{${[...new Set(names)].toSorted().join(", ")}}`

/** The text of the quorums that have this size. */
export const anyOf = (size: number, names: Names): string => `any ${size} of ${setOf(names)}`

/** The text of a proposer's share of the ballots. */
export const ballotShare = (index: number, proposers: number): string => `${index} modulo ${proposers}`

const binomial = (n: number, k: number): number => k === 0 ? 1 : binomial(n - 1, k - 1) * n / k

/** The text of one phase's quorums. It depends only on the minimal ones, in any order. */
const phaseOf = (quorums: ReadonlyArray<Names>): string => {
  const sets = [...new Map(quorums.map((quorum) => [setOf(quorum), new Set(quorum)])).values()]
  const minimal = sets.filter((one) => !sets.some((other) => other.size < one.size && other.isSubsetOf(one)))
    .map((quorum) => [...quorum])
  const [members, size] = [[...new Set(minimal.flat())], minimal[0]?.length ?? 0]
  const isThreshold = minimal.every(({ length }) => length === size) &&
    minimal.length === binomial(members.length, size)
  return isThreshold ? anyOf(size, members) : minimal.map(setOf).toSorted().join(" or ")
}

/** The text of a quorum system. */
export const quorumsOf = (quorums: { readonly [phase in "phase1" | "phase2"]: ReadonlyArray<Names> }): string => {
  const [first, second] = [quorums.phase1, quorums.phase2].map(phaseOf)
  return first === second ? first : `${first} in phase 1, and ${second} in phase 2`
}
