/**
 * The functions that rewritten code calls in the place of operators and calls. Outside of a symbolic run, for example
 * while a module is loading, each does what the original code did.
 *
 * @module
 */
import { truth } from "../logic/formula.ts"
import { approximateLoop, exactOr, joined, samplesOf, TRUSTED_RESULT } from "./approximation.ts"
import { argumentList, call, callMethod, spread, unspread } from "./calls.ts"
import { isTruthy } from "./comparison.ts"
import { effectFunction, effectMethod } from "./effect.ts"
import { indexed, mutated, rewriteOf, setOf, withElement } from "./list-methods.ts"
import { type Callback, concatenate, includes, isList, partsOf } from "./list.ts"
import { COPY_FIRST, CREATORS, READERS } from "./locals.ts"
import { type Body, countUp, type Exit, loopOver, type LoopVariable } from "./loop.ts"
import { spend } from "./meter.ts"
import { currentTracking } from "./nondeterminism.ts"
import { isRecord, objectLiteral, propertyOf, singleton, without } from "./object.ts"
import { operate } from "./operators.ts"
import { assign, countIteration, decided, isSymbolic, type Local, quantify, Thrown } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { interpolate } from "./text.ts"
import {
  arbitrary,
  describe,
  isArbitrary,
  isPrimitive,
  isUnknownString,
  orArbitrary,
  requireKnown,
  resolved,
  symbolicOf,
  termOf,
  UNTRACKED,
} from "./value.ts"

type Args = ReadonlyArray<unknown>

/** The operand of `&&`, `||` or `?.` that was just tested. Rewritten code reads it back before anything else runs. */
let held: unknown

const isNullish = (value: unknown): value is null | undefined => value === null || value === undefined

/** With a focus, the properties and methods of an unknown string are those of an arbitrary value. */
const receiverOf = (value: unknown, key: unknown): unknown => {
  if (currentTracking() === undefined || !isUnknownString(value)) return value
  // Reading any property of it is refused, and the refusal names the property.
  return orArbitrary(() => Reflect.get(value as object, typeof key === "string" ? key : "[…]"))
}

const memberOf = (given: any, key: any): unknown => {
  const object: any = receiverOf(given, key)
  if ((symbolicOf(object) ?? symbolicOf(key)) === undefined) return object[key]
  if (isArbitrary(object) || (isArbitrary(key) && currentTracking())) {
    return isArbitrary(object) ? object : UNTRACKED
  }
  if (isList(object) && key !== "length") return exactOr(() => indexed(partsOf(object), key), arbitrary)
  return isRecord(object) ? propertyOf(object, key) : object[key]
}

/** The objects that `Locals` wrongly takes for unshared, because a user's method has the name of a built-in one. */
const shared = new WeakMap<object, string>()

const owned = ({ get }: Local): any => shared.has(get()) ? refuse(`changing ${shared.get(get())}`, COPY_FIRST) : get()

/** The methods of arbitrary values, which may not exist. */
const uncertainMethods = new WeakSet<object>()

const boundMethod = (given: any, key: any): unknown => {
  const self: any = receiverOf(given, key)
  const symbolic = symbolicOf(self)
  if ((symbolic?.kind === "list" || symbolic?.kind === "arbitrary") && typeof key === "string") {
    const method = (...args: Args): unknown => callMethod(self, key, args)
    if (symbolic.kind === "arbitrary") uncertainMethods.add(method)
    return method
  }
  if (symbolic?.kind === "set") {
    if (key !== "has") refuse(`${key} on this Set`, rewriteOf(key) ?? "spread it into an array")
    return (...args: Args) => includes(symbolic.parts, unspread(args)[0])
  }
  const method = effectMethod(self, key) ?? memberOf(self, key)
  if (isNullish(method)) return method
  return (...args: Args) => {
    const result = call(effectFunction(method) ?? method, args, self)
    if (isPrimitive(result) || termOf(result) || isArbitrary(result) || !isUserDefined(self)) return result
    if (CREATORS.has(key)) shared.set(result as object, "the result of this method")
    // A method cannot assign to its caller's variables, so only its result can hold on to `this`.
    if (READERS.has(key) && /\bthis\b/.test(String(method))) shared.set(self, "an object whose method may return this")
    return result
  }
}

const isUserDefined = (self: unknown): boolean =>
  !isPrimitive(self) && !Array.isArray(self) && self !== Object && self !== Array

