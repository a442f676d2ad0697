/**
 * Checks one cell of a fault matrix, and attributes each failure to an assumption that the cell breaks.
 *
 * @module
 */
import { Effect } from "effect"
import { check } from "../../model-check/check/check.ts"
import type { CheckOptions } from "../../model-check/check/options.ts"
import type { PropertyResult } from "../../model-check/engine/report.ts"
import { loopText } from "../../model-check/report/trace/lasso-text.ts"
import { stepSentence } from "../../model-check/report/trace/step-sentence.ts"
import { traceLines } from "../../model-check/report/trace/trace.ts"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import { type AnyModel, InvalidDefinition } from "../../src/index.ts"
import { type CellModel, modelsOf } from "./cell-models.ts"
import { type Cell, includes } from "./cells.ts"
import { type FaultMatrix, REJECTED } from "./declaration.ts"

/** A cell gets up to this many batches of walks, until they have reached all its witnesses. */
const MAX_BATCHES = 10

/** A property that fails in a cell. */
export interface Failure {
  readonly property: string
  readonly kind: "violated" | "unreached" | "rejected"
  /** The steps of the counterexample, or the reason for the rejection. */
  readonly sentences: ReadonlyArray<string>
  /** The counterexample with its states. */
  readonly trace: ReadonlyArray<string>
  /** The index of the assumption that explains it. Without one, the cell has found a bug. */
  readonly assumption?: number
}

/** The result of a cell. It holds if it has no failures. */
export interface CellResult {
  /** `mixed` means that safety was searched exhaustively, and progress was fuzzed. */
  readonly search: "exhaustive" | "mixed" | "fuzzed"
  readonly failures: ReadonlyArray<Failure>
}

const failureOf = (model: AnyModel, { name, trace }: Pick<PropertyResult, "name" | "trace">): Failure => {
  if (trace === undefined) return { property: name, kind: "unreached", sentences: [], trace: [] }
  const steps = trace.steps.slice(1).map((step, index) => stepSentence(model, trace.steps[index].state, step))
  const sentences = [...steps, loopText(trace)].filter((sentence) => sentence !== undefined)
  return { property: name, kind: "violated", sentences, trace: traceLines(model, trace) }
}

/** A cell records no trace of a witness, so their faults need not be minimised. */
const showsTraces: NonNullable<CheckOptions["showsTraces"]> = ({ properties }) =>
  properties.some(({ verdict }) => verdict === "violated")

const checkModel = async (
  { limits: { maxStates, seed = 0, ...fuzzing }, model }: CellModel,
  mayFail: (property: string) => boolean,
): Promise<CellResult> => {
  const decided: Array<PropertyResult> = []
  const undecided = (): AnyModel => withoutProperties(model, decided.map(({ name }) => name))
  const unreached = (): ReadonlyArray<string> =>
    Object.entries(undecided().properties).filter(([, { kind }]) => kind === "reachable").map(([name]) => name)
  const decide = async (options: CheckOptions): Promise<void> => {
    const { properties } = await Effect.runPromise(check(undecided(), { ...options, keepGoing: true, showsTraces }))
    decided.push(...properties.filter(({ verdict }) => verdict !== "incomplete"))
  }

  if (maxStates > 0) await decide({ maxStates })
  const isExhaustive = Object.keys(undecided().properties).length === 0
  for (let batch = 0; batch < (isExhaustive ? 0 : MAX_BATCHES); batch++) {
    await decide({ omitsRounds: true, ...fuzzing, search: "walk", seed: seed + batch })
    if (unreached().every(mayFail)) break
  }
  const failed = [...decided.filter(({ verdict }) => verdict === "violated"), ...unreached().map((name) => ({ name }))]
  return {
    search: isExhaustive ? "exhaustive" : "fuzzed",
    failures: failed.map((property) => failureOf(model, property)),
  }
}

/** The result of a cell, from that of its safety model and that of its progress model, if it has both. */
const combined = (results: ReadonlyArray<CellResult>): CellResult => {
  const [safety, progress] = results.map(({ search }) => search)
  return {
    search: safety === "exhaustive" && progress === "fuzzed" ? "mixed" : safety,
    failures: results.flatMap(({ failures }) => failures),
  }
}

/**
 * The deterministic part of {@link checkCell}: the searches within the limits of states, without the walks that follow.
 * A witness that an incomplete search has not reached is no failure.
 */
export const searchCell = async (matrix: FaultMatrix, cell: Cell): Promise<CellResult> => {
  const models = modelsOf(matrix, cell)
  if (models instanceof InvalidDefinition) throw models
  const results: Array<CellResult> = []
  for (const { limits: { maxStates }, model } of models) {
    if (maxStates === 0) {
      results.push({ search: "fuzzed", failures: [] })
      continue
    }
    const { properties } = await Effect.runPromise(check(model, { maxStates, keepGoing: true, showsTraces }))
    results.push({
      search: properties.some(({ verdict }) => verdict === "incomplete") ? "fuzzed" : "exhaustive",
      failures: properties.filter(({ verdict }) => verdict === "violated").map((one) => failureOf(model, one)),
    })
  }
  return combined(results)
}

/** Searches a cell exhaustively if it is small, and otherwise fuzzes it. */
export const checkCell = async (matrix: FaultMatrix, cell: Cell): Promise<CellResult> => {
  const assumptionFor = (property: string): number =>
    matrix.assumptions.findIndex(({ brokenBy, forfeits }) =>
      forfeits.includes(property) && brokenBy.some((combination) => includes(cell, combination))
    )
  const mayFail = (property: string): boolean => assumptionFor(property) >= 0
  const attributed = (failure: Failure): Failure =>
    mayFail(failure.property) ? { ...failure, assumption: assumptionFor(failure.property) } : failure

  const models = modelsOf(matrix, cell)
  if (models instanceof InvalidDefinition) {
    const rejection: Failure = { property: REJECTED, kind: "rejected", sentences: [models.reason], trace: [] }
    return { search: "exhaustive", failures: [attributed(rejection)] }
  }
  const results: Array<CellResult> = []
  for (const model of models) results.push(await checkModel(model, mayFail))
  const breaksAssumption = matrix.assumptions.some(({ brokenBy }) => brokenBy.some((one) => includes(cell, one)))
  for (const retry of breaksAssumption ? matrix.retries ?? [] : []) {
    if (results.some(({ failures }) => failures.length > 0)) break
    for (const [index, { limits, model }] of models.entries()) {
      if (results[index].search === "exhaustive") continue
      results[index] = await checkModel({ model, limits: { ...limits, ...retry } }, mayFail)
    }
  }
  const { failures, search } = combined(results)
  return { search, failures: failures.map(attributed) }
}
