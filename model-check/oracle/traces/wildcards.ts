/**
 * Weakens events by replacing process names with wildcards.
 *
 * If no behaviour explains the weakened events, none explains the original ones. With symmetric processes, that is
 * faster to establish.
 *
 * @module
 */
import type { SymmetricNames } from "../../engine/state/symmetric-names.ts"
import type { TraceEvent } from "./trace-event.ts"

/** Matches any name of a symmetry group. The group is identified by an index, so the wildcard mentions no name. */
interface Wildcard {
  readonly anyLike: number
}

/** The names that each wildcard matches. Keyed by identity, because a logged value may have the same shape. */
const matchedNames = new WeakMap<object, ReadonlySet<unknown>>()

export const isWildcard = (logged: unknown): logged is Wildcard =>
  typeof logged === "object" && logged !== null && matchedNames.has(logged)

/** Whether a value matches a wildcard. */
export const matchesWildcard = (value: unknown, wildcard: Wildcard): boolean =>
  matchedNames.get(wildcard)?.has(value) === true

/** Whether a logged value contains a wildcard. */
export const hasWildcard = (logged: unknown): boolean =>
  isWildcard(logged) || (typeof logged === "object" && logged !== null && Object.values(logged).some(hasWildcard))

/** An event with wildcards in place of process names. */
interface WeakenedEvent {
  readonly event: TraceEvent
  /** The actions that it matches, if its action name mentions a replaced name. */
  readonly actions: ReadonlySet<string> | undefined
}

/**
 * Replaces the symmetric names in an event with wildcards, and drops the logged state that mentions them.
 *
 * @param fixed - the names to keep.
 * @returns undefined if the event mentions no other name.
 */
export const withWildcards = (
  event: TraceEvent,
  names: SymmetricNames,
  fixed: ReadonlySet<number>,
): WeakenedEvent | undefined => {
  const openLike = (name: number) => names.group[name].filter((other) => !fixed.has(other))
  const isOpen = (name: number) => !fixed.has(name)
  let isNamed = false
  const general = (value: unknown): unknown => {
    const name = typeof value === "string" ? names.indices.get(value) : undefined
    if (name !== undefined && isOpen(name)) {
      isNamed = true
      const wildcard: Wildcard = { anyLike: names.group[name]?.[0] }
      matchedNames.set(wildcard, new Set(openLike(name).map((other) => names.names[other])))
      return wildcard
    }
    if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, general(part)]))
  }
  const { action = null } = event
  const parameters = general(event.parameters ?? {}) as NonNullable<TraceEvent["parameters"]>
  const state = Object.entries(event.state ?? {}).filter(([, value]) => !names.occurringIn(value).some(isOpen))
  const [name, ...others] = names.occurringIn(action)
  const actions = name === undefined || others.length > 0 || !isOpen(name)
    ? undefined
    : new Set(openLike(name).map((other) => names.substitute(action, () => names.names[other]) as string))
  isNamed ||= actions !== undefined || state.length < Object.keys(event.state ?? {}).length
  return isNamed ? { event: { ...event, parameters, state: Object.fromEntries(state) }, actions } : undefined
}