/** A mutating method of the collection in a variable. A symbolic run assigns a changed copy instead. */
const mutator = (variable: Local, method: string) => (...args: Args): unknown => {
  const collection = isSymbolic() ? owned(variable) : variable.get()
  const invoke = (name: string): unknown => (boundMethod(collection, name) as Callback)(...args)
  if (!isSymbolic()) return invoke(method)
  // An arbitrary value stays arbitrary. The comparator of `sort` must still run.
  if (isArbitrary(collection) && method !== "sort") return collection
  if (isRecord(collection)) return refuse(`the method ${method} of a local object`, "rename it")
  if (method === "sort") return assign(variable, invoke("toSorted"))
  const [changed, result] = mutated(collection, method, argumentList(args))
  assign(variable, changed)
  return result
}

/** A local variable, or a field of the object in one. */
type Target = Local & { readonly isField?: true }

const store = (place: Target, value: unknown): unknown => {
  if (!place.isField) return assign(place, value)
  place.set(value)
  return value
}

const recordIn = (variable: Local): object =>
  isRecord(owned(variable)) ? variable.get() : refuse("this change of a collection", "use map or filter")

export const runtime = {
  /** Wraps an expression without starting a line with a parenthesis. */
  pass: (value: unknown): unknown => value,
  held: (): unknown => held,
  test: (value: unknown): boolean => {
    spend(1)
    const result = isTruthy(value)
    held = value
    return result
  },
  /** The test of `??` and of `?.`, if an arbitrary value must take both branches. */
  mayBeNullish: (value: any): boolean =>
    isNullish(held = value) ||
    (currentTracking() !== undefined &&
      isTruthy(uncertainMethods.has(value) ? UNTRACKED : isArbitrary(value) && value)),
  /**
   * The test of a `??` whose right side has no effects. An arbitrary left side covers the right one. A trusted result
   * does not: it may be called, and calling the right side may have an effect.
   */
  needsFallback: (value: unknown): boolean => isNullish(held = value) || (value === TRUSTED_RESULT && isTruthy(value)),
  isNullish: (value: unknown): boolean => isNullish(held = value),
  operate: (operator: string, one: unknown, other: unknown): unknown => {
    spend(1)
    return exactOr(() => operate(operator, one, other), (refusal) => operate(operator, arbitrary(refusal), other))
  },
  negate: (value: any): unknown => symbolicOf(value) === undefined ? -value : operate("-", 0, value),
  typeOf: (operand: unknown): string => {
    const value = resolved(operand)
    const symbolic = symbolicOf(value)
    if (symbolic === undefined || "parts" in symbolic || symbolic.kind === "command" || symbolic.kind === "groups") {
      return typeof value
    }
    if (symbolic.kind === "arbitrary") throw symbolic.refusal()
    return isUnknownString(value) ? "string" : "number"
  },
  /** An operand of `switch`, which compares by identity. */
  label: (value: unknown): unknown => {
    if (!isSymbolic() || isPrimitive(value)) return value
    const symbolic = symbolicOf(value)
    return refuse(`a switch on ${symbolic === undefined ? "an object" : describe(symbolic)}`, "use if")
  },
  /** A spread of arguments. Iterators other than those of arrays may have state. */
  elements: (value: unknown): unknown => {
    const elements = isSymbolic() ? concatenate([value]) : value
    return symbolicOf(elements) === undefined ? elements : [spread(elements)]
  },
  loop: (given: any, variables: ReadonlyArray<LoopVariable>, body: Body): Exit | undefined => {
    const elements = isSymbolic() ? concatenate([given]) : given
    if (symbolicOf(elements) !== undefined) {
      const [parts, start] = [partsOf(elements), variables.map(({ get }) => get())]
      return exactOr(() => {
        // `loopOver` detects an effect by identity, and an arbitrary value looks unchanged when it is assigned another.
        if (currentTracking()) start.forEach(requireKnown)
        return loopOver(parts, body, variables)
      }, () => {
        // The exact attempt may have assigned some variables before it was refused.
        variables.forEach((variable, index) => assign(variable, start[index]))
        return approximateLoop(joined(samplesOf(parts)), body, variables)
      })
    }
    for (const element of elements) {
      const exit = body(element)
      if (exit !== undefined) return exit
    }
    return undefined
  },
  /** A `while` loop. `isCounting` if its body only increments its one variable. */
  repeat: (test: () => unknown, variables: ReadonlyArray<Local>, body: Body, isCounting: boolean): Exit | undefined => {
    const holds = (): boolean => runtime.repeats(test())
    const iteration = (): Exit | undefined => holds() ? body(undefined) : {}
    for (;;) {
      if (currentTracking() && variables.some(({ get }) => isArbitrary(get()))) {
        return approximateLoop([undefined], iteration, variables)
      }
      // Unrolling would fork without end once the test depends on an unknown.
      if (isCounting && isSymbolic() && decided(quantify([], () => truth(holds()))) === undefined) {
        return void countUp(variables[0], holds)
      }
      const exit = iteration()
      if (exit !== undefined) return exit
    }
  },
  /** The test of any other loop. */
  repeats: (value: unknown): boolean => {
    spend(1)
    countIteration()
    return isTruthy(value)
  },
  /** `place = value`, or with an operator `place += value` and the like. */
  assign: (place: Target, operator: string, value: () => unknown): unknown => {
    if (operator === "") return store(place, value())
    const old = place.get()
    if (!["&&", "||", "??"].includes(operator)) return store(place, operate(operator, old, value()))
    const isUnchanged = operator === "??" ? operate("!=", old, null) : isTruthy(old) === (operator === "||")
    return isUnchanged ? old : store(place, value())
  },
  increment: (place: Target, operator: string, isPrefix: boolean): unknown => {
    const given = resolved(place.get())
    const isNumeric = isArbitrary(given) || ["number", "bigint"].includes(runtime.typeOf(given))
    const old = isNumeric ? given : call(Number, [given])
    const updated = store(place, operate(operator, old, typeof old === "bigint" ? 1n : 1))
    return isPrefix ? updated : old
  },
  field: (variable: Local, key: any): Target => ({
    isField: true,
    get: () => memberOf(variable.get(), key),
    set: (value) => {
      if (!isSymbolic()) variable.get()[key] = value
      else if (isList(variable.get())) assign(variable, withElement(partsOf(owned(variable)), key, value))
      else if (key === "__proto__") refuse("an assignment to __proto__", "use a spread")
      else assign(variable, objectLiteral([{}, recordIn(variable), {}, singleton(key, value)]))
    },
  }),
  remove: (variable: Local, key: any): boolean =>
    isSymbolic() ? Boolean(assign(variable, without(recordIn(variable), [key]))) : delete variable.get()[key],
  mutator,
  /** A mutating method of a collection that no variable holds. */
  freshMethod: (collection: unknown, method: string): unknown =>
    mutator({ get: () => collection, set: () => {} }, method),
  set: (constructor: SetConstructor) => (...args: Args): object => {
    if (!isSymbolic()) return Reflect.construct(constructor, args)
    if (constructor !== Set) refuse("new", "use plain objects")
    return exactOr(() => setOf(unspread(args)[0] ?? []), arbitrary)
  },
  /** The pieces for an array pattern. */
  leading: (value: any, count: number, hasRest: boolean): unknown => {
    if (symbolicOf(value) === undefined && !hasRest) return value
    const elements = runtime.array(value)
    const first = Array.from({ length: count }, (_, index) => memberOf(elements, index))
    return hasRest ? [...first, (boundMethod(elements, "slice") as Callback)(count)] : first
  },
  /** The pieces for an object pattern. */
  properties: (value: object, keys: Args, hasRest: boolean): Args => [
    ...keys.map((key) => memberOf(value, key)),
    hasRest && without(value, keys),
  ],
  /** The delay of a timer. Timers fire in any order, so only a ghost could need its value. */
  delay: orArbitrary,
  interpolate,
  singleton,
  array: (...lists: ReadonlyArray<Iterable<unknown>>): object =>
    isSymbolic() ? concatenate(lists) : lists.flatMap((list) => [...list]),
  object: (...sources: Args): object => objectLiteral(sources),
  member: memberOf,
  callee: (callee: unknown): unknown =>
    isNullish(callee) ? callee : (...args: Args) => call(effectFunction(callee) ?? callee, args),
  method: boundMethod,
  /** Precedes the operand of `throw`, which is then never evaluated symbolically. */
  throwing: (): void => {
    if (isSymbolic()) throw new Thrown("it throws")
  },
  unsupported: (construct: string, advice: string): void => {
    if (isSymbolic()) refuse(construct, advice)
  },
}
