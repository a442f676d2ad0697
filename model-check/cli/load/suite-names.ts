/**
 * The names by which the command line refers to a suite: its full name (`replication/raft-cluster`), its short name
 * (`raft-cluster`), which is the last part of the full name, or a common name (`raft`).
 *
 * @module
 */
import type { Suite } from "../../suite-definition/suite.ts"
import { isPathLike } from "./argument.ts"

/** A suite, and the name under which a target refers to it. The rest of the target names a configuration. */
type Match = readonly [suite: Suite, name: string]

/** The reference implementations whose common name is not their short name. It takes precedence over short names. */
const COMMON_NAMES: ReadonlyMap<string, string> = new Map([
  ["2pc", "commit/two-phase-commit"],
  ["3pc", "commit/three-phase-commit"],
  ["paxos", "consensus/single-decree-paxos"],
  ["raft", "replication/raft-cluster"],
])

const shortName = ({ name }: Suite): string => name.slice(name.lastIndexOf("/") + 1)

const refersTo = (target: string, name: string): boolean => target === name || target.startsWith(`${name}/`)

/** Whether a suite is a port or a tutorial's protocol, which may have the short name of a reference implementation. */
const isBorrowed = (name: string): boolean => /^(tla|stateright|tutorials)\//.test(name)

/** Replaces the common name with which a target starts, if any, by the full name. */
export const spelledOut = (target: string): string => target.replace(/^[^/]+/, (name) => COMMON_NAMES.get(name) ?? name)

/** The suite whose full name or common name a target starts with. */
export const declaredSuite = (suites: ReadonlyArray<Suite>, target: string): Match | undefined => {
  const full = spelledOut(target)
  const suite = suites.find(({ name }) => refersTo(full, name))
  return suite && [suite, full === target ? suite.name : target.split("/")[0]]
}

/** The suites whose short name a target starts with; none if it is a path. A reference implementation hides the others. */
export const shortNamed = (suites: ReadonlyArray<Suite>, target: string): ReadonlyArray<Match> => {
  const all = isPathLike(target) ? [] : suites.filter((suite) => refersTo(target, shortName(suite)))
  const references = all.filter(({ name }) => !isBorrowed(name))
  return (references.length > 0 ? references : all).map((suite) => [suite, shortName(suite)])
}

/** The suite that a target refers to; `undefined` if there is none, or if its short name is ambiguous. */
export const suiteNamed = (suites: ReadonlyArray<Suite>, target: string): Match | undefined => {
  const matches = shortNamed(suites, target)
  return declaredSuite(suites, target) ?? (matches.length === 1 ? matches[0] : undefined)
}

/** All names that refer to a suite, for completions and suggestions. */
export const acceptedNames = (suites: ReadonlyArray<Suite>): ReadonlyArray<string> =>
  [...new Set([...suites.map(({ name }) => name), ...COMMON_NAMES.keys(), ...suites.map(shortName)])]
    .filter((name) => suiteNamed(suites, name) !== undefined)

/** The suites of the family that a target names, as `lock` or `lock/`. A suite's name wins over the first form. */
export const familyNamed = (suites: ReadonlyArray<Suite>, target: string): ReadonlyArray<Suite> =>
  !target.endsWith("/") && suiteNamed(suites, target) !== undefined
    ? []
    : suites.filter(({ name }) => name.startsWith(target.replace(/\/?$/, "/")))

/** Orders suggested suites so that ports and tutorials come last. */
export const referencesFirst = (names: ReadonlyArray<string>): ReadonlyArray<string> =>
  names.toSorted((one, other) => Number(isBorrowed(one)) - Number(isBorrowed(other)))
