/**
 * How far a protocol or a property has been checked, in words: proved, explored exhaustively, or only fuzzed.
 *
 * The configuration with the most nodes seldom has the most faults, so each is shown with its own whole scope.
 *
 * @module
 */
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Configuration, Suite } from "../../model-check/suite-definition/suite.ts"
import { counted, inline } from "./markup.ts"
import { type Scope, scopeOf } from "./scope.ts"
import type { Subject } from "./subject.ts"

/** A configuration that holds. */
export interface Evidence extends Scope {
  readonly name: string
  readonly isFuzzed: boolean
  /** The number of distinct states that the suite expects, or 0. */
  readonly states: number
}

/** The item whose rank is lexicographically greatest, if there is any. */
const greatest = <A>(items: ReadonlyArray<A>, rank: (item: A) => ReadonlyArray<number>): ReadonlyArray<A> =>
  items.toSorted((one, other) => rank(other).map((part, at) => part - rank(one)[at]).find((by) => by !== 0) ?? 0)
    .slice(0, 1)

const byNodes = ({ faults, nodes, states }: Evidence) => [...nodes, states, faults]
const byFaults = ({ faults, nodes, states }: Evidence) => [faults, ...nodes, states]

/**
 * The strongest of these configurations. Of the exhaustive ones: that with the most nodes, that with the most kinds of
 * fault, and, if both turn a default off, the largest that does not. Then the largest fuzzed one.
 */
export const strongest = (suite: Suite, configurations: ReadonlyArray<Configuration>): ReadonlyArray<Evidence> => {
  const all = configurations.flatMap((configuration): ReadonlyArray<Evidence> => {
    const { expected, name } = configuration
    if (expected.verdict !== "holds") return []
    return [{ ...scopeOf(suite, configuration), name, isFuzzed: isFuzzed(expected), states: expected.distinct ?? 0 }]
  })
  const explored = all.filter(({ isFuzzed }) => !isFuzzed)
  const best = [...greatest(explored, byNodes), ...greatest(explored, byFaults)]
  const withDefaults = best.every(({ isReduced }) => isReduced) ? explored.filter(({ isReduced }) => !isReduced) : []
  const fuzzed = all.filter(({ isFuzzed }) => isFuzzed)
  return [...new Set(best), ...greatest(withDefaults, byNodes), ...greatest(fuzzed, byNodes)]
}

/** A configuration's scope, name and size, as HTML. */
export const evidenceWords = ({ name, states, words }: Evidence): string =>
  inline(`${words} (\`${name}\`${states === 0 ? "" : `, ${counted(states, "state")}`})`)

/** A summary of the evidence for a subject, as HTML. Empty if it has no suite. */
export const evidenceLine = ({ proof, suite }: Subject): string => {
  if (suite === undefined) return ""
  const proved = proof?.statements.filter(({ kind }) => kind !== "lemma") ?? []
  const holding = suite.configurations.filter(({ expected }) => expected.verdict === "holds")
  const fuzzed = holding.filter(({ expected }) => isFuzzed(expected)).length
  const largest = strongest(suite, holding).find(({ isFuzzed }) => !isFuzzed)
  return inline([
    ...proved.length === 0 ? [] : [`Proved for any size: ${proved.map(({ name }) => `\`${name}\``).join(", ")}.`],
    ...largest === undefined ? [] : [`Explored exhaustively: ${counted(holding.length - fuzzed, "configuration")}.`],
    ...largest?.words ? [`The largest: ${largest.words}.`] : [],
    ...fuzzed === 0 ? [] : [`Only fuzzed: ${counted(fuzzed, "configuration")}.`],
  ].join(" "))
}
