/**
 * Single slow tests in a file of quick ones.
 *
 * @module
 */
import { it } from "vitest"
import { isSlice } from "./replay.ts"

/** Declares a test that `npm run test:slow` runs, and `npm test` does not. A file that uses it is in both tiers. */
export const slow = (name: string, test: () => unknown, timeout?: number): void => {
  // oxlint-disable-next-line vitest/expect-expect, vitest/no-conditional-tests, vitest/valid-title -- the caller's test
  if (!isSlice) it(name, test, timeout)
}
