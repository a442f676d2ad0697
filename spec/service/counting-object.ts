/**
 * The object of the proofs about keyed services.
 *
 * @module
 */
import type { SequentialObject } from "../../src/history/sequential-object.ts"

/** Counts how often one request is applied. A proof for any `watched` request covers each of them. */
export const countingObject = (watched: number): SequentialObject<number, number, number> => ({
  initial: 0,
  apply: (count, request) => [request === watched ? count + 1 : count, request],
})
