/**
 * Node's own modules read the real `process`, as `parseArgs` does for its arguments, and `spawn` for the environment
 * of a child. They must see those of the started program that calls them.
 *
 * @module
 */
import { currentProgram } from "../remote/program.ts"
import { type Interception, realProcess } from "./interception.ts"

/** Intercepts `process.env` and `process.argv`. */
export const interceptInvocation = (interception: Interception): void => {
  for (const key of ["env", "argv"] as const) {
    let shared: unknown = realProcess[key]
    interception.onRestore(() => Reflect.set(realProcess, key, shared))
    interception.redefine(realProcess, key, {
      get: () => currentProgram()?.invocation?.[key] ?? shared,
      set: (value) => void (shared = value),
    })
  }
}
