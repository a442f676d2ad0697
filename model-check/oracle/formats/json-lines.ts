/**
 * Histories as JSON Lines: one event, or one operation with its times, on each line.
 *
 * @module
 */
import { Schema } from "effect"
import { jsonSchemaOf } from "../../../src/model/json-schema.ts"
import type { RecordableObject } from "../histories/recordable-object.ts"
import type { HistoryEvent } from "../histories/recorded-operation.ts"
import { byTag, JsonText, type Validator, validator } from "./json-text.ts"
import type { WrittenValue } from "./text-values.ts"
import { isTime, type TimedOperation } from "./written-time.ts"

/** Who did it. */
export const Process = Schema.Union([Schema.String, Schema.Int]).annotate({
  description:
    "who invoked the operation: a client, a connection, a thread. It does one after the other. 7 and \"7\" are the same",
})
const Operation = Schema.Unknown.annotate({ description: "what the object was asked, like {\"_tag\":\"Read\"}" })
const Result = Schema.Unknown.annotate({ description: "what it answered, like {\"_tag\":\"ReadOk\",\"value\":1}" })
/** When it was. */
export const Time = Schema.Union([Schema.Finite, Schema.String]).annotate({
  description: "a number of any unit, from one clock; or its digits as a text",
})

/** When it was, for objects that ask. Others may have noted anything under this name. */
const milliseconds = Schema.optionalKey(Schema.Unknown).annotate({
  description: "when it happened, by one clock for all: a number of milliseconds. Only leases ask for it",
})

const events = {
  Invoked: Schema.TaggedStruct("Invoked", { process: Process, operation: Operation, milliseconds }),
  Ok: Schema.TaggedStruct("Ok", { process: Process, result: Result, milliseconds }),
  Failed: Schema.TaggedStruct("Failed", { process: Process, milliseconds }).annotate({
    description: "the operation did not take effect, and never will",
  }),
  Unknown: Schema.TaggedStruct("Unknown", { process: Process, milliseconds }).annotate({
    description: "it is not known whether the operation took effect, or still will",
  }),
}

const outcomes = {
  Ok: Schema.TaggedStruct("Ok", { result: Result, at: Time }),
  Failed: Schema.TaggedStruct("Failed", { at: Time }),
  Unknown: Schema.TaggedStruct("Unknown", {}),
}
const Recorded = Schema.Struct({
  process: Process,
  operation: Operation,
  invoked: Time,
  outcome: Schema.Union(Object.values(outcomes)),
}).annotate({ description: "an operation with its times" })

/** A line of a history as JSON Lines. All lines of a file are events, in the order in which they happened, or all are operations. */
const HistoryLine = Schema.Union([...Object.values(events), Recorded]).annotate({
  title: "touchstone judge --format json-lines",
  description: "a line of a history: all are events, in the order in which they happened, or all are operations",
})

/**
 * The JSON Schema (draft 2020-12) of a line of a history, which is published with the documentation.
 *
 * @example
 * ```ts
 * import { historyLineJsonSchema } from "touchstone/oracle"
 *
 * "$schema" in historyLineJsonSchema() // => true
 * ```
 */
export const historyLineJsonSchema = (): object => jsonSchemaOf(HistoryLine)

const outcome = byTag("an outcome", {
  Ok: Schema.TaggedStruct("Ok", { at: Schema.Unknown }),
  Failed: Schema.TaggedStruct("Failed", { at: Schema.Unknown }),
  Unknown: outcomes.Unknown,
}, "ignore")

/**
 * Reads when something was invoked, and what came of it.
 *
 * @throws {@link UnreadableHistory}
 */
export const outcomeIn = (json: JsonText): Pick<TimedOperation, "invoked" | "outcome"> => {
  json.must(isTime, ["invoked"])
  json.mustNotMisspell(["_tag", "result", "at"], ["outcome"])
  json.must(outcome, ["outcome"])
  const { invoked, outcome: { _tag, at, result } } = json.value as any
  if (_tag === "Unknown") return { invoked, outcome: { _tag } }
  json.must(isTime, ["outcome", "at"])
  return { invoked, outcome: _tag === "Ok" ? { _tag, result, at } : { _tag, at } }
}

const recorded = validator(
  Schema.Struct({ process: Process, operation: Operation, invoked: Schema.Unknown, outcome: Schema.Unknown }),
  "ignore",
)

/** Says what is wrong with an event, whatever the object is that it has to do with. */
export const eventValidator = (): Validator => byTag("an event", events, "ignore")

/**
 * Reads an event, or an operation with its times, as a value of JSON. Fields that are not known are left out.
 *
 * @throws {@link UnreadableHistory}
 */
export const jsonLine = ({ operations, results }: RecordableObject) => {
  const event = eventValidator()
  const operation = byTag("an operation", operations)
  const result = byTag("an answer", results)
  return (written: WrittenValue): HistoryEvent | TimedOperation => {
    const json = new JsonText(written)
    const value = json.value as any
    json.mustNotMisspell(["_tag", "process", "operation", "result", "invoked", "outcome"])
    const isRecorded = typeof value === "object" && value !== null && "invoked" in value
    json.must(isRecorded ? recorded : event)
    if ("operation" in value) json.must(operation, ["operation"])
    if ("result" in value) json.must(result, ["result"])
    const process = String(value.process)
    if (!isRecorded) return { ...value, process } as HistoryEvent
    const timed = outcomeIn(json)
    if (timed.outcome._tag === "Ok") json.must(result, ["outcome", "result"])
    return { process, operation: value.operation, ...timed }
  }
}
