/**
 * Interrupts a synchronous loop, which takes no steps and would hang the test runner.
 *
 * @module
 */
import { createContext, Script } from "node:vm"
import { SimulationError } from "../../simulation/index.ts"

const REAL_MILLISECONDS = 900

/** Guards the calls of one check. Each starts a thread, so guard only those that are likely to loop. */
export class LoopGuard {
  readonly #script = new Script("call()")
  readonly #context = createContext()
  #error: SimulationError | undefined

  /** @param message - the error message if the call does not return. */
  run<A>(call: () => A, message: string): A {
    this.throwIfInterrupted()
    try {
      const context = Object.assign(this.#context, { call })
      return this.#script.runInContext(context, { timeout: REAL_MILLISECONDS, displayErrors: false })
    } catch (error) {
      if (Object(error).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error
      throw this.#error = new SimulationError({ reason: "stalled", message })
    }
  }

  throwIfInterrupted(): void {
    if (this.#error !== undefined) throw this.#error
  }
}
