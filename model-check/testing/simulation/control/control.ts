/**
 * Takes control of time, randomness, uncaught errors and I/O while any simulation runs.
 *
 * @module
 */
import { syncBuiltinESMExports } from "node:module"
import { interceptClocks } from "./clocks.ts"
import { Interception } from "./interception.ts"
import { interceptRandomness } from "./randomness.ts"
import { interceptRealIo, realIoHook } from "./real-io.ts"
import { interceptTimers } from "./timers.ts"
import { interceptUncaughtErrors } from "./uncaught-errors.ts"

const interception = new Interception()
const hook = realIoHook()
const PARTS = [interceptTimers, interceptClocks, interceptRandomness, interceptUncaughtErrors, interceptRealIo]

/** Concurrent tests may run simulations that overlap. */
let simulations = 0

export const underControl = async <A>(simulation: () => Promise<A>): Promise<A> => {
  try {
    if (simulations++ === 0) {
      for (const intercept of PARTS) intercept(interception)
      // Updates bindings such as `import { setTimeout } from "node:timers/promises"`.
      syncBuiltinESMExports()
      hook.enable()
    }
    return await simulation()
  } finally {
    if (--simulations === 0) {
      hook.disable()
      interception.restore()
      syncBuiltinESMExports()
    }
  }
}
