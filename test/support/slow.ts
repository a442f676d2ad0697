/**
 * Single tests that belong to a later tier than their file.
 *
 * @module
 */
import { describe, it } from "vitest"
import { all, isSlice } from "./replay.ts"

/** Declares a test that `npm run test:slow` runs, and `npm test` does not. */
export const slow = (name: string, test: () => unknown, timeout?: number): void => {
  // oxlint-disable-next-line vitest/expect-expect, vitest/no-conditional-tests, vitest/valid-title -- the caller's test
  if (!isSlice) it(name, test, timeout)
}

/** Declares a group that has only slow tests. Vitest fails a `describe` that is left empty. */
export const slowGroup = (name: string, group: () => void): void => {
  // oxlint-disable-next-line vitest/no-conditional-tests, vitest/valid-describe-callback, vitest/valid-title -- the caller's group
  if (!isSlice) describe(name, group)
}

/** Rows of `it.each` that `npm test` leaves out. */
export const slowRows = <A>(rows: ReadonlyArray<A>): ReadonlyArray<A> => isSlice ? [] : rows

/** Declares a test that runs only with `TOUCHSTONE_ALL=true`, as it is each night. */
export const long = (name: string, test: () => unknown, timeout?: number): void => {
  // oxlint-disable-next-line vitest/expect-expect, vitest/no-conditional-tests, vitest/valid-title -- the caller's test
  if (all) it(name, test, timeout)
}

/** Rows of `it.each` that run only with `TOUCHSTONE_ALL=true`. */
export const longRows = <A>(rows: ReadonlyArray<A>): ReadonlyArray<A> => all ? rows : []
