/**
 * Jest runs a test in a context with globals of its own, and those are the ones that a simulation controls. But
 * `node:vm` cannot compile code in that context, so the literals of a loaded module belong to Node's main realm.
 *
 * @module
 */
import { runInThisContext } from "node:vm"

const main: typeof globalThis = runInThisContext("globalThis")

/** Whether the test has globals of its own. */
export const isSandboxed = main !== globalThis

/** Gives a compiled function the globals of the test. */
export const contextExtensions: Array<object> = isSandboxed ? [globalThis] : []

/** The globals that must match a module's literals, or `[] instanceof Array` would be false. */
export const INTRINSICS: ReadonlyArray<string> = isSandboxed
  ? ["Array", "Boolean", "JSON", "Number", "Object", "Promise", "RegExp", "String"]
  : []

/**
 * The values of {@link INTRINSICS}.
 *
 * @param isStarted - whether the program runs from its entry point. Any other exchanges objects with the test.
 */
export const intrinsicsOf = (isStarted: boolean): Array<unknown> =>
  INTRINSICS.map((name) => Reflect.get(isStarted ? main : globalThis, name))

let isForwarding = !isSandboxed

/**
 * A module that wants call sites sets `prepareStackTrace` on the test's `Error`, but Node asks the realm of the object
 * that gets the stack. Stacks may be read after the simulation, so this is never undone.
 */
export const forwardStackFormatter = (): void => {
  if (isForwarding) return
  isForwarding = true
  const [usual, fallback] = [Error.prepareStackTrace, main.Error.prepareStackTrace]
  main.Error.prepareStackTrace = (error, frames) => {
    const format = Error.prepareStackTrace === usual ? fallback : Error.prepareStackTrace ?? fallback
    return format === undefined ? [error, ...frames].join("\n    at ") : format(error, frames)
  }
}
