/**
 * Schemas in a short notation, with the doc comments of their fields.
 *
 * @module
 */
import ts from "typescript"
import { type Extension, extensionOf } from "./extensions.ts"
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
  /** The extension that it belongs to, if any. */
  readonly extension?: string | undefined
}

/** The field whose Schema is being read. */
interface Owner {
  readonly name: string
  readonly extension: string | undefined
  readonly parts: Array<readonly [string, string]>
}

/** A named Schema with a longer text is referred to by its name. */
const MAX_INLINE_LENGTH = 64

/** Reads the Schemas of one role, and collects the named types that they refer to. */
export class Schemas {
  readonly #sources: Sources
  readonly #extensions: ReadonlyArray<Extension>
  readonly types = new Map<string, Field>()
  /** The fields that extensions add to the basic types and messages, whose descriptions leave them out. */
  readonly additions = new Map<string, Field>()

  constructor(sources: Sources, extensions: ReadonlyArray<Extension>) {
    this.#sources = sources
    this.#extensions = extensions
  }

  /** Describes a field, or a case of a tagged union. */
  field({ name = "", node, value }: Member, extension = extensionOf(this.#extensions, name)): Field {
    const owner: Owner = { name, extension, parts: [] }
    return { ...owner, type: this.#text(value, [], owner), meaning: commentOf(node).split("\n\n")[0] }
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

  /** The notation of a Schema at a path inside its owner. */
  #text(schema: ts.Node, path: ReadonlyArray<string>, owner: Owner): string {
    const text = (node: ts.Node): string => this.#text(node, path, owner)
    // The fields of a struct, or the cases of a union. Those of another extension go to `additions` instead.
    const members = (object: ts.Node, separator: string): ReadonlyArray<string> =>
      this.#sources.membersOf(object).flatMap(({ name = "…", node, value }) => {
        const qualified = `${path.at(-1) ?? owner.name}.${name}`
        const extension = extensionOf(this.#extensions, qualified) ?? owner.extension
        if (extension !== owner.extension) {
          this.additions.set(qualified, this.field({ name: qualified, node, value }, extension))
          return []
        }
        if (commentOf(node) !== "") owner.parts.push([[...path, name].join("."), commentOf(node)])
        return `${name}${separator}${this.#text(value, [...path, name], owner)}`.trimEnd()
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
        case "TaggedStruct":
          return text(second)
        // Defaults and migrations concern stored data, and not the algorithm.
        case "pipe":
          return text((schema.expression as ts.PropertyAccessExpression).expression)
        case "withLogMigration":
        case "Literal":
        case "Literals":
        case "Struct":
        case "Union":
          return text(first)
      }
    }
    // A constant is inlined if it is short or has a lower-case name. Anything else appears as it is written.
    const node = this.#sources.declarationOf(schema)
    if (node === undefined || !ts.isVariableDeclaration(node) || node.initializer === undefined) {
      return schema.getText().replaceAll("Schema.", "")
    }
    const named = this.field({ name: schema.getText(), node, value: node.initializer }, owner.extension)
    if (/^[a-z]/.test(named.name)) return text(node.initializer)
    if (named.type.length <= MAX_INLINE_LENGTH) {
      owner.parts.push(...named.parts.map(([part, meaning]) => [[...path, part].join("."), meaning] as const))
      return named.type
    }
    // A type that the basic algorithm uses too is shown there.
    if (!this.types.has(named.name) || named.extension === undefined) this.types.set(named.name, named)
    return named.name
  }
}
