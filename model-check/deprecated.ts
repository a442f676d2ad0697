/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `SummaryOutcome`. */
  type SummaryOutcome as Summed,
} from "./report/reporters/summary.ts"
export {
  /** @deprecated Use `showLocation`. */
  showLocation as showPlace,
} from "./report/text/location.ts"
