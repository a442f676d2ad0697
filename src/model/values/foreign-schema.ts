/**
 * Detects Schemas from another copy of `effect`. Our parser does not recognise them, so a domain would appear empty: an
 * action with such a parameter would never be enabled, and properties would hold vacuously.
 *
 * @module
 */
import { type Schema, SchemaAST } from "effect"
import { InvalidDefinition } from "../errors.ts"

/** The children of a Schema, which may come from another copy than their parent. Suspended Schemas are not unfolded. */
export const parts = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.AST> => {
  switch (ast._tag) {
    case "Declaration":
      return ast.typeParameters
    case "Union":
      return ast.types
    case "TemplateLiteral":
      return ast.parts
    case "Arrays":
      return [...ast.elements, ...ast.rest]
    case "Objects":
      return [
        ...ast.propertySignatures.map(({ type }) => type),
        ...ast.indexSignatures.flatMap(({ parameter, type }) => [parameter, type]),
      ]
    default:
      return []
  }
}

const kinds: ReadonlyMap<string, unknown> = new Map(Object.entries(SchemaAST))

/**
 * Caches the subtrees known to come from our copy. Schemas share nodes, and a record has one Schema for all its keys.
 */
const ours = new WeakSet<SchemaAST.AST>()

// `Schema.isSchema` is true of every copy; only classes tell them apart. Another version may have other tags.
const isForeign = (ast: SchemaAST.AST): boolean => {
  if (ours.has(ast)) return false
  const kind = kinds.get(ast._tag)
  if (!(typeof kind === "function" && ast instanceof kind) || parts(ast).some(isForeign)) return true
  ours.add(ast)
  return false
}

/** The reason to reject a Schema from another copy of `effect`, or undefined if it is from ours. */
export const foreignSchemaError = (schema: Schema.Top): string | undefined =>
  isForeign(schema.ast) ?
    "its Schema comes from a different copy of effect than Touchstone's; install a single copy (npm ls effect lists them). " +
    `If there is only one, a loader such as tsx has also compiled it to CommonJS: set "type": "module" in package.json, ` +
    "or give your files the extension .mts" :
    undefined

/**
 * Rejects a Schema from another copy of `effect`.
 *
 * @param of - what the Schema describes, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const rejectForeignSchema = (schema: Schema.Top, of: string): void => {
  const reason = foreignSchemaError(schema)
  if (reason !== undefined) throw new InvalidDefinition({ reason: `${of} cannot be used: ${reason}` })
}
