/**
 * Parses trace files.
 *
 * @module
 */
import { Schema } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { jsonSchemaOf } from "../../../src/model/validation/json-schema.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { JsonText, validator } from "../formats/json-text.ts"
import { TextValues, type WrittenValue } from "../formats/text-values.ts"
import { UnreadableHistory } from "../formats/unreadable-history.ts"
import { Expected, InvalidEvent, modelOf, withoutReading } from "./expected-event.ts"
import { itfEvents } from "./itf.ts"
import { deployedModel } from "./logged-model.ts"
import type { TraceEvent } from "./trace-event.ts"

/**
 * The format of a trace file:
 *
 * - `json-lines`: Touchstone's format, with one event per line;
 * - `itf`: Apalache's *Informal Trace Format*, which Quint also writes: a sequence of states.
 *
 * @category Trace validation
 */
export type TraceFormat = "json-lines" | "itf"

const ValuesByName = Schema.Record(Schema.String, Schema.Unknown)
const Messages = Schema.Array(Schema.String)
const Digits = Schema.String.check(Schema.isPattern(/^\d+$/))

/** A line of a trace as JSON Lines. */
const TraceLine = Schema.Struct({
  action: Schema.optionalKey(Schema.NullOr(Schema.String)).annotate({
    description: "the action that was taken, by its name in the model; without it, the line only observes the state",
  }),
  parameters: Schema.optionalKey(ValuesByName).annotate({ description: "the known arguments of the action" }),
  state: Schema.optionalKey(ValuesByName).annotate({
    description:
      "the known part of the state after the step: any variables, or any keys of a record; a set is an array",
  }),
  sends: Schema.optionalKey(Messages).annotate({
    description: "the IDs of the messages that were sent; across logs, this event precedes their receipt",
  }),
  receives: Schema.optionalKey(Messages).annotate({ description: "the IDs of the messages that were received" }),
  clock: Schema.optionalKey(Schema.Union([Schema.Int, Digits, Schema.Record(Schema.String, Schema.Int)])).annotate({
    description:
      "a logical clock: a Lamport clock, which may be a string of digits, or a vector clock; vector clocks order events across logs",
  }),
  ticks: Schema.optionalKey(Schema.Int).annotate({
    description: "the reading of the acting process's clock, in ticks of the model; ignored if the model has no clocks",
  }),
  waited: Schema.optionalKey(Schema.Boolean).annotate({
    description: "whether the received message had arrived earlier and was queued; only with ticks",
  }),
  time: Schema.optionalKey(Schema.Unknown).annotate({
    description: "the wall-clock time, for human readers; it is not used for ordering",
  }),
}).annotate({
  title: "touchstone judge, a line of a trace",
  description: "an event of a system; the lines of a file are in the order in which the events happened",
})

/**
 * Returns the JSON Schema (draft 2020-12) of one line of a trace file. It is also published with the documentation.
 *
 * @example
 * ```ts
 * import { traceLineJsonSchema } from "touchstone/testing"
 *
 * "$schema" in traceLineJsonSchema() // => true
 * ```
 *
 * @category Trace validation
 */
export const traceLineJsonSchema = (): object => jsonSchemaOf(TraceLine)

const line = validator(TraceLine, "ignore")
const FIELDS = Object.keys(TraceLine.fields)
/** The fields that are reserved only if the model has clocks. Otherwise a logger may use these names freely. */
const CLOCKED: ReadonlySet<string> = new Set(["ticks", "waited"])

type Values = { readonly [name: string]: unknown }

const isClockLong = (event: unknown): event is Values => typeof (event as Values | null)?.["clock"] === "bigint"

/** Parses a clock given as digits. Nanosecond values exceed the safe integers, and become bigints. */
const exactClock = (clock: unknown): unknown => {
  if (typeof clock !== "string") return clock
  return Number.isSafeInteger(Number(clock)) ? Number(clock) : BigInt(clock)
}

/** The length limit for ITF, where the whole file is one value. */
const MAX_ITF_LENGTH = 2 ** 28

/**
 * A streaming parser for trace files, in JSON Lines or in the ITF format of Apalache and Quint. A JSON Lines file need
 * not fit into memory; an ITF file is one value, and must.
 *
 * @example
 * ```ts
 * import { Oracle, TraceReader } from "touchstone/testing"
 * import { TwoPhase } from "touchstone/spec/tla"
 *
 * const model = TwoPhase({ rms: 2 })
 * const validator = new Oracle(model)
 * const reader = new TraceReader(model)
 * reader.read("{\"action\":\"rmPrepare\"}").map((event) => validator.record(event).verdict) // => ["consistent"]
 * ```
 *
 * @category Trace validation
 */
