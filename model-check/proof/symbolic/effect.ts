/**
 * Effect's `pipe`, `Match`, and the constructors of tagged Schemas. Effect's own matchers do the dispatch, but get
 * patterns and callbacks that understand symbolic values. Matchers are often built while a module loads, so these
 * wrappers also apply outside of symbolic runs.
 *
 * @module
 */
import { Match, pipe, Schema, type SchemaAST } from "effect"
import { call, trust } from "./calls.ts"
import { isTruthy } from "./comparison.ts"
import { list, map, partsOf } from "./list.ts"
import { isRecord } from "./object.ts"
import { operate } from "./operators.ts"
import { fail, isSymbolic } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { isArbitrary, isPlainObject, isPrimitive, symbolicOf, termOf } from "./value.ts"

type Wrapper = (...args: ReadonlyArray<any>) => any

/** The matchers whose cases were all added by the wrappers. */
const translated = new WeakSet<object>()

const callback = (given: unknown): Wrapper => (...args) => call(effectFunction(given) ?? given, args)

const piped: Wrapper = (value, ...steps) => steps.reduce((result, step) => callback(step)(result), value)

const matches = (pattern: any, value: any): unknown => {
  if (typeof pattern === "function") {
    const result = callback(pattern)(value)
    // Effect compares it with both booleans, which would be wrong for an arbitrary value.
    return isArbitrary(result) ? isTruthy(result) : result
  }
  if (isPrimitive(pattern) || symbolicOf(pattern) !== undefined) return operate("===", value, pattern)
  if (isPrimitive(value) || termOf(value) !== undefined) return false
  if (!isPlainObject(pattern) || !isRecord(value)) refuse("this pattern of Match", "use a function as the pattern")
  return Object.keys(pattern).every((key) => operate("in", key, value) && matches(pattern[key], value[key]) !== false)
}

/** A pattern as a predicate. Outside of a symbolic run, Effect interprets it. */
const predicate = (pattern: any): Wrapper => (value) =>
  isSymbolic()
    ? matches(pattern, value)
    : Match.value(value).pipe(Match.when(pattern, () => true), Match.orElse(() => false))

/** Wraps a function that adds cases to a matcher. */
const extending = (step: Wrapper): Wrapper =>
  trust((matcher) => {
    if (!translated.has(matcher)) return isSymbolic() ? refuse("this matcher", "use when, tag or tags") : step(matcher)
    const extended = step(matcher)
    translated.add(extended)
    return extended
  })

/** Wraps a function that completes a matcher. */
const completing = (step: Wrapper): Wrapper =>
  trust((matcher) => {
    if (!translated.has(matcher)) return extending(step)(matcher)
    return matcher._tag === "TypeMatcher" ? trust(step(matcher)) : step(matcher)
  })

const starting = (native: Wrapper): Wrapper => (...args) => {
  const matcher = native(...args)
  translated.add(matcher)
  return matcher
}

const withPatterns = (native: Wrapper): Wrapper => (...args) =>
  extending(native(...args.slice(0, -1).map(predicate), callback(args.at(-1))))

const tag: Wrapper = (...args) =>
  withPatterns(Match.whenOr)(...args.slice(0, -1).map((_tag) => ({ _tag })), args.at(-1))

const tags: Wrapper = (cases) =>
  trust((matcher: unknown) =>
    piped(
      matcher,
      ...Object.keys(cases).map((name) => tag(name, trust((value: unknown) => callback(cases[name])(value)))),
    )
  )

const exhaustive = completing(Match.orElse(() => fail("no case of Match applies")))

const tagsExhaustive: Wrapper = (cases) => trust((matcher: unknown) => exhaustive(tags(cases)(matcher)))

/** `Match.valueTags`, and `match` of a tagged union: with the value, or curried. */
const byTag: Wrapper = (...args) =>
  tagsExhaustive(args.at(-1))(args.length === 1 ? starting(Match.type)() : starting(Match.value)(args[0]))

const WRAPPERS = new Map<unknown, Wrapper>([
  [pipe, piped],
  ...[Match.value, Match.type].map((native) => [native, starting(native)] as const),
  ...[Match.when, Match.whenOr, Match.not].map((native) => [native, withPatterns(native)] as const),
  [Match.tag, tag],
  [Match.tags, tags],
  [Match.tagsExhaustive, tagsExhaustive],
  [Match.valueTags, byTag],
  [Match.withReturnType, () => extending((matcher) => matcher)],
  [Match.orElse, (otherwise) => completing(Match.orElse(callback(otherwise)))],
  [Match.exhaustive, exhaustive],
])

WRAPPERS.forEach(trust)

/** The wrapper of one of Effect's functions, if it has one. */
export const effectFunction = (callee: unknown): Wrapper | undefined => WRAPPERS.get(callee)

/** The result of `make`. It fills in tags, and drops the fields that a struct does not declare. */
const made = (ast: SchemaAST.AST, value: unknown): unknown => {
  if (isPrimitive(value) || termOf(value) !== undefined) return value
  if (ast._tag === "Arrays" && ast.elements.length === 0 && ast.rest.length === 1) {
    return list(map(partsOf(value), (element) => made(ast.rest[0], element)))
  }
  const [only, ...others] = ast._tag === "Union" ? ast.types.filter(({ _tag }) => _tag !== "Null") : []
  if (only !== undefined && others.length === 0) return made(only, value)
  const unsupported = (): never => refuse("make with this Schema", "write the object literal, with its _tag")
  if (ast._tag !== "Objects" || ast.indexSignatures.length > 0 || !isPlainObject(value)) return unsupported()
  return Object.fromEntries(ast.propertySignatures.map(({ name, type }) => {
    const field: unknown = Reflect.get(value, name)
    if (field !== undefined) return [name, made(type, field)]
    return name === "_tag" && type._tag === "Literal" && !type.context?.isOptional
      ? [name, type.literal]
      : unsupported()
  }))
}

/** The wrapper of a method of a matcher or a Schema, if it has one. */
export const effectMethod = (self: any, key: unknown): Wrapper | undefined => {
  if (key === "pipe" && translated.has(self)) return trust((...steps) => piped(self, ...steps))
  if (!isSymbolic() || typeof self !== "function" || !Schema.isSchema(self)) return undefined
  if (key === "match" && Reflect.get(self, "tag") === "_tag") return trust(byTag)
  return key === "make" ? trust((fields = {}) => made(self.ast, fields)) : undefined
}
