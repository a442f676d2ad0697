/**
 * The lower-level API of the model checker: suites, random walks, compiled models, reports and diagrams.
 *
 * @categoryDescription Suites
 * Named configurations of a model, each with its expected verdict.
 *
 * @categoryDescription Compiled models
 * Stepping through a model by hand.
 *
 * @module touchstone/model-check
 */
export * from "./deprecated.ts"
export { CompiledModel, type CompiledState, type CompiledStep } from "./engine/step/compiled-model.ts"
export { type GuidedWalk, guidedWalks } from "./engine/walk/guided-walk.ts"
export { type Segments, type Violation, type Walk, walks } from "./engine/walk/walk.ts"
export * from "./report/byte-size.ts"
export * from "./report/dot.ts"
export * from "./report/expression.ts"
export { checkResult } from "./report/json.ts"
export { differences, isAsExpected, type Judged, type JudgedOutcome, type Outcome } from "./report/judgement.ts"
export * from "./report/mermaid.ts"
export { errorText, outcomeText } from "./report/outcome-text.ts"
export { CheckResult, checkResultJsonSchema, TraceJson } from "./report/result-schema.ts"
export { NotASystem, sequenceDiagram } from "./report/sequence-diagram.ts"
export { type SummaryOutcome, summaryText } from "./report/summary.ts"
export {
  listText,
  type Paint,
  plain,
  progressLine,
  type RunProgress,
  showConstants,
  showLocation,
} from "./report/text.ts"
export { changes, stateLines, traceLines } from "./report/trace.ts"
export * from "./report/untested.ts"
export * from "./report/value.ts"
export {
  type Constant,
  type ConstantSchema,
  type ConstantSchemas,
  type ConstantsOf,
  ConstantValue,
} from "./suite-definition/constant.ts"
export type { Expected, Fuzzing } from "./suite-definition/expected.ts"
export { type Extent, extentOf } from "./suite-definition/extent.ts"
export { type Pair, pairwiseMatrix } from "./suite-definition/pairwise.ts"
export { type Configuration, isSuite, shown, type Suite, suite } from "./suite-definition/suite.ts"
export type { Pairwise } from "./suite-definition/witness.ts"
export { suites } from "./suites/index.ts"
