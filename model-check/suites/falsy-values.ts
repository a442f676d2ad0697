/**
 * A workload in which an operation, the object's state and a result are `null`. A service must treat all three as
 * opaque, and both `||` and `??` would replace them.
 *
 * @module
 */
import type { Schema } from "effect"
import type { SequentialObject } from "../../src/index.ts"
import type { Change } from "./sabotage.ts"

/** Stores each operation as its state, and returns the previous one. */
export const swap: SequentialObject<Schema.Json, Schema.Json, Schema.Json> = {
  initial: "v0",
  apply: (previous, operation) => [operation, previous],
}

/** The operations of {@link swap}. */
export const SWAPS: ReadonlyArray<Schema.Json> = [null, "v1"]

/** A client replaces a falsy operation with a default. */
export const defaultsOperation: Change = {
  inputs: { ask: (original, state, { operation }) => original(state, { operation: operation || "v1" }) },
}
