/**
 * Action aliases: actions that a default profile adds to a system, and that make the same changes as an older action.
 *
 * @module
 */
import type { Action, Actions } from "./action.ts"

/** An alias, by the names of both actions. */
export interface ActionAlias {
  readonly action: string
  readonly of: string
  /** The action `of` as it is shipped; `undefined` if the process has replaced or removed its input. */
  readonly original: Action<any> | undefined
}

/**
 * The aliases that would bypass the replacements of a variant. If it replaces one of an action's aliases too, it knows
 * about them, and they are not listed.
 */
export const bypassingActions = (
  aliases: ReadonlyArray<ActionAlias>,
  before: Actions<any>,
  replacements: Actions<any>,
): ReadonlyArray<string> => {
  const isReplaced = (name: string) => name in replacements && replacements[name] !== before[name]
  const known = new Set(aliases.filter(({ action }) => isReplaced(action)).map(({ of }) => of))
  return aliases.filter(({ action, of }) => action in before && isReplaced(of) && !known.has(of))
    .map(({ action }) => action)
}

/** The assumption of a model whose aliases are left out. */
export const omissionOf = (aliases: ReadonlyArray<string>) => {
  const reason = `they would bypass a replaced input; pass profile: "full" to keep them`
  return { kind: "guard", description: `${aliases.join(", ")} never occur, because ${reason}` } as const
}

/** A warning if a model has aliases of an action that it has replaced or removed. */
export const bypassWarning = (aliases: ReadonlyArray<ActionAlias>, actions: Actions<any>): string | undefined => {
  const bypassing = aliases.filter(({ action, of, original }) =>
    action in actions && (original === undefined || actions[of] !== original)
  )
  if (bypassing.length === 0) return undefined
  const list = (part: "action" | "of") => [...new Set(bypassing.map((alias) => alias[part]))].join(", ")
  return `a guard on ${list("of")} does not apply to ${list("action")}, which make the same changes; ` +
    `guard these too and pass profile: "full", or pass profile: "core" to omit them`
}
