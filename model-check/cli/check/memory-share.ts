/**
 * The worker's side of the shared memory budget.
 *
 * Workers are threads, so the memory limit of the process applies to all of them together. Each allocation may take an
 * equal share of the remaining memory, which keeps concurrent allocations within the limit. A check that runs short
 * reports it, and the pool reruns it alone.
 *
 * @module
 */
import { availableMemory, observed, usedMemory } from "../../check/process-memory.ts"
import { Memory } from "../../engine/memory.ts"
import type { Outcome } from "../../report/outcome/judgement.ts"

/** The default limit, as a part of the free memory, and the bytes that a search needs to start: as in `check`. */
const [DEFAULT_FRACTION, MIN_BYTES] = [0.9, 16 * 2 ** 20]

/**
 * Makes the next check in this thread share the memory with the other workers.
 *
 * @param given - the value of `--memory`.
 * @param workers - returns the current number of workers.
 * @returns a function that says, after the check, whether more memory could have changed its outcome. That includes the
 *   searches for fewer faults and for obligations, whose limits are not in the report.
 */
export const watchMemory = (given: number | undefined, workers: () => number): (outcome: Outcome) => boolean => {
  const limit = given ?? usedMemory() + DEFAULT_FRACTION * availableMemory()
  let isExceeded = false
  observed.peak = 0
  Memory.pool = {
    room: () => workers() === 1 ? Infinity : (limit - usedMemory()) / workers(),
    onExceeded: () => {
      isExceeded = true
    },
  }
  return ({ error, report }) =>
    isExceeded || observed.peak + MIN_BYTES > limit || report.stopped === "memory" || error?._tag === "MemoryTooSmall"
}
