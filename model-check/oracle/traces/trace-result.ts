/**
 * The verdict on a trace as JSON, with a published schema.
 *
 * @module
 */
import { Schema } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { appliedRulesOf } from "../../../src/model/shipped-rules.ts"
import { jsonSchemaOf } from "../../../src/model/validation/json-schema.ts"
import { asJson } from "../../report/reporters/json.ts"
import { auditFields, CaughtErrorJson, TraceJson } from "../../report/reporters/result-schema.ts"
import { appliedRulesFields } from "../../report/reporters/rules-schema.ts"
import { json } from "./agreement.ts"
import { modelOf } from "./expected-event.ts"
import type { CoverageGaps } from "./trace-coverage.ts"
import type { TraceEvent } from "./trace-event.ts"
import type { TraceVerdict } from "./trace-verdict.ts"

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
const Values = Schema.Record(Schema.String, Schema.Unknown)
const Names = Schema.Array(Schema.String)

/** The verdict on a trace, as `touchstone judge --json` prints it. */
const TraceResult = Schema.Struct({
  files: Names.annotate({ description: "the trace file, or the log files of several machines" }),
  as: Schema.String.annotate({ description: "the model that the trace is validated against" }),
  verdict: Schema.Literals(["consistent", "inconsistent", "unknown"]),
  unlogged: Count.annotate({ description: "the maximum number of unlogged steps allowed before each event" }),
  events: Count,
  seconds: Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0)),
  reached: Schema.optionalKey(Schema.Literals(["time", "memory"])).annotate({
    description: "the limit that made the verdict unknown",
  }),
  unexplained: Schema.optionalKey(
    Schema.Array(Schema.Struct({ file: Schema.String, line: Schema.Int, event: Schema.Unknown })),
  ).annotate({ description: "if the verdict is unknown: the events after the longest explanation so far" }),
  window: Schema.optionalKey(Count).annotate({
    description: "the size of the sliding window, if the trace is longer: duplicates are recognised within it",
  }),
  explained: Schema.optionalKey(Count).annotate({ description: "how many events can be explained" }),
  nearest: Schema.optionalKey(
    Schema.Array(Schema.Struct({
      trace: TraceJson.annotate({ description: "the last steps of a behaviour that explains the most events" }),
      next: Schema.Array(Schema.Struct({
        file: Schema.String,
        line: Schema.Int,
        event: Schema.Unknown,
        instead: Schema.Array(Schema.Struct({
          action: Schema.NullOr(Schema.String),
          parameters: Values,
          differences: Schema.Array(Schema.Struct({ variable: Schema.String, value: Schema.Unknown })),
        })).annotate({
          description: "the steps that the model allows, and how their states differ from the logged one",
        }),
        reasons: Schema.optionalKey(Names).annotate({
          description: "why the event's action was not enabled: the values that it read",
        }),
      })),
    })),
  ),
  interchangeable: Schema.optionalKey(Schema.Array(Names)).annotate({
    description: "names that the events do not distinguish, and that were verified to be symmetric",
  }),
  sampled: Schema.optionalKey(Schema.Literal(true)).annotate({
    description: "only in results of version 0.2: only some permutations of these names were checked",
  }),
  notAlike: Schema.optionalKey(Schema.String).annotate({
    description: "names that may be symmetric but had to be treated as distinct, which slows the search; and why",
  }),
  ...appliedRulesFields,
  ...auditFields,
  maySpanUpgrade: Schema.optionalKey(Schema.Literal(true)).annotate({
    description: "the inconsistent trace needs the settings of `release`, and has a restart that may be an upgrade",
  }),
  caught: Schema.optionalKey(Schema.Array(CaughtErrorJson)).annotate({
    description: "the errors that shipped protocols caught in the user's callbacks, in this trace or the earlier ones",
  }),
  unseen: Schema.Struct({ actions: Names, milestones: Names }).annotate({
    description: "the parts of the model that neither this trace nor the earlier ones cover",
  }),
}).annotate({ title: "touchstone judge --json, for a trace", description: "whether a trace is a behaviour of a model" })

/** The type of {@link TraceResult}. */
export type TraceResult = typeof TraceResult.Type

/** The JSON Schema (draft 2020-12) of {@link TraceResult}, which is published with the documentation. */
export const traceResultJsonSchema = (): object => jsonSchemaOf(TraceResult)

/**
 * The verdict on a trace as JSON.
 *
 * @param lineOf - the line of an event, given its log and its place there.
 */
export const traceResult = (
  model: AnyModel,
  about: Pick<TraceResult, "files" | "as" | "events" | "seconds" | "caught" | "sampledAudits">,
  verdict: TraceVerdict,
  unseen: CoverageGaps,
  lineOf: (log: number, index: number) => number,
): TraceResult => {
  const common = { ...about, ...appliedRulesOf(verdict) }
  const located = ({ event, index, log }: { event: TraceEvent; index: number; log: number }) => ({
    file: about.files[log],
    line: lineOf(log, index),
    event: json(event),
  })
  if (verdict.verdict === "consistent") return { ...common, ...verdict, unseen }
  if (verdict.verdict === "unknown") {
    const { advancing: _, unexplained, ...rest } = verdict
    return { ...common, ...rest, ...unexplained && { unexplained: unexplained.map(located) }, unseen }
  }
  return {
    ...common,
    ...verdict,
    nearest: verdict.nearest.map(({ next, trace }) => ({
      trace: asJson.trace(modelOf(model, next[0]?.event), trace),
      next: next.map(({ instead, reasons, ...place }) => ({
        ...located(place),
        instead: instead.map(({ action, differences, parameters }) => ({
          action,
          parameters: asJson.values(parameters),
          differences: differences.map(({ value, variable }) => ({ variable, value: json(value) })),
        })),
        ...(reasons !== undefined && { reasons }),
      })),
    })),
    unseen,
  }
}
