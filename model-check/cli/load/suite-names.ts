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

/** A specification, and the reference implementation that has the same common name. */
interface Namesakes {
  readonly kind: string
  readonly specification: string
  readonly reference: string
}

/** The aliases that select the specification of such a pair. */
const NAMESAKES: ReadonlyMap<string, Namesakes> = new Map([
  ["two-phase", { kind: "TLA+ port", specification: "tla/two-phase", reference: "commit/two-phase-commit" }],
  ["paxos", { kind: "TLA+ port", specification: "tla/paxos", reference: "consensus/single-decree-paxos" }],
  ["paxos-commit", { kind: "TLA+ port", specification: "tla/paxos-commit", reference: "commit/paxos-commit" }],
  ["raft", { kind: "abstract model", specification: "replication/raft", reference: "replication/raft-cluster" }],
])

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

const hasConfiguration = ([{ configurations }, name]: Match, target: string): boolean =>
  configurations.some((configuration) => target === `${name}/${configuration.name}`)

/** The name of the reference implementation, if a target asks a specification's alias for a configuration that it lacks. */
export const fallbackFor = (suites: ReadonlyArray<Suite>, target: string): string | undefined => {
  const match = declaredSuite(suites, target)
  if (match === undefined || match[1] === target || hasConfiguration(match, target)) return undefined
  return NAMESAKES.get(match[1])?.reference
}

/** The suite that a target refers to; `undefined` if there is none, or if its short name is ambiguous. */
export const suiteNamed = (suites: ReadonlyArray<Suite>, target: string): Match | undefined => {
  const declared = declaredSuite(suites, target)
  if (declared === undefined) {
    const matches = shortNamed(suites, target)
    return matches.length === 1 ? matches[0] : undefined
  }
  const [, alias] = declared
  const fallback = fallbackFor(suites, target)
  const reference = suites.find(({ name }) => name === fallback)
  return reference !== undefined && hasConfiguration([reference, alias], target) ? [reference, alias] : declared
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

/** The reference implementation if a target is the alias of its specification, and otherwise the target. */
export const implementationOf = (target: string): string => NAMESAKES.get(target)?.reference ?? target

/** A note for each target that is such an alias. */
export const implementationNotes = (targets: ReadonlyArray<string>): ReadonlyArray<string> =>
  [...NAMESAKES].filter(([alias]) => targets.includes(alias)).map(([alias, { kind, reference, specification }]) =>
    `touchstone: ${alias} selects the ${kind} ${specification}; the reference implementation is ${reference}`
  )

/** Orders suggested suites: a specification follows its reference implementation, and ports and tutorials come last. */
export const referencesFirst = (names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const withReferences = names.flatMap((name) => {
    const pair = NAMESAKES.get(name) ?? NAMESAKES.values().find(({ specification }) => specification === name)
    return pair === undefined ? [name] : [pair.reference, name]
  })
  const rankOf = (name: string): number => Number(/^(tla|stateright|tutorials)\//.test(name))
  return [...new Set(withReferences)].toSorted((one, other) => rankOf(one) - rankOf(other))
}
