/**
 * Lists the candidates for the values of a Schema, by recursion on its syntax tree.
 *
 * @module
 */
import { Result, Schema, SchemaAST } from "effect"
import { foreignSchemaError } from "../values/foreign-schema.ts"
import { factoryOf } from "../values/instance.ts"

/** Some values, or the reason why they cannot be listed. */
type Listed<A = unknown> = ReadonlyArray<A> | string

/** The maximum nesting of suspended Schemas, which may be recursive. */
const MAX_SUSPEND_DEPTH = 64

/** Stands for an absent optional key. */
const ABSENT = Symbol("absent")

/** An error message if a domain exceeds the size limit. */
export const tooLarge = (size: number, maxSize: number): string | undefined =>
  size > maxSize
    ? `it has ${size} values, more than the limit of ${maxSize}; raise the limit with { maxSize: ${size} }`
    : undefined

/** The candidates of each part. It stops at the first reason, or a recursive Schema would take exponential time. */
const all = (
  parts: ReadonlyArray<SchemaAST.AST>,
  maxSize: number,
  unfolded: number,
): Listed<ReadonlyArray<unknown>> => {
  const domains: Array<ReadonlyArray<unknown>> = []
  for (const part of parts) {
    const domain = candidates(part, maxSize, unfolded)
    if (typeof domain === "string") return domain
    domains.push(domain)
  }
  return domains
}

/** The Cartesian product, in lexicographic order. */
export const product = <A>(factors: ReadonlyArray<ReadonlyArray<A>>, maxSize: number): Listed<ReadonlyArray<A>> =>
  tooLarge(factors.reduce((size, factor) => size * factor.length, 1), maxSize) ??
    factors.reduce<ReadonlyArray<ReadonlyArray<A>>>(
      (tuples, factor) => tuples.flatMap((tuple) => factor.map((value) => [...tuple, value])),
      [[]],
    )

/** The constraints that checks declare, including those of nested groups. */
const constraintsOf = (checks: ReadonlyArray<SchemaAST.Check<never>>): ReadonlyArray<Record<string, unknown>> =>
  checks.flatMap((check) => [
    { ...check.annotations?.arbitraryConstraint },
    ...check._tag === "FilterGroup" ? constraintsOf(check.checks) : [],
  ])

/** The integers within the bounds of a Schema. Exclusive bounds count as inclusive. */
const integers = ({ checks }: SchemaAST.Number, maxSize: number): Listed => {
  const constraints = constraintsOf(checks ?? [])
  const bounds = (side: string) => constraints.map((one) => one[side]).filter((bound) => typeof bound === "number")
  const first = Math.ceil(Math.max(...bounds("minimum")))
  const size = Math.floor(Math.min(...bounds("maximum"))) - first + 1
  if (!constraints.some(({ number }) => number === "integer") || !Number.isFinite(size)) {
    return "a number is finite only if it is an integer with a lower and an upper bound"
  }
  return tooLarge(size, maxSize) ?? Array.from({ length: Math.max(0, size) }, (_, index) => first + index)
}

/** The instances of a declared class: one for each plain value that its codec decodes. */
const instances = (ast: SchemaAST.Declaration, maxSize: number, unfolded: number): Listed => {
  const name = String(ast.annotations?.["identifier"] ?? ast.annotations?.["expected"] ?? "an anonymous class")
  const factory = factoryOf(ast)
  if (factory === undefined) return `it is ${name}, which has no codec to describe its contents`
  const parts = candidates(factory.from, maxSize, unfolded)
  // Without type parameters, report the class by name rather than by its encoded form.
  if (typeof parts === "string") return ast.typeParameters.length === 0 ? `it is ${name}, which is infinite` : parts
  const made = Result.try(() => parts.map(factory.make).filter(Result.isSuccess).map(({ success }) => success))
  // If no instance can be built, fail: the domain would otherwise appear empty.
  return Result.isSuccess(made) && made.success.length >= Math.min(1, parts.length)
    ? made.success
    : `no instances of ${name} can be constructed`
}

const tuples = ({ elements, rest }: SchemaAST.Arrays, maxSize: number, unfolded: number): Listed => {
  if (rest.length > 0) return "an array has no maximum length"
  const domains = all(elements, maxSize, unfolded)
  if (typeof domains === "string") return domains
  // If an optional element is absent, so are all later ones.
  const required = elements.filter((element) => !SchemaAST.isOptional(element)).length
  let rows: ReadonlyArray<unknown> = []
  for (let length = required; length <= elements.length; length++) {
    const more = product(domains.slice(0, length), maxSize)
    if (typeof more === "string") return more
    rows = rows.concat(more)
  }
  return tooLarge(rows.length, maxSize) ?? rows
}

const structs = (ast: SchemaAST.Objects, maxSize: number, unfolded: number): Listed => {
  if (ast.indexSignatures.length > 0) return "a record has an unbounded set of keys"
  const fields = ast.propertySignatures
  const domains = all(fields.map(({ type }) => type), maxSize, unfolded)
  if (typeof domains === "string") return domains
  const withAbsent = domains.map((one, at) => SchemaAST.isOptional(fields[at].type) ? [ABSENT, ...one] : one)
  const rows = product(withAbsent, maxSize)
  const struct = (row: ReadonlyArray<unknown>) =>
    Object.fromEntries(fields.flatMap(({ name }, at) => row[at] === ABSENT ? [] : [[name, row[at]]]))
  return typeof rows === "string" ? rows : rows.map(struct)
}

/** Whether a template literal part is numeric, and so has many spellings: `1`, `01`, `1e0`. */
const isNumeric = (part: SchemaAST.AST): boolean =>
  part._tag === "Number" ||
  (part._tag === "Union" && part.types.some(isNumeric)) ||
  (part._tag === "TemplateLiteral" && part.parts.some(isNumeric))

const strings = (ast: SchemaAST.TemplateLiteral, maxSize: number, unfolded: number): Listed => {
  if (isNumeric(ast)) return "a number in a template literal has many spellings"
  const domains = all(ast.parts, maxSize, unfolded)
  const rows = typeof domains === "string" ? domains : product(domains, maxSize)
  return typeof rows === "string" ? rows : rows.map((row) => row.join(""))
}

/**
 * A finite superset of the values of `ast`, or the reason why there is none. Checks other than bounds are ignored.
 *
 * @param maxSize - the size limit.
 * @param unfolded - the number of enclosing suspended Schemas.
 */
export const candidates = (ast: SchemaAST.AST, maxSize: number, unfolded = 0): Listed => {
  switch (ast._tag) {
    case "Literal":
      return [ast.literal]
    case "Null":
      return [null]
    case "Undefined":
    case "Void":
      return [undefined]
    case "Never":
      return []
    case "Boolean":
      return [false, true]
    case "Enum":
      return ast.enums.map(([, value]) => value)
    case "Number":
      return integers(ast, maxSize)
    case "Union": {
      const members = all(ast.types, maxSize, unfolded)
      return typeof members === "string" ? members : members.flat()
    }
    case "Suspend": {
      if (unfolded === MAX_SUSPEND_DEPTH) return "it is recursive, or nested too deeply"
      const inner = ast.thunk()
      return foreignSchemaError(Schema.make(inner)) ?? candidates(inner, maxSize, unfolded + 1)
    }
    case "TemplateLiteral":
      return strings(ast, maxSize, unfolded)
    case "Declaration":
      return instances(ast, maxSize, unfolded)
    case "Arrays":
      return tuples(ast, maxSize, unfolded)
    case "Objects":
      return structs(ast, maxSize, unfolded)
    default:
      return `it is ${ast._tag}, which is infinite`
  }
}
