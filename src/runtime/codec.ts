/**
 * The JSON form of values, in messages and in the log.
 *
 * @module
 */
import { Option, Schema, SchemaAST } from "effect"
import { deserialize, serialize } from "node:v8"
import { quickCheck } from "../model/validation/quick-check.ts"
import { encoder } from "../model/values/encoding.ts"
import { instancesOf } from "../model/values/instance.ts"
import { show } from "../model/values/show.ts"
import type { AnyProcess, Tagged } from "../system/process/process.ts"

/** Decoding options that reject undeclared properties. */
export const STRICT = { onExcessProperty: "error" } as const

/** Whether a JSON codec is known to be the identity. */
const isIdentity = (ast: SchemaAST.AST): boolean => {
  if (ast.encoding !== undefined) return false
  switch (ast._tag) {
    case "Arrays":
      return [...ast.elements, ...ast.rest].every(isIdentity)
    case "Objects":
      return ast.propertySignatures.every(({ name, type }) => typeof name === "string" && isIdentity(type)) &&
        ast.indexSignatures.every(({ parameter, type }) => isIdentity(parameter) && isIdentity(type))
    case "Union":
      return ast.types.every(isIdentity)
    case "Declaration":
      return SchemaAST.isDeclaration(Schema.Json.ast) && ast.run === Schema.Json.ast.run
    default:
      // In a JSON codec, a number that may be infinite has an encoding.
      return ["String", "Number", "Boolean", "Null", "Literal"].includes(ast._tag)
  }
}

/** A fast sufficient test that a value is valid and is its own JSON form, so that it needs no codec. */
const verbatimTest = (json: Schema.Top): (value: unknown) => boolean =>
  isIdentity(json.ast) ? quickCheck(json) : () => false

/** Reads and writes the messages that a process understands, as JSON. */
export const messagesOf = ({ messages }: AnyProcess) => {
  const json = Schema.toCodecJson(messages as Schema.Codec<Tagged>)
  const [write, read] = [Schema.encodeSync(json), Schema.decodeUnknownOption(json, STRICT)]
  const isVerbatim = verbatimTest(json)
  return {
    write: (message: Tagged): Tagged =>
      isVerbatim(message) ? message : { ...write(message) as Schema.JsonObject, _tag: message._tag },
    read: (value: unknown): Option.Option<Tagged> => isVerbatim(value) ? Option.some(value as Tagged) : read(value),
  }
}

/** Starts a stored text that is a structured clone in base 64. No JSON text starts with it. */
const CLONE = "!"

/**
 * A codec for stored values, with the law that `read(write(value))` equals `value`.
 *
 * A Schema's JSON codec does not guarantee that: `undefined` and `null` share a form, and so do `"1"` and `1n`. A value
 * that it would change is stored as a structured clone. If that changes it too, `write` throws.
 */
export const losslessCodec = (field: string, schema: Schema.Top) => {
  const json = Schema.toCodecJson(schema as Schema.Codec<unknown>)
  const [toJson, fromJson] = [Schema.encodeSync(json), Schema.decodeUnknownSync(json, STRICT)]
  const [isVerbatim, isValid] = [verbatimTest(json), Schema.is(json)]
  const canonical = encoder(instancesOf(schema))
  const forms = [
    (value: unknown) => JSON.stringify(toJson(value)),
    (value: unknown) => CLONE + serialize(value).toString("base64"),
  ]
  const read = (text: string): unknown => {
    if (!text.startsWith(CLONE)) {
      const value: unknown = JSON.parse(text)
      return isVerbatim(value) ? value : fromJson(value)
    }
    const value: unknown = deserialize(Buffer.from(text.slice(CLONE.length), "base64"))
    if (isValid(value)) return value
    throw new Error(`${show(value)} is outside the Schema of ${field}`)
  }
  const write = (value: unknown): string => {
    if (isVerbatim(value)) return JSON.stringify(value)
    let cause: unknown
    for (const form of forms) {
      try {
        const text = form(value)
        if (canonical(read(text)) === canonical(value)) return text
      } catch (error) {
        cause ??= error
      }
    }
    throw new Error(
      `the field ${field} cannot be stored, since ${show(value)} would not be read back unchanged; ` +
        "use a Schema that gives each value a JSON form of its own",
      { cause },
    )
  }
  return { read, write }
}
