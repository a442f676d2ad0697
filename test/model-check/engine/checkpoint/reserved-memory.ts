/**
 * A check with a checkpoint reserves gigabytes of address space for its table, which only garbage collection returns.
 * Until then `fork` may fail on Linux, and test files share a process.
 *
 * @module
 */
import { collectGarbage } from "../../../support/garbage.ts"

/** Returns the address space of finished checks. */
export const releaseReservedMemory = (): void => {
  // Buffers are freed in the background, and the second collection waits for that.
  collectGarbage()
  collectGarbage()
}
