/**
 * Validates logged events, and prepares them for matching against a model. An event that no behaviour could contain is
 * rejected with a suggestion.
 *
 * @module
 */
import { Data, Option, Schema } from "effect"
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import { migrateLogged } from "../../../src/model/log-migration.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import { typoCandidates } from "../../../src/model/validation/nearest.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { show } from "../../../src/model/values/show.ts"
import { registerSamples, sampledSchemaOf } from "../../../src/model/variables/sampled.ts"
import type { Variable, Variables } from "../../../src/model/variables/variable.ts"
import { showValue } from "../../report/text/value.ts"
import { at } from "../../report/trace/trace.ts"
import { agrees, areMembers, hasMembers } from "./agreement.ts"
import { type Domain, impossible } from "./logged-domain.ts"
import { deployedModel } from "./logged-model.ts"
import type { TraceEvent } from "./trace-event.ts"
import { hasWildcard } from "./wildcards.ts"

type Values = { readonly [name: string]: unknown }

const FIELDS = ["action", "parameters", "state", "sends", "receives", "clock", "time", "ticks", "waited"] as const

/**
 * A logged event is malformed: it has a name that the model does not declare, or a value outside its domain.
 *
 * @category Errors
 */
export class InvalidEvent extends Data.TaggedError("InvalidEvent")<{
  /** The path within the event, such as `["state", "rmState", "rm9"]`. */
  readonly path: ReadonlyArray<string>
  readonly reason: string
}> {
  override get message(): string {
    return this.reason
  }
}

/**
 * A part of the model's state that differs from the logged state.
 *
 * @category Trace validation
 */
export interface Difference {
  /** The path of the variable, such as `rmState.rm1`. */
  readonly variable: string
  /** Its value in the model. */
  readonly value: unknown
}

/** The logged value of one part of the state, as a predicate. */
export interface Part {
  readonly path: ReadonlyArray<string>
  readonly matches: (value: unknown) => boolean
}

const unknownName = (
  path: ReadonlyArray<string>,
  what: string,
  name: string,
  known: ReadonlyArray<string>,
  of = "",
): InvalidEvent => {
  const suggestions = typoCandidates(name, known)
  const instead = suggestions.length > 0
    ? `did you mean ${suggestions.join(" or ")}?`
    : `expected one of: ${known.join(", ") || "none"}`
  return new InvalidEvent({ path, reason: `unknown ${what} ${name}${of}; ${instead}` })
}

/**
 * @param remedy - advice in parentheses, in case the value is intended.
 * @throws {@link InvalidEvent} if the logged value is outside the domain.
 */
const validateInDomain = (
  domain: Domain,
  logged: unknown,
  path: ReadonlyArray<string>,
  expectation: string,
  remedy = "",
): void => {
  const instead = impossible(domain, logged)
  if (instead === undefined) return
  throw new InvalidEvent({ path, reason: `${showValue(logged)} is not ${expectation}; ${instead}${remedy}` })
}

/** Advice for a system that uses values beyond the few that its model enumerates. */
const valuesOfTrace = (parameter: string): string =>
  ` (if the value is intended, build the model with the values of the trace, or declare ${parameter} with sampled(…))`

const partsOf = (
  { variables }: AnyModel,
  logged: Values,
): ReadonlyArray<Part> => {
  /** @param label - the path without record keys, since all entries of a record have the same domain. */
  const visit = (
    variable: Variable,
    logged: unknown,
    path: ReadonlyArray<string>,
    label: string,
  ): ReadonlyArray<Part> => {
    const place = ["state", ...path]
    const { kind } = variable as { readonly kind?: string }
    const of = variable as any
    switch (kind) {
      case "record":
        return within(new Map(of.keys.map((key: string | number) => [String(key), of.of])), "key", logged, path, label)
      case "struct":
        return within(new Map(Object.entries(of.fields as Variables)), "field", logged, path, label)
      case "set":
      case "bag":
        if (!hasMembers(logged)) {
          const reason = `${path.join(".")} is a ${kind}; expected an array of its members, not ${show(logged)}`
          throw new InvalidEvent({ path: place, reason })
        }
        for (const member of logged) validateInDomain(of.elements, member, place, `a possible member of ${label}`)
        return [{ path, matches: (value) => areMembers(value, logged, kind) }]
      case "list":
        if (Array.isArray(logged)) {
          logged.forEach((item) => validateInDomain(of.items, item, place, `a possible item of ${label}`))
        }
        return [{ path, matches: (value) => agrees(value, logged) }]
      default: {
        validateInDomain(of, logged, place, `a possible value of ${label}`)
        const current = Schema.isSchema(of) ? migrateLogged(of.ast, logged) : logged
        return [{ path, matches: (value) => agrees(value, current) }]
      }
    }
  }
  const within = (
    known: ReadonlyMap<string, Variable>,
    what: string,
    logged: unknown,
    path: ReadonlyArray<string>,
    label: string,
  ): ReadonlyArray<Part> => {
    if (!isPlain(logged)) {
      const reason = `${path.join(".") || "the state"} is logged as ${show(logged)}; expected an object with some of ${
        [...known.keys()].join(", ")
      }`
      throw new InvalidEvent({ path: ["state", ...path], reason })
    }
    return Object.entries(logged).flatMap(([name, part]) => {
      const variable = known.get(name)
      if (variable === undefined) {
        const of = path.length === 0 ? "" : ` of ${path.join(".")}`
        throw unknownName(["state", ...path, name], what, name, [...known.keys()], of)
      }
      const below = what === "key" ? label : path.length === 0 ? name : `${label}.${name}`
      return visit(variable, part, [...path, name], below)
    })
  }
  return within(new Map(Object.entries(variables)), "variable", logged, [], "")
}

