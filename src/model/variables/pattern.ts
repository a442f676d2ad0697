/**
 * Validates the patterns used to query a set or a bag. A pattern with an unknown field, tag or string would silently
 * match nothing, and a property could hold by accident.
 *
 * @module
 */
import { Schema, SchemaAST } from "effect"
import { isRecord } from "../validation/definition.ts"
import type { Validator } from "../validation/schema-error.ts"
import { isPlain } from "../values/plain.ts"
import { show } from "../values/show.ts"

/** The possible string values of a field; undefined if any string is possible. */
type Strings = ReadonlyArray<string> | undefined

/** The fields of one element type. */
type Shape = ReadonlyMap<string, Strings>

/** The maximum nesting of suspended Schemas, which may be recursive. */
const MAX_SUSPEND_DEPTH = 8

/** The kinds of Schema that have neither fields nor string values. */
const FIELDLESS_KINDS: ReadonlySet<SchemaAST.AST["_tag"]> = new Set([
  "Arrays",
  "BigInt",
  "Boolean",
  "Never",
  "Null",
  "Number",
  "Symbol",
  "Undefined",
  "UniqueSymbol",
  "Void",
])

/** Whether a value is a plain object, which as a pattern is matched field by field. */
const isPlainRecord = (value: unknown): value is { readonly [field: string]: unknown } =>
  isRecord(value) && isPlain(value)

/** Concatenates the lists; undefined if any of them is unknown. */
const union = <A>(parts: ReadonlyArray<ReadonlyArray<A> | undefined>): ReadonlyArray<A> | undefined =>
  parts.every((part) => part !== undefined) ? parts.flat() : undefined

const stringsOf = (ast: SchemaAST.AST): Strings => {
  if (ast._tag === "Literal") return typeof ast.literal === "string" ? [ast.literal] : []
  if (ast._tag === "Union") return union(ast.types.map(stringsOf))
  return ast._tag === "Objects" || FIELDLESS_KINDS.has(ast._tag) ? [] : undefined
}

/** The shapes of a Schema's values; undefined if some may have arbitrary fields. */
const shapesOf = (ast: SchemaAST.AST, unfolded = 0): ReadonlyArray<Shape> | undefined => {
  switch (ast._tag) {
    case "Objects":
      return ast.indexSignatures.length > 0 || ast.propertySignatures.length === 0
        ? undefined
        : [new Map(ast.propertySignatures.map(({ name, type }) => [String(name), stringsOf(type)]))]
    case "Union":
      return union(ast.types.map((type) => shapesOf(type, unfolded)))
    case "Suspend":
      return unfolded < MAX_SUSPEND_DEPTH ? shapesOf(ast.thunk(), unfolded + 1) : undefined
    case "Literal":
    case "String":
    case "TemplateLiteral":
      return []
    default:
      return FIELDLESS_KINDS.has(ast._tag) ? [] : undefined
  }
}

/** The shape of a listed element: empty if it has no fields, and undefined for a class instance. */
const shapeOf = (element: unknown): ReadonlyArray<Shape> | undefined => {
  if (typeof element !== "object" || element === null || Array.isArray(element)) return []
  if (!isPlainRecord(element)) return undefined
  return [new Map(Object.entries(element).map(([name, value]) => [name, typeof value === "string" ? [value] : []]))]
}

const listed = (names: ReadonlyArray<string>): string => [...new Set(names)].join(", ")

/** An error message if a pattern matches none of the shapes. */
const patternError = (
  shapes: ReadonlyArray<Shape>,
  { _tag, ...others }: { readonly [field: string]: unknown },
): string | undefined => {
  const which = _tag === undefined ? "element" : `element with the tag ${show(_tag)}`
  let possible = shapes
  for (const [field, value] of Object.entries(_tag === undefined ? others : { _tag, ...others })) {
    const having = possible.filter((shape) => shape.has(field))
    if (having.length === 0) {
      const known = possible.flatMap((shape) => [...shape.keys()]).filter((name) => name !== "_tag")
      return `no ${which} has a field ${field}${known.length === 0 ? "" : `; expected one of: ${listed(known)}`}`
    }
    possible = having.filter((shape) => typeof value !== "string" || (shape.get(field)?.includes(value) ?? true))
    if (possible.length > 0) continue
    const known = listed(having.flatMap((shape) => shape.get(field) ?? []))
    return field === "_tag"
      ? `no element has the tag ${show(value)}; expected one of: ${known}`
      : `no ${which} has ${field} equal to ${show(value)}; expected one of: ${known}`
  }
  return undefined
}

/**
 * Says why a pattern can never match any of these elements. Only field names and strings are checked.
 *
 * @param whole - validates a whole element.
 */
export const patternValidator = (
  elements: Schema.Schema<unknown> | ReadonlyArray<unknown>,
  whole: Validator,
): Validator => {
  let known: { readonly shapes: ReadonlyArray<Shape> | undefined } | undefined
  return (pattern) => {
    if (typeof pattern === "string") return whole(pattern)
    if (!isPlainRecord(pattern)) return undefined
    known ??= {
      shapes: Schema.isSchema(elements)
        ? shapesOf(SchemaAST.toType(elements.ast))
        : union(elements.map(shapeOf)),
    }
    return known.shapes && patternError(known.shapes, pattern)
  }
}
