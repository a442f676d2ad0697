/**
 * The JSON Lines format for transaction histories: each line is a transaction with its times.
 *
 * @module
 */
import { Schema } from "effect"
import { jsonSchemaOf } from "../../../src/model/validation/json-schema.ts"
import { extraOfTimed, outcomeIn, Process, Time } from "../formats/json-lines.ts"
import { byTag, JsonText, validator } from "../formats/json-text.ts"
import type { ParsedLine } from "../formats/recording-reader.ts"
import type { WrittenValue } from "../formats/text-values.ts"
import type { KeyNames } from "./key-names.ts"
import { NO_DELETIONS } from "./recorded-transaction.ts"

const Key = Schema.Union([Schema.String, Schema.Int]).annotate({
  description: "a history must not have both 1 and \"1\"",
})
const Value = Schema.Union([Schema.String, Schema.Finite]).annotate({
  description: "each value is written to a key only once",
})
const revision = Schema.optionalKey(Schema.Int).annotate({
  description: "the database's number for this version; later versions have higher numbers",
})

const steps = {
  Append: Schema.TaggedStruct("Append", { key: Key, value: Value }).annotate({ description: "to a list" }),
  ReadList: Schema.TaggedStruct("ReadList", { key: Key, values: Schema.NullOr(Schema.Array(Value)) }),
  Write: Schema.TaggedStruct("Write", { key: Key, value: Value, revision }).annotate({ description: "to a register" }),
  Read: Schema.TaggedStruct("Read", { key: Key, value: Schema.NullOr(Value), revision }).annotate({
    description: "null if the key had never been written",
  }),
  ReadRange: Schema.TaggedStruct("ReadRange", {
    from: Schema.optionalKey(Key.annotate({ description: "the inclusive lower bound" })),
    to: Schema.optionalKey(Key.annotate({ description: "the exclusive upper bound" })),
    entries: Schema.NullOr(Schema.Array(Schema.Struct({ key: Key, value: Value }))),
  }).annotate({ description: "of registers; a key in the range that entries omits was read as absent" }),
}

const Transaction = Schema.Struct({
  process: Process,
  steps: Schema.Array(Schema.Union(Object.values(steps))).annotate({
    description: "the reads and writes of the transaction, in order",
  }),
  invoked: Time,
  outcome: Schema.Union([
    Schema.TaggedStruct("Ok", { at: Time }).annotate({ description: "it was committed" }),
    Schema.TaggedStruct("Failed", { at: Time }).annotate({ description: "it definitely aborted" }),
    Schema.TaggedStruct("Unknown", {}).annotate({
      description: "the outcome is indeterminate, for example after a timeout",
    }),
  ]),
}).annotate({
  title: "touchstone judge --as transactions",
  description: "a transaction; the lines of a file may be in any order",
})

/**
 * Returns the JSON Schema (draft 2020-12) of one line of a transaction history file. It is also published with the
 * documentation.
 *
 * @example
 * ```ts
 * import { transactionLineJsonSchema } from "touchstone/oracle"
 *
 * "$schema" in transactionLineJsonSchema() // => true
 * ```
 *
 * @category Reading files
 */
export const transactionLineJsonSchema = (): object => jsonSchemaOf(Transaction)

const FIELDS = ["process", "steps", "invoked", "outcome"]
const shape = validator(
  Schema.Struct({
    process: Process,
    steps: Schema.Array(Schema.Unknown),
    invoked: Schema.Unknown,
    outcome: Schema.Unknown,
  }),
  "ignore",
)
const step = byTag("a step", steps)

/**
 * Parses a transaction as an operation whose payload is its steps.
 *
 * @throws UnreadableHistory
 */
export const transactionLine = (written: WrittenValue, names: KeyNames): ParsedLine => {
  const json = new JsonText(written)
  json.validateSpelling(FIELDS)
  json.validate(shape)
  const { process, steps } = json.value as { readonly process: string | number; readonly steps: ReadonlyArray<any> }
  const operation = steps.map((given, index) => {
    const deletes = given?._tag === "Delete" || (given?._tag === "Write" && given.value === null)
    if (deletes) json.reject(["steps", index], NO_DELETIONS)
    json.validate(step, ["steps", index])
    // Go serialises a nil slice as null.
    if (given._tag === "ReadList") given.values ??= []
    if (given._tag === "ReadRange") given.entries ??= []
    return names.of(given, (reason) => json.reject(["steps", index, ..."key" in given ? ["key"] : []], reason))
  })
  return { entry: { process: String(process), operation, ...outcomeIn(json) }, extra: extraOfTimed(json.value, FIELDS) }
}
