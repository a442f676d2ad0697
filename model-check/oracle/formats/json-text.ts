/**
 * Parses and validates external JSON, and reports errors with their line and column.
 *
 * @module
 */
import { Schema } from "effect"
import { findNodeAtLocation, type Node, type ParseErrorCode, parseTree, stripComments, visit } from "jsonc-parser"
import { typoCandidates } from "../../../src/model/validation/nearest.ts"
import { flatStruct } from "./flat-struct.ts"
import { positionsIn, type WrittenValue } from "./text-values.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

/** The keys and indices that lead to a part of a value. */
export type JsonPath = ReadonlyArray<string | number>

/** Returns the error in a value and its path, or undefined if the value is valid. */
export type Validator = (value: unknown) => { readonly path: JsonPath; readonly message: string } | undefined

/**
 * Creates a validator from a Schema.
 *
 * @param others - the handling of unknown fields; an error by default.
 */
export const validator = (schema: Schema.Codec<any, any>, others: "error" | "ignore" = "error"): Validator => {
  const compile = () => Schema.toStandardSchemaV1(schema, { parseOptions: { onExcessProperty: others } })["~standard"]
  // Most files never need it, and each has its own validators.
  let compiled: ReturnType<typeof compile> | undefined
  const isValid = flatStruct(schema, others)
  return (value) => {
    if (isValid(value)) return undefined
    const found = (compiled ??= compile()).validate(value)
    if (found instanceof Promise || found.issues === undefined) return undefined
    const [issue] = found.issues
    return { path: (issue?.path ?? []) as JsonPath, message: issue?.message ?? "invalid value" }
  }
}

/** Validates by the schema that a value's `_tag` names. */
export const byTag = (
  what: string,
  cases: { readonly [tag: string]: Schema.Codec<any, any> },
  others?: "error" | "ignore",
): Validator => {
  const validators = new Map(Object.entries(cases).map(([tag, schema]) => [tag, validator(schema, others)]))
  const known = [...validators.keys()].join(", ")
  return (value) => {
    if (typeof value !== "object" || value === null || !("_tag" in value)) {
      return { path: [], message: `${what} must be an object with a _tag: ${known}` }
    }
    const own = validators.get(String(value._tag))
    return own === undefined
      ? { path: ["_tag"], message: `${what} must be one of ${known}, not ${String(value._tag)}` }
      : own(value)
  }
}

/** An integer beyond the safe range has at least 16 digits. */
const LONG_NUMBER = /\d{16}/

/** Parses JSON. Unsafe integers become bigints, so that distinct ones stay distinct. */
const parsed = (text: string): unknown => {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text)
  const exact = (_: string, value: unknown, { source = "" }: { readonly source?: string }) =>
    typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+(\.0*)?$/.test(source)
      ? BigInt(source.replace(/\..*/, ""))
      : value
  // TypeScript does not declare the reviver's third argument yet.
  return JSON.parse(text, exact as (name: string, value: unknown) => unknown)
}

/** Replaces comments and trailing commas with spaces, which preserves offsets. */
const toStrictJson = (text: string): string =>
  stripComments(text, " ").replace(/("(?:[^"\\]|\\.)*")|,(?=\s*[}\]])/g, (_, quoted?: string) => quoted ?? " ")

/** The offset of the first syntax error. Parsing stops there. */
const errorIn = (text: string): number => {
  let first = 0
  const found = new Error("an error is found")
  try {
    const onError = (_: ParseErrorCode, offset: number): never => {
      first = offset
      throw found
    }
    visit(text, { onError }, { allowTrailingComma: true })
  } catch (error) {
    if (error !== found) throw error
  }
  return first
}

const WHOLE: JsonPath = []

/** Per list of known fields: the one that each unknown name resembles. Every line of a file tends to repeat its names. */
const suggestions = new WeakMap<ReadonlyArray<string>, Map<string, string | undefined>>()
const MAX_CACHED_SUGGESTIONS = 1_000

