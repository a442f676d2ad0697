/**
 * Rejects the arguments that JavaScript would ignore. A test would otherwise pass without the options in them.
 *
 * @module
 */
import { shown } from "./payload.ts"
import { invalid } from "./simulation-error.ts"

/** @param extra - a rest parameter. If its type is `[]`, the compiler still rejects such a call. */
export const rejectExtra = (subject: string, extra: ReadonlyArray<unknown>, remedy: string): void => {
  // As in `urls.map(world.load)`.
  const isCallback = typeof extra[0] === "number" && Array.isArray(extra[1])
  const given = extra.find((argument) => argument !== undefined)
  if (given !== undefined && !isCallback) throw invalid(`${subject} got the extra argument ${shown(given)}; ${remedy}`)
}

/** Rejects the arguments after the options of a simulation. */
export const rejectExtraOptions = (extra: ReadonlyArray<unknown>): void =>
  rejectExtra("a simulation", extra, "put all options in one object")
