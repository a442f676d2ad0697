/**
 * The constants on which a suite's models depend. A Schema defines the valid values of each, and parses them from the
 * command line.
 *
 * @module
 */
import { Cause, Exit, Schema, SchemaAST } from "effect"
import { closestMatch } from "leven"
import { InvalidDefinition } from "../../src/model/errors.ts"
import { rejectForeignSchema } from "../../src/model/values/foreign-schema.ts"

const Single = Schema.Union([Schema.Finite, Schema.Boolean, Schema.String])

/**
 * The value of a constant: a scalar or a list of scalars, so that it is JSON and fits on one line.
 *
 * @category Suites
 */
export const ConstantValue = Schema.Union([Single, Schema.Array(Single)])

/**
 * The type of {@link ConstantValue}.
 *
 * @category Suites
 */
export type ConstantValue = typeof ConstantValue.Type

/**
 * The Schema of a constant's valid values.
 *
 * @category Suites
 */
export type ConstantSchema = Schema.Codec<ConstantValue, unknown>

/**
 * The constants of a suite, each a Schema.
 *
 * @category Suites
 */
export interface ConstantSchemas {
  readonly [name: string]: ConstantSchema
}

/**
 * A value for each constant, such as the number of resource managers and whether they may fail.
 *
 * @category Suites
 */
export type ConstantsOf<C extends ConstantSchemas = ConstantSchemas> = { readonly [name in keyof C]: C[name]["Type"] }

/** The result of parsing a constant: its value, or the reason why the text is rejected. */
type ConstantRead = { readonly value: ConstantValue } | { readonly refused: string }

/**
 * A constant that a suite's models depend on.
 *
 * @category Suites
 */
export interface Constant {
  /** The `description` annotation of its Schema, or else the values that the Schema accepts. */
  readonly description: string
  /** Parses a value, so that the caller does not need the copy of `effect` that the Schemas come from. */
  readonly read: (text: string) => ConstantRead
}

const alternatives = (texts: ReadonlyArray<string>): string =>
  new Intl.ListFormat("en-GB", { type: "disjunction" }).format(texts)

/** The noun for a value whose Schema has no more specific check. */
const NOUNS: { readonly [tag: string]: string } = {
  Number: "a finite number",
  Boolean: "true or false",
  String: "a string",
}

/** Describes the items of a list. */
const listOf = ({ elements, rest }: SchemaAST.Arrays): string => {
  const items = [...elements.map(expectation), ...rest.map((item) => `any number of ${expectation(item)}`)]
  return `a comma-separated list ${
    elements.length === 0 && rest[0] !== undefined
      ? `whose every item is ${expectation(rest[0])}`
      : `of ${items.join(" then ")}`
  }`
}

/**
 * Describes a check by its `expected` annotation, which is a noun (`an integer`) or a qualifier (`a value greater than
 * 0`). Only the wording tells the two apart.
 */
const wordsOf = (
  { annotations }: SchemaAST.Check<unknown>,
): { readonly noun?: string; readonly qualifier?: string } => {
  const expected = annotations?.["expected"]
  if (typeof expected !== "string") return { qualifier: "that its Schema accepts" }
  const [, qualifier] = /^a value (.*)/s.exec(expected) ?? []
  if (qualifier === undefined) return { noun: expected }
  return { qualifier: qualifier.replace("greater than or equal to", "from") }
}

/** Describes the expected value: the noun of the last check that has one, and then all qualifiers. */
const expectation = (ast: SchemaAST.AST): string => {
  if (ast._tag === "Literal") return String(ast.literal)
  if (ast._tag === "Enum") return alternatives(ast.enums.map(([, value]) => String(value)))
  if (ast._tag === "Union") return alternatives(ast.types.map(expectation))
  const checks = (ast.checks ?? []).map(wordsOf)
  const noun = checks.findLast(({ noun }) => noun !== undefined)?.noun ?? NOUNS[ast._tag] ??
    (ast._tag === "Arrays" ? listOf(ast) : "a value of its Schema")
  return [noun, ...checks.flatMap(({ qualifier }) => qualifier ?? [])].join(" ")
}

/** The literals of a choice, or `undefined` if the Schema also accepts other values. */
const choices = (ast: SchemaAST.AST): ReadonlyArray<string> | undefined => {
  if (ast._tag === "Literal") return [String(ast.literal)]
  if (ast._tag === "Enum") return ast.enums.map(([, value]) => String(value))
  const members = ast._tag === "Union" ? ast.types.map(choices) : [undefined]
  return members.some((member) => member === undefined) ? undefined : members.flatMap((member) => member ?? [])
}

