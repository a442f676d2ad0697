/**
 * Recognises valid values of a flat struct Schema directly. A history has millions of them, and Schema's parser takes longer
 * to validate one than `JSON.parse` takes to read it.
 *
 * @module
 */
import { Schema, type SchemaAST } from "effect"

type Test = (value: unknown) => boolean

const isPlain = (ast: SchemaAST.AST): boolean =>
  ast.checks === undefined && ast.encoding === undefined &&
  !("encodingChecks" in ast && ast.encodingChecks !== undefined)

/** A sufficient test for the value of a field. */
const testOf = (ast: SchemaAST.AST): Test => {
  if (ast._tag === "Number" && ast.checks !== undefined && ast.encoding === undefined) {
    return Schema.is(Schema.make(ast))
  }
  if (!isPlain(ast)) return () => false
  switch (ast._tag) {
    case "Unknown":
      return () => true
    case "Literal":
      return (value) => value === ast.literal
    case "String":
      return (value) => typeof value === "string"
    case "Number":
      return (value) => typeof value === "number"
    case "Boolean":
      return (value) => typeof value === "boolean"
    case "Union": {
      const members = ast.options === undefined ? ast.types.map(testOf) : []
      return (value) => members.some((test) => test(value))
    }
    default:
      return () => false
  }
}

/**
 * Creates a test that passes only values that a Schema accepts. It may fail for others that the Schema accepts too, and does
 * so for all values unless the Schema is a struct.
 *
 * @param others - whether unknown fields are an error.
 */
export const flatStruct = ({ ast }: Schema.Top, others: "error" | "ignore"): Test => {
  if (ast._tag !== "Objects" || !isPlain(ast) || ast.indexSignatures.length > 0) return () => false
  if (ast.propertySignatures.length === 0) return () => false
  const fields = ast.propertySignatures.map(({ name, type }) => ({
    name,
    isOptional: type.context?.isOptional === true,
    test: testOf(type),
  }))
  const required = fields.filter(({ isOptional }) => !isOptional).length
  return (value) => {
    if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return false
    let found = 0
    // V8 reads the fields of a for-in loop by position, whatever the shape of the object.
    for (const name in value) {
      let at = 0
      while (at < fields.length && fields[at].name !== name) at++
      if (at === fields.length) {
        if (others === "error") return false
      } else if (!fields[at].test((value as { readonly [name: string]: unknown })[name])) return false
      else if (!fields[at].isOptional) found++
    }
    return found === required
  }
}
