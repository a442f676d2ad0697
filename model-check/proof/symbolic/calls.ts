/**
 * Calls in symbolic runs. The callee must be rewritten, or have a translation.
 *
 * @module
 */
import { builtinFor, TAKES_CALLBACK } from "./builtins.ts"
import { rewriteOf } from "./list-methods.ts"
import { concatenate } from "./list.ts"
import { extreme } from "./order.ts"
import { fail, isSymbolic } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { FUNCTION_MARK } from "./rewriter.ts"
import { resolved } from "./value.ts"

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

/** Whether symbolic code can run a function as it is. */
export const isRewritten = (callee: Function): boolean =>
  trusted.has(callee) || (Function.prototype.toString.call(callee).includes(FUNCTION_MARK) && Boolean(trust(callee)))

const spreads = new WeakMap<object, unknown>()

/** One argument that stands for all elements of a list of unknown length. */
export const spread = (elements: unknown): object => {
  const marker = {}
  spreads.set(marker, elements)
  return marker
}

const isSpread = (argument: unknown): boolean => spreads.has(argument as object)

/** Arguments as a list. */
export const argumentList = (args: Args): object =>
  concatenate(args.map((argument) => spreads.get(argument as object) ?? [resolved(argument)]))

/** The translations that take precedence over a function's own code. They get the arguments with their spreads. */
export const replacements = new Map<unknown, (...args: Args) => unknown>([
  [Math.max, (...args) => extreme(">", argumentList(args))],
  [Math.min, (...args) => extreme("<", argumentList(args))],
])

/** Throws if an argument stands for several. */
export const unspread = (args: Args): Args =>
  args.some(isSpread) ? refuse("spreading a list of unknown length into this call", "pass the list itself") : args

/** Native code must not call a callback directly: it could be `Boolean`, say, which is wrong about symbolic values. */
export const guarded = (method: unknown, args: Args): Args =>
  TAKES_CALLBACK.has(method) && args[0] !== undefined
    ? [(...given: Args) => call(args[0], given), ...unspread(args).slice(1)]
    : unspread(args)

/** Calls a function. */
export const call = (callee: unknown, args: Args, self?: unknown): unknown => {
  if (!isSymbolic()) return Reflect.apply(callee as Function, self, args)
  if (typeof callee !== "function") return fail("it calls something that is not a function")
  if (replacements.has(callee)) return replacements.get(callee)!(...args)
  if (isRewritten(callee)) return Reflect.apply(callee, self, unspread(args))
  const builtin = builtinFor(callee) ?? refuse(
    `the call of ${callee.name || "an anonymous function"}`,
    rewriteOf(callee.name) ?? "write a pure function in one of your own ES modules, or take the value from an input",
  )
  return builtin(self, guarded(callee.name, args.map(resolved)))
}
