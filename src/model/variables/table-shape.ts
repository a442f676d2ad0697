/**
 * Recognises a *table* by its Schema: a variable that holds a struct, a record, or an array or a Map of rows.
 *
 * @module
 */
import { Schema, SchemaAST } from "effect"
import { isBare, type QuickCheck, quickCheck } from "../validation/quick-check.ts"
import { representationOf } from "../values/instance.ts"
import type { Variables } from "./variable.ts"

/**
 * What a Schema says about a table, or about a value in it.
 *
 * A *container* has either `fields` or an `item`. Its Schema has no check of its own, so it is valid exactly if its keys
 * and all its entries are.
 */
export interface Shape {
  readonly kind: "leaf" | "object" | "array" | "map"
  readonly isValid: QuickCheck
  /** Whether it is a field that its struct may lack. */
  readonly isOptional: boolean
  /** The fields of a struct. */
  readonly fields?: ReadonlyArray<readonly [name: string, Shape]>
  /** The common shape of the entries of a record, an array or a Map. */
  readonly item?: Shape
}

/** Whether a Schema describes plain objects, which a proxy can stand for. */
const isRow = (ast: SchemaAST.AST): boolean =>
  ast._tag === "Objects" || (ast._tag === "Union" && ast.types.length > 0 && ast.types.every(isRow))

/** Whether a key is a string that no plain object inherits. */
export const isOwnKey = (key: unknown): key is string => typeof key === "string" && !(key in Object.prototype)

/** A function receives real arrays and Maps. These must be filled first, which reads nothing only if they hold rows. */
const containerOf = (ast: SchemaAST.AST): Pick<Shape, "fields" | "item" | "kind"> | undefined => {
  if (!isBare(ast)) return undefined
  if (ast._tag === "Arrays") {
    const isList = ast.elements.length === 0 && ast.rest.length === 1
    return isList && isRow(ast.rest[0]) ? { kind: "array", item: shapeOf(ast.rest[0]) } : undefined
  }
  if (ast._tag === "Declaration") {
    const item = ast.typeParameters[1]
    const isMap = representationOf(ast) === "effect/schema/ReadonlyMap"
    return isMap && isRow(item) ? { kind: "map", item: shapeOf(item) } : undefined
  }
  if (ast._tag !== "Objects") return undefined
  const { indexSignatures: [entries, ...more], propertySignatures: fields } = ast
  if (entries !== undefined) {
    return more.length === 0 && fields.length === 0 ? { kind: "object", item: shapeOf(entries.type) } : undefined
  }
  if (fields.length === 0 || !fields.every(({ name }) => isOwnKey(name))) return undefined
  return { kind: "object", fields: fields.map(({ name, type }) => [String(name), shapeOf(type)]) }
}

const shapeOf = (ast: SchemaAST.AST): Shape => ({
  ...containerOf(ast) ?? { kind: isRow(ast) ? "object" : "leaf" },
  isValid: quickCheck(Schema.make(ast)),
  isOptional: SchemaAST.isOptional(ast),
})

/** Whether a shape is that of a container. */
export const isContainer = ({ fields, item }: Shape): boolean => fields !== undefined || item !== undefined

/** The variables that are tables, with their shapes. A plan asks before the engine has validated the variables. */
export const tableShapesOf = (variables: Variables): ReadonlyArray<readonly [name: string, Shape]> =>
  Object.entries(variables ?? {})
    .flatMap(([name, variable]) => Schema.isSchema(variable) ? [[name, shapeOf(variable.ast)] as const] : [])
    .filter(([, shape]) => isContainer(shape))
