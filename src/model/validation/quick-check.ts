/**
 * A fast sufficient test that a value satisfies a Schema, without excess properties.
 *
 * Every new value of a variable is validated, and it usually shares most of its parts with older values. The test walks
 * structs, records, arrays and unions without building a result, and marks each immutable part that passes, so a part
 * is examined once. Any other kind of Schema is left to Effect, which also decides every value that fails this test.
 *
 * @module
 */
import { Result, Schema, SchemaAST } from "effect"
import { cacheValidity, isImmutable, validFor } from "../values/immutable-cache.ts"
import { representationOf } from "../values/instance.ts"
import { hasOnlyEnumerableStrings, isPlain } from "../values/plain.ts"

/** True only if the value is valid. False means that the value is invalid, or that the test cannot tell. */
export type QuickCheck = (value: unknown) => boolean

/** The maximum number of valid primitives cached per Schema with checks. */
const MAX_CACHED = 4_096

const never: QuickCheck = () => false

/** Falls back to Effect's decoder, and caches successes for primitives and immutable values. */
const decoded = (ast: SchemaAST.AST): QuickCheck => {
  const decode = Schema.decodeUnknownResult(Schema.make<Schema.Codec<unknown>>(ast), { onExcessProperty: "error" })
  const valid = new Set<unknown>()
  const check = (value: unknown): boolean => {
    try {
      return Result.isSuccess(decode(value))
    } catch {
      // A user's check may throw on a value of another union member, which Effect would never pass to it.
      return false
    }
  }
  const checkObject = memoized(check)
  return (value) => {
    if (typeof value === "object" && value !== null) return checkObject(value)
    // A `Set` takes -0 for 0, but a check may distinguish them.
    if (Object.is(value, -0)) return check(value)
    if (valid.has(value)) return true
    const isValid = check(value)
    if (isValid && valid.size < MAX_CACHED) valid.add(value)
    return isValid
  }
}

/** Applies a test to objects, and skips an immutable one that has passed it before. */
const memoized = (check: (value: object) => boolean): QuickCheck => (value) => {
  if (typeof value !== "object" || value === null) return false
  if (validFor(value) === check) return true
  if (!check(value)) return false
  cacheValidity(value, check)
  return true
}

const isExactlyPlain = (value: object): value is { readonly [key: string]: unknown } =>
  isPlain(value) && (isImmutable(value) || hasOnlyEnumerableStrings(value))

const arrayCheck = (ast: SchemaAST.Arrays): QuickCheck => {
  if (ast.rest.length > 1 || ast.elements.some(SchemaAST.isOptional)) return decoded(ast)
  const elements = ast.elements.map(checkOf)
  const rest = ast.rest[0] === undefined ? never : checkOf(ast.rest[0])
  return memoized((value) => {
    if (!Array.isArray(value) || value.length < elements.length) return false
    for (let at = 0; at < value.length; at++) {
      if (!(at < elements.length ? elements[at] : rest)(value[at])) return false
    }
    return true
  })
}

const structCheck = ({ propertySignatures }: SchemaAST.Objects): QuickCheck => {
  // Tags come first, so that the other members of a union fail immediately.
  const fields = propertySignatures
    .toSorted((one, other) => Number(other.type._tag === "Literal") - Number(one.type._tag === "Literal"))
    .map(({ name, type }) => ({ name: name as string, check: checkOf(type), isOptional: SchemaAST.isOptional(type) }))
  return memoized((value) => {
    if (!isPlain(value)) return false
    let present = 0
    for (const { check, isOptional, name } of fields) {
      if (Object.hasOwn(value, name)) {
        if (!check(value[name])) return false
        present++
      } else if (!isOptional || name in value) return false
    }
    return isExactlyPlain(value) && Object.keys(value).length === present
  })
}

const objectCheck = (ast: SchemaAST.Objects): QuickCheck => {
  const { indexSignatures: [entries, ...more], propertySignatures } = ast
  if (entries === undefined) return structCheck(ast)
  const isRecord = more.length === 0 && propertySignatures.length === 0 && entries.parameter._tag === "String" &&
    entries.parameter.checks === undefined
  if (!isRecord) return decoded(ast)
  const item = checkOf(entries.type)
  return memoized((value) => isExactlyPlain(value) && Object.keys(value).every((key) => item(value[key])))
}

