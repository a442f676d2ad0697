/**
 * The JSON form of values, in messages and in the log.
 *
 * @module
 */
import { Option, Predicate, Schema, SchemaAST } from "effect"
import { deserialize, serialize } from "node:v8"
import { replaced } from "../history/mutated-value.ts"
import { quickCheck } from "../model/validation/quick-check.ts"
import { encoder } from "../model/values/encoding.ts"
import { marksOf, parseExact, stringifyExact } from "../model/values/exact-json.ts"
import { instancesOf } from "../model/values/instance.ts"
import { MAX_DEPTH } from "../model/values/nesting.ts"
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

/** Starts a stored text that is a structured clone in base 64. No JSON text starts with it. */
const CLONE = "!"

/**
 * A codec for stored values, with the law that `read(write(value))` equals `value`.
 *
 * A Schema's JSON codec does not guarantee that: `undefined` and `null` share a form, and so do `"1"` and `1n`. A value
 * that it would change is stored as a structured clone. If that changes it too, `write` throws.
 *
 * @param failure - the start of that error's message.
 * @param guard - sees each parsed value before the Schema does, and may throw.
 */
export const losslessCodec = (failure: string, schema: Schema.Top, guard?: (value: unknown) => void) => {
  const json = Schema.toCodecJson(schema as Schema.Codec<unknown>)
  const [toJson, fromJson] = [Schema.encodeSync(json), Schema.decodeUnknownSync(json, STRICT)]
  const [isVerbatim, isValid] = [verbatimTest(json), Schema.is(json)]
  const canonical = encoder(instancesOf(schema))
  const forms = [
    (value: unknown) => JSON.stringify(toJson(value)),
    (value: unknown) => CLONE + serialize(value).toString("base64"),
  ]
  const parse = (text: string): unknown => {
    if (!text.startsWith(CLONE)) {
      const value: unknown = JSON.parse(text)
      guard?.(value)
      return isVerbatim(value) ? value : fromJson(value)
    }
    const value: unknown = deserialize(Buffer.from(text.slice(CLONE.length), "base64"))
    guard?.(value)
    if (isValid(value)) return value
    throw new Error(`${show(value)} is outside its Schema`)
  }
  const stringify = (value: unknown): string => {
    if (isVerbatim(value)) return JSON.stringify(value)
    let cause: unknown
    for (const form of forms) {
      try {
        const text = form(value)
        if (canonical(parse(text)) === canonical(value)) return text
      } catch (error) {
        cause ??= error
      }
    }
    throw new Error(
      `${failure}, since ${show(value)} would not be read back unchanged; ` +
        "use a Schema that gives each value a JSON form of its own",
      { cause },
    )
  }
  return {
    read: (text: string): unknown => parseExact(text, parse),
    write: (value: unknown): string => stringifyExact(value, stringify),
  }
}

/** Replaces each `Buffer` in a value by a plain `Uint8Array`, which is what its Schema would read back. */
export const withPlainBytes = (value: unknown): unknown =>
  replaced(value, (part) => Buffer.isBuffer(part) ? new Uint8Array(part) : undefined)

/** The maximum number of values in a message that is not plain JSON. */
const MAX_VALUES = 1_000_000

/** A short structured clone can stand for a huge value, through cycles, shared parts or sparse arrays. */
const assertBounded = (message: unknown): void => {
  let count = 0
  const visit = (value: unknown, depth: number): void => {
    if (++count > MAX_VALUES || depth >= MAX_DEPTH) throw new Error("the message is too large, or nested too deeply")
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return
    for (const part of Predicate.isIterable(value) ? value : Object.values(value)) visit(part, depth + 1)
  }
  visit(message, 0)
}

/**
 * Reads and writes the messages that a process understands. A message is a JSON object, unless that would change it.
 * Then it is a string of {@link losslessCodec}.
 */
export const messagesOf = ({ messages }: AnyProcess) => {
  const json = Schema.toCodecJson(messages as Schema.Codec<Tagged>)
  const [encode, decode] = [Schema.encodeSync(json), Schema.decodeUnknownOption(json, STRICT)]
  const validate = Schema.decodeUnknownOption(Schema.toType(json), STRICT)
  const isVerbatim = verbatimTest(json)
  const lossless = losslessCodec("a message cannot be sent", messages, assertBounded)
  const toJson = (message: Tagged): Tagged =>
    isVerbatim(message) ? message : { ...encode(message) as Schema.JsonObject, _tag: message._tag }
  return {
    /** The form for traces, which may lose information. */
    toJson,
    write: (message: Tagged): Tagged | string => {
      if (isVerbatim(message) && marksOf(message) === undefined) return message
      // The JSON form omits undeclared properties, which the receiver would reject.
      if (Option.isNone(validate(message))) return toJson(message)
      const text = lossless.write(message)
      return text.startsWith("{") ? toJson(message) : text
    },
    /** May throw if the value is invalid. */
    read: (value: unknown): Option.Option<Tagged> => {
      if (typeof value !== "string") return isVerbatim(value) ? Option.some(value as Tagged) : decode(value)
      const message = lossless.read(value)
      return Option.as(validate(message), message as Tagged)
    },
  }
}
