/**
 * Finds the variables that hold a collection as one value, and writes their declarations with `set`, `record`, `struct`
 * and `list`.
 *
 * A declaration must admit the values that the search has yet to find. So its types come from the variable's Schema.
 * That names neither the keys of a Map nor the length of an array. If these are not evident, nothing is suggested.
 *
 * @module
 */
import { Result, Schema, SchemaAST } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { representationOf } from "../../../src/model/values/instance.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { values } from "../../../src/model/variables/domain.ts"
import type { Variable, Variables } from "../../../src/model/variables/variable.ts"
import type { UnsplitVariable } from "../../engine/report.ts"
import type { Layout } from "../../engine/state/layout.ts"

type Values = ReadonlyArray<any>

/** Variables with fewer combinations of values are not the cause of many calls. */
const MIN_COMBINATIONS = 256
/** The most values of a variable that are examined, variables that are named, and keys that a record may have. */
const [MAX_VALUES, MAX_VARIABLES, MAX_KEYS] = [2_000, 6, 64]

const KEYWORDS: ReadonlySet<string> = new Set(["String", "Number", "Boolean", "BigInt", "Null", "Undefined", "Unknown"])

const isKey = (value: unknown): boolean => typeof value === "string" || typeof value === "number"
const keyText = (key: PropertyKey): string => /^[a-z_]\w*$/i.test(String(key)) ? String(key) : JSON.stringify(key)
const listText = (values: Values): string => `[${values.map((value) => JSON.stringify(value)).join(", ")}]`

/** The name of one of Effect's own declarations, such as `ReadonlySet`. */
const declaredAs = (ast: SchemaAST.AST): string | undefined =>
  ast._tag === "Declaration" ? representationOf(ast)?.replace("effect/schema/", "") : undefined

/** Fills a template, unless a part of it cannot be written. */
const text = (template: TemplateStringsArray, ...parts: ReadonlyArray<string | undefined>): string | undefined =>
  parts.includes(undefined) ? undefined : String.raw(template, ...parts)

const joined = (parts: ReadonlyArray<string | undefined>): string | undefined =>
  parts.includes(undefined) ? undefined : parts.join(", ")

/** A Schema as source text. Of its checks, only the one for integers is kept. */
const schemaOf = (ast: SchemaAST.AST): string | undefined => {
  const isInteger = ast.checks?.some(({ annotations }) =>
    Object(annotations?.["arbitraryConstraint"]).number === "integer"
  )
  if (KEYWORDS.has(ast._tag)) return isInteger ? "Schema.Int" : `Schema.${ast._tag}`
  if (ast._tag === "Literal") {
    return typeof ast.literal === "bigint" ? undefined : `Schema.Literal(${JSON.stringify(ast.literal)})`
  }
  if (ast._tag === "Union") {
    const literals = ast.types.flatMap((type) => type._tag === "Literal" && isKey(type.literal) ? [type.literal] : [])
    if (literals.length === ast.types.length) return `Schema.Literals(${listText(literals)})`
    return text`Schema.Union([${joined(ast.types.map(schemaOf))}])`
  }
  if (ast._tag === "Arrays") {
    return ast.elements.length === 0 && ast.rest.length === 1 ? text`Schema.Array(${schemaOf(ast.rest[0])})` : undefined
  }
  if (ast._tag === "Declaration") {
    const name = ["ReadonlySet", "ReadonlyMap", "Option"].find((name) => name === declaredAs(ast))
    return text`Schema.${name}(${joined(ast.typeParameters.map(schemaOf))})`
  }
  if (ast._tag !== "Objects" || ast.indexSignatures.length > 0) return undefined
  const fields = ast.propertySignatures.map(({ name, type }) =>
    text`${keyText(name)}: ${SchemaAST.isOptional(type) ? text`Schema.optionalKey(${schemaOf(type)})` : schemaOf(type)}`
  )
  return text`Schema.Struct({ ${joined(fields)} })`
}

/** Writes declarations, given the domains of the actions' parameters. */
class Declarations {
  readonly #domains: ReadonlyArray<Values>

  constructor(domains: ReadonlyArray<Values>) {
    this.#domains = domains
  }

  /** The declaration of a collection in parts. `all` has some of its values, in the order of their discovery. */
  of(ast: SchemaAST.AST, all: Values): string | undefined {
    if (ast._tag === "Arrays") {
      return ast.elements.length === 0 && ast.rest.length === 1 ? this.#array(ast.rest[0], all) : undefined
    }
    if (ast._tag === "Declaration") {
      if (declaredAs(ast) === "ReadonlySet") return text`set(${schemaOf(ast.typeParameters[0])})`
      return declaredAs(ast) === "ReadonlyMap" ? this.#record(ast.typeParameters[1], all) : undefined
    }
    if (ast._tag !== "Objects") return undefined
    const { indexSignatures: entries, propertySignatures: fields } = ast
    if (entries.length === 1 && fields.length === 0) {
      return this.#record(entries[0].type, all.map((one) => new Map(Object.entries(one))))
    }
    if (entries.length > 0 || fields.some(({ type }) => SchemaAST.isOptional(type))) return undefined
    const parts = fields.map(({ name, type }) =>
      text`${keyText(name)}: ${this.#part(type, all.map((one) => one[name]))}`
    )
    return text`struct({ ${joined(parts)} })`
  }

