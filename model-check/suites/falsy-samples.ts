/**
 * Samples of an opaque value, such as a request. A protocol that tests one for truth, or gives it a default, fails on them.
 *
 * @module
 */
import type { Schema } from "effect"
import { range, type SequentialObject } from "../../src/index.ts"

/** This many distinct primitives, of which the first four are falsy. Only `null` also exposes a `??`. */
export const falsySamples = (count: number): ReadonlyArray<Schema.Json> =>
  [0, null, "", false, ...range(1, count)].slice(0, count)

/** A log whose operation is the value to append, and whose result is that value. */
export const echoingLog: SequentialObject<ReadonlyArray<Schema.Json>, Schema.Json, Schema.Json> = {
  initial: [],
  apply: (log, value) => [[...log, value], value],
}
