/**
 * The updates that a system's actions return, and how they are merged.
 *
 * @module
 */

import type { Attempt, Caught } from "../caught-error.ts"
import { encode } from "../values/encoding.ts"
import type { FiniteSet } from "../variables/variable.ts"
import type { AnyState } from "./action.ts"

/** The key of the milestones that a step reaches. It is a symbol, so it cannot clash with a variable. */
export const MILESTONES: unique symbol = Symbol.for("touchstone/milestones")

/** The key that marks a single step as a fault, for actions that are faults only in some states. */
export const FAULT: unique symbol = Symbol.for("touchstone/fault")

/** The key of the errors that a step has caught in users' callbacks, and of its attempts to run them. */
export const CAUGHT: unique symbol = Symbol.for("touchstone/caught")

/** The changes, by variable. */
export type Update = {
  readonly [variable: string]: any
  readonly [MILESTONES]?: ReadonlyArray<string>
  readonly [FAULT]?: true
  readonly [CAUGHT]?: ReadonlyArray<Caught | Attempt>
}

/** The update that changes nothing. Merging skips it. */
export const NO_UPDATE: Update = Object.freeze({})

/** The set and bag variables of a system, whose updates are additions and removals. */
const COLLECTION_VARIABLES: ReadonlySet<string> = new Set([
  "network",
  "timers",
  "replies",
  "broken",
  "unforced",
  "yet to arrive",
])

type Change = { readonly add?: ReadonlyArray<unknown>; readonly remove?: ReadonlyArray<unknown> }

const mergeChanges = (one: Change, other: Change): Change => ({
  add: [...one.add ?? [], ...other.add ?? []],
  remove: [...one.remove ?? [], ...other.remove ?? []],
})

/** Whether a change leaves a set as it is. */
const isUnchanged = (members: FiniteSet<unknown>, { add = [], remove = [] }: Change): boolean =>
  add.every((element) => members.has(element)) &&
  remove.every((element) => !members.has(element) || add.some((added) => encode(added) === encode(element)))

const isPlain = (update: unknown): update is Update =>
  typeof update === "object" && update !== null && Object.getPrototypeOf(update) === Object.prototype

/** Whether an update changes the state of a system whose network is a set. */
export const changes = (s: AnyState, update: Update): boolean =>
  Object.entries(update).some(([variable, change]) => {
    if (COLLECTION_VARIABLES.has(variable)) return !isUnchanged(s[variable], change)
    return isPlain(change)
      ? Object.entries(change).some(([key, value]) => encode(s[variable][key]) !== encode(value))
      : encode(s[variable]) !== encode(change)
  })

/** Two changes of one variable, as one. */
const combined = (variable: string, before: unknown, change: unknown): unknown => {
  if (COLLECTION_VARIABLES.has(variable)) return mergeChanges(before as Change, change as Change)
  return isPlain(before) && isPlain(change) ? { ...before, ...change } : change
}

/**
 * Merges updates of one state. For the same variable or key, the later value wins. Milestones and caught errors
 * accumulate, and the result is a fault if any update is.
 */
export const merged = (...updates: ReadonlyArray<Update>): Update => {
  const all: { -readonly [key in keyof Update]: Update[key] } = {}
  for (const update of updates) {
    if (update === NO_UPDATE) continue
    for (const variable of Object.keys(update)) {
      const change: unknown = update[variable]
      const before = Object.hasOwn(all, variable) ? all[variable] : undefined
      const after = before === undefined ? change : combined(variable, before, change)
      // An assignment to `__proto__` would set the prototype.
      if (variable !== "__proto__") all[variable] = after
      else Object.defineProperty(all, variable, { value: after, configurable: true, enumerable: true, writable: true })
    }
    const reached = update[MILESTONES]
    if (reached !== undefined && reached.length > 0) all[MILESTONES] = all[MILESTONES]?.concat(reached) ?? reached
    if (update[FAULT] === true) all[FAULT] = true
    if (update[CAUGHT] !== undefined) all[CAUGHT] = [...all[CAUGHT] ?? [], ...update[CAUGHT]]
  }
  return all
}
