/**
 * Abstract interpretation for the code outside a proof's focus. Values are joined into ones that cover them all, and a
 * loop is iterated to a fixpoint. Every callback still runs, so untracked code cannot change a tracked field, or send a
 * tracked message, unnoticed.
 *
 * @module
 */
import { isRegExp } from "node:util/types"
import { annotation } from "./annotation.ts"
import { type Callback, flatten, isList, list, partsOf, sampleOf, vague } from "./list.ts"
import { type Body, type Exit, iterationOf } from "./loop.ts"
import { activeTracking, alternatives, currentTracking, memoized, oneOf, untrackedRefusal } from "./nondeterminism.ts"
import { objectLiteral, originOf } from "./object.ts"
import { assign, type Local } from "./paths.ts"
import { Refusal, refuse } from "./refusal.ts"
import {
  ABSENT,
  arbitrary,
  isArbitrary,
  isInteger,
  isPlainObject,
  isTerm,
  opaque,
  type Part,
  termOf,
  UNTRACKED,
} from "./value.ts"

type Values = ReadonlyArray<unknown>

const MAX_ROUNDS = 12

/** The result of a join that would lose something that is tracked. */
const APART = Symbol("apart")

/** The fields of reactions, commands and exits from loops, which are tracked in every proof. */
const STRUCTURAL: ReadonlySet<string> = new Set(["_tag", "state", "commands", "message", "to", "returned"])

/** Stands for every untracked command. */
export const UNTRACKED_COMMAND = opaque({ kind: "command" }, () => UNTRACKED)

/** The result of a function that is trusted to be pure. No other arbitrary value may be called. */
export const TRUSTED_RESULT = arbitrary(untrackedRefusal)

/** Values that together cover the elements of a list. */
export const samplesOf = (parts: ReadonlyArray<Part>): Values =>
  parts.flatMap((part) => alternatives(() => sampleOf(part))).filter((sample) => sample !== ABSENT)
    .map((sample) => activeTracking().isUntrackedCommand(sample) ? UNTRACKED_COMMAND : sample)

/** The samples of the lists that `listOf` has made. */
const summaries = annotation<Values>()

/** A list of any length whose elements are covered by the samples. */
const listOf = (samples: Values, refusal = untrackedRefusal): object => {
  const made = samples.length === 0 ? [] : list([vague(() => oneOf(samples), refusal)])
  summaries.set(made, samples)
  return made
}

const joinLists = (one: any, other: any, widens: boolean): unknown => {
  const isAligned = Array.isArray(one) && Array.isArray(other) && one.length === other.length
  if (isAligned && one.every((element, index) => join(element, other[index], widens) === element)) return one
  const own = summaries.get(one)
  const samples = joined(samplesOf(partsOf(other)), widens, own ?? joined(samplesOf(partsOf(one)), widens))
  if (samples === own) return one
  return widens || samples.every((sample) => sample === UNTRACKED_COMMAND) ? listOf(samples) : APART
}

const joinObjects = (one: object, other: object, widens: boolean): unknown => {
  const changes: { [field: string]: unknown } = {}
  for (const name of new Set([...Object.keys(one), ...Object.keys(other)])) {
    // Both are the same unread field of the state. Reading it would fork the path.
    const origin = originOf(one, name)
    if (origin !== undefined && origin === originOf(other, name)) continue
    const own = Reflect.get(one, name)
    const both = Object.hasOwn(one, name) && Object.hasOwn(other, name)
      ? join(own, Reflect.get(other, name), widens)
      : APART
    if (both === APART && (STRUCTURAL.has(name) || activeTracking().tracksField(name))) return APART
    // A field with an arbitrary value may also be absent.
    if (both === APART ? !isArbitrary(own) : !Object.is(both, own)) changes[name] = both === APART ? UNTRACKED : both
  }
  return Object.keys(changes).length === 0 ? one : objectLiteral([{}, one, changes])
}

/**
 * A value that covers two others: `one` itself if it does.
 *
 * @param widens - whether to give up the length of any list, and the value of any number, as a loop must in order to end.
 */
const join = (one: unknown, other: unknown, widens: boolean): unknown => {
  if (Object.is(one, other)) return one
  if (isArbitrary(one) || isArbitrary(other)) {
    // Only a trusted result may be called, so it does not cover another value.
    return [one, other].find((value) => isArbitrary(value) && value !== TRUSTED_RESULT) ?? UNTRACKED
  }
  const own = termOf(one)
  if (own !== undefined && isTerm(other, own.sort, own.formula)) return one
  if (widens && isInteger(one) && isInteger(other)) return UNTRACKED
  if (isList(one) && isList(other)) return joinLists(one, other, widens)
  return isPlainObject(one) && isPlainObject(other) ? joinObjects(one, other, widens) : APART
}

/** Few values that cover `known` and `values`: `known` itself if it does. */
export const joined = (values: Values, widens = false, known: Values = []): Values =>
  values.reduce<Values>((groups, value) => {
    for (const [index, group] of groups.entries()) {
      const both = join(group, value, widens)
      if (both !== APART) return Object.is(both, group) ? groups : groups.with(index, both)
    }
    return groups.concat([value])
  }, known)