/**
 * Decodes a logged argument of a `sampled` parameter. Returns `None` for a partial value that matches a sample.
 *
 * @throws {@link InvalidEvent} if the value is partial and matches no sample.
 */
const sampledArgument = (
  schema: Schema.Schema<unknown>,
  samples: ReadonlyArray<unknown>,
  logged: unknown,
  path: ReadonlyArray<string>,
): Option.Option<unknown> => {
  if (hasWildcard(logged)) return Option.none()
  if (Schema.is(schema)(logged)) return Option.some(logged)
  const read = Schema.decodeUnknownOption(Schema.toCodecJson(schema as Schema.Codec<unknown>))(logged)
  if (Option.isSome(read) || samples.some((sample) => agrees(sample, logged))) return read
  const reason = `${showValue(logged)} is incomplete, and matches no sample; log the whole value`
  throw new InvalidEvent({ path, reason })
}

/** The domain of an action's parameter; undefined if it depends on other arguments. */
const argumentDomain = ({ variables }: AnyModel, parameter: unknown): Domain | undefined => {
  if (!isParameter(parameter)) return undefined
  if (!isEach(parameter)) return parameter as Domain
  const { keys = [], variable } = parameter
  const within = (of: any, key: string | number) => of.kind === "record" ? of.of : of.fields[key]
  return keys.reduce(within, variables[variable]).elements
}

const isStringArray = (value: unknown): boolean =>
  Array.isArray(value) && value.every((item) => typeof item === "string")

const isClock = (value: unknown): boolean =>
  isPlain(value)
    ? Object.values(value).every((events) => typeof events === "number" && events >= 0)
    : typeof value === "bigint" || Number.isFinite(value)

/** Validates the shape of an event. A misspelt field would otherwise be ignored silently. */
const validateEventShape = (event: unknown): void => {
  if (!isPlain(event)) {
    throw new InvalidEvent({
      path: [],
      reason: `an event is ${show(event)}; expected an object with an action or a state`,
    })
  }
  const unknown = Object.keys(event).find((name) => !FIELDS.some((field) => field === name))
  if (unknown !== undefined) throw unknownName([unknown], "field", unknown, FIELDS, " of an event")
  const validateField = (name: typeof FIELDS[number], isValid: (value: unknown) => boolean, what: string): void => {
    const value = event[name]
    if (value === undefined || isValid(value)) return
    throw new InvalidEvent({ path: [name], reason: `${name} of an event is ${show(value)}; expected ${what}` })
  }
  validateField("action", (action) => action === null || typeof action === "string", "the name of an action")
  validateField("parameters", isPlain, "an object with some of the arguments")
  validateField("sends", isStringArray, "a list of identifiers")
  validateField("receives", isStringArray, "a list of identifiers")
  validateField("ticks", Number.isSafeInteger, "a whole number")
  validateField("clock", isClock, "a number or a vector clock")
}

/** A logged reading of a process's clock. */
export interface Reading {
  readonly process: string
  readonly ticks: number
  /** The path of that clock in the state. */
  readonly path: ReadonlyArray<string>
}

/** The variant of a model that validates traces with clock readings, if it has one. */
export const clockedModel = (model: AnyModel): AnyModel | undefined => model.withLoggedClocks?.(model.actions)

/** The model against which an event is validated. */
export const modelOf = (given: AnyModel, event: TraceEvent | undefined): AnyModel => {
  const model = deployedModel(given)
  return event?.ticks === undefined ? model : clockedModel(model) ?? model
}

