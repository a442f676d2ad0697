/**
 * A check with a checkpoint reserves gigabytes of address space for its table, which only garbage collection returns.
 * Until then `fork` may fail on Linux, and test files share a process.
 *
 * @module
 */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

/** Returns the address space of finished checks. */
export const releaseReservedMemory = (): void => {
  setFlagsFromString("--expose-gc")
  const collect = runInNewContext("gc") as () => void
  setFlagsFromString("--no-expose-gc")
  // Buffers are freed in the background, and the second collection waits for that.
  collect()
  collect()
}