/** Describes the expected value, and suggests the closest choice for a typo. */
const wanted = (ast: SchemaAST.AST, value: unknown): string => {
  const text = typeof value === "string" ? value : ""
  const nearest = closestMatch(text, choices(ast) ?? [], { maxDistance: Math.floor(text.length / 2) })
  return `${expectation(ast)} is expected${nearest === undefined ? "" : `; did you mean ${nearest}?`}`
}

/** Describes the error in one line. A Schema's own message takes precedence. */
const reasonOf = (ast: SchemaAST.AST, value: unknown, { message }: Schema.SchemaError): string =>
  /^Expected |^Missing key/.test(message) ? wanted(ast, value) : message.replaceAll(/\s*\n\s*/g, "; ")

type Decode = (value: unknown) => Exit.Exit<ConstantValue, Schema.SchemaError>

/** The result of decoding. Exceptions from a Schema's checks are rethrown, because those are the user's functions. */
const decoded = (ast: SchemaAST.AST, decode: Decode, value: unknown): ConstantRead => {
  const exit = decode(value)
  if (Exit.isSuccess(exit)) return { value: exit.value }
  const error = Cause.squash(exit.cause)
  if (!Schema.isSchemaError(error)) throw error
  return { refused: reasonOf(SchemaAST.toType(ast), value, error) }
}

/** All configurations of a suite share its Schemas, and the command generates code for each new decoder. */
const validators = new WeakMap<ConstantSchema, Decode>()

const validator = (schema: ConstantSchema): Decode =>
  Schema.decodeUnknownExit(Schema.toType(schema).pipe(Schema.decodeTo(ConstantValue)))

/** The reason why a constant cannot have this value, or `undefined` if it can. */
export const validationError = (schema: ConstantSchema, value: unknown): string | undefined => {
  const found = decoded(schema.ast, validators.getOrInsertComputed(schema, validator), value)
  return "refused" in found ? found.refused : undefined
}

const reader = (schema: Schema.Codec<ConstantValue, unknown>): Decode =>
  Schema.decodeUnknownExit(Schema.toCodecStringTree(schema).pipe(Schema.decodeTo(ConstantValue)))

/** The list types of a Schema: itself, or some members of its union. */
const lists = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.Arrays> =>
  (ast._tag === "Union" ? ast.types.flatMap(lists) : [ast]).filter(SchemaAST.isArrays)

/**
 * Splits `1,1,0` or a JSON array into items. Returns `undefined` for invalid JSON in brackets, and for nested lists.
 */
const itemsOf = (text: string): ReadonlyArray<string> | undefined => {
  if (text.trim() === "") return []
  if (!text.trim().startsWith("[")) return text.split(",").map((item) => item.trim())
  try {
    const list = JSON.parse(text) as ReadonlyArray<unknown>
    return list.every((item) => typeof item !== "object") ? list.map(String) : undefined
  } catch {
    return undefined
  }
}

/** Describes the first invalid item of a list, or returns `undefined` if the list as a whole is invalid. */
const itemError = ({ elements, rest }: SchemaAST.Arrays, items: ReadonlyArray<string>): ConstantRead | undefined => {
  for (const [index, item] of items.entries()) {
    const of = elements[index] ?? rest[0]
    const found = of && decoded(of, reader(Schema.make(of)), item)
    if (found !== undefined && "refused" in found) {
      return { refused: `item ${index + 1} is "${item}": ${found.refused}` }
    }
  }
  return undefined
}

/**
 * Creates a constant from its Schema.
 *
 * A list is written with commas, `1,1,0`, or as JSON, `["a, b","c"]`.
 *
 * @param of - the name of the constant, for error messages.
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} if it is not a Schema, or comes from another copy of
 *   `effect`.
 */
export const constantOf = (schema: ConstantSchema, of: string): Constant => {
  if (!Schema.isSchema(schema)) throw new InvalidDefinition({ reason: `${of} is not a Schema` })
  rejectForeignSchema(schema, of)
  const description = SchemaAST.resolveDescription(schema.ast) ?? expectation(SchemaAST.toType(schema.ast))
  const decode = reader(schema)
  const [list] = lists(SchemaAST.toType(schema.ast))
  const isList = schema.ast._tag === "Arrays"
  const read = (text: string): ConstantRead => {
    const single = isList ? undefined : decoded(schema.ast, decode, text)
    if (single !== undefined && (list === undefined || "value" in single)) return single
    const items = itemsOf(text)
    if (items === undefined) return { refused: "a value in brackets must be a JSON array without nested arrays" }
    const found = decoded(schema.ast, decode, items)
    return "refused" in found && isList ? itemError(list, items) ?? found : found
  }
  return { description, read }
}