/** The values after any number of steps. A step returns `ABSENT` to end. */
const afterAnySteps = (start: unknown, step: (value: any) => unknown): Values => {
  let [reached, fresh]: readonly [Values, Values] = [[start], [start]]
  for (let round = 0; fresh.length > 0; round++) {
    if (round === MAX_ROUNDS) refuse("a loop over untracked values that keeps changing a tracked one", "track both")
    const results = fresh.flatMap((value) => alternatives(() => step(value))).filter((result) => result !== ABSENT)
    const known = reached
    reached = joined(results, true, known)
    fresh = reached.filter((value) => !known.includes(value))
  }
  return reached
}

/** Runs a loop for any number of iterations, on any of the samples. */
export const approximateLoop = (samples: Values, body: Body, variables: ReadonlyArray<Local>): Exit | undefined => {
  if (samples.length === 0) return undefined
  const iterate = iterationOf(body, variables)
  // The outcomes are the values of the variables, by their numbers, with the result if the loop returns.
  const outcomes = memoized(() => {
    const exits: Array<unknown> = []
    const reached = afterAnySteps({ ...variables.map(({ get }) => get()) }, (start) => {
      const { exit, values } = iterate(Object.values(start), oneOf(samples))
      if (exit?.returned === undefined) return { ...values }
      exits.push({ ...values, returned: exit.returned[0] })
      return ABSENT
    })
    return [...reached, ...joined(exits)]
  })
  const outcome = oneOf(outcomes) as { readonly [key: string]: unknown }
  variables.forEach((variable, index) => assign(variable, outcome[index]))
  return "returned" in outcome ? { returned: [outcome["returned"]] } : undefined
}

/** The methods of strings that take a callback, as their second argument. */
export const REPLACING_METHODS: ReadonlySet<unknown> = new Set(["replace", "replaceAll"])

/** The methods of arrays, Sets and strings that change nothing, and call nothing but their callback. */
const PURE_METHODS: ReadonlySet<unknown> = new Set([
  ...["some", "every", "find", "findIndex", "findLast", "includes", "indexOf", "at", "concat", "slice"],
  ...["filter", "toSorted", "toReversed", "map", "flatMap", "reduce", "join", "has"],
  ...["startsWith", "endsWith", "lastIndexOf", "search", "match", "matchAll", "localeCompare", "split", "substring"],
  ...["charAt", "charCodeAt", "codePointAt", "trim", "trimStart", "trimEnd", "padStart", "padEnd", "repeat"],
  ...["toLowerCase", "toUpperCase", "toLocaleLowerCase", "toLocaleUpperCase", "normalize", "toString", "substr"],
  ...["isWellFormed", "toWellFormed"],
  ...REPLACING_METHODS,
])

/** Whether a function is such a method of this array or string, so that a focus needs no translation of it. */
export const isPureMethod = (self: unknown, callee: Function): boolean =>
  (Array.isArray(self) || typeof self === "string") && PURE_METHODS.has(callee.name) &&
  callee === Reflect.get(Object.getPrototypeOf(self), callee.name)

/** A method of a list or of an arbitrary value. `refusal` says why it has no exact translation. */
export const approximateMethod = (self: unknown, method: string, args: Values, refusal: () => Refusal): unknown => {
  if (!PURE_METHODS.has(method) || (method === "reduce" && args.length !== 2)) throw refusal()
  // Matching changes the `lastIndex` of a sticky pattern, which tracked code could read.
  if (args.some((arg) => isRegExp(arg) && arg.sticky)) refuse("a sticky regular expression", "remove its flag y")
  const [samples, unknown] = [joined(samplesOf(partsOf(self))), arbitrary(refusal)]
  const [callback, initial] = REPLACING_METHODS.has(method) ? args.slice(1) : args
  if (method === "reduce") {
    const step = (value: unknown): unknown => (callback as Callback)(value, oneOf(samples), unknown, self)
    return samples.length === 0 ? initial : oneOf(memoized(() => afterAnySteps(initial, step)))
  }
  // Even where its results are not used, the callback runs, so that its failures and refusals are found.
  const results = typeof callback !== "function" ?
    [] :
    samples.flatMap((sample) =>
      alternatives(() => method === "toSorted" ? callback(sample, oneOf(samples)) : callback(sample, unknown, self))
    )
  if (method === "map") return listOf(joined(results), refusal)
  if (method === "flatMap") return listOf(joined(samplesOf(partsOf(flatten(results)))), refusal)
  return isList(self) && ["filter", "slice", "toSorted"].includes(method) ? listOf(samples, refusal) : unknown
}

/** The result of `exact`. In a proof with a focus, a refusal leads to the approximation instead. */
export const exactOr = <A>(exact: () => A, approximate: (refusal: () => Refusal) => A): A => {
  try {
    return exact()
  } catch (error) {
    if (!(error instanceof Refusal) || currentTracking() === undefined) throw error
    return approximate(() => error)
  }
}