/** The known field of which an unknown name may be a misspelling. */
const suggestField = (name: string, known: ReadonlyArray<string>): string | undefined => {
  let byName = suggestions.get(known)
  if (byName === undefined) suggestions.set(known, byName = new Map())
  if (byName.has(name)) return byName.get(name)
  const [other] = typoCandidates(name, known)
  if (byName.size < MAX_CACHED_SUGGESTIONS) byName.set(name, other)
  return other
}

/** A parsed JSON text that knows the position of each part. */
export class JsonText {
  readonly value: unknown
  readonly #text: string
  readonly #written: WrittenValue
  #positions: ReturnType<typeof positionsIn> | undefined
  /** The syntax tree with offsets, built lazily. */
  #tree: Node | undefined

  /** @throws {@link UnreadableHistory} */
  constructor(written: WrittenValue) {
    this.#text = written.text
    this.#written = written
    this.value = this.#parse()
  }

  /** @throws {@link UnreadableHistory} if the part at `within` is invalid. */
  validate(validate: Validator, within: JsonPath = WHOLE): void {
    const issue = validate(this.#part(within))
    if (issue === undefined) return
    const path = [...within, ...issue.path]
    this.validateSafeIntegers(path)
    this.reject(path, `${issue.message}${issue.path.length > 0 ? `, at ${path.join(".")}` : ""}`)
  }

  /** @throws {@link UnreadableHistory} if the part contains an integer beyond the safe range. */
  validateSafeIntegers(within: JsonPath): void {
    const part = this.#part(within)
    if (typeof part === "bigint") this.reject(within, `the number ${part} is too large here; write it as a string`)
    if (typeof part !== "object" || part === null) return
    for (const [name, value] of Object.entries(part)) {
      if (typeof value === "bigint" || typeof value === "object") {
        this.validateSafeIntegers([...within, Array.isArray(part) ? Number(name) : name])
      }
    }
  }

  /** @throws {@link UnreadableHistory} if an unknown field looks like a misspelling of a missing one. */
  validateSpelling(known: ReadonlyArray<string>, within: JsonPath = WHOLE): void {
    const part = this.#part(within)
    if (typeof part !== "object" || part === null) return
    for (const name in part) {
      if (known.includes(name)) continue
      const other = suggestField(name, known)
      if (other !== undefined && !(other in part)) {
        this.reject([...within, name], `unknown field ${name}; did you mean ${other}?`)
      }
    }
  }

  /** @throws {@link UnreadableHistory} at the position of a part, or of its parent if it is missing. */
  reject(path: JsonPath, reason: string): never {
    throw this.#unreadable(this.#offset(path), reason)
  }

  /** The line on which a part begins. */
  lineOf(path: JsonPath): number {
    return this.#position(path.length === 0 ? 0 : this.#offset(path)).line
  }

  #part(path: JsonPath): unknown {
    let part: any = this.value
    for (let at = 0; at < path.length; at++) part = part?.[path[at]]
    return part
  }

  #position(offset: number): { readonly line: number; readonly column: number } {
    return (this.#positions ??= positionsIn(this.#written))(offset)
  }

  #offset(path: JsonPath): number {
    this.#tree ??= parseTree(this.#text)
    const node = this.#tree && findNodeAtLocation(this.#tree, [...path])
    return node === undefined && path.length > 0 ? this.#offset(path.slice(0, -1)) : node?.offset ?? 0
  }

  #parse(): unknown {
    try {
      return parsed(this.#text)
    } catch (error) {
      const { message } = error as Error
      const [, position] = /at position (\d+)/.exec(message) ?? []
      const found = position === undefined ? /token '(.)'/s.exec(message)?.[1] : this.#text[Number(position)]
      try {
        // Only comments and trailing commas are tolerated.
        if (found !== undefined && "/]}".includes(found)) return parsed(toStrictJson(this.#text))
      } catch {
        // Report the error in the original text.
      }
      const reason = message.replace(/,? (in JSON )?at position[^]*|, (\.{3})?"[^]*/, "")
      throw this.#unreadable(errorIn(this.#text), reason)
    }
  }

  #unreadable(offset: number, reason: string): UnreadableHistory {
    return new UnreadableHistory({ ...this.#position(offset), reason })
  }
}
