/**
 * `touchstone judge` for traces (trace validation): checks that a logged execution is a behaviour of a model.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import { caughtSentences } from "../../engine/remarks.ts"
import { InvalidEvent } from "../../oracle/traces/expected-event.ts"
import { InvalidOrder } from "../../oracle/traces/log-order.ts"
import { Oracle } from "../../oracle/traces/oracle.ts"
import type { CoverageGaps } from "../../oracle/traces/trace-coverage.ts"
import type { TraceEvent } from "../../oracle/traces/trace-event.ts"
import { explainTrace, ruleLines } from "../../oracle/traces/trace-explanation.ts"
import { type TraceFormat, TraceReader } from "../../oracle/traces/trace-reader.ts"
import { traceResult } from "../../oracle/traces/trace-result.ts"
import type { OracleOptions, TraceVerdict } from "../../oracle/traces/trace-verdict.ts"
import { ExitStatus } from "../../report/outcome/exit-status.ts"
import { grouped } from "../../report/reporters/caveats.ts"
import { counted } from "../../report/text/count.ts"
import { suitesFor } from "../load/loaded-suites.ts"
import { reasonOf } from "../load/model-file.ts"
import { select, UnknownName } from "../load/selection.ts"
import { UsageError } from "../usage-error.ts"
import { readText } from "./recorded-file.ts"

/** The options of trace validation. */
interface TraceValidationOptions {
  /** The model: `suite/configuration`, or the path of a file that exports one. */
  readonly as: string
  readonly settings: { readonly [name: string]: string }
  readonly format: TraceFormat
  /** Whether the files are per-machine logs of one run, rather than separate traces. */
  readonly merge: boolean
  readonly json: boolean
  readonly options: OracleOptions
}

/**
 * Loads the model to validate traces against.
 *
 * @param objects - the other valid values of `--as`, for spelling suggestions.
 */
const modelNamed = Effect.fnUntraced(
  function*({ as, settings }: TraceValidationOptions, objects: ReadonlyArray<string>) {
    const { selected } = yield* select(yield* suitesFor([as]), [as], settings, true).pipe(
      Effect.mapError((error) =>
        error instanceof UnknownName && error.kind === "suite"
          ? new UnknownName({ ...error, kind: "object or suite", known: [...objects, ...error.known] })
          : error
      ),
    )
    const [one, ...others] = selected
    if (one !== undefined && others.length === 0) return one.model
    const names = selected.map(({ configuration, suite }) => `${suite}/${configuration}`)
    return yield* new UsageError(`--as ${as} matches ${names.length} models; name one: ${names.join(", ")}`)
  },
)

const coverageGapLines = (model: AnyModel, { actions, milestones }: CoverageGaps): ReadonlyArray<string> => [
  ...(actions.length === 0 ? [] : [`Never seen: ${actions.join(", ")}`]),
  ...(milestones.length === 0
    ? []
    : [`Never happened: ${grouped(milestones, systemPartsOf(model).subjects).join("; ")}`]),
]

/**
 * Runs a validation, reporting contradictory ordering in the logs as a usage error.
 *
 * @throws UsageError with the line at which the contradiction appears.
 */
const ordered = (
  files: ReadonlyArray<string>,
  readers: ReadonlyArray<TraceReader>,
  judge: () => TraceVerdict,
): TraceVerdict => {
  try {
    return judge()
  } catch (error) {
    if (!(error instanceof InvalidOrder)) throw error
    throw new UsageError(`${files[error.log]}:${readers[error.log]?.lines[error.event]}:1: ${error.reason}`)
  }
}