export class TraceReader {
  readonly #model: AnyModel
  readonly #format: TraceFormat
  readonly #fields: ReadonlyArray<string>
  readonly #lines: Array<number> = []
  readonly #values: TextValues

  /** @param model - the model whose actions and variables the trace refers to. */
  constructor(model: AnyModel, format: TraceFormat = "json-lines") {
    this.#model = deployedModel(model)
    this.#format = format
    const isClocked = model.withLoggedClocks !== undefined || model.clocks !== undefined
    this.#fields = isClocked ? FIELDS : FIELDS.filter((name) => !CLOCKED.has(name))
    this.#values = format === "itf" ? new TextValues("json", MAX_ITF_LENGTH) : new TextValues("json")
  }

  /** The line of each event. */
  get lines(): ReadonlyArray<number> {
    return this.#lines
  }

  /**
   * Reads the next line. Blank lines are ignored.
   *
   * @returns the events that it completes.
   * @throws UnreadableHistory, with the line and the column.
   */
  read(line: string): ReadonlyArray<TraceEvent> {
    return this.readText(`${line}\n`)
  }

  /**
   * Reads the next chunk of text, which may be split anywhere. Events need not be on separate lines.
   *
   * @returns the events that it completes.
   * @throws UnreadableHistory, with the line and the column.
   */
  readText(chunk: string): ReadonlyArray<TraceEvent> {
    return this.#values.read(chunk).flatMap((written) => this.#events(written))
  }

  /**
   * Ends the input.
   *
   * @returns the remaining events.
   * @throws UnreadableHistory, including if the input had no events.
   */
  end(): ReadonlyArray<TraceEvent> {
    const events = this.#values.end().flatMap((written) => this.#events(written))
    if (this.#lines.length === 0) {
      const reason = "no events found; is the file in another format?"
      throw new UnreadableHistory({ line: this.#values.line, column: 1, reason })
    }
    return events
  }

  #events(written: WrittenValue): ReadonlyArray<TraceEvent> {
    const json = new JsonText(written)
    if (this.#format === "itf") {
      const events = itfEvents(json, this.#model)
      const { length } = (json.value as { readonly states: ReadonlyArray<unknown> }).states
      return events.map((event, index) =>
        this.#validateEvent(json, event, index < length ? ["states", index] : ["loop"])
      )
    }
    json.validateSpelling(this.#fields)
    json.validate((value) => line(this.#compared(value)))
    for (const compared of ["parameters", "state"]) json.validateSafeIntegers([compared])
    const value = json.value as Values
    this.#validateExtraFields(json, value)
    const event = Object.fromEntries(
      this.#fields.filter((name) => Object.hasOwn(value, name))
        .map((name) => [name, name === "clock" ? exactClock(value[name]) : value[name]]),
    )
    const { ticks } = value
    return [this.#validateEvent(json, typeof ticks === "number" ? { ...event, ticks } : event, [])]
  }

  /** Prepares a line for schema validation: drops unreserved clock fields, and masks a bigint clock. */
  #compared(value: unknown): unknown {
    if (!isPlain(value)) return value
    const known = Object.entries(value).filter(([name]) => this.#fields.includes(name) || !CLOCKED.has(name))
    return { ...Object.fromEntries(known), ...isClockLong(value) && { clock: 0 } }
  }

  /** Rejects misplaced arguments and variables, and unknown objects. Other fields that loggers add are ignored. */
  #validateExtraFields(json: JsonText, event: Values): void {
    const { parameters = {} } = this.#model.actions[String(event["action"])] ?? {}
    for (const [name, value] of Object.entries(event)) {
      if (this.#fields.includes(name)) continue
      if (Object.hasOwn(parameters, name)) json.reject([name], `${name} is an argument: put it into "parameters"`)
      if (Object.hasOwn(this.#model.variables, name)) json.reject([name], `${name} is a variable: put it into "state"`)
      if (typeof value === "object" && value !== null) {
        json.reject([name], `unknown field ${name} of an event; expected one of: ${this.#fields.join(", ")}`)
      }
    }
  }

  /** Validates an event against the model, and records its line. */
  #validateEvent(json: JsonText, event: TraceEvent, within: ReadonlyArray<string | number>): TraceEvent {
    try {
      this.#lines.push(json.lineOf(within))
      const model = modelOf(this.#model, event)
      return new Expected(model, model.clocks === undefined ? withoutReading(model, event) : event).event
    } catch (error) {
      if (!(error instanceof InvalidEvent)) throw error
      // An ITF state holds its variables directly, without a `state` field.
      return json.reject([...within, ...error.path.slice(within.length === 0 ? 0 : 1)], error.reason)
    }
  }
}
