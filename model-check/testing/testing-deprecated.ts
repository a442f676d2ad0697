/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `CoverageGaps`. */
  type CoverageGaps as Unseen,
} from "../oracle/traces/trace-coverage.ts"
export {
  /** @deprecated Use `AllowedStep`. */
  type AllowedStep as Instead,
} from "../oracle/traces/trace-verdict.ts"
export {
  /** @deprecated Use `ActionImplementations`. */
  type ActionImplementations as Performing,
  /** @deprecated Use `SystemResult`. */
  type SystemResult as Given,
} from "./conformance.ts"
export {
  /** @deprecated Use `ObservedState`. */
  type ObservedState as SeenState,
  /** @deprecated Use `ObservedValue`. */
  type ObservedValue as SeenValue,
} from "./observation.ts"
export {
  /** @deprecated Use `ObservingActions`. */
  type ObservingActions as Acting,
} from "./perform-step.ts"
