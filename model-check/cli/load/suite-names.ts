/**
 * The names by which the command line refers to a suite: its full name (`replication/raft-cluster`), an alias, or its
 * short name (`raft-cluster`), which is the last part of the full name.
 *
 * Full names and aliases take precedence over short names, so a new suite never changes the meaning of an alias.
 *
 * @module
 */
import type { Suite } from "../../suite-definition/suite.ts"
import { isPathLike } from "./argument.ts"

/** A suite, and the name under which a target refers to it. The rest of the target names a configuration. */
type Match = readonly [suite: Suite, name: string]

const shortName = ({ name }: Suite): string => name.slice(name.lastIndexOf("/") + 1)

const refersTo = (target: string, name: string): boolean => target === name || target.startsWith(`${name}/`)

/**
 * The suite whose full name or alias a target starts with. The longest name wins, because `consensus` is both an alias
 * and a prefix of `consensus/multi-paxos`.
 */
export const declaredSuite = (suites: ReadonlyArray<Suite>, target: string): Match | undefined =>
  suites.flatMap((suite) => [suite.name, ...suite.aliases].map((name): Match => [suite, name]))
    .filter(([, name]) => refersTo(target, name))
    .toSorted(([, one], [, other]) => other.length - one.length)[0]

/** All suites whose short name a target starts with; none if the target is a path. */
export const shortNamed = (suites: ReadonlyArray<Suite>, target: string): ReadonlyArray<Match> =>
  isPathLike(target)
    ? []
    : suites.map((suite): Match => [suite, shortName(suite)]).filter(([, name]) => refersTo(target, name))

/** The suite that a target refers to; `undefined` if there is none, or if its short name is ambiguous. */
export const suiteNamed = (suites: ReadonlyArray<Suite>, target: string): Match | undefined => {
  const matches = shortNamed(suites, target)
  return declaredSuite(suites, target) ?? (matches.length === 1 ? matches[0] : undefined)
}

/** All names that refer to a suite, for completions and suggestions. */
export const acceptedNames = (suites: ReadonlyArray<Suite>): ReadonlyArray<string> => {
  const shortNames = suites.map(shortName)
  const unique = shortNames.filter((name) => shortNames.indexOf(name) === shortNames.lastIndexOf(name))
  return [...new Set([...suites.flatMap(({ aliases, name }) => [name, ...aliases]), ...unique])]
}

/** The suites of the family that a target names, as `lock` or `lock/`. An alias wins over the first form. */
export const familyNamed = (suites: ReadonlyArray<Suite>, target: string): ReadonlyArray<Suite> =>
  !target.endsWith("/") && suiteNamed(suites, target) !== undefined
    ? []
    : suites.filter(({ name }) => name.startsWith(target.replace(/\/?$/, "/")))

/** The aliases that select a specification, although a reference implementation has the same common name. */
const SPECIFICATIONS: ReadonlyMap<string, readonly [selected: string, implementation: string]> = new Map([
  ["paxos", ["the TLA+ port tla/paxos", "consensus/single-decree-paxos"]],
  ["paxos-commit", ["the TLA+ port tla/paxos-commit", "commit/paxos-commit"]],
  ["raft", ["the abstract model replication/raft", "replication/raft-cluster"]],
])

/** The reference implementation if a target is such an alias, and otherwise the target. */
export const implementationOf = (target: string): string => SPECIFICATIONS.get(target)?.[1] ?? target

/** A note for each target that is such an alias. */
export const implementationNotes = (targets: ReadonlyArray<string>): ReadonlyArray<string> =>
  [...SPECIFICATIONS].filter(([alias]) => targets.includes(alias)).map(([alias, [selected, implementation]]) =>
    `touchstone: ${alias} selects ${selected}; the reference implementation is ${implementation}`
  )
