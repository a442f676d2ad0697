/**
 * The definition of `fitting` that the proofs of Multi-Paxos and Raft trust.
 *
 * @module
 */
import type { fitting } from "../src/system/process/message-size.ts"

/** Without a limit, everything fits. */
export const simpleFitting: typeof fitting = (items, bytes) => {
  if (bytes !== Infinity) throw new RangeError("the size of a batch is limited")
  return items
}
