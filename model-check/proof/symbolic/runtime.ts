/**
 * The functions that rewritten code calls in the place of operators and calls. Outside of a symbolic run, for example
 * while a module is loading, each does what the original code did.
 *
 * @module
 */
import { INT } from "../logic/vocabulary.ts"
import { builtinFor, TAKES_CALLBACK } from "./builtins.ts"
import { isTruthy } from "./comparison.ts"
import { callOnList, concatenate, elementAt } from "./list.ts"
import { lookUp, objectLiteral } from "./object.ts"
import { isPrimitive, operate } from "./operators.ts"
import { fail, isSymbolic } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { FUNCTION_MARK } from "./rewriter.ts"
import { ABSENT, describe, resolved, symbolicOf } from "./value.ts"

type Args = ReadonlyArray<unknown>

/** The prover's own functions that it hands to symbolic code, and the rewritten functions that were already seen. */
const trusted = new WeakSet<Function>()

/** Lets symbolic code call a function of the prover. */
export const trust = <F extends Function>(own: F): F => {
  trusted.add(own)
  return own
}

/** Lets symbolic code call the methods of an object of the prover. */
export const trustAll = <A extends { readonly [K in keyof A]: Function }>(methods: A): A => {
  for (const method of Object.values<Function>(methods)) trust(method)
  return methods
}

const isRewritten = (callee: Function): boolean =>
  trusted.has(callee) || (Function.prototype.toString.call(callee).includes(FUNCTION_MARK) && Boolean(trust(callee)))

/** Native code must not call a callback directly: it could be `Boolean`, say, which is wrong about symbolic values. */
const guarded = (method: unknown, args: Args): Args =>
  TAKES_CALLBACK.has(method) && args.length > 0 ? [(...given: Args) => call(args[0], given), ...args.slice(1)] : args

/** Calls a function in a symbolic run. It must be rewritten, or on the allow-list. */
export const call = (callee: unknown, args: Args, self?: unknown): unknown => {
  if (typeof callee !== "function") return fail("it calls something that is not a function")
  if (isRewritten(callee)) return Reflect.apply(callee, self, args)
  const builtin = builtinFor(callee) ?? refuse(
    `the call of ${callee.name || "an anonymous function"}`,
    "a proof follows only your own ES modules, the shipped protocols, and some pure built-in functions",
  )
  return builtin(self, guarded(callee.name, args.map(resolved)))
}

/** The operand of `&&`, `||` or `?.` that was just tested. Rewritten code reads it back before anything else runs. */
let held: unknown

const isNullish = (value: unknown): value is null | undefined => value === null || value === undefined

const memberOf = (object: any, key: any): unknown => {
  const symbolic = symbolicOf(object)
  if (symbolic?.kind === "list" && key !== "length") return elementAt(symbolic.parts, key)
  if (symbolic?.kind !== "dictionary") return object[key]
  const found = lookUp(object, key)
  if (found !== ABSENT) return found
  return typeof key === "string" ? Reflect.get({}, key) : undefined
}

export const runtime = {
  /** Wraps an expression without starting a line with a parenthesis. */
  pass: (value: unknown): unknown => value,
  held: (): unknown => held,
  test: (value: unknown): boolean => {
    const result = isTruthy(value)
    held = value
    return result
  },
  isNullish: (value: unknown): boolean => isNullish(held = value),
  operate,
  negate: (value: any): unknown => symbolicOf(value) === undefined ? -value : operate("-", 0, value),
  typeOf: (operand: unknown): string => {
    const value = resolved(operand)
    const symbolic = symbolicOf(value)
    if (symbolic === undefined || symbolic.kind === "list" || symbolic.kind === "dictionary") return typeof value
    return symbolic.kind === "term" && symbolic.sort !== INT ? "string" : "number"
  },
  /** An operand of `switch`, which compares by identity. */
  label: (value: unknown): unknown => {
    if (!isSymbolic() || isPrimitive(value)) return value
    const symbolic = symbolicOf(value)
    return refuse(`a switch on ${symbolic === undefined ? "an object" : describe(symbolic)}`, "use if")
  },
  /** What `for…of` or a spread of arguments iterates over. Other iterators may have state. */
  elements: (value: unknown): unknown =>
    !isSymbolic() || Array.isArray(value) || symbolicOf(value) !== undefined
      ? value
      : refuse("iterating over something other than an array"),
  array: (...lists: ReadonlyArray<Iterable<unknown>>): object =>
    isSymbolic() ? concatenate(lists) : lists.flatMap((list) => [...list]),
  object: (...sources: Args): object => objectLiteral(sources),
  member: memberOf,
  callee: (callee: unknown): unknown =>
    !isSymbolic() || isNullish(callee) ? callee : (...args: Args) => call(callee, args),
  method: (self: any, key: any): unknown => {
    const symbolic = symbolicOf(self)
    if (symbolic?.kind === "list" && typeof key === "string") {
      return (...args: Args) => callOnList(symbolic.parts, key, guarded(key, args))
    }
    const method = memberOf(self, key)
    if (isNullish(method)) return method
    return (...args: Args) => isSymbolic() ? call(method, args, self) : Reflect.apply(method as Function, self, args)
  },
  /** Precedes the operand of `throw`, which is then never evaluated symbolically. */
  throwing: (): void => {
    if (isSymbolic()) fail("it throws")
  },
  unsupported: (construct: string): void => {
    if (isSymbolic()) refuse(construct)
  },
}
