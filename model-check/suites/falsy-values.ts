/**
 * A workload in which an operation, the object's state and a result are `null` or 0. A service must treat all three as
 * opaque. Only `null` exposes a `??`, and only another falsy value exposes `|| null`.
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
export const SWAPS: ReadonlyArray<Schema.Json> = [null, 0]

/** A client replaces a falsy operation with a default. */
export const defaultsOperation: Change = {
  inputs: { ask: (original, state, { operation }) => original(state, { operation: operation || null }) },
}

/** A seeded bug in a copy of the replicated state: a `null` is taken for a missing state, and replaced by the first. */
export const withDefaultState = <S extends { readonly object: Schema.Json }>(copy: S): S => ({
  ...copy,
  object: copy.object ?? swap.initial,
})
