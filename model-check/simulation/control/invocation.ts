/**
 * Node's own modules read the real `process`, as `parseArgs` does for its arguments, and `spawn` for the environment
 * of a child. They must see those of the started program that calls them.
 *
 * @module
 */
import { currentInvocation } from "../remote/program.ts"
import { type Interception, realProcess } from "./interception.ts"

/** Intercepts `process.env` and `process.argv`. */
export const interceptInvocation = (interception: Interception): void => {
  for (const key of ["env", "argv"] as const) {
    let shared: unknown = realProcess[key]
    interception.onRestore(() => Reflect.set(realProcess, key, shared))
    interception.redefine(realProcess, key, {
      get: () => currentInvocation()?.[key] ?? shared,
      set: (value) => void (shared = value),
    })
  }
  // A program's environment is a proxy, which cannot be cloned.
  interception.substitute(
    globalThis,
    "structuredClone",
    (_, args, original) => args[0] && args[0] === currentInvocation()?.env ? { ...args[0] } : original(...args),
  )
}