/** Walks Effect's `ReadonlySet` and `ReadonlyMap`, and leaves other declarations to Effect. */
const declarationCheck = (ast: SchemaAST.Declaration): QuickCheck => {
  const id = representationOf(ast)
  if (id !== "effect/schema/ReadonlySet" && id !== "effect/schema/ReadonlyMap") return decoded(ast)
  const [key, item] = ast.typeParameters.map(checkOf)
  return id === "effect/schema/ReadonlySet"
    ? memoized((value) => value instanceof Set && [...value].every(key))
    : memoized((value) => value instanceof Map && [...value].every((entry) => key(entry[0]) && item(entry[1])))
}

/** The tests of the tagged structs in a union, by tag. A value's own member is tried first. */
const taggedMembers = (ast: SchemaAST.AST): ReadonlyArray<readonly [tag: unknown, check: QuickCheck]> => {
  if (ast._tag === "Union") return isBare(ast) && ast.options?.mode !== "oneOf" ? ast.types.flatMap(taggedMembers) : []
  const tag = ast._tag === "Objects" ? ast.propertySignatures.find(({ name }) => name === "_tag")?.type : undefined
  return tag?._tag === "Literal" ? [[tag.literal, checkOf(ast)]] : []
}

const unionCheck = (ast: SchemaAST.Union): QuickCheck => {
  if (ast.options?.mode === "oneOf") return decoded(ast)
  const isLiteral = (type: SchemaAST.AST): type is SchemaAST.Literal => type._tag === "Literal" && isBare(type)
  const literals = new Set<unknown>(ast.types.filter(isLiteral).map(({ literal }) => literal))
  const others = ast.types.filter((type) => !isLiteral(type)).map(checkOf)
  const tagged = new Map(ast.types.flatMap(taggedMembers))
  return (value) => {
    if (typeof value !== "object" && literals.has(value)) return true
    if (tagged.size > 0 && isPlain(value) && tagged.get(value["_tag"])?.(value) === true) return true
    for (const check of others) if (check(value)) return true
    return false
  }
}

/** Whether a node has neither checks nor an encoding. */
export const isBare = (ast: SchemaAST.AST): boolean =>
  ast.checks === undefined && ast.encoding === undefined &&
  (!("encodingChecks" in ast) || ast.encodingChecks === undefined)

const compiled = (ast: SchemaAST.AST): QuickCheck => {
  if (!isBare(ast)) {
    const check = decoded(ast)
    // In a union, values of the other members come here too, and Effect builds an error for each.
    return ast._tag === "Number" ? (value) => typeof value === "number" && check(value) : check
  }
  switch (ast._tag) {
    case "Unknown":
    case "Any":
      return () => true
    case "Null":
      return (value) => value === null
    case "Undefined":
      return (value) => value === undefined
    case "Boolean":
      return (value) => typeof value === "boolean"
    case "String":
      return (value) => typeof value === "string"
    case "Number":
      return (value) => typeof value === "number"
    case "Literal":
      return (value) => value === ast.literal
    case "Arrays":
      return arrayCheck(ast)
    case "Objects":
      return objectCheck(ast)
    case "Union":
      return unionCheck(ast)
    case "Declaration":
      return declarationCheck(ast)
    default:
      return decoded(ast)
  }
}

/** One test per AST node, so Schemas that share a node (such as a log entry) also share its cached results. */
const checks = new WeakMap<SchemaAST.AST, QuickCheck>()

const checkOf = (ast: SchemaAST.AST): QuickCheck => {
  const check = checks.get(ast) ?? compiled(ast)
  checks.set(ast, check)
  return check
}

/** The quick test for the type side of a Schema. It is compiled on first use. */
export const quickCheck = ({ ast }: Schema.Top): QuickCheck => {
  let check: QuickCheck | undefined
  return (value) => (check ??= checkOf(SchemaAST.toType(ast)))(value)
}
