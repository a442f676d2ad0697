/**
 * Converts outcomes to JSON, one object per configuration.
 *
 * @module
 */
import { Redacted } from "effect"
import { plainOf } from "../../../src/model/values/instance.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import type { Outcome } from "../outcome/judgement.ts"
import { type Renderer, renderOutcome } from "../outcome/rendered.ts"
import type { CheckResult, TraceJson } from "./result-schema.ts"
import { renderedResult } from "./result.ts"

type Values = { readonly [name: string]: unknown }

/** Sorts an unordered collection by JSON text, so that equal values serialise identically. */
const inOrder = (members: Iterable<unknown>): ReadonlyArray<unknown> =>
  Array.from(members, (member) => {
    const json = toJson(member)
    return { json, text: JSON.stringify(json) }
  }).toSorted((one, other) => one.text < other.text ? -1 : one.text > other.text ? 1 : 0).map(({ json }) => json)

/**
 * Converts a value to JSON: sets to arrays, maps to arrays of pairs, bigints and non-finite numbers to strings,
 * `undefined` to null, class instances to their plain form (unless redacted), and other objects through their `toJSON`.
 */
const toJson = (value: unknown): unknown => {
  if (value === undefined) return null
  if (typeof value === "bigint") return String(value)
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value)
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return Array.from(value, toJson)
  if (value instanceof Set || value instanceof Map) return inOrder(value)
  const plain = isPlain(value) || Redacted.isRedacted(value) ? undefined : plainOf(value)
  if (plain !== undefined) return toJson(plain)
  if ("toJSON" in value && typeof value.toJSON === "function") return toJson(value.toJSON())
  return valuesJson(value)
}

const valuesJson = (record: object): Values =>
  Object.fromEntries(Object.entries(record).map(([name, item]) => [name, toJson(item)]))

/** Renders a model's values and traces as JSON. */
export const asJson: Renderer<Values, TraceJson["steps"][number]> = {
  values: valuesJson,
  trace: (_, { loop, steps }) => ({
    ...(loop !== undefined && { loop }),
    steps: steps.map(({ action, parameters, shown, state }) => ({
      action,
      parameters: valuesJson(parameters),
      state: valuesJson(state),
      ...(shown !== undefined && { shown: valuesJson(shown) }),
    })),
  }),
}

/**
 * Converts the outcome of one configuration to the JSON object that `touchstone check --json` prints.
 *
 * @example
 * ```ts
 * import { Consensus } from "touchstone/spec/tla"
 * import { check } from "touchstone"
 * import { checkResult } from "touchstone/model-check"
 * import { Effect } from "effect"
 *
 * const model = Consensus({ values: 3 })
 * const report = Effect.runSync(check(model))
 * const about = { suite: "consensus", configuration: "3-values", constants: { values: 3 } }
 * const result = checkResult({ ...about, model, expected: { verdict: "holds" }, report })
 * result.asExpected // => true
 * ```
 *
 * @category JSON
 */
export const checkResult = (outcome: Outcome): CheckResult => renderedResult(renderOutcome(outcome, asJson))
