/**
 * Histories of transactions as JSON: one transaction with its times on each line.
 *
 * @module
 */
import { Schema } from "effect"
import { jsonSchemaOf } from "../../../src/model/json-schema.ts"
import { outcomeIn, Process, Time } from "../formats/json-lines.ts"
import { byTag, JsonText, validator } from "../formats/json-text.ts"
import type { WrittenValue } from "../formats/text-values.ts"
import type { TimedOperation } from "../formats/written-time.ts"

const Key = Schema.String
const Value = Schema.Union([Schema.String, Schema.Finite]).annotate({ description: "each is written to a key once" })
const revision = Schema.optionalKey(Schema.Int).annotate({
  description: "the number that the database gives to this version: greater ones were written later",
})

const steps = {
  Append: Schema.TaggedStruct("Append", { key: Key, value: Value }).annotate({ description: "to a list" }),
  ReadList: Schema.TaggedStruct("ReadList", { key: Key, values: Schema.NullOr(Schema.Array(Value)) }),
  Write: Schema.TaggedStruct("Write", { key: Key, value: Value, revision }).annotate({ description: "to a register" }),
  Read: Schema.TaggedStruct("Read", { key: Key, value: Schema.NullOr(Value), revision }).annotate({
    description: "null, if nothing had been written",
  }),
}

const Transaction = Schema.Struct({
  process: Process,
  steps: Schema.Array(Schema.Union(Object.values(steps))).annotate({
    description: "what the transaction did, in this order",
  }),
  invoked: Time,
  outcome: Schema.Union([
    Schema.TaggedStruct("Ok", { at: Time }).annotate({ description: "it was committed" }),
    Schema.TaggedStruct("Failed", { at: Time }).annotate({ description: "it was aborted, for certain" }),
    Schema.TaggedStruct("Unknown", {}).annotate({
      description: "it is not known whether it took effect: the time was over, say",
    }),
  ]),
}).annotate({
  title: "touchstone judge --as transactions",
  description: "a transaction; the lines of a file are in any order",
})

/**
 * The JSON Schema (draft 2020-12) of a line of a history of transactions, which is published with the documentation.
 *
 * @example
 * ```ts
 * import { transactionLineJsonSchema } from "touchstone/oracle"
 *
 * "$schema" in transactionLineJsonSchema() // => true
 * ```
 */
export const transactionLineJsonSchema = (): object => jsonSchemaOf(Transaction)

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
 * Reads a transaction; what is asked are its steps. Fields that are not known are left out.
 *
 * @throws UnreadableHistory
 */
export const transactionLine = (written: WrittenValue): TimedOperation => {
  const json = new JsonText(written)
  json.mustNotMisspell(["process", "steps", "invoked", "outcome"])
  json.must(shape)
  const { process, steps } = json.value as { readonly process: string | number; readonly steps: ReadonlyArray<any> }
  steps.forEach((_, index) => json.must(step, ["steps", index]))
  // In Go, an empty list is written so.
  const operation = steps.map((step) => step._tag === "ReadList" ? { ...step, values: step.values ?? [] } : step)
  return { process: String(process), operation, ...outcomeIn(json) }
}