/** Drops an event's clock reading. The start of a process then is not a step. */
export const withoutReading = ({ actions }: AnyModel, { ticks, ...event }: TraceEvent): TraceEvent =>
  ticks !== undefined && event.action === "begin" && !Object.hasOwn(actions, "begin")
    ? { state: {}, ...event.sends && { sends: event.sends } }
    : event

/** @throws {@link InvalidEvent} if the reading's process is unknown, or the model takes no clock readings. */
const readingOf = (model: AnyModel, { action, parameters = {}, ticks }: TraceEvent): Reading | undefined => {
  if (ticks === undefined) return undefined
  const { clocks } = model
  const process = clocks?.processOf(action ?? "", parameters)
  if (clocks !== undefined && process !== undefined) return { process, ticks, path: [clocks.variable, process] }
  const reason = clocks !== undefined
    ? "ticks are logged, but not whose clock they are from; log the action, and the parameters that identify the process"
    : "the earlier events have no ticks; log them from the start of each process, or not at all"
  throw new InvalidEvent({ path: ["ticks"], reason })
}

/** A validated event, ready to be matched against a model's steps. */
export class Expected {
  readonly event: TraceEvent
  /** The logged clock reading, if any. */
  readonly reading: Reading | undefined
  /** The arguments whose domains are `sampled`. */
  readonly sampled: Values
  /** Why the event is impossible in every state, if it is. */
  contradiction: string | undefined
  /** Whether it is a delivery that may also be a `redeliver`: see `duplicates.ts`. */
  isRepeated = false
  /** The actions that the event matches, if its action has a wildcard. */
  readonly #actions: ReadonlySet<string> | undefined
  /** The logged parts of the state. */
  readonly parts: ReadonlyArray<Part>

  /**
   * @param actions - the actions that the event may stand for; by default, the one that it names.
   *
   * @throws {@link InvalidEvent}
   */
  constructor(model: AnyModel, event: TraceEvent, actions?: ReadonlySet<string>) {
    validateEventShape(event)
    const { action = null, parameters = {}, state } = event
    const sampled: { [name: string]: unknown } = {}
    if (action !== null) {
      if (!Object.hasOwn(model.actions, action)) {
        throw unknownName(["action"], "action", action, Object.keys(model.actions))
      }
      const known = Object.keys(model.actions[action]?.parameters ?? {})
      const unknown = Object.keys(parameters).find((name) => !known.includes(name))
      if (unknown !== undefined) {
        throw unknownName(["parameters", unknown], "parameter", unknown, known, ` of ${action}`)
      }
      for (const [name, argument] of Object.entries(parameters)) {
        const domain = argumentDomain(model, model.actions[action]?.parameters[name])
        if (domain === undefined) continue
        const schema = sampledSchemaOf(domain)
        const expectation = `a possible value of the parameter ${name} of ${action}`
        const isList = Array.isArray(domain) && schema === undefined
        validateInDomain(
          schema ?? domain,
          argument,
          ["parameters", name],
          expectation,
          isList ? valuesOfTrace(name) : "",
        )
        if (schema === undefined) continue
        const value = sampledArgument(schema, domain as ReadonlyArray<unknown>, argument, ["parameters", name])
        if (Option.isNone(value)) continue
        registerSamples(schema, [value.value])
        sampled[name] = value.value
      }
    } else if (Object.keys(parameters).length > 0) {
      throw new InvalidEvent({ path: ["parameters"], reason: "the event has parameters, but no action" })
    } else if ([state, event.sends, event.receives].every((field) => field === undefined)) {
      const reason = "the event is empty, so anything would match it; log its action, or part of the state"
      throw new InvalidEvent({ path: [], reason })
    }
    this.event = event
    this.sampled = sampled
    this.reading = readingOf(model, event)
    this.#actions = actions
    this.parts = state === undefined ? [] : partsOf(model, state)
  }

  /** Whether the event is a step, rather than only an observation of the state. */
  get isStep(): boolean {
    return typeof this.event.action === "string"
  }

  /** Whether the event may stand for several actions. */
  get hasActionWildcard(): boolean {
    return this.#actions !== undefined
  }

  /** Whether a step matches the logged action and arguments. */
  isAction(action: string, parameters: Values): boolean {
    const isNamed = this.#actions?.has(action) ?? action === this.event.action
    return (isNamed || (this.isRepeated && action === `re${this.event.action}`)) &&
      agrees(parameters, this.event.parameters ?? {})
  }

  /** The parts of a state that differ from the logged ones. */
  differences(stateOf: () => PlainState): ReadonlyArray<Difference> {
    if (this.parts.length === 0) return []
    const state = stateOf()
    return this.parts.flatMap(({ matches, path }) => {
      const value = at(state, path)
      return matches(value) ? [] : [{ variable: path.join("."), value }]
    })
  }
}
