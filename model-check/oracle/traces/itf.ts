/**
 * Reads Apalache's *Informal Trace Format* (ITF, its ADR 015): a behaviour as JSON, state by state. Quint writes it
 * too, and with `--mbt` adds each step's action and nondeterministic choices.
 *
 * @module
 */
import { Schema } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { type JsonPath, type JsonText, validator } from "../formats/json-text.ts"
import { Variant } from "./agreement.ts"
import type { TraceEvent } from "./trace-event.ts"

const file = validator(
  Schema.StructWithRest(
    Schema.Struct({
      params: Schema.optionalKey(Schema.Array(Schema.String)),
      loop: Schema.optionalKey(Schema.Int),
      states: Schema.Array(Schema.Record(Schema.String, Schema.Unknown)),
    }),
    [Schema.Record(Schema.String, Schema.Unknown)],
  ),
)

type Values = { readonly [name: string]: unknown }

const ACTION = "mbt::actionTaken"
const CHOSEN = "mbt::nondetPicks"

/** The variables that Apalache adds when it reduces a temporal property to an invariant. */
const AUXILIARY = /^__(?:InLoop$|saved_|temporal_|.+_init$)/

/** Whether a value is a variant of a sum type, in the encoding of Quint and Apalache. */
const isVariant = (value: Values): value is { readonly tag: string; readonly value: unknown } =>
  typeof value["tag"] === "string" && "value" in value && Object.keys(value).length === 2

/** Whether a variant's payload is the unit value: an empty tuple, or Apalache's `UNIT`. */
const isUnit = (value: unknown): boolean => {
  const { "#tup": tuple = value, tag } = Object(value) as Values
  return tag === "UNIT" || (Array.isArray(tuple) && tuple.length === 0)
}

/** Creates a decoder from ITF values to plain data. Sets become `Set`s, and maps with primitive keys become objects. */
const decoder = (json: JsonText) => {
  const items = (value: unknown, path: JsonPath): ReadonlyArray<unknown> =>
    Array.isArray(value)
      ? value.map((item, index) => plain(item, [...path, index]))
      : json.reject(path, `${path.at(-1)} must be an array`)
  const plain = (value: unknown, path: JsonPath): unknown => {
    if (typeof value !== "object" || value === null) return value
    if (Array.isArray(value)) return items(value, path)
    const { "#bigint": integer, "#map": map, "#set": set, "#tup": tuple, "#unserializable": unwritten } =
      value as Values
    if (unwritten !== undefined) {
      json.reject(path, `this value is not in the file: it stands for ${String(unwritten)}, which is infinite`)
    }
    if (integer !== undefined) {
      if (!/^-?\d+$/.test(String(integer))) {
        json.reject([...path, "#bigint"], "#bigint must be the digits of an integer, as a string")
      }
      return Number.isSafeInteger(Number(integer)) ? Number(integer) : BigInt(String(integer))
    }
    if (tuple !== undefined) return items(tuple, [...path, "#tup"])
    if (set !== undefined) return new Set(items(set, [...path, "#set"]))
    if (map !== undefined) {
      const entries = items(map, [...path, "#map"]).map((entry, index) =>
        Array.isArray(entry) && entry.length === 2
          ? entry as unknown as readonly [unknown, unknown]
          : json.reject([...path, "#map", index], "#map must be an array of pairs")
      )
      return entries.every(([key]) => typeof key !== "object") ? Object.fromEntries(entries) : new Map(entries)
    }
    if (isVariant(value as Values)) {
      const { tag, value: of } = value as { readonly tag: string; readonly value: unknown }
      return isUnit(of) ? new Variant(tag) : new Variant(tag, plain(of, [...path, "value"]))
    }
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part, [...path, key])]))
  }
  return plain
}

/** Selects an action's arguments from Quint's nondeterministic picks, which cover all actions. */
const chosenFor = (parameters: object, chosen: unknown, plain: (value: unknown, name: string) => unknown): Values =>
  Object.fromEntries(
    Object.entries(chosen ?? {}).flatMap(([name, choice]: readonly [string, any]) =>
      Object.hasOwn(parameters, name) && choice?.tag === "Some" ? [[name, plain(choice.value, name)]] : []
    ),
  )

/**
 * The events of an ITF trace: its states, each with its action if known. A lasso has an extra event, which returns to
 * the state at `loop`.
 *
 * @throws UnreadableHistory
 */
export const itfEvents = (json: JsonText, model: AnyModel): ReadonlyArray<TraceEvent> => {
  json.validate(file)
  const plain = decoder(json)
  const { loop, params = [], states } = json.value as {
    readonly loop?: number
    readonly params?: ReadonlyArray<string>
    readonly states: ReadonlyArray<Values>
  }
  if (loop !== undefined && !(loop >= 0 && loop < states.length)) {
    json.reject(["loop"], `loop must be the index of a state, but there is no state ${loop}`)
  }
  // Apalache puts constants into the first state.
  const isConstant = (name: string) => params.includes(name) && !Object.hasOwn(model.variables, name)
  const isAuxiliary = (name: string): boolean =>
    "__InLoop" in states[0] && AUXILIARY.test(name) && !Object.hasOwn(model.variables, name)
  const events = states.map((state, index): TraceEvent => {
    const { [ACTION]: taken, [CHOSEN]: chosen } = state
    const variables = new Map<string, unknown>()
    for (const [whole, value] of Object.entries(state)) {
      if (whole === "#meta" || whole.startsWith("mbt::") || isConstant(whole) || isAuxiliary(whole)) continue
      const path = ["states", index, whole]
      // Quint qualifies variable names with their modules.
      const name = whole.split("::").at(-1) as string
      if (variables.has(name)) json.reject(path, `two modules have a variable ${name}; rename one`)
      variables.set(name, plain(value, path))
    }
    // The first state is initial, so ignore the action that Quint reports for it.
    const action = index > 0 && typeof taken === "string" ? taken : null
    return {
      action,
      parameters: action === null ? {} : chosenFor(
        model.actions[action]?.parameters ?? {},
        chosen,
        (value, name) => plain(value, ["states", index, CHOSEN, name, "value"]),
      ),
      state: Object.fromEntries(variables),
    }
  })
  return loop === undefined ? events : [...events, { action: null, parameters: {}, state: events[loop]?.state ?? {} }]
}
