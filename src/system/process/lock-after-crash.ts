/**
 * Lock clients that may be unable to continue after a crash. `withLock` then fails, or warns.
 *
 * @module
 */
import type { AnyProcess } from "./process.ts"

/** Declares the `lockAfterCrash` of a client. */
export const withLockAfterCrash = <P extends AnyProcess>(
  client: P,
  lockAfterCrash: NonNullable<AnyProcess["lockAfterCrash"]>,
): P => ({ ...client, lockAfterCrash })
