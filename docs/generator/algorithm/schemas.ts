/**
 * Schemas in a short notation, with the doc comments of their fields.
 *
 * @module
 */
import ts from "typescript"
import { calleeOf, commentOf, type Member, type Sources } from "./sources.ts"

/** A field of a state, a message, or a named type. */
export interface Field {
  readonly name: string
  /** `{ ballot: int, value: string } | null`. */
  readonly type: string
  /** Markdown. */
  readonly meaning: string
  /** The documented fields and cases inside it, by their paths. */
  readonly parts: ReadonlyArray<readonly [path: string, meaning: string]>
}

/** A named Schema with a longer text is referred to by its name. */
const MAX_INLINE_LENGTH = 64

/** Reads the Schemas of one role, and collects the named types that they refer to. */
export class Schemas {
  readonly #sources: Sources
  readonly types = new Map<string, Field>()

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** Describes a field, or a case of a tagged union. */
  field({ name = "", node, value }: Member): Field {
    const parts: Array<readonly [string, string]> = []
    return { name, type: this.#text(value, [], parts), meaning: commentOf(node).split("\n\n")[0], parts }
  }

  /** The cases of a union of messages. */
  casesOf(schema: ts.Node): ReadonlyArray<Member> {
    return this.#sources.valuesOf(schema).flatMap((value): ReadonlyArray<Member> => {
      const { parent: node } = value
      if (!ts.isCallExpression(value)) return []
      const [first = value, fields = value] = value.arguments
      if (ts.isStringLiteral(first)) return [{ name: first.text, node, value: fields }]
      if (!ts.isArrayLiteralExpression(first)) return this.#sources.membersOf(first)
      // A member of a union is a union, or one case of it: `Message.cases.Answer`.
      return first.elements.flatMap((member) =>
        ts.isPropertyAccessExpression(member)
          ? this.#sources.membersOf(member.expression).filter(({ name }) => name === member.name.text)
          : this.casesOf(member)
      )
    })
  }

  #text(schema: ts.Node, path: ReadonlyArray<string>, parts: Array<readonly [string, string]>): string {
    const text = (node: ts.Node): string => this.#text(node, path, parts)
    const members = (object: ts.Node, separator: string): ReadonlyArray<string> =>
      this.#sources.membersOf(object).map(({ name = "…", node, value }) => {
        if (commentOf(node) !== "") parts.push([[...path, name].join("."), commentOf(node)])
        return `${name}${separator}${this.#text(value, [...path, name], parts)}`.trimEnd()
      })
    if (ts.isAsExpression(schema) || ts.isSpreadElement(schema)) return text(schema.expression)
    if (ts.isArrayLiteralExpression(schema)) return schema.elements.map(text).join(" | ")
    if (ts.isObjectLiteralExpression(schema)) {
      return schema.properties.length === 0 ? "" : `{ ${members(schema, ": ").join(", ")} }`
    }
    if (ts.isPropertyAccessExpression(schema)) {
      const { expression, name } = schema
      if (expression.getText() === "Schema") return name.text.toLowerCase()
      return name.text === "literals" || name.text === "fields" ? text(expression) : name.text
    }
    if (ts.isCallExpression(schema) && schema.arguments[0] !== undefined) {
      const [first, second = first] = schema.arguments
      switch (calleeOf(schema)) {
        case "Array":
          return `list of ${text(first)}`
        case "Record":
          return `map to ${text(second)}`
        case "NullOr":
          return `${text(first)} | null`
        case "optionalKey":
          return `optional ${text(first)}`
        case "TaggedUnion":
          return members(first, " ").join(" | ")
        case "Literal":
        case "Literals":
        case "Struct":
        case "Union":
          return text(first)
      }
    }
    const node = this.#sources.declarationOf(schema)
    if (node === undefined || !ts.isVariableDeclaration(node) || node.initializer === undefined) {
      return schema.getText().replaceAll("Schema.", "")
    }
    const named = this.field({ name: schema.getText(), node, value: node.initializer })
    if (named.type.length <= MAX_INLINE_LENGTH || /^[a-z]/.test(named.name)) return text(node.initializer)
    this.types.set(named.name, named)
    return named.name
  }
}
