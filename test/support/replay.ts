/**
 * The seed and the size of all random tests. `setup.ts` loads this before any test file, and fast-check uses the seed
 * wherever a test gives none. It is fixed, so that a run passes everywhere or nowhere. docs/internals/testing.md lists
 * the environment variables.
 *
 * @module
 */
import * as fc from "fast-check"

/**
 * Set by `vitest.config.ts` for `npm test`, which tries a twentieth of the random cases, with a different seed from the
 * slow tests.
 */
export const isSlice = process.env["TOUCHSTONE_SLICE"] === "true"

const path = process.env["TOUCHSTONE_PATH"]
const chosen = {
  seed: Number(process.env["TOUCHSTONE_SEED"] ?? (isSlice ? 2 : 1)),
  endOnFailure: process.env["TOUCHSTONE_SHRINK"] === "no",
}

fc.configureGlobal(chosen)

/** The fast-check parameters of a replayable test. */
export const replay: { readonly seed: number; readonly path?: string; readonly endOnFailure: boolean } = {
  ...chosen,
  ...(path !== undefined && { path }),
}

/** Whether everything is tried, however long it takes: `TOUCHSTONE_ALL=true`. */
export const all = process.env["TOUCHSTONE_ALL"] === "true"

const times = Number(process.env["TOUCHSTONE_TIMES"] ?? 1)

/** How many random cases a test tries, given the number for the full tier. See also `reaching`. */
export const models = (usually: number): number =>
  Number(process.env["TOUCHSTONE_MODELS"] ?? Math.ceil((isSlice ? usually / 20 : usually) * times))
