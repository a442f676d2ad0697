/**
 * Checks logged values against their domains. An impossible value is malformed input, not a fault of the system.
 *
 * @module
 */
import { Result, Schema, SchemaAST } from "effect"
import { typoCandidates } from "../../../src/model/validation/nearest.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import { values } from "../../../src/model/variables/domain.ts"
import { showValue } from "../../report/text/value.ts"
import { agrees, hasMembers, Variant } from "./agreement.ts"
import { isWildcard } from "./wildcards.ts"

/** The domain of a variable, of a set's members or of an argument: a Schema, or an array of values. */
export type Domain = Schema.Top | ReadonlyArray<unknown>

/** The maximum number of values to list in an error message. */
const MAX_LISTED = 12
/** Larger domains are checked structurally, without enumerating them. */
const MAX_ENUMERATED = 1_024

interface DomainCache {
  readonly values: ReadonlyArray<unknown> | undefined
  /** A cache of the primitives known to be in the domain. */
  readonly possible: Set<unknown>
}

const domains = new WeakMap<Domain, DomainCache>()

const cacheOf = (domain: Domain): DomainCache =>
  domains.getOrInsertComputed(domain, () => ({
    values: Array.isArray(domain)
      ? domain
      : Result.getOrUndefined(values(domain as Schema.Schema<unknown>, { maxSize: MAX_ENUMERATED })),
    possible: new Set(),
  }))

/** Whether a logged value is structurally compatible with a Schema. */
const fitsSchema = (ast: SchemaAST.AST, logged: unknown): boolean => {
  if (logged instanceof Variant || isWildcard(logged)) return true
  switch (ast._tag) {
    case "String":
    case "TemplateLiteral":
      return typeof logged === "string"
    case "Boolean":
      return typeof logged === "boolean"
    case "Number":
      return typeof logged === "number" || ["NaN", "Infinity", "-Infinity"].includes(logged as string)
    case "BigInt":
      return ["number", "bigint"].includes(typeof logged) || (typeof logged === "string" && /^-?\d+$/.test(logged))
    case "Null":
    case "Undefined":
      return logged === null || logged === undefined
    case "Literal":
      return agrees(ast.literal, logged)
    case "Union":
      return ast.types.some((type) => fitsSchema(type, logged))
    case "Arrays":
      return hasMembers(logged)
    case "Objects": {
      const { indexSignatures, propertySignatures } = ast
      const isOpen = indexSignatures.length > 0 || propertySignatures.length === 0
      return isPlain(logged) && Object.entries(logged).every(([name, part]) => {
        const known = propertySignatures.find((signature) => signature.name === name)
        return known === undefined ? isOpen : fitsSchema(known.type, part)
      })
    }
    default:
      return true
  }
}

/** The field names, tags and other literals of a Schema. */
const textsOf = (ast: SchemaAST.AST): ReadonlyArray<string> => {
  if (ast._tag === "Literal") return [String(ast.literal)]
  if (ast._tag === "Union") return ast.types.flatMap(textsOf)
  return ast._tag === "Objects"
    ? ast.propertySignatures.flatMap(({ name, type }) => [String(name), ...textsOf(type)])
    : []
}

/** The strings and field names in a logged value. */
const textsIn = (logged: unknown): ReadonlyArray<string> => {
  if (!isObject(logged)) return typeof logged === "string" ? [logged] : []
  return Object.entries(logged).flatMap(([name, part]) => [...(Array.isArray(logged) ? [] : [name]), ...textsIn(part)])
}

/**
 * Suggests what to log instead of a value that is outside a domain.
 *
 * @returns undefined if the value may be a member of the domain, or a part of one.
 */
export const impossible = (domain: Domain, logged: unknown): string | undefined => {
  const known = cacheOf(domain)
  if (known.possible.has(logged)) return undefined
  const ast = Array.isArray(domain) ? undefined : SchemaAST.toType((domain as Schema.Top).ast)
  const isPossible = known.values === undefined
    ? ast === undefined || fitsSchema(ast, logged)
    : known.values.some((value) => agrees(value, logged))
  if (isPossible) {
    if (typeof logged !== "object") known.possible.add(logged)
    return undefined
  }
  const all = known.values?.map(showValue)
  const texts = all ?? (ast === undefined ? [] : textsOf(ast))
  const suggestions = all === undefined
    ? textsIn(logged).filter((text) => !texts.includes(text)).flatMap((text) => typoCandidates(text, texts))
    : typoCandidates(showValue(logged), all)
  if (suggestions.length > 0) return `did you mean ${[...new Set(suggestions)].join(" or ")}?`
  return all !== undefined && all.length <= MAX_LISTED
    ? `expected one of: ${all.join(", ")}`
    : "it is outside the domain"
}
