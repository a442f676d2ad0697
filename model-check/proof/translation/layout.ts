/**
 * Layouts: how a value of a Schema is stored in cells, the state symbols of the formulas.
 *
 * A union is a chain of flags, of which the first that is true selects the variant. A list or a Set is one relation
 * for each template of its elements. A string is a union of the literals and the sorts of names that handlers were seen to
 * store in it.
 *
 * @module
 */
import type { SchemaAST } from "effect"
import type { ProofFocus } from "../../../src/system/proof/language.ts"
import { product } from "../logic/structure.ts"
import { BOOL, INT, type Signature, type Sort } from "../logic/vocabulary.ts"
import { refuse } from "../symbolic/refusal.ts"
import { type Heap, holesOf, keyOf, type Template } from "../symbolic/template.ts"
import { alternativesOf, isJsonSchema, isSetSchema, isTracked } from "./focus.ts"

/** A state symbol. Its parameters are the process that owns it, if its role has several, and then its own. */
export interface Cell extends Signature {
  /** Its role; nothing for the cells of a heap. */
  readonly owner: string | undefined
  /** The number of parameters that select the process: 0 or 1. */
  readonly keyLength: number
}

/** A set of values of one template. */
export interface Relation {
  readonly cell: Cell
  readonly template: Template
}

export type Layout =
  | { readonly kind: "constant"; readonly value: unknown }
  | { readonly kind: "boolean"; readonly cell: Cell }
  | { readonly kind: "scalar"; readonly cell: Cell }
  | { readonly kind: "record" | "sequence"; readonly cell: Cell; readonly heap: Heap }
  | { readonly kind: "untracked"; readonly mayBeAbsent: boolean }
  | { readonly kind: "struct"; readonly path: string; readonly fields: ReadonlyArray<readonly [string, Layout]> }
  | { readonly kind: "list" | "set"; readonly path: string; readonly members: ReadonlyArray<Relation> }
  | Union

export interface Union {
  readonly kind: "union"
  readonly path: string
  /** The variants that have values. Each but the last has a flag. */
  readonly variants: ReadonlyArray<Layout>
  readonly flags: ReadonlyArray<Cell>
  /** The variants that contain a string that nothing was stored in yet. */
  readonly empty: ReadonlyArray<Layout>
  readonly takesStrings: boolean
  /** Set for `Schema.Json`, whose integers, booleans and `null` are discovered like strings. */
  readonly isJson?: boolean
}

/** The inputs of a layout. */
export interface LayoutContext {
  readonly cell: (path: string, parameters: ReadonlyArray<Sort>, result: Sort) => Cell
  readonly heap: (path: string, kind: "record" | "sequence") => Heap
  /** Whether the positions of a list are used. */
  readonly isIndexed: (path: string) => boolean
  readonly focus: ProofFocus | undefined
  /** Whether every value that is stored in a struct has the struct's Schema, and so its required fields. */
  readonly isExact: boolean
  /** The templates that were stored in a string or a list so far. */
  readonly stored: (path: string) => ReadonlyArray<Template>
}

/** The path of a field. Quoting keeps the paths of different places apart, whatever the fields are named. */
export const fieldPath = (path: string, field: string): string => `${path}.${JSON.stringify(field)}`

/** The place that a path names, for messages: `coordinator.awaited`. */
export const showPath = (path: string): string =>
  path.match(/"(?:[^"\\]|\\.)*"/g)!.map((name) => JSON.parse(name)).join(".")

const isInhabited = (layout: Layout): boolean => {
  if (layout.kind === "union") return layout.variants.length > 0
  return layout.kind !== "struct" || layout.fields.every(([, field]) => isInhabited(field))
}

/** `Schema.Json` counts as a string that may also hold other primitives. */
const isString = (ast: SchemaAST.AST): boolean =>
  ast._tag === "String" || ast._tag === "TemplateLiteral" || isJsonSchema(ast)

const tagOf = ({ propertySignatures }: SchemaAST.Objects): unknown => {
  const type = propertySignatures.find(({ name }) => name === "_tag")?.type
  return type?._tag === "Literal" && type.context?.isOptional !== true ? type.literal : undefined
}

