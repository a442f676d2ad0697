/**
 * Builds and serialises the JSON result of a rendered outcome.
 *
 * @module
 */
import { appliedRulesOf } from "../../../src/model/shipped-rules.ts"
import { countNotes, differences, isAsExpected } from "../outcome/judgement.ts"
import type { RenderedOutcome } from "../outcome/rendered.ts"
import { legible } from "../text/string.ts"
import type { CheckResult, TraceJson } from "./result-schema.ts"

/** An outcome whose values are rendered as JSON. */
export type OutcomeAsJson = RenderedOutcome<{ readonly [name: string]: unknown }, TraceJson["steps"][number]>

/** The defined fields among these, in this order. The supervisor loads this module, and does not load Effect. */
const pick = <A, K extends keyof A>(from: A, ...keys: ReadonlyArray<K>): Pick<A, K> =>
  Object.fromEntries(keys.flatMap((key) => from[key] === undefined ? [] : [[key, from[key]]])) as Pick<A, K>

/** The JSON result of one configuration; see `checkResult`. */
export const renderedResult = (outcome: OutcomeAsJson): CheckResult => {
  const { configuration, constants, error, expected, report, suite } = outcome
  const differing = error === undefined ? differences(report, expected) : []
  const notes = countNotes(outcome)
  return {
    suite,
    configuration,
    constants,
    verdict: report.verdict,
    expected: expected.verdict,
    asExpected: isAsExpected(outcome),
    ...(differing.length > 0 && { differences: differing }),
    ...(notes.length > 0 && { notes }),
    properties: report.properties.map((property) => ({
      ...pick(property, "name", "kind", "verdict", "isDuty", "isLemma"),
      ...pick(property, "parameters", "trace", "fairness", "replay", "reachedBy"),
    })),
    ...pick(report, "coverage", "stuttering", "symmetric", "outside"),
    ...((report.outside ?? 0) > 0 && { withinConstraint: true }),
    ...pick(report, "vacuous", "caught", "remarks", "assumptions"),
    ...appliedRulesOf(report),
    ...pick(report, "unaudited", "sampledAudits", "auditCost", "undecided"),
    ...pick(report, "distinct", "distinctExact", "generated", "depth", "walks", "extraWalks", "seconds", "userCalls"),
    ...pick(report, "peakMemoryBytes", "collisionProbability", "stopped", "growing", "profile"),
    ...(error !== undefined && { error }),
  }
}

/** The nesting depth of trace steps in a result: result, properties, property, trace, steps. */
const LEVELS = 5

/** Serialises JSON with terminal control characters escaped, which does not change the parsed value. */
const textOf = (part: unknown): string => legible(JSON.stringify(part))

/** Serialises a result in chunks, because a long trace can exceed the maximum length of a JavaScript string. */
export function* jsonPieces(result: unknown, levels = LEVELS): Generator<string> {
  if (levels === 0 || typeof result !== "object" || result === null) {
    yield textOf(result)
    return
  }
  const isArray = Array.isArray(result)
  let before = isArray ? "[" : "{"
  for (const [name, item] of Object.entries(result)) {
    yield isArray ? before : `${before}${textOf(name)}:`
    yield* jsonPieces(item, levels - 1)
    before = ","
  }
  if (before !== ",") yield before
  yield isArray ? "]" : "}"
}
