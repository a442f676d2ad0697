/**
 * The verdict on a recorded history as JSON, with a published schema.
 *
 * @module
 */
import { Schema } from "effect"
import { jsonSchemaOf } from "../../../src/model/json-schema.ts"
import type { Evidence, HistoryVerdict, RecordedOperation } from "../../oracle/index.ts"

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
const Line = Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)).annotate({
  description: "the line of the file on which the operation was invoked",
})
const File = Schema.String.annotate({ description: "the file that the history is in" })
const Seconds = Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0))
const Recorded = Schema.Struct({
  line: Line,
  process: Schema.String,
  operation: Schema.Unknown,
  result: Schema.optionalKey(Schema.Unknown),
})

/** The verdict on a history, as `touchstone judge --json` prints it. */
const JudgeResult = Schema.Struct({
  file: File,
  as: Schema.String.annotate({ description: "the object that the history is one of, or transactions" }),
  consistency: Schema.String.annotate({ description: "what was asked of it" }),
  verdict: Schema.Literals(["consistent", "inconsistent", "unknown"]),
  operations: Count,
  torn: Schema.optionalKey(Line).annotate({
    description: "the last line, if only its beginning is there: its process was killed, and it says nothing",
  }),
  answered: Schema.optionalKey(Count).annotate({ description: "how many of the operations were answered" }),
  seconds: Seconds,
  reached: Schema.optionalKey(Schema.Literals(["time", "memory", "end"])).annotate({
    description: "the limit for which the verdict is unknown",
  }),
  explained: Schema.optionalKey(Count).annotate({
    description: "so many operations, those that were answered first, are consistent, whatever the others are",
  }),
  anomalies: Schema.optionalKey(Schema.Array(Schema.Struct({
    name: Schema.String,
    phenomenon: Schema.optionalKey(Schema.String),
    explanation: Schema.String,
    lines: Schema.Array(Line),
  }))).annotate({ description: "of transactions: what no database does that keeps its promise" }),
  part: Schema.optionalKey(Schema.String).annotate({
    description: "the part of the object that is wrong, such as a key",
  }),
  core: Schema.optionalKey(Schema.Array(Recorded)).annotate({
    description: "operations whose answers cannot all be right, whatever the others were",
  }),
  coreIsMinimal: Schema.optionalKey(Schema.Boolean).annotate({
    description: "whether none of the core can be left out; if not, the answers that cannot all be right are among it",
  }),
  longest: Schema.optionalKey(Schema.Array(Line)).annotate({
    description:
      "an order that explains as many answers as any that was tried; empty where the mistake was found without one",
  }),
  stuck: Schema.optionalKey(
    Schema.Array(Schema.Struct({ ...Recorded.fields, expected: Schema.optionalKey(Schema.Unknown) })),
  ).annotate({ description: "those of which none can come next, and what they would have been answered" }),
}).annotate({ title: "touchstone judge --json", description: "the verdict on a recorded history" })

/** The type of {@link JudgeResult}. */
export type JudgeResult = typeof JudgeResult.Type

/** What is printed in the end, where several histories are judged; before it there is a {@link JudgeResult} or an {@link UnjudgedResult} of each. */
const JudgeSummary = Schema.Struct({
  files: Count,
  consistent: Count,
  inconsistent: Count,
  unknown: Count,
  unanswered: Schema.optionalKey(Count).annotate({ description: "histories without an answer, which show nothing" }),
  unreadable: Count,
  seconds: Seconds,
}).annotate({
  title: "touchstone judge --json, the last line",
  description: "the verdicts on several recorded histories",
})

/** The type of {@link JudgeSummary}. */
export type JudgeSummary = typeof JudgeSummary.Type

/** A file that cannot be judged, among several: it is no history, or one without an answer. */
const UnjudgedResult = Schema.Struct({
  file: File,
  unreadable: Schema.optionalKey(Schema.String).annotate({
    description: "the line and the column, and what is wrong there",
  }),
  unanswered: Schema.optionalKey(Schema.String).annotate({ description: "why the history shows nothing" }),
})

/** The type of {@link UnjudgedResult}. */
export type UnjudgedResult = typeof UnjudgedResult.Type

/** The JSON Schema (draft 2020-12) of {@link JudgeResult}, which is published with the documentation. */
export const judgeResultJsonSchema = (): object => jsonSchemaOf(JudgeResult)

/** The JSON Schema of the lines that are printed where several histories are judged. */
export const judgeResultsJsonSchema = (): object =>
  jsonSchemaOf(
    Schema.Union([JudgeResult, UnjudgedResult, JudgeSummary]).annotate({
      title: "touchstone judge --json, for several histories",
      description: "a line: the verdict on a file, or why there is none; the last one counts them",
    }),
  )

/** A result on one line. Values of EDN are written as JSON has them: what is in a set or a map as an array, and large integers with all digits. */
export const printed = (result: JudgeResult | UnjudgedResult | JudgeSummary): string =>
  JSON.stringify(result, (_, value: unknown) =>
    value instanceof Set || value instanceof Map
      ? [...value]
      : typeof value === "bigint"
      // The types do not know it yet.
      ? (JSON as unknown as { readonly rawJSON: (text: string) => unknown }).rawJSON(`${value}`)
      : value)

/**
 * The verdict on a history as JSON.
 *
 * @param lineOf - the line on which an operation was invoked.
 */
export const judgeResult = (
  about: Pick<JudgeResult, "file" | "as" | "consistency" | "operations" | "seconds" | "torn">,
  verdict: HistoryVerdict<unknown, unknown> & Evidence,
  lineOf: (recorded: RecordedOperation) => number,
): JudgeResult => {
  const json = (recorded: RecordedOperation) => ({
    line: lineOf(recorded),
    process: recorded.process,
    operation: recorded.operation,
    ...(recorded.outcome._tag === "Ok" && { result: recorded.outcome.result }),
  })
  if (verdict.verdict === "unknown") return { ...about, ...verdict }
  const { answered } = verdict
  if (verdict.verdict === "consistent") return { ...about, answered, verdict: verdict.verdict }
  const { core, isCoreMinimal = true, longest, part, stuck } = verdict
  return {
    ...about,
    answered,
    verdict: verdict.verdict,
    ...(part !== undefined && { part }),
    core: core.map(json),
    coreIsMinimal: isCoreMinimal,
    longest: longest.map(lineOf),
    stuck: stuck.map(({ expected, recorded }) => ({ ...json(recorded), ...(expected !== undefined && { expected }) })),
  }
}
