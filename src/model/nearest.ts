/**
 * Suggestions for a misspelled name.
 *
 * @module
 */
import leven from "leven"

/** So many are given at most. */
const MOST = 5

/** How far a name is from another, or from the last part of it: `paxos` from `consensus/single-decree-paxos`. */
const distance = (name: string, other: string): number => {
  const last = other.slice(other.lastIndexOf("/") + 1)
  // What contains the name is nearer than what merely has as many letters.
  return Math.min(leven(name, other), leven(name, last)) - (other.includes(name) ? name.length : 0)
}

/** The known names that are most similar to `name`, best first. */
export const nearest = (name: string, known: ReadonlyArray<string>): ReadonlyArray<string> =>
  known.toSorted((one, other) => distance(name, one) - distance(name, other)).slice(0, MOST)

/** The known names that are close enough to `name` for it to be a typo. */
export const meant = (name: string, known: ReadonlyArray<string>): ReadonlyArray<string> => {
  const most = Math.max(1, Math.floor(name.length / 4))
  return nearest(name, known.filter((other) => leven(name, other, { maxDistance: most + 1 }) <= most))
}
