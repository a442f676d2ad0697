/**
 * Translations of Touchstone's own functions, where their code cannot handle a list of unknown length.
 *
 * @module
 */
import { isUniqueBy, only } from "../../../src/system/proof/lists.ts"
import { exactOr } from "./approximation.ts"
import { replaceCallbackWrappers } from "./callbacks.ts"
import { argumentList, call, callMethod, replacements, trust, trustAll, unspread } from "./calls.ts"
import { requireSearchable } from "./comparison.ts"
import { flat, list, map, nameSortOf, partsOf, sampleOf, shuffled, some, subset } from "./list.ts"
import { operate } from "./operators.ts"
import { onlyElement, somePair } from "./order.ts"
import { deferred, Failure } from "./paths.ts"
import { placeIn, Refusal } from "./refusal.ts"
import { replaceSagaValidators, type SagaValidators } from "./saga-validators.ts"
import {
  ABSENT,
  arbitrary,
  guessFor,
  isArbitrary,
  isPlainObject,
  isPrimitive,
  opaque,
  type Part,
  UNTRACKED,
} from "./value.ts"

/** The exports of the rewritten modules of the library. */
interface Library extends SagaValidators {
  readonly andThen: Function
  readonly majority: Function
  readonly returnedJson: Function
  readonly untyped: { readonly next: Function }
}

/** The stack at which each state was passed to `next`. */
const stacks = new WeakMap<object, Error>()

/** Capturing takes time for each frame. These reach the caller of `next`, even through one function of the library. */
const CALLER_FRAMES = 14

const shortStack = (): Error => {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = CALLER_FRAMES
  const stack = new Error()
  Error.stackTraceLimit = stackTraceLimit
  return stack
}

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

/** Lets rewritten code put off a computation without changing what it sees of local variables. */
export const lazily = trust(<A>(compute: () => A): () => A => trust(deferred(compute)))

/** `Map.groupBy`. `get` returns a group in an unknown order. */
const grouped = (items?: unknown, keyOf?: unknown): object => {
  const pairs = map(partsOf(items), (item, index) => [call(keyOf, [item, index]), item])
  const has = (key: unknown): boolean => {
    requireSearchable(key)
    return guessFor(key) ?? some(pairs, (pair: any) => operate("===", pair[0], key))
  }
  const get = (key: unknown): unknown => {
    if (isArbitrary(key)) return UNTRACKED
    return !has(key) ? undefined : list(
      shuffled(pairs).map((part, index): Part => ({
        ...part,
        sample: () => sampleOf(partsOf(items)[index]),
        pick: (variables) => {
          const pair = part.pick(variables)
          return Array.isArray(pair) && operate("===", pair[0], key) ? pair[1] : ABSENT
        },
      })),
    )
  }
  const entries = list(pairs)
  const known = Array.isArray(entries) && entries.every(([key]) => isPrimitive(key))
    ? Array.from(Map.groupBy(entries, ([key]) => key), ([key, group]) => [key, group.map(([, item]) => item)])
    : undefined
  const methods = trustAll({ has, get })
  return opaque({ kind: "groups", entries: known }, (key) => key === "has" || key === "get" ? methods[key] : ABSENT)
}

/** Registers the translations. */
export const replaceLibrary = (library: Library): void => {
  const { andThen, majority, returnedJson, untyped: { next } } = library
  replacements.set(next, (state, ...commands) => {
    if (isPlainObject(state)) stacks.set(state, shortStack())
    const all = argumentList(commands)
    return next(...unspread([state]), ...Array.isArray(all) ? all : [list(flat(partsOf(all)))])
  })
  replacements.set(andThen, (first, ...steps) => {
    const [all, [start]] = [argumentList(steps), unspread([first])]
    return Array.isArray(all)
      ? andThen(start, ...all)
      : callMethod(all, "reduce", [trust((before: unknown, step: unknown) => andThen(before, step)), start])
  })
  replacements.set(Map.groupBy, (...args) => grouped(...unspread(args)))
  replaceCallbackWrappers(returnedJson)
  replaceSagaValidators(library)
  replacements.set(only, (all) => exactOr(() => onlyElement(partsOf(all)), arbitrary))
  replacements.set(isUniqueBy, (all, keyOf) => {
    const keys = map(partsOf(all), (element) => call(keyOf, [element]))
    return !somePair(keys, (one, other) => operate("===", one, other) === true)
  })
  replacements.set(majority, (members) => {
    const sort = nameSortOf(members, "majority")
    const quorums = list([{
      sorts: [sort.majorities],
      pick: ([quorum]) => list([subset(sort, (name) => sort.isInMajority(quorum, name))]),
    }])
    return { members, phase1: quorums, phase2: quorums }
  })
}
