/**
 * Makes a check split its tables after the first page of states, whether or not that pays.
 *
 * @module
 */
import { lower, type Thresholds } from "./thresholds.ts"

const FORCED: Thresholds = {
  TABLE_CALLS: 0,
  TABLE_FORECAST: 0,
  TABLE_CALLS_PER_STATE: 0,
  TABLE_VALUES_PER_STATE: 0,
  TABLE_TRIAL_SHARE: Infinity,
}

const under = <A>(thresholds: Thresholds, run: () => A): A => {
  lower(thresholds)
  try {
    return run()
  } finally {
    lower({})
  }
}

/** Runs synchronous checks with their tables split. `others` are further thresholds. */
export const withSplit = <A>(run: () => A, others: Thresholds = {}): A => under({ ...FORCED, ...others }, run)

/** Runs synchronous checks with their tables whole. */
export const withoutSplit = <A>(run: () => A): A => under({ TABLE_CALLS_PER_STATE: Infinity }, run)
