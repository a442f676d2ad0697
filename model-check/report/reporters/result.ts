/**
 * Builds and serialises the JSON result of a rendered outcome.
 *
 * @module
 */
import { appliedRulesOf } from "../../../src/model/shipped-rules.ts"
import { differences, isAsExpected } from "../outcome/judgement.ts"
import type { RenderedOutcome } from "../outcome/rendered.ts"
import { legible } from "../text/string.ts"
import type { CheckResult, TraceJson } from "./result-schema.ts"

/** An outcome whose values are rendered as JSON. */
export type OutcomeAsJson = RenderedOutcome<{ readonly [name: string]: unknown }, TraceJson["steps"][number]>

/** The JSON result of one configuration; see `checkResult`. */
export const renderedResult = (outcome: OutcomeAsJson): CheckResult => {
  const { configuration, constants, error, expected, report, suite } = outcome
  const differing = error === undefined ? differences(report, expected) : []
  return {
    suite,
    configuration,
    constants,
    verdict: report.verdict,
    expected: expected.verdict,
    asExpected: isAsExpected(outcome),
    ...(differing.length > 0 && { differences: differing }),
    properties: report.properties.map(({ fairness, kind, name, parameters, reachedBy, replay, trace, verdict }) => ({
      name,
      kind,
      verdict,
      ...(parameters !== undefined && { parameters }),
      ...(trace !== undefined && { trace }),
      ...(fairness !== undefined && { fairness }),
      ...(replay !== undefined && { replay }),
      ...(reachedBy !== undefined && { reachedBy }),
    })),
    coverage: report.coverage,
    stuttering: report.stuttering,
    ...(report.symmetric !== undefined && { symmetric: report.symmetric }),
    ...(report.outside !== undefined && { outside: report.outside }),
    ...((report.outside ?? 0) > 0 && { withinConstraint: true }),
    ...(report.vacuous !== undefined && { vacuous: report.vacuous }),
    ...(report.caught !== undefined && { caught: report.caught }),
    ...(report.remarks !== undefined && { remarks: report.remarks }),
    ...(report.assumptions !== undefined && { assumptions: report.assumptions }),
    ...appliedRulesOf(report),
    ...(report.unaudited !== undefined && { unaudited: report.unaudited }),
    ...(report.sampledAudits !== undefined && { sampledAudits: report.sampledAudits }),
    ...(report.auditCost !== undefined && { auditCost: report.auditCost }),
    ...(report.undecided !== undefined && { undecided: report.undecided }),
    distinct: report.distinct,
    ...(report.distinctExact !== undefined && { distinctExact: report.distinctExact }),
    generated: report.generated,
    depth: report.depth,
    ...(report.walks !== undefined && { walks: report.walks }),
    seconds: report.seconds,
    userCalls: report.userCalls,
    peakMemoryBytes: report.peakMemoryBytes,
    collisionProbability: report.collisionProbability,
    ...(report.stopped !== undefined && { stopped: report.stopped }),
    ...(report.growing !== undefined && { growing: report.growing }),
    ...(report.profile !== undefined && { profile: report.profile }),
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
