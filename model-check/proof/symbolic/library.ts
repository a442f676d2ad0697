/**
 * Translations of Touchstone's own functions, where their code cannot handle a list of unknown length.
 *
 * @module
 */
import { argumentList, replacements, unspread } from "./calls.ts"
import { flat, list, nameSortOf, partsOf, subset } from "./list.ts"
import { Failure } from "./paths.ts"
import { placeIn, Refusal } from "./refusal.ts"
import { isPlainObject } from "./value.ts"

/** The exports of the rewritten modules of the library. */
interface Library {
  readonly majority: Function
  readonly untyped: { readonly next: Function }
}

/** The stack at which each state was passed to `next`. */
const stacks = new WeakMap<object, Error>()

/** Runs code that stores a reaction. The handler has returned by then, so an error gets the line of its `next`. */
export const atReaction = <A>(reaction: unknown, body: () => A): A => {
  try {
    return body()
  } catch (error) {
    const stack = isPlainObject(reaction) ? stacks.get(reaction["state"] as object) : undefined
    if (stack !== undefined && (error instanceof Refusal || error instanceof Failure)) error.place ??= placeIn(stack)
    throw error
  }
}

/** Registers the translations. */
export const replaceLibrary = ({ majority, untyped: { next } }: Library): void => {
  replacements.set(next, (state, ...commands) => {
    if (isPlainObject(state)) stacks.set(state, new Error())
    const all = argumentList(commands)
    return next(...unspread([state]), ...Array.isArray(all) ? all : [list(flat(partsOf(all)))])
  })
  replacements.set(majority, (members) => {
    const sort = nameSortOf(members, "majority")
    const quorums = list([{
      sorts: [sort.majorities],
      pick: ([quorum]) => list([subset(sort, (name) => sort.isInMajority(quorum!, name))]),
    }])
    return { members, phase1: quorums, phase2: quorums }
  })
}