  #part(ast: SchemaAST.AST, all: Values): string | undefined {
    return this.of(ast, all) ?? schemaOf(ast)
  }

  /** A record has every key, so `null` stands for an absent entry. */
  #record(item: SchemaAST.AST, all: ReadonlyArray<ReadonlyMap<unknown, unknown>>): string | undefined {
    const seen = [...new Set(all.flatMap((one) => [...one.keys()]))]
    if (seen.length === 0 || !seen.every(isKey)) return undefined
    const keys = all.every(({ size }) => size === seen.length) ? seen : this.#possibleKeys(seen)
    if (keys === undefined || keys.length > MAX_KEYS) return undefined
    const entry = keys === seen
      ? this.#part(item, all.flatMap((one) => [...one.values()]))
      : text`Schema.NullOr(${schemaOf(item)})`
    return text`record(${listText(keys)}, ${entry})`
  }

  /** Keys that come and go are known only if they are arguments. Any other argument of those parameters may follow. */
  #possibleKeys(seen: Values): Values | undefined {
    const names = new Set(seen.map(String))
    const keys = this.#domains.filter((domain) => domain.every(isKey) && domain.some((key) => names.has(String(key))))
    const byName = new Map(keys.flat().map((key) => [String(key), key]))
    return names.isSubsetOf(byName) ? [...byName.values()] : undefined
  }

  /** An array whose rows keep their places and their identifiers is a table. Any other is a list, unless it still grows. */
  #array(item: SchemaAST.AST, all: ReadonlyArray<Values>): string | undefined {
    const longest = all.reduce((one, other) => other.length > one.length ? other : one, [])
    const id = Object.keys(longest.length > 1 && isPlain(longest[0]) ? longest[0] : {}).find((key) => {
      const ids = longest.map((row) => row?.[key])
      return new Set(ids).size === ids.length && all.every((rows) => rows.every((row, at) => row?.[key] === ids[at]))
    })
    if (id !== undefined) return this.#record(item, all.map((rows) => new Map(rows.map((row) => [row[id], row]))))
    const hasStoppedGrowing = longest.length > 0 && all.indexOf(longest) <= all.length / 16
    return hasStoppedGrowing ? text`list(${schemaOf(item)}, ${String(longest.length)})` : undefined
  }
}

/** A declaration, and the number of value combinations in the slots that it splits. */
interface Split extends UnsplitVariable {
  readonly count: number
}

const combinations = (all: ReadonlyArray<{ readonly count: number }>): number =>
  all.reduce((product, { count }) => product * count, 1)

/** The variables that can be declared in parts, those with the most values so far first. */
export const unsplitVariables = (
  { actions, variables }: Pick<AnyModel, "actions" | "variables">,
  layout: Layout,
): ReadonlyArray<UnsplitVariable> => {
  const domains = Object.values(actions).flatMap(({ parameters }) => Object.values(parameters)).flatMap((domain) =>
    Array.isArray(domain) ? [domain] : Schema.isSchema(domain) ? [Result.getOrElse(values(domain), () => [])] : []
  )
  const declarations = new Declarations(domains)

  /** Splits the slots of one Schema. There are several inside a `record`, whose entries share their declaration. */
  const splitSlots = ({ ast }: Schema.Top, name: string, slots: ReadonlyArray<number>): ReadonlyArray<Split> => {
    const fields = slots.map((slot) => ({ field: layout.valueField[slot], count: layout.discovered(slot) }))
    const length = Math.min(Math.max(...fields.map(({ count }) => count)), Math.ceil(MAX_VALUES / slots.length))
    const all = Array.from({ length }, (_, at) => at).flatMap((at) =>
      fields.map(({ count, field }) => layout.value(field, Math.floor(at * count / length)))
    )
    const declaration = combinations(fields) < 2 ? undefined : declarations.of(SchemaAST.toType(ast), all)
    return declaration === undefined ? [] : [{ name, declaration, count: combinations(fields) }]
  }

  /** Splits those of the variables, or of a struct's fields, that can be split. Their names are at `depth` in the paths. */
  const splitFields = (fields: Variables, slots: ReadonlyArray<number>, depth: number): ReadonlyArray<Split> =>
    Object.entries(fields).flatMap(([key, variable]) => {
      const own = slots.filter((slot) => layout.slots[slot].path[depth] === key)
      const within = depth === 0 ? "" : `/* in ${layout.slots[own[0]].path[0]} */ `
      return split(variable, within + keyText(key), own, depth + 1)
    })

  const split = (
    variable: Variable,
    name: string,
    slots: ReadonlyArray<number>,
    depth: number,
  ): ReadonlyArray<Split> => {
    if (Schema.isSchema(variable)) return splitSlots(variable, name, slots)
    if (!("kind" in variable)) return []
    if (variable.kind === "struct") return splitFields(variable.fields, slots, depth)
    if (variable.kind !== "record") return []
    return split(variable.of, name, slots, depth + 1).map((entry) =>
      entry.name === name
        ? { ...entry, declaration: `record(${listText(variable.keys)}, ${entry.declaration})` }
        : entry
    )
  }

  const found = splitFields(variables, [...layout.slots.keys()], 0)
  if (combinations(found) < MIN_COMBINATIONS) return []
  return found.toSorted((one, other) => other.count - one.count).slice(0, MAX_VARIABLES)
}