const unionOf = (ast: SchemaAST.AST, path: string, context: LayoutContext): Union => {
  const alternatives = alternativesOf(ast)
  const takesStrings = alternatives.some(isString)
  // A value is stored in the first struct that its tracked fields fit. That may be the wrong one, with other untracked
  // fields, unless all structs have distinct tags.
  const tags = alternatives.filter((alternative) => alternative._tag === "Objects").map(tagOf)
  const isExact = context.isExact && (tags.length < 2 || new Set([...tags, undefined]).size > tags.length)
  const declared = alternatives.filter((alternative) => !isString(alternative)).map((alternative, index) => {
    const own = `${path}.${index}`
    return [own, layoutOf(alternative, own, { ...context, isExact })] as const
  })
  const strings = (takesStrings ? context.stored(path) : []).map((template): readonly [string, Layout] => {
    const own = `${path}.${keyOf(template)}`
    return template.kind === "hole"
      ? [own, { kind: "scalar", cell: context.cell(own, [], template.sort) }]
      : [own, { kind: "constant", value: template.kind === "constant" ? template.value : undefined }]
  })
  const inhabited = [...declared, ...strings].filter(([, variant]) => isInhabited(variant))
  return {
    kind: "union",
    path,
    variants: inhabited.map(([, variant]) => variant),
    flags: inhabited.slice(0, -1).map(([own]) => context.cell(`${own}?`, [], BOOL)),
    empty: declared.map(([, variant]) => variant).filter((variant) => !isInhabited(variant)),
    takesStrings,
    isJson: alternatives.some(isJsonSchema),
  }
}

export const structOf = (
  fields: ReadonlyArray<readonly [string, SchemaAST.AST]>,
  path: string,
  context: LayoutContext,
): Layout => {
  const choices = fields.map(([name, ast]): ReadonlyArray<ReadonlyArray<readonly [string, Layout]>> => {
    const isOptional = ast.context?.isOptional === true
    if (!isTracked(context.focus, name)) {
      return [[[name, { kind: "untracked", mayBeAbsent: isOptional || !context.isExact }]]]
    }
    const present = [[name, layoutOf(ast, fieldPath(path, name), context)] as const]
    return isOptional ? [[], present] : [present]
  })
  // Optional fields make a union of structs, which share the cells of their fields.
  const structs = product(choices).map((row): Layout => ({ kind: "struct", path, fields: row.flat() }))
  if (structs.length === 1) return structs[0]
  const variants = structs.filter(isInhabited)
  const flags = variants.slice(0, -1).map((struct) => context.cell(`${path}.with${structs.indexOf(struct)}?`, [], BOOL))
  return {
    kind: "union",
    path,
    variants,
    flags,
    empty: structs.filter((struct) => !isInhabited(struct)),
    takesStrings: false,
  }
}

/** Whether an object has the fields of a struct, and no others. Untracked ones may be absent. */
export const hasFields = (fields: ReadonlyArray<readonly [string, Layout]>, object: object): boolean =>
  Object.keys(object).every((key) => fields.some(([name]) => name === key)) &&
  fields.every(([name, { kind }]) => kind === "untracked" || Object.hasOwn(object, name))

/**
 * The layout of a Schema. Its checks are ignored, which only adds states, and the report says that they are not proved.
 * Every number is an integer, because the translation rejects any other.
 */
export const layoutOf = (ast: SchemaAST.AST, path: string, context: LayoutContext): Layout => {
  const unsupported = (what: string): never =>
    refuse(
      `the Schema of ${showPath(path)}, ${what},`,
      "use Schema.Struct, Schema.Array, Schema.ReadonlySet or Schema.Record",
    )
  const members = (): ReadonlyArray<Relation> =>
    context.stored(path).map((template) => ({
      template,
      cell: context.cell(`${path}.${keyOf(template)}`, holesOf(template), BOOL),
    }))
  if (isSetSchema(ast)) return { kind: "set", path, members: members() }
  if (isString(ast)) return unionOf(ast, path, context)
  switch (ast._tag) {
    case "Null":
      return { kind: "constant", value: null }
    case "Undefined":
      return { kind: "constant", value: undefined }
    case "Literal":
      return { kind: "constant", value: ast.literal }
    case "Boolean":
      return { kind: "boolean", cell: context.cell(path, [], BOOL) }
    case "Number":
      return { kind: "scalar", cell: context.cell(path, [], INT) }
    case "Union":
      return unionOf(ast, path, context)
    case "Arrays": {
      if (ast.elements.length > 0 || ast.rest.length !== 1) return unsupported("a tuple")
      if (context.isIndexed(path)) {
        return { kind: "sequence", cell: context.cell(path, [], INT), heap: context.heap(path, "sequence") }
      }
      return { kind: "list", path, members: members() }
    }
    case "Objects":
      if (ast.indexSignatures.length > 0) {
        return { kind: "record", cell: context.cell(path, [], INT), heap: context.heap(path, "record") }
      }
      return structOf(ast.propertySignatures.map(({ name, type }) => [String(name), type]), path, context)
    default:
      return unsupported(ast._tag === "Declaration" ? "a class or a map" : `of the kind ${ast._tag}`)
  }
}