/** Validates each file, or all of them as one run with `--merge`, and prints the verdicts. */
export const judgeTraces = Effect.fnUntraced(
  function*(
    files: ReadonlyArray<string>,
    validation: TraceValidationOptions,
    objects: ReadonlyArray<string>,
  ) {
    const { as, format, json, merge, options } = validation
    const model = yield* modelNamed(validation, objects)
    // ITF records only states, so allow one unlogged step before each.
    const oracle = yield* Effect.try({
      try: () => new Oracle(model, { unlogged: format === "itf" ? 1 : 0, ...options }),
      catch: (error) => error,
    }).pipe(
      Effect.catch((error) =>
        error instanceof InvalidEvent ? new UsageError(`--unlogged-actions: ${error.reason}`) : Effect.die(error)
      ),
    )
    let status: number = ExitStatus.asExpected
    const printVerdict = (
      files: ReadonlyArray<string>,
      readers: ReadonlyArray<TraceReader>,
      verdict: TraceVerdict,
      seconds: number,
    ) => {
      const lineOf = (log: number, index: number) => readers[log]?.lines[index]
      const events = readers.reduce((sum, { lines }) => sum + lines.length, 0)
      status = Math.max(
        status,
        {
          consistent: ExitStatus.asExpected,
          inconsistent: ExitStatus.notAsExpected,
          unknown: ExitStatus.notCarriedOut,
        }[verdict.verdict],
      )
      if (json) {
        const { caught, sampledAudits } = oracle
        const about = {
          files,
          as,
          events,
          seconds,
          ...(caught.length > 0 && { caught }),
          ...(sampledAudits.length > 0 && { sampledAudits }),
        }
        return Console.log(
          JSON.stringify(traceResult(model, about, verdict, oracle.unseen, lineOf)),
        )
      }
      const is = files.length === 1 ? "is" : "are"
      const found = { consistent: is, inconsistent: `${is} not`, unknown: "may or may not be" }[verdict.verdict]
      const where = (log: number, index: number) =>
        `   (${files.length === 1 ? "" : `${files[log]}, `}line ${lineOf(log, index)})`
      return Console.log([
        `${files.join(" and ")} ${found} a behaviour of ${as}`,
        `${counted(events, "event")}, checked in ${seconds.toFixed(2)} s`,
        ...(verdict.verdict === "consistent" && verdict.unlogged === 0
          ? ruleLines(verdict)
          : ["", explainTrace(model, verdict, where)]),
      ].join("\n"))
    }
    if (merge) {
      const startedAt = performance.now()
      const readers = files.map(() => new TraceReader(model, format))
      const logs = yield* Effect.forEach(readers, (reader, log) => {
        const events: Array<TraceEvent> = []
        const read = (piece: string) => reader.readText(piece).forEach((event) => events.push(event))
        return readText(files[log], { read, end: () => [...events, ...reader.end()] })
      })
      const verdict = yield* Effect.try({
        try: () => ordered(files, readers, () => oracle.judge(...logs)),
        catch: (error) => error,
      }).pipe(Effect.catch((error) => error instanceof UsageError ? error : Effect.die(error)))
      yield* printVerdict(files, readers, verdict, (performance.now() - startedAt) / 1_000)
    } else {
      for (const file of files) {
        const startedAt = performance.now()
        const reader = new TraceReader(model, format)
        oracle.begin()
        const verdict = yield* readText(file, {
          read: (piece) => {
            const events = reader.readText(piece)
            ordered([file], [reader], () => oracle.recordAll(events))
          },
          end: () => {
            const events = reader.end()
            return ordered([file], [reader], () => oracle.recordAll(events))
          },
        })
        yield* printVerdict([file], [reader], verdict, (performance.now() - startedAt) / 1_000)
      }
    }
    const unseen = coverageGapLines(model, oracle.unseen)
    if (!json && status === ExitStatus.asExpected && unseen.length > 0) yield* Console.log(["", ...unseen].join("\n"))
    const caught = caughtSentences(oracle.caught)
    if (!json && caught.length > 0) yield* Console.log(["", ...caught].join("\n"))
    process.exitCode = status
  },
  (judged, _, { as }) =>
    Effect.catchDefect(
      judged,
      (defect) => isModelError(defect) ? new UsageError(`${as}: ${reasonOf(defect)}`) : Effect.die(defect),
    ),
)
